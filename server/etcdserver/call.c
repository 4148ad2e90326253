/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/call.h"

#include <assert.h>
#include <stdlib.h>

#include "server/base/util.h"
#include "server/etcdserver/thread_role.h"

void rpc_calls_fail(struct msg_queue *calls, enum rpc_error error)
{
	for (struct mail *m; (m = msg_queue_pop(calls));)
		rpc_call_fail(container_of(m, struct rpc_call, mail), error);
}

void rpc_calls_finish(struct msg_queue *calls)
{
	for (struct mail *m; (m = msg_queue_pop(calls));) {
		struct rpc_call *call = container_of(m, struct rpc_call, mail);
		assert(!call->wait_due.at);
		call->done(call);
	}
}

unsigned rpc_calls_expire(struct msg_queue *calls, uint64_t now_ns, uint64_t *next_ns)
{
	struct msg_queue all = msg_queue_take_all(calls);
	unsigned n = 0;

	for (struct mail *m; (m = msg_queue_pop(&all));) {
		struct rpc_call *call = container_of(m, struct rpc_call, mail);
		assert(call->deadline_ns); /* it was admitted */
		if (call->deadline_ns <= now_ns) {
			rpc_call_fail(call, RPC_TIMEOUT);
			n++;
			continue;
		}
		if (call->deadline_ns < *next_ns)
			*next_ns = call->deadline_ns;
		msg_queue_push(calls, m);
	}
	return n;
}

void rpc_call_reply(struct rpc_call *call, const ProtobufCMessage *resp)
{
	assert(!call->wait_due.at); /* a call in a wait table would be answered twice */
	call->response_len = protobuf_c_message_get_packed_size(resp);
	call->response = xmalloc(call->response_len);
	protobuf_c_message_pack(resp, call->response);
	call->error = RPC_OK;
	call->done(call);
}

void rpc_call_rewrite(struct rpc_call *call, const ProtobufCMessage *req)
{
	free(call->rewritten);
	call->request_len = protobuf_c_message_get_packed_size(req);
	call->request = call->rewritten = xmalloc(call->request_len);
	protobuf_c_message_pack(req, call->rewritten);
}

static void on_waited(struct rpc_call *call)
{
	sem_post(&container_of(call, struct rpc_waited, call)->done);
}

void rpc_waited_init(struct rpc_waited *w)
{
	w->call = (struct rpc_call){.done = on_waited};
	sem_init(&w->done, 0, 0);
}

enum rpc_error rpc_waited_end(struct rpc_waited *w)
{
	/* The raft, WAL and apply threads produce the answer, so they would deadlock. */
	assert(this_thread == THREAD_OTHER || this_thread == THREAD_JOB);
	while (sem_wait(&w->done) != 0)
		;
	sem_destroy(&w->done);
	free(w->call.response);
	free(w->call.rewritten);
	return w->call.error;
}
