/* SPDX-License-Identifier: Apache-2.0 */
/* Transactions. All comparisons, including those of nested txns, see the state before the txn. So
 * the path through the tree is known, and all its operations are checked, before the first
 * write. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/bytes.h"
#include "server/etcdserver/apply/kv_apply_internal.h"
#include "server/etcdserver/apply/lease_apply.h"

/* The branch that each txn takes, in preorder. check() fills it, and run() consumes it. */
struct path {
	struct arena *arena;
	bool *taken;
	size_t len, cap;
	size_t next; /* the txn that runs next; next <= len <= cap */

	/* The errors of the first failing put and the first failing range on the path. */
	enum rpc_error put_error, range_error;
	/* The lowest start key of the open-ended deletes so far; NULL if there is none. */
	const ProtobufCBinaryData *deleted_from;
};

static void path_push(struct path *p, bool taken)
{
	if (p->len == p->cap) {
		bool *grown = arena_alloc(p->arena, (p->cap ? 2 * p->cap : 64));
		if (p->len)
			memcpy(grown, p->taken, p->len);
		p->taken = grown;
		p->cap = p->cap ? 2 * p->cap : 64;
	}
	p->taken[p->len++] = taken;
}

struct branch {
	Etcdserverpb__RequestOp **ops;
	size_t n;
};

static struct branch branch_of(const Etcdserverpb__TxnRequest *t, bool taken)
{
	return taken ? (struct branch){t->success, t->n_success}
		     : (struct branch){t->failure, t->n_failure};
}

/* --- comparing ----------------------------------------------------------------- */

/* Compares the target field of kv with the operand. As in etcd, an operand of another kind than the
 * target counts as zero. */
static int target_compare(const Etcdserverpb__Compare *c, const struct mvcc_kv *kv)
{
	switch (c->target) {
	case ETCDSERVERPB__COMPARE__COMPARE_TARGET__VALUE: {
		bool given = c->target_union_case == ETCDSERVERPB__COMPARE__TARGET_UNION_VALUE;
		return bytes_compare(kv->value, kv->value_len, given ? c->value.data : NULL,
			given ? c->value.len : 0);
	}
	case ETCDSERVERPB__COMPARE__COMPARE_TARGET__CREATE:
		return int64_compare(kv->create_revision,
			c->target_union_case == ETCDSERVERPB__COMPARE__TARGET_UNION_CREATE_REVISION
				? c->create_revision
				: 0);
	case ETCDSERVERPB__COMPARE__COMPARE_TARGET__MOD:
		return int64_compare(kv->mod_revision,
			c->target_union_case == ETCDSERVERPB__COMPARE__TARGET_UNION_MOD_REVISION
				? c->mod_revision
				: 0);
	case ETCDSERVERPB__COMPARE__COMPARE_TARGET__VERSION:
		return int64_compare(kv->version,
			c->target_union_case == ETCDSERVERPB__COMPARE__TARGET_UNION_VERSION
				? c->version
				: 0);
	case ETCDSERVERPB__COMPARE__COMPARE_TARGET__LEASE:
		return int64_compare(kv->lease,
			c->target_union_case == ETCDSERVERPB__COMPARE__TARGET_UNION_LEASE ? c->lease
											  : 0);
	default:
		return 0;
	}
}

static bool holds_for(const Etcdserverpb__Compare *c, const struct mvcc_kv *kv)
{
	int result = target_compare(c, kv);

	switch (c->result) {
	case ETCDSERVERPB__COMPARE__COMPARE_RESULT__EQUAL:
		return result == 0;
	case ETCDSERVERPB__COMPARE__COMPARE_RESULT__NOT_EQUAL:
		return result != 0;
	case ETCDSERVERPB__COMPARE__COMPARE_RESULT__GREATER:
		return result > 0;
	case ETCDSERVERPB__COMPARE__COMPARE_RESULT__LESS:
		return result < 0;
	default:
		return true;
	}
}

static bool holds(struct kvstore_read *tr, const Etcdserverpb__Compare *c)
{
	struct kvstore_range_options opts = {0};
	struct kvstore_range_result res;
	struct mvcc_kv missing = {0};
	bool ok = true;

	kvstore_range(
		tr, c->key.data, c->key.len, c->range_end.data, c->range_end.len, &opts, &res);
	/* A missing key has revisions and version 0. It has no value, not even an empty one. */
	if (res.n == 0)
		ok = c->target != ETCDSERVERPB__COMPARE__COMPARE_TARGET__VALUE &&
		     holds_for(c, &missing);
	for (size_t i = 0; i < res.n && ok; i++)
		ok = holds_for(c, &res.kvs[i]);
	kvstore_range_free(&res);
	return ok;
}

