/* SPDX-License-Identifier: Apache-2.0 */
/* The hash of a compaction equals the hash of that revision before the compaction. */
#include "server/mvcc/kvstore_hash.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/util.h"
#include "server/test/testdb.h"

static void view_ready(struct backend_view *v)
{
	(void)v;
}

static bool go_on(void *arg)
{
	(void)arg;
	return true;
}

static void take_view(struct backend *b, struct kvstore *s, struct backend_view *v)
{
	*v = (struct backend_view){.ready = view_ready};
	backend_view_take(b, v);
	EXPECT(kvstore_sync(s));
	EXPECT(v->ok);
}

static void change(struct kvstore *s, const char *key, bool deletes)
{
	struct kvstore_write tw;

	kvstore_write_begin(s, &tw);
	if (deletes)
		kvstore_delete_range(&tw, key, strlen(key), NULL, 0);
	else
		kvstore_put(&tw, key, strlen(key), "value", 5, 0);
	kvstore_write_end(&tw);
}

/* Changes some of 40 keys; one of them is never deleted. */
static void change_some(struct kvstore *s, unsigned *seed)
{
	char key[16];

	for (int i = rand_r(seed) % 60; i >= 0; i--) {
		int k = rand_r(seed) % 40;
		snprintf(key, sizeof key, "key%d", k);
		change(s, key, k && rand_r(seed) % 3 == 0);
	}
}

static uint32_t hash_before(struct backend *b, struct kvstore *s, int64_t rev)
{
	struct backend_view v;
	struct kvstore_hash h;
	bool stopped;

	take_view(b, s, &v);
	EXPECT_EQ(MVCC_OK, kvstore_hash_rev(s, &v, rev, go_on, NULL, &h, &stopped));
	backend_view_release(&v);
	return h.hash;
}

static uint32_t hash_of_compaction(struct backend *b, struct kvstore *s, int64_t rev)
{
	int64_t before = kvstore_compact_rev(s);
	struct backend_view v;
	uint32_t hash;

	EXPECT_EQ(MVCC_OK, kvstore_compact(s, rev));
	kvstore_compact_hold(s);
	take_view(b, s, &v);
	EXPECT(kvstore_hash_compaction(s, &v, rev, before, go_on, NULL, &hash));
	backend_view_release(&v);
	kvstore_compact_go_on(s);
	kvstore_compact_finish(s);
	return hash;
}

TEST(kvstore_hash_of_compactions)
{
	struct testdb db = testdb_make(0);
	struct backend *b = db.b;
	char *error;
	struct kvstore *s;
	unsigned seed = 1;

	EXPECT(kvstore_open(b, &s, &error));
	change(s, "key0", false);
	for (int round = 0; round < 50; round++) {
		change_some(s, &seed);
		int64_t first = kvstore_compact_rev(s) + 1, now = kvstore_rev(s);
		int64_t rev = first < 2 ? now : first + rand_r(&seed) % (now - first + 1);
		uint32_t expected = hash_before(b, s, rev);
		EXPECT_EQ(expected, hash_of_compaction(b, s, rev));
		EXPECT_EQ(1084519789, hash_before(b, s, -1)); /* etcd's hash of no pairs */
	}
	kvstore_close(s);
	testdb_free(&db);
}
