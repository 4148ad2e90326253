/* SPDX-License-Identifier: Apache-2.0 */
/* Compares random transactions with a model that checks each key of a small key space separately.
 * Also tests the largest possible transactions. */
#include "server/v3rpc/kv_check.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/arena.h"
#include "server/base/bytes.h"

static struct arena arena;

/* --- making transactions ------------------------------------------------------------ */

static ProtobufCBinaryData bytes(const void *data, size_t len)
{
	uint8_t *copy = arena_alloc(&arena, len + 1);

	memcpy(copy, data, len);
	return (ProtobufCBinaryData){len, copy};
}

static Etcdserverpb__RequestOp *op_of(Etcdserverpb__RequestOp__RequestCase what)
{
	Etcdserverpb__RequestOp *op = arena_alloc(&arena, sizeof *op);

	etcdserverpb__request_op__init(op);
	op->request_case = what;
	return op;
}

static Etcdserverpb__RequestOp *put(ProtobufCBinaryData key)
{
	Etcdserverpb__RequestOp *op = op_of(ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT);

	op->request_put = arena_alloc(&arena, sizeof *op->request_put);
	etcdserverpb__put_request__init(op->request_put);
	op->request_put->key = key;
	return op;
}

static Etcdserverpb__RequestOp *del(ProtobufCBinaryData key, ProtobufCBinaryData end)
{
	Etcdserverpb__RequestOp *op = op_of(ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE);

	op->request_delete_range = arena_alloc(&arena, sizeof *op->request_delete_range);
	etcdserverpb__delete_range_request__init(op->request_delete_range);
	op->request_delete_range->key = key;
	op->request_delete_range->range_end = end;
	return op;
}

/* A transaction with capacity for `cap` operations in each branch. */
static Etcdserverpb__RequestOp *txn(size_t cap)
{
	Etcdserverpb__RequestOp *op = op_of(ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN);
	Etcdserverpb__TxnRequest *t = arena_alloc(&arena, sizeof *t);

	etcdserverpb__txn_request__init(t);
	t->success = arena_alloc(&arena, cap * sizeof *t->success + 1);
	t->failure = arena_alloc(&arena, cap * sizeof *t->failure + 1);
	op->request_txn = t;
	return op;
}

/* --- the model ------------------------------------------------------------------------ */

static const char *const keys[] = {"a", "aa", "b", "bb", "c"};
enum { KEYS = sizeof keys / sizeof *keys };

static ProtobufCBinaryData any_key(unsigned *seed)
{
	const char *key = keys[rand_r(seed) % KEYS];

	return bytes(key, strlen(key));
}

static Etcdserverpb__RequestOp *draw(unsigned *seed, int depth);

static void draw_list(unsigned *seed, int depth, Etcdserverpb__RequestOp **ops, size_t *n)
{
	for (int wanted = rand_r(seed) % 3; wanted > 0; wanted--)
		ops[(*n)++] = draw(seed, depth);
}

static Etcdserverpb__RequestOp *draw(unsigned *seed, int depth)
{
	Etcdserverpb__RequestOp *op;
	int what = rand_r(seed) % (depth ? 10 : 6);

	if (what < 3)
		return put(any_key(seed));
	if (what < 4)
		return del(any_key(seed), (ProtobufCBinaryData){0});
	if (what < 6) /* including ranges whose end is before their start */
		return del(any_key(seed), rand_r(seed) % 3 ? any_key(seed) : bytes("", 1));
	op = txn(2);
	draw_list(seed, depth - 1, op->request_txn->success, &op->request_txn->n_success);
	draw_list(seed, depth - 1, op->request_txn->failure, &op->request_txn->n_failure);
	return op;
}

/* The possible effects of operations on one key. */
struct effect {
	bool put, deleted, twice;
};

static bool deletes(const Etcdserverpb__DeleteRangeRequest *r, const char *key)
{
	if (r->range_end.len == 0)
		return bytes_compare(r->key.data, r->key.len, key, strlen(key)) == 0;
	return bytes_compare(r->key.data, r->key.len, key, strlen(key)) <= 0 &&
	       (r->range_end.data[0] == 0 ||
		       bytes_compare(key, strlen(key), r->range_end.data, r->range_end.len) < 0);
}

