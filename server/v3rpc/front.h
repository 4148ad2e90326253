/* SPDX-License-Identifier: Apache-2.0 */
/* front: connects clients to the methods of service.h. It holds the code that gRPC (grpc.h) and the
 * JSON gateway (gateway/gateway.c) share. Everything runs in net's thread, unless noted
 * otherwise. */
#ifndef SERVER_V3RPC_FRONT_H
#define SERVER_V3RPC_FRONT_H

#include <pthread.h>

#include "server/net/http.h"
#include "server/v3rpc/service.h"

struct front_call;
struct front_stream;

struct rpc_front {
	const struct config *config;
	struct etcdserver *server;
	/* Starts a completely received call, which must end with c->call.done(). The default serves
	 * etcd's API; the caller of front_new may replace it. */
	void (*take)(struct front_call *c);
	const struct rpc_service *const *services;
	struct http_server http;
	size_t max_message;
	struct arena arena;
	size_t buffered;      /* bytes of incomplete requests */
	_Atomic size_t calls; /* calls that the server is processing */

	LIST_HEAD(, front_stream) streams; /* all that are open */
	struct net_timer leader_check;
	unsigned leaderless; /* checks in a row that found no leader */

	bool started;
	pthread_t thread; /* net's */
};

/* front_is_here reports whether this is net's thread. No other thread may touch a front. */
static inline bool front_is_here(const struct rpc_front *f)
{
	return !f->started || pthread_equal(f->thread, pthread_self());
}

/* front_new makes a front without ports; main.c adds them.
 * Ownership: c and services must outlive it. */
struct rpc_front *front_new(const struct config *c, const struct rpc_service *const *services);

/* front_start begins to serve.
 * Requires: that ports are open already, if there are any. */
void front_start(struct rpc_front *f, struct etcdserver *s);

/* front_drain tells clients that this server is stopping, and waits up to grace_ms for running
 * calls. front_stop ends the rest, closes all connections and frees f.
 * Requires: the server answers all calls soon (etcdserver_stop). Any other thread. */
void front_drain(struct rpc_front *f, unsigned grace_ms);
void front_stop(struct rpc_front *f);

/* front_buffer adds len bytes to the count of incomplete requests; front_unbuffer subtracts them.
 * Returns: false if the total would be too large. Then nothing is added, and you must refuse the
 *          request. */
bool front_buffer(struct rpc_front *f, size_t len);
void front_unbuffer(struct rpc_front *f, size_t len);

/* --- calls with one answer ------------------------------------------------------------- */

struct front_call {
	struct rpc_call call; /* first */
	struct rpc_front *front;
	struct net_task answered; /* run when call has its answer */
	bool under_way;           /* the server has not answered yet */
	char remote[REMOTE_TEXT]; /* call.remote */
	struct net_timer later;   /* this and the rest: for front_call_await_token */
	uint64_t latest_ns;
	void (*known)(struct front_call *c);
};

/* front_call_start passes c->call, which arrived by x, to the server. c->answered.run() is called
 * with the answer. */
void front_call_start(
	struct front_call *c, const struct rpc_method *m, const struct http_exchange *x);

/* front_call_begin counts the call and sets its done(). Use it if you pass the call to the server
 * yourself. */
void front_call_begin(struct front_call *c);

/* front_call_await_token calls known(c) as soon as this member knows c->call.token, or gives up
 * waiting for it. Requires: front_call_begin. */
void front_call_await_token(struct front_call *c, void (*known)(struct front_call *c));

/* grpc-go's error for a large message. The arguments are its size and the limit. */
#define FRONT_TOO_LARGE_TEXT "grpc: received message larger than max (%zu vs. %zu)"

/* --- how long clients wait ------------------------------------------------------------- */

/* front_timeout_unit returns the nanoseconds in a unit of grpc-timeout, or 0 if it is unknown. */
int64_t front_timeout_unit(char unit);

#endif
