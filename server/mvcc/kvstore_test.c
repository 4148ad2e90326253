/* SPDX-License-Identifier: Apache-2.0 */
/* etcd's kv_test.go and kvstore_test.go in meaning. */
#include "server/mvcc/kvstore.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/metrics/metrics_internal.h"
#include "server/mvcc/kv_codec.h"
#include "server/mvcc/kvstore_hash.h"
#include "server/mvcc/kvstore_internal.h"
#include "server/test/testdir.h"

struct env {
	char *root;
	char *path;
	struct backend *b;
	struct kvstore *s;
};

static void env_open(struct env *e)
{
	char *error;

	if (!backend_open(e->path, 0, &e->b, &error) || !kvstore_open(e->b, &e->s, &error))
		FAIL("%s", error);
}

static struct env env_make(void)
{
	struct env e = {.root = testdir_make()};

	e.path = xasprintf("%s/db", e.root);
	env_open(&e);
	return e;
}

static void env_close(struct env *e)
{
	kvstore_close(e->s);
	EXPECT(backend_close(e->b));
}

static void env_reopen(struct env *e)
{
	env_close(e);
	env_open(e);
}

static void env_free(struct env *e)
{
	env_close(e);
	testdir_remove(e->root);
	free(e->path);
}

static int64_t put(struct env *e, const char *key, const char *value, int64_t lease)
{
	struct kvstore_write tw;
	int64_t rev;

	kvstore_write_begin(e->s, &tw);
	rev = kvstore_put(&tw, key, strlen(key), value, strlen(value), lease);
	EXPECT_EQ(rev, kvstore_write_rev(&tw));
	kvstore_write_end(&tw);
	EXPECT_EQ(rev, kvstore_rev(e->s));
	return rev;
}

/* The end of a range: text, "" for the single key, "\\0" for to the end. */
static size_t end_len(const char *end)
{
	return strcmp(end, "\\0") == 0 ? 1 : strlen(end);
}

static const char *end_bytes(const char *end)
{
	return strcmp(end, "\\0") == 0 ? "" : end;
}

static int64_t delete_range(struct env *e, const char *key, const char *end)
{
	struct kvstore_write tw;
	int64_t n;

	kvstore_write_begin(e->s, &tw);
	n = kvstore_delete_range(&tw, key, strlen(key), end_bytes(end), end_len(end));
	kvstore_write_end(&tw);
	return n;
}

static void print(struct strbuf *sb, const struct kvstore_range_result *res)
{
	for (size_t i = 0; i < res->n; i++) {
		const struct mvcc_kv *kv = &res->kvs[i];

		strbuf_printf(sb, "%.*s=%.*s/%lld,%lld,%lld,%lld ", (int)kv->key_len,
			(const char *)kv->key, (int)kv->value_len, (const char *)kv->value,
			(long long)kv->create_revision, (long long)kv->mod_revision,
			(long long)kv->version, (long long)kv->lease);
	}
	strbuf_printf(sb, "count %lld rev %lld", (long long)res->count, (long long)res->rev);
}

/* A range as text: "key=value/create,mod,version,lease ... count N rev R", or
 * the name of the error. */
static char *range_in(
	struct kvstore_read *tr, const char *key, const char *end, int64_t rev, int64_t limit)
{
	struct kvstore_range_options opts = {.rev = rev, .limit = limit};
	struct kvstore_range_result res;
	struct strbuf sb = {0};

	switch (kvstore_range(tr, key, strlen(key), end_bytes(end), end_len(end), &opts, &res)) {
	case MVCC_OK:
		print(&sb, &res);
		break;
	case MVCC_ERR_COMPACTED:
		strbuf_puts(&sb, "compacted");
		break;
	case MVCC_ERR_FUTURE_REV:
		strbuf_puts(&sb, "future");
		break;
	}
	kvstore_range_free(&res);
	return strbuf_take(&sb);
}

static void expect_range(struct env *e, const char *key, const char *end, int64_t rev,
	int64_t limit, const char *want)
{
	struct kvstore_read tr;
	char *got;

	kvstore_read_begin(e->s, &tr);
	got = range_in(&tr, key, end, rev, limit);
	kvstore_read_end(&tr);
	EXPECT_STR_EQ(want, got);
	free(got);
}

static int64_t pairs_in_backend(struct env *e);

/* Revision 0 can be compacted, once: then it is not as if nothing ever had been. */
TEST(kvstore_compact_zero)
{
	struct env e = env_make();

	EXPECT_EQ(MVCC_ERR_COMPACTED, kvstore_compact(e.s, -1));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 0));
	EXPECT_EQ(MVCC_ERR_COMPACTED, kvstore_compact(e.s, 0));
	kvstore_compact_finish(e.s);
	EXPECT_EQ(0, kvstore_compact_rev(e.s));
	env_reopen(&e);
	EXPECT_EQ(0, kvstore_compact_rev(e.s));
	EXPECT_EQ(MVCC_ERR_COMPACTED, kvstore_compact(e.s, 0));
	env_free(&e);
}

