/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/concurrency.h"

#include <inttypes.h>
#include <string.h>

#define KV "etcdserverpb.KV"

void concurrency_set_name(struct concurrency *c, ProtobufCBinaryData name)
{
	strbuf_append(&c->prefix, name.data, name.len);
	strbuf_putc(&c->prefix, '/');
}

void concurrency_release(struct local_client *lc)
{
	struct concurrency *c = concurrency_of(lc);

	strbuf_free(&c->prefix);
	strbuf_free(&c->key);
}

/* --- requests --------------------------------------------------------------------------- */

/* The last byte of the prefix is a slash. */
ProtobufCBinaryData concurrency_prefix_end(struct concurrency *c)
{
	uint8_t *end = arena_alloc(&c->lc.arena, c->prefix.len);

	memcpy(end, c->prefix.data, c->prefix.len);
	end[c->prefix.len - 1]++;
	return (ProtobufCBinaryData){c->prefix.len, end};
}

static void init_range_first(struct concurrency *c, Etcdserverpb__RangeRequest *r)
{
	etcdserverpb__range_request__init(r);
	r->key = concurrency_bytes(&c->prefix);
	r->range_end = concurrency_prefix_end(c);
	r->sort_target = ETCDSERVERPB__RANGE_REQUEST__SORT_TARGET__CREATE;
	r->sort_order = ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__ASCEND;
	r->limit = 1;
}

static Etcdserverpb__RequestOp range_op(Etcdserverpb__RangeRequest *r)
{
	Etcdserverpb__RequestOp op = ETCDSERVERPB__REQUEST_OP__INIT;

	op.request_case = ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE;
	op.request_range = r;
	return op;
}

/* Fills in *put with the key, and the value and the lease of c. */
static Etcdserverpb__RequestOp put_op(
	const struct concurrency *c, ProtobufCBinaryData key, Etcdserverpb__PutRequest *put)
{
	Etcdserverpb__RequestOp op = ETCDSERVERPB__REQUEST_OP__INIT;

	etcdserverpb__put_request__init(put);
	put->key = key;
	put->value = c->value;
	put->lease = c->lc.lease;
	op.request_case = ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT;
	op.request_put = put;
	return op;
}

/* Sends a txn that asks whether the key was created at rev; 0: whether it is missing. Both
 * branches have n operations, but failure may be NULL. */
static void if_created_at(struct concurrency *c, ProtobufCBinaryData key, int64_t rev,
	Etcdserverpb__RequestOp **success, Etcdserverpb__RequestOp **failure, size_t n,
	local_client_then *then)
{
	Etcdserverpb__TxnRequest txn = ETCDSERVERPB__TXN_REQUEST__INIT;
	Etcdserverpb__Compare created = ETCDSERVERPB__COMPARE__INIT, *compare[] = {&created};

	created.target = ETCDSERVERPB__COMPARE__COMPARE_TARGET__CREATE;
	created.result = ETCDSERVERPB__COMPARE__COMPARE_RESULT__EQUAL;
	created.key = key;
	created.target_union_case = ETCDSERVERPB__COMPARE__TARGET_UNION_CREATE_REVISION;
	created.create_revision = rev;
	txn.n_compare = 1;
	txn.compare = compare;
	txn.n_success = n;
	txn.success = success;
	txn.n_failure = failure ? n : 0;
	txn.failure = failure;
	local_client_call(&c->lc, KV, "Txn", &txn.base, then);
}

static void enter(struct local_client *lc)
{
	struct concurrency *c = concurrency_of(lc);
	uint64_t magnitude = lc->lease < 0 ? -(uint64_t)lc->lease : (uint64_t)lc->lease;
	Etcdserverpb__RangeRequest get = ETCDSERVERPB__RANGE_REQUEST__INIT, first;
	Etcdserverpb__PutRequest put;

	strbuf_append(&c->key, c->prefix.data, c->prefix.len);
	/* Go writes a negative number with a sign in hexadecimal, too. */
	strbuf_printf(&c->key, "%s%" PRIx64, lc->lease < 0 ? "-" : "", magnitude);
	get.key = concurrency_bytes(&c->key);
	init_range_first(c, &first);
	Etcdserverpb__RequestOp op_put = put_op(c, get.key, &put), op_get = range_op(&get);
	Etcdserverpb__RequestOp op_first = range_op(&first);
	Etcdserverpb__RequestOp *missing[] = {&op_put, &op_first}, *there[] = {&op_get, &op_first};
	if_created_at(c, get.key, 0, missing, there, 2, c->after_entering);
}

void concurrency_enter(struct concurrency *c, int64_t lease, local_client_then *then)
{
	c->after_entering = then;
	local_client_session(&c->lc, lease, enter);
}

