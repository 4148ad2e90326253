/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/page_counts.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/mvcc/kvstore.h"
#include "server/test/testdb.h"

enum { KEYS = 100, WRITES = 400, READERS = 20 };

/* A client that reads all keys at a revision, in pages. */
struct reader {
	int64_t rev; /* 0: nothing has been read yet */
	char from[16];
	size_t from_len;
	int64_t seen;
};

static void write_one(struct kvstore *s)
{
	struct kvstore_write tw;
	char key[16];
	size_t len = (size_t)sprintf(key, "%03d", rand() % KEYS);

	kvstore_write_begin(s, &tw);
	if (rand() % 3)
		kvstore_put(&tw, key, len, "v", 1, 0);
	else
		kvstore_delete_range(&tw, key, len, NULL, 0);
	kvstore_write_end(&tw);
}

static int64_t count(struct kvstore_read *tr, const struct reader *r)
{
	const struct kvstore_range_options all = {.rev = r->rev, .count_only = true};
	struct kvstore_range_result res;

	EXPECT_EQ(MVCC_OK, kvstore_range(tr, r->from, r->from_len, "", 1, &all, &res));
	return res.count;
}

/* Reads the next page, and compares its cached count with a real count. */
static void read_page(struct kvstore *s, struct reader *r)
{
	struct kvstore_range_options page = {.rev = r->rev, .limit = 1 + rand() % 9};
	struct kvstore_range_result res;
	struct kvstore_read tr;

	if (!r->from_len)
		r->from_len = 1;
	kvstore_read_begin(s, &tr);
	EXPECT_EQ(MVCC_OK, kvstore_range(&tr, r->from, r->from_len, "", 1, &page, &res));
	r->rev = r->rev ? r->rev : res.rev;
	EXPECT_EQ(count(&tr, r), res.count);
	r->seen += (int64_t)res.n;
	if (res.count > (int64_t)res.n) {
		r->from_len = res.kvs[res.n - 1].key_len + 1;
		memcpy(r->from, res.kvs[res.n - 1].key, r->from_len - 1);
		r->from[r->from_len - 1] = 0;
	} else {
		*r = (struct reader){0};
	}
	kvstore_range_free(&res);
	kvstore_read_end(&tr);
}

TEST(page_counts_are_those_of_the_range)
{
	struct testdb db = testdb_make(0);
	struct reader readers[READERS] = {0};
	struct kvstore *s;
	char *error;

	srand(1);
	if (!kvstore_open(db.b, &s, &error))
		FAIL("%s", error);
	for (int i = 0; i < WRITES; i++) {
		write_one(s);
		for (int j = 0; j < 5; j++)
			read_page(s, &readers[rand() % READERS]);
	}
	kvstore_close(s);
	testdb_free(&db);
}

TEST(page_counts_know_only_the_next_page)
{
	struct page_counts pc = {0};

	page_counts_init(&pc);
	page_counts_note(&pc, 5, "abc", 3, "x", 1, 7);
	EXPECT_EQ(7, page_counts_find(&pc, 5, "abc", 4, "x", 1));
	EXPECT_EQ(-1, page_counts_find(&pc, 6, "abc", 4, "x", 1));
	EXPECT_EQ(-1, page_counts_find(&pc, 5, "abc", 3, "x", 1));
	EXPECT_EQ(-1, page_counts_find(&pc, 5, "abd", 4, "x", 1));
	EXPECT_EQ(-1, page_counts_find(&pc, 5, "abc", 4, "y", 1));
	page_counts_forget(&pc);
	EXPECT_EQ(-1, page_counts_find(&pc, 5, "abc", 4, "x", 1));
	page_counts_free(&pc);
}