/* TestKVRange: foo, foo1, foo2. */
TEST(kvstore_range)
{
	struct env e = env_make();

	EXPECT_EQ(1, kvstore_rev(e.s));
	EXPECT_EQ(-1, kvstore_compact_rev(e.s));
	expect_range(&e, "foo", "", 0, 0, "count 0 rev 1");
	EXPECT_EQ(2, put(&e, "foo", "bar", 1));
	EXPECT_EQ(3, put(&e, "foo1", "bar1", 2));
	EXPECT_EQ(4, put(&e, "foo2", "bar2", 3));
	for (int i = 0; i < 2; i++) {
		expect_range(&e, "foo", "", 0, 0, "foo=bar/2,2,1,1 count 1 rev 4");
		expect_range(&e, "foo", "foo3", 0, 0,
			"foo=bar/2,2,1,1 foo1=bar1/3,3,1,2 foo2=bar2/4,4,1,3 count 3 rev 4");
		expect_range(&e, "foo", "foo1", 0, 0, "foo=bar/2,2,1,1 count 1 rev 4");
		expect_range(&e, "foo1", "foo3", 0, 0,
			"foo1=bar1/3,3,1,2 foo2=bar2/4,4,1,3 count 2 rev 4");
		expect_range(&e, "foo1", "\\0", 0, 0,
			"foo1=bar1/3,3,1,2 foo2=bar2/4,4,1,3 count 2 rev 4");
		expect_range(&e, "foo3", "foo", 0, 0, "count 0 rev 4");
		expect_range(&e, "doo", "", 0, 0, "count 0 rev 4");
		expect_range(&e, "doo", "foo", 0, 0, "count 0 rev 4");
		expect_range(&e, "foo10", "foo2", 0, 0, "count 0 rev 4");
		env_reopen(&e);
	}
	env_free(&e);
}

/* TestKVRangeRev, TestKVRangeBadRev, TestKVRangeLimit. */
TEST(kvstore_range_rev_and_limit)
{
	struct env e = env_make();
	struct kvstore_range_options opts = {.count_only = true};
	struct kvstore_range_result res;
	struct kvstore_read tr;

	put(&e, "foo", "bar", 1);
	put(&e, "foo1", "bar1", 2);
	put(&e, "foo2", "bar2", 3);
	expect_range(&e, "foo", "foo3", -1, 0,
		"foo=bar/2,2,1,1 foo1=bar1/3,3,1,2 foo2=bar2/4,4,1,3 count 3 rev 4");
	expect_range(&e, "foo", "foo3", 1, 0, "count 0 rev 4");
	expect_range(&e, "foo", "foo3", 2, 0, "foo=bar/2,2,1,1 count 1 rev 4");
	expect_range(&e, "foo", "foo3", 3, 0, "foo=bar/2,2,1,1 foo1=bar1/3,3,1,2 count 2 rev 4");
	expect_range(&e, "foo", "foo3", 5, 0, "future");
	expect_range(&e, "foo", "foo3", 100, 0, "future");
	expect_range(&e, "foo", "foo3", 0, 1, "foo=bar/2,2,1,1 count 3 rev 4");
	expect_range(&e, "foo", "foo3", 0, 2, "foo=bar/2,2,1,1 foo1=bar1/3,3,1,2 count 3 rev 4");
	expect_range(&e, "foo", "foo3", 3, 1, "foo=bar/2,2,1,1 count 2 rev 4");
	expect_range(&e, "foo", "foo3", 0, 100,
		"foo=bar/2,2,1,1 foo1=bar1/3,3,1,2 foo2=bar2/4,4,1,3 count 3 rev 4");
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 4));
	expect_range(&e, "foo", "foo3", 3, 0, "compacted");
	expect_range(&e, "foo", "", 4, 0, "foo=bar/2,2,1,1 count 1 rev 4");
	kvstore_read_begin(e.s, &tr);
	EXPECT_EQ(MVCC_OK, kvstore_range(&tr, "f", 1, "g", 1, &opts, &res));
	EXPECT_EQ(3, res.count);
	EXPECT_EQ(0, res.n);
	kvstore_range_free(&res);
	kvstore_read_end(&tr);
	env_free(&e);
}

