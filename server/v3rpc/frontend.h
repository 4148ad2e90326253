/* SPDX-License-Identifier: Apache-2.0 */
/* frontend: connects clients to the methods of service.h. It holds the code that gRPC (grpc.h) and
 * the JSON gateway (gateway/gateway.c) share. Everything runs in net's thread, unless noted
 * otherwise. */
#ifndef SERVER_V3RPC_FRONTEND_H
#define SERVER_V3RPC_FRONTEND_H

#include <pthread.h>

#include "server/net/http.h"
#include "server/v3rpc/service.h"

struct frontend_call;
struct frontend_stream;

struct rpc_frontend {
	const struct config *config;
	struct etcdserver *server;
	/* Starts a completely received call, which must end with c->call.done(). The default serves
	 * etcd's API; the caller of frontend_new may replace it. */
	void (*take)(struct frontend_call *c);
	const struct rpc_service *const *services;
	struct http_server http;
	size_t max_message;
	struct arena arena;
	size_t buffered;      /* bytes of incomplete requests */
	_Atomic size_t calls; /* calls that the server is processing */

	LIST_HEAD(, frontend_stream) streams; /* all that are open */
	struct net_timer leader_check;
	unsigned leaderless; /* checks in a row that found no leader */

	bool started;
	pthread_t thread; /* net's */
};

/* frontend_is_here reports whether this is net's thread. No other thread may touch a frontend. */
static inline bool frontend_is_here(const struct rpc_frontend *f)
{
	return !f->started || pthread_equal(f->thread, pthread_self());
}

/* frontend_new makes a frontend without ports; main.c adds them.
 * Ownership: c and services must outlive it. */
struct rpc_frontend *frontend_new(
	const struct config *c, const struct rpc_service *const *services);

/* frontend_start begins to serve.
 * Requires: that ports are open already, if there are any. */
void frontend_start(struct rpc_frontend *f, struct etcdserver *s);

/* frontend_drain tells clients that this server is stopping, and waits up to grace_ms for running
 * calls. frontend_stop ends the rest, closes all connections and frees f.
 * Requires: the server answers all calls soon (etcdserver_stop). Any other thread. */
void frontend_drain(struct rpc_frontend *f, unsigned grace_ms);
void frontend_stop(struct rpc_frontend *f);

/* frontend_buffer adds len bytes to the count of incomplete requests; frontend_unbuffer subtracts them.
 * Returns: false if the total would be too large. Then nothing is added, and you must refuse the
 *          request. */
bool frontend_buffer(struct rpc_frontend *f, size_t len);
void frontend_unbuffer(struct rpc_frontend *f, size_t len);

/* --- calls with one answer ------------------------------------------------------------- */

struct frontend_call {
	struct rpc_call call; /* first */
	struct rpc_frontend *frontend;
	struct net_task answered; /* run when call has its answer */
	bool under_way;           /* the server has not answered yet */
	char remote[REMOTE_TEXT]; /* call.remote */
	struct net_timer later;   /* this and the rest: for frontend_call_await_token */
	uint64_t latest_ns;
	void (*known)(struct frontend_call *c);
};

/* frontend_call_start passes c->call, which arrived by x, to the server. c->answered.run() is called
 * with the answer. */
void frontend_call_start(
	struct frontend_call *c, const struct rpc_method *m, const struct http_exchange *x);

/* frontend_call_begin counts the call and sets its done(). Use it if you pass the call to the server
 * yourself. */
void frontend_call_begin(struct frontend_call *c);

/* frontend_call_await_token calls known(c) as soon as this member knows c->call.token, or gives up
 * waiting for it. Requires: frontend_call_begin. */
void frontend_call_await_token(struct frontend_call *c, void (*known)(struct frontend_call *c));

/* grpc-go's error for a large message. The arguments are its size and the limit. */
#define FRONTEND_TOO_LARGE_TEXT "grpc: received message larger than max (%zu vs. %zu)"

/* --- how long clients wait ------------------------------------------------------------- */

/* frontend_timeout_unit returns the nanoseconds in a unit of grpc-timeout, or 0 if it is unknown. */
int64_t frontend_timeout_unit(char unit);

#endif
