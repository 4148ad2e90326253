/* SPDX-License-Identifier: Apache-2.0 */
/* Ranges with limits, orders and filters. Their answers are compared with etcd's method, which
 * loads all pairs, filters them, and sorts them. Their work is counted. */
#include <stdio.h>

#include "raft/simulation/rng.h"
#include "server/base/bytes.h"
#include "server/etcdserver/apply/kv_apply_internal.h"
#include "server/etcdserver/apply/kv_sort.h"
#include "server/test/testdb.h"

#define ORDER(name) ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__##name
#define TARGET(name) ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__##name

static struct testdb db;
static struct kvstore *store;
static struct arena arena;
static struct rng rng;

static void setup(uint64_t seed)
{
	char *error;

	db = testdb_make(0);
	if (!kvstore_open(db.b, &store, &error))
		FAIL("%s", error);
	arena_init(&arena);
	rng.state = seed;
}

static void teardown(void)
{
	arena_free(&arena);
	kvstore_close(store);
	testdb_free(&db);
}

static ProtobufCBinaryData key_of(uint32_t number)
{
	char *text = arena_alloc(&arena, 16);
	int len = snprintf(text, 16, "%08x", number);

	return (ProtobufCBinaryData){(size_t)len, (uint8_t *)text};
}

static void put(struct kvstore_write *tw, uint32_t number)
{
	ProtobufCBinaryData key = key_of(number);
	uint8_t value = (uint8_t)rng_next(&rng);

	kvstore_put(tw, key.data, key.len, &value, 1, rng_below(&rng, 100));
}

static void delete_keys(struct kvstore_write *tw, uint32_t first, uint32_t n)
{
	ProtobufCBinaryData key = key_of(first);
	ProtobufCBinaryData end = key_of(first + n);

	kvstore_delete_range(tw, key.data, key.len, end.data, n == 1 ? 0 : end.len);
}

static void put_single(uint32_t number)
{
	struct kvstore_write tw;

	kvstore_write_begin(store, &tw);
	put(&tw, number);
	kvstore_write_end(&tw);
}

static Etcdserverpb__RangeRequest all_keys(void)
{
	static uint8_t zero;
	Etcdserverpb__RangeRequest r = ETCDSERVERPB__RANGE_REQUEST__INIT;

	r.key = (ProtobufCBinaryData){1, &zero};
	r.range_end = r.key;
	return r;
}

static const Etcdserverpb__RangeResponse *range(
	struct kvstore_read *tr, const Etcdserverpb__RangeRequest *r)
{
	struct applier a = {.kv = store, .arena = &arena};
	Etcdserverpb__RangeResponse *resp;

	EXPECT_EQ(RPC_OK, kv_apply_op_range(&a, tr, r, &resp));
	return resp;
}

/* --- answers --------------------------------------------------------------------------------- */

static bool outside(const Etcdserverpb__RangeRequest *r, const struct mvcc_kv *kv)
{
	return (r->max_mod_revision && kv->mod_revision > r->max_mod_revision) ||
	       (r->min_mod_revision && kv->mod_revision < r->min_mod_revision) ||
	       (r->max_create_revision && kv->create_revision > r->max_create_revision) ||
	       (r->min_create_revision && kv->create_revision < r->min_create_revision);
}

/* Returns: whether the limit has left pairs out. */
static bool range_as_etcd(struct kvstore_read *tr, const Etcdserverpb__RangeRequest *r,
	struct kvstore_range_result *res)
{
	struct kvstore_range_options all = {.rev = r->revision};
	bool filtered = r->min_mod_revision || r->max_mod_revision || r->min_create_revision ||
			r->max_create_revision;
	size_t limit = r->limit > 0 ? (size_t)r->limit : SIZE_MAX;
	size_t kept = 0;

	kvstore_range(tr, r->key.data, r->key.len, r->range_end.data, r->range_end.len, &all, res);
	if (r->sort_order == ORDER(NONE) && !filtered && res->n > limit)
		res->n = limit + 1;
	for (size_t i = 0; i < res->n && !r->count_only; i++)
		if (!outside(r, &res->kvs[i]))
			res->kvs[kept++] = res->kvs[i];
	kv_sort(res->kvs, kept, r->sort_target, r->sort_order == ORDER(DESCEND));
	res->n = kept > limit ? limit : kept;
	return kept > limit;
}

static void expect_as_etcd(struct kvstore_read *tr, const Etcdserverpb__RangeRequest *r)
{
	struct kvstore_range_result want;
	bool more = range_as_etcd(tr, r, &want);
	const Etcdserverpb__RangeResponse *got = range(tr, r);

	EXPECT_EQ(want.count, got->count);
	EXPECT_EQ(more, got->more);
	EXPECT_EQ(want.n, got->n_kvs);
	for (size_t i = 0; i < want.n; i++) {
		const struct mvcc_kv *w = &want.kvs[i];
		const Mvccpb__KeyValue *g = got->kvs[i];
		size_t value_len = r->keys_only ? 0 : w->value_len;

		EXPECT_EQ(0, bytes_compare(w->key, w->key_len, g->key.data, g->key.len));
		EXPECT_EQ(0, bytes_compare(w->value, value_len, g->value.data, g->value.len));
		EXPECT_EQ(w->create_revision, g->create_revision);
		EXPECT_EQ(w->mod_revision, g->mod_revision);
		EXPECT_EQ(w->version, g->version);
		EXPECT_EQ(w->lease, g->lease);
	}
	kvstore_range_free(&want);
}

static int64_t draw_readable_revision(void)
{
	int64_t oldest = kvstore_compact_rev(store) > 0 ? kvstore_compact_rev(store) : 1;

	return oldest + rng_below(&rng, (uint32_t)(kvstore_rev(store) - oldest + 1));
}