/* TestKVPutMultipleTimes. */
TEST(kvstore_put_multiple_times)
{
	struct env e = env_make();
	char want[96];

	for (int i = 0; i < 10; i++) {
		EXPECT_EQ(i + 2, put(&e, "foo", "bar", i));
		snprintf(want, sizeof(want), "foo=bar/2,%d,%d,%d count 1 rev %d", i + 2, i + 1, i,
			i + 2);
		expect_range(&e, "foo", "", 0, 0, want);
		if (i == 4)
			env_reopen(&e);
	}
	expect_range(&e, "foo", "", 4, 0, "foo=bar/2,4,3,2 count 1 rev 11");
	env_free(&e);
}

/* TestKVDeleteRange, TestKVDeleteMultipleTimes. */
TEST(kvstore_delete_range)
{
	static const struct {
		const char *key, *end;
		int64_t n, rev;
	} cases[] = {
		{"foo", "", 1, 5},
		{"foo", "foo1", 1, 5},
		{"foo", "foo2", 2, 5},
		{"foo", "foo3", 3, 5},
		{"foo3", "foo8", 0, 4},
		{"foo3", "", 0, 4},
		{"fo", "\\0", 3, 5},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct env e = env_make();

		put(&e, "foo", "bar", 0);
		put(&e, "foo1", "bar1", 0);
		put(&e, "foo2", "bar2", 0);
		EXPECT_EQ(cases[i].n, delete_range(&e, cases[i].key, cases[i].end));
		EXPECT_EQ(cases[i].rev, kvstore_rev(e.s));
		EXPECT_EQ(0, delete_range(&e, cases[i].key, cases[i].end));
		EXPECT_EQ(cases[i].rev, kvstore_rev(e.s));
		env_reopen(&e);
		EXPECT_EQ(cases[i].rev, kvstore_rev(e.s));
		EXPECT_EQ(0, delete_range(&e, cases[i].key, cases[i].end));
		env_free(&e);
	}
}

/* TestKVOperationInSequence: a key's lives. */
TEST(kvstore_put_delete_in_sequence)
{
	struct env e = env_make();
	char want[64];

	for (int i = 0; i < 10; i++) {
		int base = i * 2 + 1;

		EXPECT_EQ(base + 1, put(&e, "foo", "bar", 0));
		snprintf(want, sizeof(want), "foo=bar/%d,%d,1,0 count 1 rev %d", base + 1, base + 1,
			base + 1);
		expect_range(&e, "foo", "", 0, 0, want);
		EXPECT_EQ(1, delete_range(&e, "foo", ""));
		EXPECT_EQ(base + 2, kvstore_rev(e.s));
		snprintf(want, sizeof(want), "count 0 rev %d", base + 2);
		expect_range(&e, "foo", "", 0, 0, want);
		snprintf(want, sizeof(want), "foo=bar/%d,%d,1,0 count 1 rev %d", base + 1, base + 1,
			base + 2);
		expect_range(&e, "foo", "", base + 1, 0, want);
		env_reopen(&e);
	}
	env_free(&e);
}

/* TestKVTxnOperationInSequence, TestKVTxnNonBlockRange: one main revision, own
 * writes seen inside, nothing seen that was not there. */
TEST(kvstore_txn)
{
	struct env e = env_make();
	struct kvstore_write tw;
	char *got;

	put(&e, "a", "old", 0);
	put(&e, "z", "old", 0);
	for (int i = 0; i < 2; i++) {
		kvstore_write_begin(e.s, &tw);
		EXPECT_EQ(3 + i, kvstore_write_rev(&tw));
		got = range_in(&tw.read, "a", "", 4 + i, 0);
		EXPECT_STR_EQ("future", got);
		free(got);
		EXPECT_EQ(4 + i, kvstore_put(&tw, "a", 1, "1", 1, 0));
		EXPECT_EQ(4 + i, kvstore_put(&tw, "b", 1, "2", 1, 0));
		EXPECT_EQ(4 + i, kvstore_put(&tw, "a", 1, "3", 1, 0));
		EXPECT_EQ(1, kvstore_delete_range(&tw, "z", 1, "", 1) + i);
		EXPECT_EQ(1, kvstore_delete_range(&tw, "b", 1, NULL, 0));
		EXPECT_EQ(0, kvstore_delete_range(&tw, "b", 1, NULL, 0));
		got = range_in(&tw.read, "a", "\\0", 0, 0);
		EXPECT_STR_EQ(i ? "a=3/2,5,5,0 count 1 rev 5" : "a=3/2,4,3,0 count 1 rev 4", got);
		free(got);
		kvstore_write_end(&tw);
		EXPECT_EQ(4 + i, kvstore_rev(e.s));
	}
	expect_range(&e, "a", "\\0", 3, 0, "a=old/2,2,1,0 z=old/3,3,1,0 count 2 rev 5");
	env_reopen(&e);
	EXPECT_EQ(5, kvstore_rev(e.s));
	expect_range(&e, "a", "\\0", 4, 0, "a=3/2,4,3,0 count 1 rev 5");
	expect_range(&e, "a", "\\0", 0, 0, "a=3/2,5,5,0 count 1 rev 5");
	/* an empty transaction is no revision */
	kvstore_write_begin(e.s, &tw);
	EXPECT_EQ(0, kvstore_delete_range(&tw, "nothing", 7, NULL, 0));
	kvstore_write_end(&tw);
	EXPECT_EQ(5, kvstore_rev(e.s));
	env_free(&e);
}