/* --- checking ------------------------------------------------------------------ */

static bool key_exists(struct kvstore_read *tr, ProtobufCBinaryData key)
{
	struct kvstore_range_options opts = {.count_only = true};
	struct kvstore_range_result res;

	kvstore_range(tr, key.data, key.len, NULL, 0, &opts, &res);
	bool exists = res.count > 0;
	kvstore_range_free(&res);
	return exists;
}

static bool is_deleted(const struct path *p, ProtobufCBinaryData key)
{
	const ProtobufCBinaryData *from = p->deleted_from;

	return from && bytes_compare(key.data, key.len, from->data, from->len) >= 0;
}

static void note_delete(struct path *p, const Etcdserverpb__DeleteRangeRequest *r)
{
	if (r->range_end.len == 1 && r->range_end.data[0] == 0 && !is_deleted(p, r->key))
		p->deleted_from = &r->key;
}

/* A put that needs the old value of a key finds none if an earlier operation has deleted it. Only
 * deletes without an end count here: a stored log, or that of etcd 3.4, may have these
 * before a put. (etcd does not check this, and panics when it comes to the put.) */
static enum rpc_error check_put(struct applier *a, struct kvstore_read *tr,
	const Etcdserverpb__PutRequest *r, const struct path *p)
{
	if ((r->ignore_value || r->ignore_lease) &&
		(!key_exists(tr, r->key) || is_deleted(p, r->key)))
		return RPC_KEY_NOT_FOUND;
	return lease_apply_exists(a, r->lease) ? RPC_OK : RPC_LEASE_NOT_FOUND;
}

static enum rpc_error check_range(struct applier *a, const Etcdserverpb__RangeRequest *r)
{
	if (r->revision > kvstore_rev(a->kv))
		return RPC_FUTURE_REV;
	return r->revision && r->revision < kvstore_compact_rev(a->kv) ? RPC_COMPACTED : RPC_OK;
}

/* Finds the path, and checks the operations on it. As in etcd, the error of a put comes before that
 * of a range. */
static enum rpc_error check(struct applier *a, struct kvstore_read *tr,
	const Etcdserverpb__TxnRequest *t, struct path *p)
{
	bool taken = true;

	for (size_t i = 0; i < t->n_compare && taken; i++)
		taken = holds(tr, t->compare[i]);
	path_push(p, taken);
	struct branch b = branch_of(t, taken);
	for (size_t i = 0; i < b.n; i++) {
		const Etcdserverpb__RequestOp *op = b.ops[i];
		Etcdserverpb__RequestOp__RequestCase kind = op->request_case;
		if (kind == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN)
			check(a, tr, op->request_txn, p);
		else if (kind == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE)
			note_delete(p, op->request_delete_range);
		else if (kind == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT && !p->put_error)
			p->put_error = check_put(a, tr, op->request_put, p);
		else if (kind == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE && !p->range_error)
			p->range_error = check_range(a, op->request_range);
	}
	return p->put_error ? p->put_error : p->range_error;
}

/* --- executing ------------------------------------------------------------------------------- */

static Etcdserverpb__TxnResponse *run(struct applier *a, struct kvstore_read *tr,
	struct kvstore_write *tw, const Etcdserverpb__TxnRequest *t, struct path *p);

static Etcdserverpb__ResponseOp *run_op(struct applier *a, struct kvstore_read *tr,
	struct kvstore_write *tw, const Etcdserverpb__RequestOp *op, struct path *p)
{
	Etcdserverpb__ResponseOp *resp = arena_alloc(a->arena, sizeof *resp);

	etcdserverpb__response_op__init(resp);
	switch (op->request_case) {
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE:
		resp->response_case = ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_RANGE;
		if (kv_apply_op_range(a, tr, op->request_range, &resp->response_range) != RPC_OK)
			abort(); /* was checked */
		break;
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT:
		assert(tw); /* a read-only txn has no writes */
		resp->response_case = ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_PUT;
		if (kv_apply_op_put(a, tw, op->request_put, &resp->response_put) != RPC_OK)
			abort(); /* was checked */
		break;
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE:
		assert(tw);
		resp->response_case = ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_DELETE_RANGE;
		kv_apply_op_delete_range(
			a, tw, op->request_delete_range, &resp->response_delete_range);
		break;
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN:
		resp->response_case = ETCDSERVERPB__RESPONSE_OP__RESPONSE_RESPONSE_TXN;
		resp->response_txn = run(a, tr, tw, op->request_txn, p);
		break;
	default:
		break;
	}
	return resp;
}