static int64_t draw_bound(void)
{
	if (rng_chance(&rng, 780))
		return 0;
	if (rng_chance(&rng, 30))
		return -1;
	return rng_below(&rng, (uint32_t)kvstore_rev(store) + 3);
}

static Etcdserverpb__RangeRequest draw_request(uint32_t keys)
{
	static const int64_t limits[] = {-1, 0, 1, 1, 1, 2, 3, 10, 10, 100, INT64_MAX};
	Etcdserverpb__RangeRequest r = all_keys();

	if (rng_chance(&rng, 500))
		r.key = key_of(rng_below(&rng, keys));
	if (rng_chance(&rng, 400))
		r.range_end = key_of(rng_below(&rng, keys));
	if (rng_chance(&rng, 50))
		r.range_end.len = 0;
	if (rng_chance(&rng, 250))
		r.revision = draw_readable_revision();
	r.limit = limits[rng_below(&rng, sizeof limits / sizeof *limits)];
	r.sort_order = rng_below(&rng, ORDER(DESCEND) + 1);
	r.sort_target = rng_below(&rng, TARGET(VALUE) + 1);
	r.keys_only = rng_chance(&rng, 200);
	r.count_only = rng_chance(&rng, 50);
	r.min_create_revision = draw_bound();
	r.max_create_revision = draw_bound();
	r.min_mod_revision = draw_bound();
	r.max_mod_revision = draw_bound();
	return r;
}

/* One transaction, with a range after each change. */
static void change_and_compare(uint32_t keys)
{
	struct kvstore_write tw;

	kvstore_write_begin(store, &tw);
	do {
		uint32_t number = rng_below(&rng, keys);

		if (rng_chance(&rng, 600))
			put(&tw, number);
		else
			delete_keys(&tw, number, rng_chance(&rng, 800) ? 1 : keys / 30);
		Etcdserverpb__RangeRequest r = draw_request(keys);
		expect_as_etcd(&tw.read, &r);
	} while (rng_chance(&rng, 400));
	kvstore_write_end(&tw);
	arena_reset(&arena);
}

static void compare_random_ranges(uint64_t seed, uint32_t keys, int transactions)
{
	char *error;

	setup(seed);
	for (uint32_t i = 0; i < keys; i++)
		put_single(rng_below(&rng, keys));
	for (int i = 0; i < transactions; i++) {
		change_and_compare(keys);
		put_single(rng_below(&rng, keys));
		if (rng_chance(&rng, 50)) {
			kvstore_compact(store, draw_readable_revision());
			kvstore_compact_finish(store);
		}
		if (i == transactions / 2) {
			kvstore_close(store);
			EXPECT(kvstore_open(db.b, &store, &error));
		}
	}
	teardown();
}

TEST_SLOW(kv_range_answers_as_etcd, 0)
{
	compare_random_ranges(1, 40, 500); /* the index has one level */
	compare_random_ranges(2, 900, runner_cases(1200));
	compare_random_ranges(3, 10000, runner_cases(150)); /* three levels */
}

/* --- work ------------------------------------------------------------------------------------ */

enum { MANY_KEYS = 20000 };

/* Expects that a range loads only the pairs of its answer. Returns: its steps in the index. */
static size_t steps_of(const Etcdserverpb__RangeRequest *r, size_t pairs)
{
	struct kvstore_read tr;

	kvstore_read_begin(store, &tr);
	EXPECT_EQ(pairs, range(&tr, r)->n_kvs);
	EXPECT_EQ(pairs, tr.loads);
	kvstore_read_end(&tr);
	return tr.steps;
}

/* The first range may read all keys. The next one must not, even after a write. */
static void expect_cheap(const Etcdserverpb__RangeRequest *r, size_t pairs)
{
	steps_of(r, pairs);
	put_single((uint32_t)rng_next(&rng));
	size_t steps = steps_of(r, pairs);
	if (steps > MANY_KEYS / 10)
		FAIL("%zu steps for %zu pairs", steps, pairs);
}

static void setup_many_keys(void)
{
	setup(1);
	for (int i = 0; i < MANY_KEYS; i++)
		put_single((uint32_t)rng_next(&rng));
}

TEST(kv_range_page_reads_few_keys)
{
	setup_many_keys();
	for (unsigned order = ORDER(NONE); order <= ORDER(DESCEND); order++) {
		Etcdserverpb__RangeRequest r = all_keys();

		r.limit = 10;
		r.sort_order = order;
		expect_cheap(&r, 10);
		r.revision = MANY_KEYS / 2;
		expect_cheap(&r, 10);
		r.min_mod_revision = r.revision - 2;
		expect_cheap(&r, 3);
		r.min_mod_revision = 0;
		r.sort_target = TARGET(MOD);
		expect_cheap(&r, 10);
		r.sort_target = TARGET(VERSION);
		steps_of(&r, 10);
	}
	teardown();
}

TEST(kv_range_waiter_for_a_lock_reads_few_keys)
{
	Etcdserverpb__RangeRequest r = all_keys();
	struct kvstore_write tw;

	setup_many_keys();
	r.limit = 1;
	r.sort_target = TARGET(CREATE);
	r.sort_order = ORDER(ASCEND);
	expect_cheap(&r, 1);
	r.sort_order = ORDER(DESCEND);
	for (int rev = 2; rev < MANY_KEYS; rev += 999) {
		r.max_create_revision = rev;
		expect_cheap(&r, 1);
	}
	/* The keys of former waiters stay in the index until a compaction. */
	kvstore_write_begin(store, &tw);
	delete_keys(&tw, 0, UINT32_MAX);
	kvstore_write_end(&tw);
	expect_cheap(&r, 0);
	teardown();
}