/* TestKVCompactReserveLastValue, TestKVCompactBad. */
TEST(kvstore_compact)
{
	struct env e = env_make();

	put(&e, "foo", "bar0", 1);
	put(&e, "foo", "bar1", 2);
	delete_range(&e, "foo", "");
	put(&e, "foo", "bar2", 3);
	EXPECT_EQ(MVCC_ERR_FUTURE_REV, kvstore_compact(e.s, 100));
	EXPECT_EQ(MVCC_ERR_FUTURE_REV, kvstore_compact(e.s, 6));

	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 2));
	kvstore_compact_finish(e.s);
	expect_range(&e, "foo", "", 2, 0, "foo=bar0/2,2,1,1 count 1 rev 5");
	EXPECT_EQ(4, pairs_in_backend(&e));
	EXPECT_EQ(MVCC_ERR_COMPACTED, kvstore_compact(e.s, 2));
	EXPECT_EQ(MVCC_ERR_COMPACTED, kvstore_compact(e.s, 0));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 3));
	kvstore_compact_finish(e.s);
	expect_range(&e, "foo", "", 2, 0, "compacted");
	expect_range(&e, "foo", "", 3, 0, "foo=bar1/2,3,2,2 count 1 rev 5");
	EXPECT_EQ(3, pairs_in_backend(&e));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 4));
	kvstore_compact_finish(e.s);
	expect_range(&e, "foo", "", 4, 0, "count 0 rev 5");
	/* the deletion at 4 stays for who watches from there on */
	EXPECT_EQ(2, pairs_in_backend(&e));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 5));
	kvstore_compact_finish(e.s);
	expect_range(&e, "foo", "", 5, 0, "foo=bar2/5,5,1,3 count 1 rev 5");
	EXPECT_EQ(1, pairs_in_backend(&e));
	env_reopen(&e);
	EXPECT_EQ(5, kvstore_compact_rev(e.s));
	EXPECT_EQ(5, kvstore_rev(e.s));
	EXPECT(!kvstore_compacting(e.s));
	expect_range(&e, "foo", "", 5, 0, "foo=bar2/5,5,1,3 count 1 rev 5");
	expect_range(&e, "foo", "", 4, 0, "compacted");
	env_free(&e);
}

static bool count_pair(void *arg, struct backend_value key, struct backend_value value)
{
	(void)key;
	(void)value;
	++*(int64_t *)arg;
	return true;
}

static int64_t pairs_in_backend(struct env *e)
{
	int64_t n = 0;

	EXPECT(backend_for_each(e->b, BACKEND_KEY, count_pair, &n));
	return n;
}

/* Everything deleted and compacted: the revision stays, and until the next compaction the
 * deletions in it; see key_index.h. */
TEST(kvstore_compact_all_away)
{
	struct env e = env_make();

	put(&e, "a", "1", 0);
	put(&e, "b", "2", 0);
	delete_range(&e, "a", "\\0");
	EXPECT_EQ(2, e.s->index.n);
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 4));
	kvstore_compact_finish(e.s);
	for (int i = 0; i < 2; i++) {
		EXPECT_EQ(2, e.s->index.n);
		EXPECT_EQ(2, pairs_in_backend(&e));
		expect_range(&e, "a", "\\0", 0, 0, "count 0 rev 4");
		env_reopen(&e);
		EXPECT_EQ(4, kvstore_rev(e.s));
	}
	EXPECT_EQ(5, put(&e, "a", "3", 0));
	expect_range(&e, "a", "\\0", 0, 0, "a=3/5,5,1,0 count 1 rev 5");
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 5));
	kvstore_compact_finish(e.s);
	EXPECT_EQ(1, e.s->index.n);
	EXPECT_EQ(1, pairs_in_backend(&e));
	env_free(&e);
}