static struct effect effect_of_list(Etcdserverpb__RequestOp **ops, size_t n, const char *key);

static struct effect effect_of(const Etcdserverpb__RequestOp *op, const char *key)
{
	if (op->request_case == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT) {
		ProtobufCBinaryData k = op->request_put->key;
		return (struct effect){.put = bytes_compare(k.data, k.len, key, strlen(key)) == 0};
	}
	if (op->request_case == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE)
		return (struct effect){.deleted = deletes(op->request_delete_range, key)};
	const Etcdserverpb__TxnRequest *t = op->request_txn;
	struct effect a = effect_of_list(t->success, t->n_success, key);
	struct effect b = effect_of_list(t->failure, t->n_failure, key);
	return (struct effect){a.put || b.put, a.deleted || b.deleted, a.twice || b.twice};
}

static struct effect effect_of_list(Etcdserverpb__RequestOp **ops, size_t n, const char *key)
{
	struct effect all = {0};

	for (size_t i = 0; i < n; i++) {
		struct effect e = effect_of(ops[i], key);
		all.twice |= e.twice || (all.put && (e.put || e.deleted)) || (all.deleted && e.put);
		all.put |= e.put;
		all.deleted |= e.deleted;
	}
	return all;
}

TEST(kv_overlap_random)
{
	unsigned seed = 5;
	int found = 0, rounds = 20000;

	arena_init(&arena);
	for (int round = 0; round < rounds; round++) {
		Etcdserverpb__RequestOp *op = txn(2);
		bool want = false;

		draw_list(&seed, 4, op->request_txn->success, &op->request_txn->n_success);
		draw_list(&seed, 4, op->request_txn->failure, &op->request_txn->n_failure);
		for (int k = 0; k < KEYS; k++)
			want |= effect_of(op, keys[k]).twice;
		if (want != kv_overlap_in(op->request_txn))
			FAIL("round %d: %d is wrong", round, !want);
		found += want;
		arena_reset(&arena);
	}
	EXPECT(found > rounds / 20 && found < rounds / 2);
	arena_free(&arena);
}

/* --- large ones ----------------------------------------------------------------------------- */

static ProtobufCBinaryData numbered(unsigned n)
{
	char key[16];

	snprintf(key, sizeof key, "%08u", n);
	return bytes(key, 8);
}

/* With --max-txn-ops raised: each puts a key of its own, or deletes all from there on. */
TEST(kv_overlap_of_many_transactions)
{
	enum { MANY = 100000 };

	arena_init(&arena);
	Etcdserverpb__TxnRequest *all = txn(MANY + 1)->request_txn;
	for (unsigned i = 0; i < MANY; i++) {
		Etcdserverpb__TxnRequest *t = txn(1)->request_txn;
		Etcdserverpb__RequestOp *op = txn(0);

		t->success[t->n_success++] = put(numbered(i));
		t->failure[t->n_failure++] = del(numbered(i), (ProtobufCBinaryData){0});
		op->request_txn = t;
		all->success[all->n_success++] = op;
	}
	EXPECT(!kv_overlap_in(all));
	all->success[all->n_success++] = del(numbered(MANY / 2), bytes("", 1));
	EXPECT(kv_overlap_in(all));
	arena_free(&arena);
}

/* As deep as a request can be, and as wide as it can be below that. */
TEST(kv_overlap_at_the_bottom)
{
	enum { DEPTH = 140, MANY = 100000 };
	Etcdserverpb__RequestOp *op;

	arena_init(&arena);
	op = txn(MANY + 1);
	for (unsigned i = 0; i < MANY; i++)
		op->request_txn->success[op->request_txn->n_success++] = put(numbered(i));
	for (unsigned i = 0; i < DEPTH; i++) {
		Etcdserverpb__RequestOp *outer = txn(2);
		Etcdserverpb__TxnRequest *t = outer->request_txn;

		t->success[t->n_success++] = put(numbered(MANY + i));
		t->success[t->n_success++] = op;
		t->failure[t->n_failure++] = del(numbered(0), numbered(MANY));
		op = outer;
	}
	EXPECT(!kv_overlap_in(op->request_txn));
	op->request_txn->success[0] = put(numbered(7));
	EXPECT(kv_overlap_in(op->request_txn));
	arena_free(&arena);
}