static Etcdserverpb__TxnResponse *run(struct applier *a, struct kvstore_read *tr,
	struct kvstore_write *tw, const Etcdserverpb__TxnRequest *t, struct path *p)
{
	assert(p->next < p->len);
	bool taken = p->taken[p->next++];
	struct branch b = branch_of(t, taken);
	Etcdserverpb__TxnResponse *resp = arena_alloc(a->arena, sizeof *resp);

	etcdserverpb__txn_response__init(resp);
	resp->header = kv_apply_new_header(a, 0);
	resp->succeeded = taken;
	resp->n_responses = b.n;
	resp->responses = arena_alloc(a->arena, b.n * sizeof *resp->responses + 1);
	for (size_t i = 0; i < b.n; i++)
		resp->responses[i] = run_op(a, tr, tw, b.ops[i], p);
	return resp;
}

static void finish(struct applier *a, Etcdserverpb__TxnResponse *resp, int64_t rev,
	struct applier_reply *reply)
{
	resp->header->revision = rev;
	applier_pack(a, resp->header, &resp->base, reply);
}

static bool all_ranges(Etcdserverpb__RequestOp *const *ops, size_t n, bool serializable)
{
	for (size_t i = 0; i < n; i++)
		if (ops[i]->request_case != ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE ||
			(serializable && !ops[i]->request_range->serializable))
			return false;
	return true;
}

bool kv_txn_is_readonly(const Etcdserverpb__TxnRequest *r)
{
	return all_ranges(r->success, r->n_success, false) &&
	       all_ranges(r->failure, r->n_failure, false);
}

bool kv_txn_is_serializable(const Etcdserverpb__TxnRequest *r)
{
	return all_ranges(r->success, r->n_success, true) &&
	       all_ranges(r->failure, r->n_failure, true);
}

static bool any_depends_on_release(Etcdserverpb__RequestOp *const *ops, size_t n, bool users)
{
	for (size_t i = 0; i < n; i++) {
		const Etcdserverpb__RequestOp *op = ops[i];
		switch (op->request_case) {
		case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE:
			if (op->request_range->revision)
				return true;
			break;
		case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT:
			if (users && op->request_put->lease)
				return true;
			break;
		case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN:
			if (kv_txn_depends_on_release(op->request_txn, users))
				return true;
			break;
		default:
			break;
		}
	}
	return false;
}

bool kv_txn_depends_on_release(const Etcdserverpb__TxnRequest *r, bool users)
{
	return any_depends_on_release(r->success, r->n_success, users) ||
	       any_depends_on_release(r->failure, r->n_failure, users);
}

enum rpc_error kv_apply_check_txn(struct applier *a, const Etcdserverpb__TxnRequest *t)
{
	struct path p = {.arena = a->arena};
	struct kvstore_read tr;

	kvstore_read_begin(a->kv, &tr);
	enum rpc_error err = check(a, &tr, t, &p);
	kvstore_read_end(&tr);
	return err;
}

enum rpc_error kv_apply_txn(
	struct applier *a, const Etcdserverpb__TxnRequest *t, struct applier_reply *reply)
{
	bool readonly = kv_txn_is_readonly(t);
	struct path p = {.arena = a->arena};
	struct kvstore_read tr;

	kvstore_read_begin(a->kv, &tr);
	enum rpc_error err = check(a, &tr, t, &p);
	if (err == RPC_OK && readonly)
		finish(a, run(a, &tr, NULL, t, &p), kvstore_rev(a->kv), reply);
	kvstore_read_end(&tr);
	if (err == RPC_OK && !readonly) {
		struct kvstore_write tw;
		kvstore_write_begin(a->kv, &tw);
		Etcdserverpb__TxnResponse *resp = run(a, &tw.read, &tw, t, &p);
		finish(a, resp, kvstore_write_rev(&tw), reply);
		kvstore_write_end(&tw);
	}
	assert(err != RPC_OK || p.next == p.len); /* run() took the path of check() */
	return err;
}