/* TestRestoreContinueUnfinishedCompaction: stopped after more and more slices. */
TEST_TIMEOUT(kvstore_compact_resumed, 60)
{
	struct env e = env_make();
	char key[32];

	for (int round = 0; round < 3; round++) {
		for (int i = 0; i < 10000; i++) {
			snprintf(key, sizeof(key), "key%05d", i);
			put(&e, key, round ? "new" : "old", 0);
		}
	}
	delete_range(&e, "key05000", "\\0");
	EXPECT_EQ(30002, kvstore_rev(e.s));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 30002));
	for (int i = 0; kvstore_compacting(e.s); i++) {
		for (int j = 0; j <= i && kvstore_compacting(e.s); j++)
			kvstore_compact_slice(e.s);
		expect_range(&e, "key04999", "key05001", 0, 0,
			"key04999=new/5001,25001,3,0 count 1 rev 30002");
		expect_range(&e, "key04999", "", 30001, 0, "compacted");
		/* as after a crash: what the last batch had is there */
		env_reopen(&e);
		EXPECT_EQ(30002, kvstore_rev(e.s));
		EXPECT_EQ(30002, kvstore_compact_rev(e.s));
		EXPECT(i < 30);
	}
	/* 5000 were deleted at that very revision */
	EXPECT_EQ(10000, e.s->index.n);
	EXPECT_EQ(10000, pairs_in_backend(&e));
	env_free(&e);
}

/* A key with a long history takes several slices, too, and may be stopped between them;
 * meanwhile it is read and written. */
TEST(kvstore_compact_one_key_in_slices)
{
	enum { PUTS = 10000, BATCH = 500 };
	struct env e = env_make();
	int slices = 0;

	for (int i = 0; i < PUTS; i++) {
		put(&e, "hot", "v", 0);
		if (i % 500 == 0)
			delete_range(&e, "hot", "");
	}
	EXPECT_EQ(PUTS + 21, kvstore_rev(e.s));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, PUTS + 21));
	kvstore_set_compact_batch(e.s, BATCH);
	for (; kvstore_compacting(e.s); slices++) {
		EXPECT(kvstore_sync(e.s));
		kvstore_compact_slice(e.s);
		EXPECT(backend_pending(e.b) <= BATCH + 1); /* and that it is finished */
		expect_range(&e, "hot", "", PUTS + 21, 0,
			slices ? "hot=v/9523,10021,499,0 count 1 rev 10022"
			       : "hot=v/9523,10021,499,0 count 1 rev 10021");
		if (slices == 0)
			put(&e, "hot", "new", 0);
		if (slices == 7) {
			env_reopen(&e);
			kvstore_set_compact_batch(e.s, BATCH);
		}
	}
	EXPECT(slices > PUTS / BATCH);
	EXPECT_EQ(2, pairs_in_backend(&e));
	expect_range(&e, "hot", "", 0, 0, "hot=new/9523,10022,500,0 count 1 rev 10022");
	env_free(&e);
}

/* Deletions don't pile up in memory, whatever is to be written when; another compaction
 * may begin meanwhile. */
TEST_TIMEOUT(kvstore_compact_waits_for_the_disk, 60)
{
	enum { PUTS = 50000 };
	struct env e = env_make();
	char key[16];

	for (int i = 0; i < PUTS; i++) {
		snprintf(key, sizeof(key), "%d", i % 7);
		put(&e, key, "v", 0);
	}
	EXPECT(kvstore_sync(e.s));
	backend_set_batch(e.b, 1 << 30, SIZE_MAX); /* never due */
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, PUTS / 2));
	for (int i = 0; kvstore_compacting(e.s); i++) {
		kvstore_tick(e.s, util_mono_ns());
		EXPECT(backend_pending(e.b) <= BACKEND_BATCH_LIMIT + KVSTORE_COMPACT_BATCH);
		if (i == 20)
			EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, PUTS));
	}
	/* one key's last change is that of the last revision */
	EXPECT_EQ(8, pairs_in_backend(&e));
	env_free(&e);
}

/* A tombstone that a cut-short compaction left alone is no key, and goes with the next. */
TEST(kvstore_lone_tombstone)
{
	struct env e = env_make();
	unsigned char bytes[REVISION_MARKED_BYTES];
	struct mvcc_kv kv = {.key = "foo", .key_len = 3};
	size_t len = revision_encode((struct revision){7, 0}, true, bytes);

	kv_encode(&kv, backend_reserve(e.b, BACKEND_KEY, bytes, len, kv_encoded_size(&kv)));
	env_reopen(&e);
	EXPECT_EQ(7, kvstore_rev(e.s));
	expect_range(&e, "foo", "", 0, 0, "count 0 rev 7");
	EXPECT_EQ(0, delete_range(&e, "foo", ""));
	EXPECT_EQ(8, put(&e, "bar", "1", 0));
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 8));
	kvstore_compact_finish(e.s);
	EXPECT_EQ(1, e.s->index.n);
	EXPECT_EQ(1, pairs_in_backend(&e));
	env_free(&e);
}

/* --- hashes ---------------------------------------------------------------- */