bool concurrency_entered(struct concurrency *c, const Etcdserverpb__TxnResponse *r)
{
	const Etcdserverpb__RangeResponse *oldest = r->responses[1]->response_range;

	/* a session that enters again already has its key */
	c->rev = r->succeeded ? r->header->revision
			      : r->responses[0]->response_range->kvs[0]->create_revision;
	bool first = oldest->n_kvs == 0 || oldest->kvs[0]->create_revision == c->rev;
	/* a key from an earlier call stays, even if this call fails */
	c->entered = r->succeeded || !first;
	c->inherited = !r->succeeded;
	return first;
}

static void if_mine(struct concurrency *c, ProtobufCBinaryData key, int64_t rev,
	Etcdserverpb__RequestOp op, local_client_then *then)
{
	if_created_at(c, key, rev, (Etcdserverpb__RequestOp *[]){&op}, NULL, 1, then);
}

void concurrency_put_mine(
	struct concurrency *c, ProtobufCBinaryData key, int64_t rev, local_client_then *then)
{
	Etcdserverpb__PutRequest put;

	if_mine(c, key, rev, put_op(c, key, &put), then);
}

void concurrency_oldest(struct concurrency *c, local_client_then *then)
{
	Etcdserverpb__RangeRequest r;

	init_range_first(c, &r);
	local_client_call(&c->lc, KV, "Range", &r.base, then);
}

/* --- leaving ----------------------------------------------------------------------------- */

void concurrency_delete_mine(
	struct concurrency *c, ProtobufCBinaryData key, int64_t rev, local_client_then *then)
{
	Etcdserverpb__DeleteRangeRequest delete = ETCDSERVERPB__DELETE_RANGE_REQUEST__INIT;
	Etcdserverpb__RequestOp op = ETCDSERVERPB__REQUEST_OP__INIT;

	delete.key = key;
	op.request_case = ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE;
	op.request_delete_range = &delete;
	if_mine(c, key, rev, op, then);
}

/* Another call of the same session may have created the key again; that key must stay. The next
 * participant waits for this deletion, even if the client does not. */
static void leave(struct concurrency *c, local_client_then *then)
{
	c->lc.until_ns = 0;
	concurrency_delete_mine(c, concurrency_bytes(&c->key), c->rev, then);
}

void concurrency_abandoned(struct local_client *lc)
{
	if (concurrency_of(lc)->entered)
		leave(concurrency_of(lc), NULL);
}

static void tell_error(struct local_client *lc, enum rpc_error error)
{
	(void)error; /* that of leaving */
	local_client_fail(lc, concurrency_of(lc)->error);
}

static void left(struct local_client *lc, const void *response)
{
	(void)response;
	tell_error(lc, RPC_OK);
}

static void lose(struct local_client *lc, enum rpc_error error)
{
	if (!concurrency_of(lc)->entered) {
		local_client_fail(lc, error);
		return;
	}
	concurrency_of(lc)->error = error;
	leave(concurrency_of(lc), left);
	lc->failed = tell_error;
}

/* --- waiting ------------------------------------------------------------------------------ */

static bool deleted(struct local_client *lc, const struct watch_batch *batch)
{
	(void)lc;
	(void)batch; /* it watches deletions only */
	return false;
}

static void go_on(struct local_client *lc)
{
	concurrency_wait(concurrency_of(lc));
}

static void watch_deletion(struct local_client *lc, ProtobufCBinaryData key, int64_t start)
{
	local_client_watch(lc, key.data, key.len, NULL, 0, start, WATCH_NO_PUT, deleted, go_on);
}

/* Watches only the youngest of the older keys, so that a deletion wakes only one waiter. */
static void found_older(struct local_client *lc, const void *response)
{
	const Etcdserverpb__TxnResponse *r = response;
	struct concurrency *c = concurrency_of(lc);

	if (!r->succeeded &&
		c->inherited) { /* the earlier call has given up, and deleted its key */
		c->entered = false;
		strbuf_clear(&c->key);
		enter(lc);
	} else if (!r->succeeded) {
		local_client_fail(lc, c->expired);
	} else if (r->responses[0]->response_range->n_kvs == 0) {
		c->won(c, r->header);
	} else {
		int64_t next = r->header->revision + 1;
		watch_deletion(lc, r->responses[0]->response_range->kvs[0]->key, next);
		watch_deletion(lc, concurrency_bytes(&c->key), next);
	}
}

/* One request checks that the key exists and finds its predecessor. Between two requests, the key
 * could be deleted. */
void concurrency_wait(struct concurrency *c)
{
	Etcdserverpb__RangeRequest r;

	/* 0 would mean that it does not matter; no key is older than the first. */
	init_range_first(c, &r);
	r.sort_order = ETCDSERVERPB__RANGE_REQUEST__SORT_ORDER__DESCEND;
	r.max_create_revision = c->rev - 1;
	if_mine(c, concurrency_bytes(&c->key), c->rev, range_op(&r), found_older);
	c->lc.failed = lose;
}
