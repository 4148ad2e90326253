/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/range_end.h"

#include <stdbool.h>

#include "raft/raftpb/pb_wire.h"

/* The fields' numbers. */
enum {
	RANGE_END = 2,
	COMPARE_RANGE_END = 64,
	TXN_COMPARE = 1,
	TXN_SUCCESS = 2,
	TXN_FAILURE = 3,
	OP_RANGE = 1,
	OP_TXN = 4,
};

/* The last field of this number in a message; false: there is none. */
static bool last_field(const uint8_t *data, size_t len, unsigned number, struct pb_field *out)
{
	struct pb_reader r = pb_read_from(data, len);
	struct pb_field f;
	bool found = false;

	while (pb_find(&r, PB_BYTES(number), &f)) {
		*out = f;
		found = true;
	}
	return found;
}

static void restore(
	ProtobufCBinaryData *range_end, const uint8_t *data, size_t len, unsigned number)
{
	static uint8_t all_that_follow[1];
	struct pb_field f;

	if (range_end->len == 0 && last_field(data, len, number, &f))
		*range_end = (ProtobufCBinaryData){1, all_that_follow};
}

static void restore_range(Etcdserverpb__RangeRequest *r, const uint8_t *data, size_t len)
{
	restore(&r->range_end, data, len, RANGE_END);
}

static void restore_txn(Etcdserverpb__TxnRequest *r, const uint8_t *data, size_t len);

static void restore_op(Etcdserverpb__RequestOp *op, const uint8_t *data, size_t len)
{
	struct pb_field f;

	if (op->request_case == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE) {
		if (last_field(data, len, OP_RANGE, &f))
			restore_range(op->request_range, f.data, f.v);
	} else if (op->request_case == ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN) {
		if (last_field(data, len, OP_TXN, &f))
			restore_txn(op->request_txn, f.data, f.v);
	}
}

static void restore_txn(Etcdserverpb__TxnRequest *r, const uint8_t *data, size_t len)
{
	struct pb_reader reader = pb_read_from(data, len);
	size_t compares = 0, successes = 0, failures = 0;
	struct pb_field f;

	while (reader.p < reader.end && pb_read_next(&reader, &f)) {
		if (f.tag == PB_BYTES(TXN_COMPARE) && compares < r->n_compare)
			restore(&r->compare[compares++]->range_end, f.data, f.v, COMPARE_RANGE_END);
		else if (f.tag == PB_BYTES(TXN_SUCCESS) && successes < r->n_success)
			restore_op(r->success[successes++], f.data, f.v);
		else if (f.tag == PB_BYTES(TXN_FAILURE) && failures < r->n_failure)
			restore_op(r->failure[failures++], f.data, f.v);
	}
}

Etcdserverpb__RangeRequest *range_end_unpack(const uint8_t *data, size_t len, struct arena *arena)
{
	Etcdserverpb__RangeRequest *r =
		etcdserverpb__range_request__unpack(&arena->protobuf, len, data);

	if (r)
		restore_range(r, data, len);
	return r;
}

Etcdserverpb__TxnRequest *range_end_unpack_txn(const uint8_t *data, size_t len, struct arena *arena)
{
	Etcdserverpb__TxnRequest *r =
		etcdserverpb__txn_request__unpack(&arena->protobuf, len, data);

	if (r)
		restore_txn(r, data, len);
	return r;
}