static void view_ready(struct backend_view *v)
{
	(void)v;
}

static bool go_on(void *arg)
{
	(void)arg;
	return true;
}

static uint32_t hash_at(struct env *e, int64_t rev)
{
	struct backend_view v = {.ready = view_ready};
	struct kvstore_hash h;
	bool stopped;

	backend_view_take(e->b, &v);
	EXPECT(kvstore_sync(e->s));
	EXPECT(v.ok);
	EXPECT_EQ(MVCC_OK, kvstore_hash_rev(e->s, &v, rev, go_on, NULL, &h, &stopped));
	backend_view_release(&v);
	return h.hash;
}

/* Members that compact the deletions of the compacted revision away, too, as etcd before
 * 3.5.16 and earlier releases of this one, have the same hash. */
TEST(kvstore_hash_of_a_compacted_deletion)
{
	unsigned char tombstone[REVISION_MARKED_BYTES];
	size_t len = revision_encode((struct revision){5, 0}, true, tombstone);
	struct env e = env_make();

	put(&e, "a", "1", 0);
	put(&e, "b", "1", 0);
	put(&e, "b", "2", 0);
	delete_range(&e, "b", "");
	put(&e, "c", "1", 0);
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 5));
	kvstore_compact_finish(e.s);
	EXPECT_EQ(3, pairs_in_backend(&e));
	uint32_t at_5 = hash_at(&e, 5), now = hash_at(&e, 0);
	EXPECT(at_5 != now);
	backend_delete(e.b, BACKEND_KEY, tombstone, len);
	env_reopen(&e);
	EXPECT_EQ(2, pairs_in_backend(&e));
	EXPECT_EQ(at_5, hash_at(&e, 5));
	EXPECT_EQ(now, hash_at(&e, 0));
	env_free(&e);
}

TEST(kvstore_damaged_backend)
{
	/* what is put already is deleted; more changes than there can be keys */
	static const struct revision nonsense[] = {{2, 0}, {3, 1ll << 32}};
	struct env e = env_make();
	unsigned char bytes[REVISION_MARKED_BYTES];
	char *error;
	size_t len;

	put(&e, "a", "1", 0);
	backend_put(e.b, BACKEND_KEY, "nonsense", 8, "x", 1);
	kvstore_close(e.s);
	EXPECT(!kvstore_open(e.b, &e.s, &error));
	EXPECT(strstr(error, "damaged") != NULL);
	free(error);
	backend_delete(e.b, BACKEND_KEY, "nonsense", 8);
	for (size_t i = 0; i < sizeof(nonsense) / sizeof(nonsense[0]); i++) {
		len = revision_encode(nonsense[i], true, bytes);
		backend_put(e.b, BACKEND_KEY, bytes, len, "\x0a\001a", 3);
		EXPECT(!kvstore_open(e.b, &e.s, &error));
		EXPECT(strstr(error, "damaged") != NULL);
		free(error);
		backend_delete(e.b, BACKEND_KEY, bytes, len);
	}
	EXPECT(kvstore_open(e.b, &e.s, &error));
	env_free(&e);
}

/* The applied index goes to disk with the effects, whoever commits. */
TEST(kvstore_consistent_index)
{
	struct env e = env_make();
	uint64_t term = 9;

	EXPECT_EQ(0, kvstore_consistent_index(e.s, &term));
	EXPECT_EQ(0, term);
	EXPECT_EQ(-1, kvstore_due_ms(e.s, util_mono_ns()));
	put(&e, "a", "1", 0);
	kvstore_set_consistent_index(e.s, 5, 2);
	EXPECT(kvstore_due_ms(e.s, util_mono_ns()) > 0);
	EXPECT_EQ(1, pairs_in_backend(&e)); /* commits */
	put(&e, "a", "2", 0);
	kvstore_set_consistent_index(e.s, 6, 3);
	kvstore_tick(e.s, util_mono_ns() + 1000000000);
	EXPECT_EQ(-1, kvstore_due_ms(e.s, util_mono_ns()));
	kvstore_set_consistent_index(e.s, 7, 3);
	EXPECT(kvstore_sync(e.s));
	env_reopen(&e);
	EXPECT_EQ(7, kvstore_consistent_index(e.s, &term));
	EXPECT_EQ(3, term);
	env_free(&e);
}

