/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/front.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/etcdserver/auth_calls.h"
#include "server/v3rpc/front_stream.h"

enum {
	/* Requests that have not come whole may take so much memory together. */
	BUFFERED_MAX = 256 << 20,
	/* How long clients may take to read what was said last. */
	LINGER_MS = 200,
	/* How often it is looked whether a token is known by now; and for how long. */
	TOKEN_LOOK_NS = 1000000,
};
#define TOKEN_WAIT_NS (5 * NET_SECOND_NS)

/* --- calls with one answer ------------------------------------------------------------- */

/* Any thread. */
static void call_done(struct rpc_call *call)
{
	struct front_call *c = (struct front_call *)call;

	assert(c->under_way && c->front->calls); /* a call is answered once */
	c->under_way = false;
	c->front->calls--;
	net_post(c->front->http.conns.net, &c->answered);
}

void front_call_begin(struct front_call *c)
{
	assert(front_is_here(c->front) && !c->under_way);
	c->under_way = true;
	c->front->calls++;
	c->call.done = call_done;
}

/* A client with a token of another member may be here before the token is: as etcd, we wait. */
static void look_for_token(struct net_timer *later)
{
	struct front_call *c = container_of(later, struct front_call, later);
	struct net *net = c->front->http.conns.net;

	if (net_now(net) < c->latest_ns && auth_calls_token_comes(c->front->server, c->call.token))
		net_timer_set(net, later, net_now(net) + TOKEN_LOOK_NS);
	else
		c->known(c);
}

void front_call_await_token(struct front_call *c, void (*known)(struct front_call *c))
{
	c->known = known;
	c->later = (struct net_timer){.run = look_for_token};
	c->latest_ns = net_now(c->front->http.conns.net) + TOKEN_WAIT_NS;
	look_for_token(&c->later);
}

static void start(struct front_call *c)
{
	rpc_call_start(c->front->server, c->call.method, &c->call, &c->front->arena);
}

static void take(struct front_call *c)
{
	front_call_await_token(c, start);
}

void front_call_start(
	struct front_call *c, const struct rpc_method *m, const struct http_exchange *x)
{
	front_call_begin(c);
	strcpy(c->remote, conn_remote(x->conn));
	c->call.remote = c->remote;
	c->call.method = m;
	c->front->take(c);
}

bool front_buffer(struct rpc_front *f, size_t len)
{
	assert(front_is_here(f));
	if (f->buffered + len > BUFFERED_MAX)
		return false;
	f->buffered += len;
	return true;
}

void front_unbuffer(struct rpc_front *f, size_t len)
{
	assert(front_is_here(f) && f->buffered >= len);
	f->buffered -= len;
}

int64_t front_timeout_unit(char unit)
{
	static const char letters[] = "HMSmun";
	static const int64_t ns[] = {3600000000000, 60000000000, 1000000000, 1000000, 1000, 1};
	const char *found = unit ? strchr(letters, unit) : NULL;

	return found ? ns[found - letters] : 0;
}

/* --- beginning and end ------------------------------------------------------------------- */

/* Requests are handed over together: the other threads are woken once, and one sync saves all of
 * them. */
static void hand_over(void *arg)
{
	struct rpc_front *f = arg;

	etcdserver_uncork(f->server);
}

/* Nanoseconds of what a flag says, or what is said otherwise. */
static uint64_t or_else(int64_t ns, uint64_t otherwise)
{
	return ns > 0 ? (uint64_t)ns : otherwise;
}

struct rpc_front *front_new(const struct config *c, const struct rpc_service *const *services)
{
	const uint64_t second = 1000000000;
	struct rpc_front *f = xcalloc(1, sizeof *f);
	bool pings = c->grpc_keepalive_interval_ns > 0 && c->grpc_keepalive_timeout_ns > 0;

	f->config = c;
	f->services = services;
	f->take = take;
	f->max_message = (size_t)c->max_request_bytes + RPC_OVERHEAD_BYTES;
	f->leader_check.run = front_streams_check_leader;
	arena_init(&f->arena);
	http_server_init(&f->http, net_new(hand_over, f));
	/* none allowed would be of no use: in Go it means as many as one likes */
	f->http.max_streams = c->max_concurrent_streams ? c->max_concurrent_streams : UINT32_MAX;
	/* where nothing is said, grpc-go's defaults */
	f->http.ping_min_ns = or_else(c->grpc_keepalive_min_time_ns, 5 * 60 * second);
	f->http.ping_interval_ns =
		pings ? (uint64_t)c->grpc_keepalive_interval_ns : 2 * 3600 * second;
	f->http.ping_timeout_ns = pings ? (uint64_t)c->grpc_keepalive_timeout_ns : 20 * second;
	return f;
}

static void begin(void *arg)
{
	struct rpc_front *f = arg;

	f->thread = pthread_self();
	f->started = true;
	etcdserver_cork();
}

void front_start(struct rpc_front *f, struct etcdserver *s)
{
	f->server = s;
	net_start(f->http.conns.net);
	net_do(f->http.conns.net, begin, f);
}

static void drain(void *arg)
{
	http2_drain(arg);
}

void front_drain(struct rpc_front *f, unsigned grace_ms)
{
	net_do(f->http.conns.net, drain, &f->http);
	for (unsigned i = 0; i < grace_ms && f->calls; i++)
		usleep(1000);
}

static void end_streams(void *arg)
{
	front_streams_stop(arg);
}

static void finish_all(void *arg)
{
	struct rpc_front *f = arg;

	for (struct conn *c = LIST_FIRST(&f->http.conns.list); c; c = LIST_NEXT(c, link))
		conn_finish(c);
}

static void close_all(void *arg)
{
	struct rpc_front *f = arg;

	while (!LIST_EMPTY(&f->http.conns.list))
		conn_close(LIST_FIRST(&f->http.conns.list));
}

void front_stop(struct rpc_front *f)
{
	struct net *n = f->http.conns.net;

	while (f->calls)
		usleep(1000);
	net_do(n, end_streams, f);
	net_do(n, finish_all, f); /* behind what the streams had to say */
	for (int i = 0; i < LINGER_MS && f->http.conns.n; i++)
		usleep(1000);
	net_do(n, close_all, f);
	net_stop(n);
	net_free(n);
	assert(LIST_EMPTY(&f->streams) && !f->buffered && !f->calls);
	arena_free(&f->arena);
	free(f);
}
