/* SPDX-License-Identifier: Apache-2.0 */
/* front: how clients reach the methods of service.h. They come by gRPC (grpc.h) or as JSON
 * (gateway/gateway.c); what both need is here. All of it runs in net's thread, but for what
 * says otherwise. */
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
	/* Takes up a call that has come whole, and has its c->call.done() called in the end:
	 * etcd's, where front_new's user has put nothing else here. */
	void (*take)(struct front_call *c);
	const struct rpc_service *const *services;
	struct http_server http;
	size_t max_message;
	struct arena arena;
	size_t buffered;      /* bytes of requests that have not come whole */
	_Atomic size_t calls; /* that the server has */

	LIST_HEAD(, front_stream) streams; /* all that are open */
	struct net_timer leader_check;
	unsigned leaderless; /* how often there was no leader, in a row */

	bool started;
	pthread_t thread; /* net's */
};

/* front_is_here: this is net's thread, which alone may touch a front and what it has. */
static inline bool front_is_here(const struct rpc_front *f)
{
	return !f->started || pthread_equal(f->thread, pthread_self());
}

/* front_new makes one that serves nobody yet: main.c gives it ports.
 * Ownership: c and services must outlive it. */
struct rpc_front *front_new(const struct config *c, const struct rpc_service *const *services);

/* front_start begins to serve.
 * Requires: that ports are open already, if there are any. */
void front_start(struct rpc_front *f, struct etcdserver *s);

/* front_drain tells clients that this server ends, and waits up to grace_ms for calls that
 * are under way. front_stop ends what is left, closes all connections and frees f.
 * Requires: that the server answers all calls soon (etcdserver_stop). Any other thread. */
void front_drain(struct rpc_front *f, unsigned grace_ms);
void front_stop(struct rpc_front *f);

/* front_buffer counts len bytes more of unfinished requests, front_unbuffer less.
 * Returns: false if there are too many: then they are not counted, and the request has to
 * be refused. */
bool front_buffer(struct rpc_front *f, size_t len);
void front_unbuffer(struct rpc_front *f, size_t len);

/* --- calls with one answer ------------------------------------------------------------- */

struct front_call {
	struct rpc_call call; /* first */
	struct rpc_front *front;
	struct net_task answered; /* run when call has its answer */
	bool under_way;           /* the server owes that */
	char remote[REMOTE_TEXT]; /* call.remote */
	struct net_timer later;   /* front_call_await_token's, as what follows */
	uint64_t latest_ns;
	void (*known)(struct front_call *c);
};

/* front_call_start gives c->call, which has come by x, to the server, and c->answered.run() its
 * answer. */
void front_call_start(
	struct front_call *c, const struct rpc_method *m, const struct http_exchange *x);

/* front_call_begin is for who gives it to the server in another way: it counts the call, and
 * sets its done(). */
void front_call_begin(struct front_call *c);

/* front_call_await_token calls known(c) as soon as this member knows c->call.token, or does not
 * wait for it any longer. Requires: front_call_begin. */
void front_call_await_token(struct front_call *c, void (*known)(struct front_call *c));

/* grpc-go's text about a message of this size, and the largest one. */
#define FRONT_TOO_LARGE_TEXT "grpc: received message larger than max (%zu vs. %zu)"

/* --- how long clients wait ------------------------------------------------------------- */

/* front_timeout_unit gives the nanoseconds of a unit of grpc-timeout; 0: there is none. */
int64_t front_timeout_unit(char unit);

#endif