/* Values of a read stay while others write and commit. */
TEST(kvstore_read_values_stay)
{
	struct env e = env_make();
	struct kvstore_range_options opts = {0};
	struct kvstore_range_result res;
	struct kvstore_read tr;

	put(&e, "a", "first", 0);
	put(&e, "b", "second", 0);
	kvstore_read_begin(e.s, &tr);
	EXPECT_EQ(MVCC_OK, kvstore_range(&tr, "a", 1, "c", 1, &opts, &res));
	for (int i = 0; i < 1000; i++) {
		put(&e, "a", "overwritten", 0);
		if (i % 100 == 0)
			EXPECT(kvstore_sync(e.s));
	}
	EXPECT_EQ(2, res.n);
	EXPECT_MEM_EQ("first", res.kvs[0].value, 5);
	EXPECT_MEM_EQ("second", res.kvs[1].value, 6);
	kvstore_range_free(&res);
	kvstore_read_end(&tr);
	env_free(&e);
}

/* The stored bytes are etcd's: KeyValue, proto3, zeros left out. */
TEST(kvstore_pair_bytes)
{
	static const unsigned char want[] = {0x0a, 3, 'f', 'o', 'o', 0x10, 2, 0x18, 3, 0x20, 1,
		0x2a, 2, 'x', 'y', 0x30, 0x80, 1};
	struct mvcc_kv kv = {.key = "foo",
			       .key_len = 3,
			       .value = "xy",
			       .value_len = 2,
			       .create_revision = 2,
			       .mod_revision = 3,
			       .version = 1,
			       .lease = 128},
		       got;
	unsigned char bytes[64];

	EXPECT_EQ(sizeof(want), kv_encoded_size(&kv));
	kv_encode(&kv, bytes);
	EXPECT_MEM_EQ(want, bytes, sizeof(want));
	EXPECT(kv_decode(bytes, sizeof(want), &got));
	EXPECT_EQ(128, got.lease);
	EXPECT_EQ(2, got.value_len);
	for (size_t len = 0; len < sizeof(want); len++)
		kv_decode(bytes, len, &got); /* cut short anywhere: no crash */
	EXPECT(!kv_decode(bytes, 4, &got));
	EXPECT_EQ(5, kv_encoded_size(&(struct mvcc_kv){.key = "foo", .key_len = 3}));
	EXPECT_EQ(-1, (int64_t)(uint64_t)-1);
}

/* Random transactions, compactions and reopenings against a model that keeps
 * every state the store ever had. */
enum { KEYS = 12, REVS = 400 };

struct state {
	int64_t create[KEYS], mod[KEYS], version[KEYS];
};

static void expect_state(struct env *e, const struct state *st, int64_t rev)
{
	struct strbuf want = {0};
	int count = 0;

	for (int k = 0; k < KEYS; k++) {
		if (!st->version[k])
			continue;
		count++;
		strbuf_printf(&want, "k%02d=v%lld/%lld,%lld,%lld,0 ", k, (long long)st->mod[k],
			(long long)st->create[k], (long long)st->mod[k], (long long)st->version[k]);
	}
	strbuf_printf(&want, "count %d rev %lld", count, (long long)kvstore_rev(e->s));
	expect_range(e, "k", "l", rev, 0, want.data);
	strbuf_free(&want);
}

static void random_txn(struct env *e, struct state *st, unsigned *seed)
{
	struct kvstore_write tw;
	char key[16], value[32];
	int64_t rev = kvstore_rev(e->s) + 1;

	kvstore_write_begin(e->s, &tw);
	for (int ops = 1 + rand_r(seed) % 4; ops > 0; ops--) {
		int k = rand_r(seed) % KEYS;

		snprintf(key, sizeof(key), "k%02d", k);
		if (rand_r(seed) % 3) {
			snprintf(value, sizeof(value), "v%lld", (long long)rev);
			kvstore_put(&tw, key, 3, value, strlen(value), 0);
			st->create[k] = st->version[k] ? st->create[k] : rev;
			st->mod[k] = rev;
			st->version[k]++;
		} else {
			EXPECT_EQ(st->version[k] != 0, kvstore_delete_range(&tw, key, 3, NULL, 0));
			st->version[k] = 0;
		}
	}
	kvstore_write_end(&tw);
}

TEST_TIMEOUT(kvstore_random_against_model, 120)
{
	static struct state states[REVS + 8];
	unsigned seed = 1;

	for (int round = 0; round < 5; round++) {
		struct env e = env_make();
		int64_t compacted = 0;

		memset(states, 0, sizeof(states));
		while (kvstore_rev(e.s) < REVS) {
			int64_t rev = kvstore_rev(e.s);
			struct state next = states[rev];

			random_txn(&e, &next, &seed);
			if (kvstore_rev(e.s) > rev)
				states[rev + 1] = next;
			rev = kvstore_rev(e.s);
			expect_state(&e, &states[rev], 0);
			if (rand_r(&seed) % 20 == 0) {
				int64_t at = 1 + rand_r(&seed) % rev;

				EXPECT_EQ(at > compacted ? MVCC_OK : MVCC_ERR_COMPACTED,
					kvstore_compact(e.s, at));
				compacted = at > compacted ? at : compacted;
			}
			if (rand_r(&seed) % 5 == 0)
				kvstore_tick(e.s, util_mono_ns());
			if (rand_r(&seed) % 50 == 0)
				env_reopen(&e);
			for (int64_t r = rev - 30 > 0 ? rev - 30 : 1; r <= rev; r++) {
				if (r < compacted)
					expect_range(&e, "k", "l", r, 0, "compacted");
				else
					expect_state(&e, &states[r], r);
			}
		}
		env_free(&e);
	}
}

