/* SPDX-License-Identifier: Apache-2.0 */
#include "client/keepalive.h"

#include <pthread.h>

#include "client/keepalive_pace.h"
#include "client/rpc_stream.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

static bool keepalive_send(struct rpc_stream *s, int64_t id)
{
	Etcdserverpb__LeaseKeepAliveRequest request = ETCDSERVERPB__LEASE_KEEP_ALIVE_REQUEST__INIT;

	request.id = id;
	return rpc_stream_send(s, &request.base);
}

/* --- once ------------------------------------------------------------------------ */

static const char *keepalive_answer(
	struct rpc_stream *s, struct pool *p, int64_t id, int64_t timeout, ProtobufCMessage **reply)
{
	keepalive_send(s, id);
	switch (rpc_stream_receive(s, p, timeout, reply)) {
	case RPC_STREAM_MESSAGE:
		return NULL;
	case RPC_STREAM_TIMEOUT:
		return "context deadline exceeded";
	default:
		break;
	}
	return rpc_stream_error(s) ? rpc_stream_error(s) : "EOF";
}

const char *keepalive_once(struct rpc *r, int64_t id, int64_t timeout, ProtobufCMessage **reply)
{
	int64_t end = timeout == RPC_FOREVER ? timeout : now_ns() + timeout;
	struct pool *p = rpc_pool(r);

	for (;;) {
		struct rpc_stream *s;
		const char *error = rpc_stream_open(r, &rpc_lease_keep_alive, timeout, &s);
		bool again;

		if (error)
			return error;
		if (timeout != RPC_FOREVER)
			timeout = end - now_ns();
		error = keepalive_answer(s, p, id, timeout, reply);
		again = rpc_stream_again(s);
		rpc_stream_close(s);
		if (!error && ((Etcdserverpb__LeaseKeepAliveResponse *)*reply)->ttl <= 0)
			return "etcdserver: requested lease not found";
		if (!again || now_ns() >= end)
			return error;
	}
}

/* --- until the lease is gone ----------------------------------------------------- */

struct keepalive_run {
	struct rpc *rpc;
	int64_t id;
	void (*renewed)(void *arg, const ProtobufCMessage *reply);
	void *arg;
	struct keepalive_pace pace;
	bool gone;
};

/* keepalive_take handles one response. */
static void keepalive_take(struct keepalive_run *k, const ProtobufCMessage *m)
{
	const Etcdserverpb__LeaseKeepAliveResponse *r = (const void *)m;

	if (r->id != k->id)
		return;
	if (r->ttl <= 0) {
		k->gone = true;
		return;
	}
	keepalive_pace_answered(&k->pace, now_ns(), r->ttl);
	if (k->renewed)
		k->renewed(k->arg, m);
}

/* keepalive_stream renews over one stream, until that ends. */
static void keepalive_stream(struct keepalive_run *k, struct rpc_stream *s)
{
	while (!k->gone) {
		enum rpc_stream_event event;
		ProtobufCMessage *m;
		struct pool p;
		int64_t now = now_ns();

		if (now >= k->pace.deadline)
			return;
		if (now >= k->pace.next) {
			if (!keepalive_send(s, k->id))
				return;
			keepalive_pace_asked(&k->pace, now);
		}
		pool_init(&p);
		event = rpc_stream_receive(s, &p, keepalive_pace_until(&k->pace) - now, &m);
		if (event == RPC_STREAM_MESSAGE)
			keepalive_take(k, m);
		pool_free(&p);
		if (event == RPC_STREAM_END)
			return;
	}
}

void keepalive_run(struct rpc *r, int64_t id,
	void (*renewed)(void *arg, const ProtobufCMessage *reply), void *arg)
{
	struct pool *kept = rpc_pool(r), p;
	struct keepalive_run k = {.rpc = r, .id = id, .renewed = renewed, .arg = arg};

	k.pace.deadline = now_ns() + rpc_dial_timeout(r) + KEEPALIVE_SECOND;
	while (!k.gone && !rpc_is_interrupted(r) && now_ns() < k.pace.deadline) {
		struct rpc_stream *s;

		pool_init(&p);
		rpc_use_pool(r, &p);
		if (!rpc_stream_open(r, &rpc_lease_keep_alive, k.pace.deadline - now_ns(), &s)) {
			keepalive_pace_stream(&k.pace, now_ns());
			keepalive_stream(&k, s);
			rpc_stream_close(s);
		}
		rpc_use_pool(r, kept);
		pool_free(&p);
	}
}

/* --- in a background thread ------------------------------------------------------- */

struct keepalive {
	struct pool pool;
	struct rpc *rpc;
	int64_t id;
	void (*lost)(void *arg);
	void *arg;
	pthread_t thread;
};

static void *keepalive_thread(void *arg)
{
	struct keepalive *k = arg;

	keepalive_run(k->rpc, k->id, NULL, NULL);
	if (!rpc_is_interrupted(k->rpc))
		k->lost(k->arg);
	return NULL;
}

const char *keepalive_start(struct pool *p, const struct rpc_config *config, int64_t id,
	void (*lost)(void *arg), void *arg, struct keepalive **out)
{
	struct keepalive *k = pool_alloc(p, sizeof(*k));
	const char *error;

	*out = NULL;
	*k = (struct keepalive){.id = id, .lost = lost, .arg = arg};
	pool_init(&k->pool);
	error = rpc_connect(&k->pool, config, &k->rpc);
	if (!error && pthread_create(&k->thread, NULL, keepalive_thread, k) != 0)
		error = "cannot start a thread";
	if (!error) {
		*out = k;
		return NULL;
	}
	error = pool_printf(p, "%s", error);
	rpc_close(k->rpc);
	pool_free(&k->pool);
	return error;
}

void keepalive_stop(struct keepalive *k)
{
	if (!k)
		return;
	rpc_interrupt(k->rpc);
	pthread_join(k->thread, NULL);
	rpc_close(k->rpc);
	pool_free(&k->pool);
}
