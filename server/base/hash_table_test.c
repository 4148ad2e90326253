/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/hash_table.h"

#include <stdlib.h>

#include "raft/test/runner.h"

enum { KEYS = 5000 };

struct thing {
	struct hash_entry entry;
	int number;
};

static void fill(struct hash_table *t)
{
	for (int key = 1; key <= KEYS; key++) {
		struct thing *new = hash_table_get(t, &key, sizeof key, sizeof *new);
		EXPECT_EQ(0, new->number);
		new->number = key;
		EXPECT(hash_table_get(t, &key, sizeof key, sizeof *new) == new);
	}
	EXPECT_EQ(KEYS, t->n);
}

TEST(hash_table_walk_meets_each_entry_once)
{
	struct hash_table t = {0};
	int met = 0;

	EXPECT(!hash_table_next(&t, NULL));
	fill(&t);
	for (struct thing *one = hash_table_next(&t, NULL), *next; one; one = next, met++) {
		next = hash_table_next(&t, one);
		EXPECT_MEM_EQ(&one->number, one->entry.key, sizeof one->number);
		hash_table_remove(&t, one);
		free(one);
	}
	EXPECT_EQ(KEYS, met);
	hash_table_free(&t);
}

TEST(hash_table_keeps_its_entries_when_it_shrinks)
{
	struct hash_table t = {0};

	EXPECT(!hash_table_find(&t, "x", 1));
	fill(&t);
	for (int key = 1; key <= KEYS; key++) {
		struct thing *one = hash_table_find(&t, &key, sizeof key);
		EXPECT(one && one->number == key);
		EXPECT(!hash_table_find(&t, &key, sizeof key - 1));
		hash_table_remove(&t, one);
		free(one);
		hash_table_shrink(&t);
		EXPECT(!hash_table_find(&t, &key, sizeof key));
	}
	EXPECT(t.n_chains < 100);
	hash_table_free(&t);
}