static uint64_t observed(enum metrics_histogram h)
{
	uint64_t n = 0;

	for (unsigned i = 0; i <= metrics_bounds[h].n; i++)
		n += metrics_histograms[h].counts[i];
	return n;
}

TEST(kvstore_metrics)
{
	struct env e = env_make();
	int slices = 0;

	for (int i = 0; i < 10; i++)
		put(&e, "a", "1", 0);
	put(&e, "b", "1", 0);
	EXPECT_EQ(11, metrics_counters[METRICS_PUTS]);
	EXPECT_EQ(2, metrics_gauges[METRICS_KEYS]);
	/* a transaction does more than one thing */
	uint64_t txns = metrics_counters[METRICS_TXNS];
	expect_range(&e, "b", "", 0, 0, "b=1/12,12,1,0 count 1 rev 12");
	EXPECT_EQ(txns, metrics_counters[METRICS_TXNS]);

	kvstore_set_compact_batch(e.s, 3);
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 12));
	for (; kvstore_compacting(e.s); slices++)
		kvstore_compact_slice(e.s);
	EXPECT(slices > 2);
	EXPECT_EQ(1, observed(METRICS_INDEX_PAUSE));
	EXPECT_EQ(slices - 1, observed(METRICS_COMPACTION_PAUSE));
	EXPECT_EQ(1, observed(METRICS_COMPACTION_TOTAL));
	EXPECT_EQ(9, metrics_counters[METRICS_COMPACTED_KEYS]);

	/* a key that is deleted counts no more, though its history is there */
	EXPECT_EQ(1, delete_range(&e, "b", ""));
	EXPECT_EQ(1, metrics_gauges[METRICS_KEYS]);
	metrics_gauge_set(METRICS_KEYS, 0);
	env_reopen(&e);
	EXPECT_EQ(1, metrics_gauges[METRICS_KEYS]);
	put(&e, "b", "1", 0);
	EXPECT_EQ(2, metrics_gauges[METRICS_KEYS]);
	env_free(&e);
}

/* The revision is kept when a crash comes between the last deletion of a compaction and
 * its end. */
TEST(kvstore_revision_when_compacting_is_cut_short)
{
	struct env e = env_make();

	put(&e, "a", "1", 0);
	delete_range(&e, "a", "");
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, 3));
	kvstore_set_compact_batch(e.s, 2);
	kvstore_compact_slice(e.s);
	EXPECT(kvstore_compacting(e.s));
	/* Earlier releases compacted the deletion at that revision, too. */
	unsigned char tombstone[REVISION_MARKED_BYTES];
	backend_delete(e.b, BACKEND_KEY, tombstone,
		revision_encode((struct revision){.main = 3}, true, tombstone));
	env_reopen(&e);
	EXPECT(kvstore_compacting(e.s));
	EXPECT_EQ(3, kvstore_rev(e.s));
	env_free(&e);
}

/* With all cases, the index is restored in several chunks, and the compaction's list fills up
 * before it has seen all keys. The hash takes several slices in any case. */
TEST_TIMEOUT(kvstore_compacts_millions_of_revisions, 600)
{
	bool has_all_cases = runner_cases(5) == 5;
	int keys = has_all_cases ? 100000 : 5000, rounds = has_all_cases ? 50 : 2;
	struct env e = env_make();

	for (int round = 0; round < rounds; round++) {
		struct kvstore_write tw;
		char key[16];

		kvstore_write_begin(e.s, &tw);
		for (int i = 0; i < keys; i++)
			kvstore_put(&tw, key, (size_t)sprintf(key, "%06d", i), "", 0, 0);
		kvstore_write_end(&tw);
		EXPECT(backend_sync(e.b));
	}
	env_reopen(&e);
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.s, kvstore_rev(e.s)));
	kvstore_compact_finish(e.s);
	EXPECT(backend_sync(e.b));
	EXPECT_EQ(keys, pairs_in_backend(&e));
	put(&e, "later", "", 0);
	uint32_t hash = hash_at(&e, 0);
	env_reopen(&e);
	EXPECT_EQ(hash, hash_at(&e, 0));
	env_free(&e);
}
