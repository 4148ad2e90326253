/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/json_text.h"
#include "server/v3rpc/rpc_metrics.h"

#include <stdio.h>

#include "raft/raftpb/pb_wire.h"
#include "server/api/request_text.h"
#include "server/base/log.h"

/* The numbers of the responses' fields. */
enum { RANGE_COUNT = 4, DELETE_RANGE_DELETED = 2, TXN_SUCCEEDED = 2 };

/* A slow call. Only calls of KV have their request unpacked. */
struct slow_call {
	const struct rpc_call *call;
	ProtobufCMessage *request; /* NULL: it is malformed */
};

static ProtobufCMessage *unpack(
	const ProtobufCMessageDescriptor *type, const uint8_t *data, size_t len)
{
	return data || !len ? protobuf_c_message_unpack(type, NULL, len, data) : NULL;
}

/* Reads one number of the response in place: unpacking would copy all values of a long range.
 * Returns: 0 if the call has failed. */
static int64_t response_field(const struct rpc_call *call, unsigned number)
{
	if (call->error != RPC_OK)
		return 0;
	struct pb_reader r = pb_read_from(call->response, call->response_len);
	struct pb_field f;

	return pb_find(&r, PB_VARINT(number), &f) ? (int64_t)f.v : 0;
}

static bool asks(const struct slow_call *t, const ProtobufCMessageDescriptor *type)
{
	return t->call->method->request == type;
}

/* etcd's counts for a request and its answer; -1 for all but those of KV. */
struct stats {
	int64_t asked, asked_bytes, answered, answered_bytes;
};

/* Counts the operations of the branch that ran. A txn that returned an error counts none. */
static void reckon_txn(const struct slow_call *t, struct stats *st)
{
	const Etcdserverpb__TxnRequest *r = (const void *)t->request;

	if (!r || t->call->error != RPC_OK)
		return;
	bool succeeded = response_field(t->call, TXN_SUCCEEDED) != 0;
	size_t n = succeeded ? r->n_success : r->n_failure;
	st->asked = (int64_t)n;
	for (size_t i = 0; i < n; i++)
		st->asked_bytes += (int64_t)etcdserverpb__request_op__get_packed_size(
			succeeded ? r->success[i] : r->failure[i]);
}

static struct stats reckon(const struct slow_call *t)
{
	struct stats st = {
		.answered_bytes = t->call->error == RPC_OK ? (int64_t)t->call->response_len : 0};

	if (asks(t, &etcdserverpb__txn_request__descriptor)) {
		reckon_txn(t, &st);
		return st;
	}
	st.asked_bytes = (int64_t)t->call->request_len;
	if (asks(t, &etcdserverpb__put_request__descriptor))
		st.asked = 1;
	else if (asks(t, &etcdserverpb__range_request__descriptor))
		st.answered = response_field(t->call, RANGE_COUNT);
	else
		st.answered = response_field(t->call, DELETE_RANGE_DELETED);
	return st;
}

/* "/etcdserverpb.KV/Range" */
static void name_method(const struct rpc_method *m, char *name, size_t size)
{
	const struct rpc_service *service = NULL;

	for (size_t i = 0; rpc_services[i]; i++)
		if (m >= rpc_services[i]->methods &&
			m < rpc_services[i]->methods + rpc_services[i]->n_methods)
			service = rpc_services[i];
	snprintf(name, size, "/%s/%s", service ? service->name : "", m->name);
}

void request_stats_tell(const struct rpc_call *call, uint64_t took_ns)
{
	struct slow_call t = {.call = call};
	struct stats st = {-1, -1, -1, -1};
	struct strbuf content = {0};
	char when[JSON_TEXT_TIME], name[80];

	if (asks(&t, &etcdserverpb__range_request__descriptor) ||
		asks(&t, &etcdserverpb__put_request__descriptor) ||
		asks(&t, &etcdserverpb__delete_range_request__descriptor) ||
		asks(&t, &etcdserverpb__txn_request__descriptor)) {
		t.request = unpack(call->method->request, call->request, call->request_len);
		st = reckon(&t);
	}
	if (t.request)
		request_text(&content, t.request);
	name_method(call->method, name, sizeof name);
	json_text_time(when, util_real_ns() - took_ns, 6);
	log_warn("request stats", LOG_STR("start time", when), LOG_DURATION("time spent", took_ns),
		LOG_STR("remote", call->remote), LOG_STR("response type", name),
		LOG_I64("request count", st.asked), LOG_I64("request size", st.asked_bytes),
		LOG_I64("response count", st.answered), LOG_I64("response size", st.answered_bytes),
		LOG_STR("request content", content.data));
	protobuf_c_message_free_unpacked(t.request, NULL);
	strbuf_free(&content);
}
