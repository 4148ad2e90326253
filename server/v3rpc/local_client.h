/* SPDX-License-Identifier: Apache-2.0 */
/* local_client: the Lock and Election services are clients of their own server, as in etcd
 * (clientv3/concurrency). For one of their callers a local client makes several requests to
 * the KV service, one after the other, and waits for changes in between; no thread waits
 * with it.
 *
 *      client                 the watch hub's thread
 *        │ message ─────────►  begin ─► local_client_call ──► KV service
 *        │                                        then  ◄── answer
 *        │                            local_client_watch ─► watch hub
 *        │                                     changed  ◄── an event
 *        │ ◄─────────────────  local_client_reply or local_client_fail
 *        │ ended ───────────►  abandoned, if it has no answer yet
 *
 * There is one for each stream. All its functions run in the hub's thread, one at a time,
 * and must not wait. */
#ifndef SERVER_V3RPC_LOCAL_CLIENT_H
#define SERVER_V3RPC_LOCAL_CLIENT_H

#include <stdatomic.h>

#include "server/base/arena.h"
#include "server/etcdserver/call.h"
#include "server/mvcc/watch_hub.h"
#include "server/base/util.h"
#include "server/v3rpc/stream.h"

struct local_client;

enum { LOCAL_CLIENT_WATCHERS = 2 }; /* at once */

struct local_client_kind {
	struct rpc_stream_handler stream; /* first: LOCAL_CLIENT_STREAM, or _CALL: one answer */
	size_t size; /* of the structure that begins with a struct local_client */
	/* lc->request has arrived. */
	void (*begin)(struct local_client *lc);
	/* The client has gone without an answer, and no call is running. Cleans up, with at most
	 * one local_client_call. */
	void (*abandoned)(struct local_client *lc);
	/* Frees the other fields of the structure. */
	void (*release)(struct local_client *lc);
};

/* The continuation of local_client_call. response is valid until it returns. */
typedef void local_client_then(struct local_client *lc, const void *response);

struct local_client {
	const struct local_client_kind *kind;
	struct etcdserver *server;
	struct watch_hub *hub;
	struct rpc_stream *stream;
	ProtobufCMessage *request;
	/* For requests and answers under construction; emptied before each `then`. */
	struct arena arena;
	int64_t lease;     /* see local_client_session */
	uint64_t until_ns; /* of future calls, as in struct rpc_call; at first the client's */

	/* local_client.c's */
	struct rpc_call call;
	uint8_t *encoded; /* its request */
	const struct rpc_method *method;
	struct arena call_arena; /* of the thread that starts a call */
	local_client_then *then;
	void (*failed)(struct local_client *lc, enum rpc_error error);
	void (*with_lease)(struct local_client *lc);
	struct watcher *watchers[LOCAL_CLIENT_WATCHERS]; /* NULL: free */
	bool (*changed)(struct local_client *lc, const struct watch_batch *batch);
	void (*unwatched)(struct local_client *lc);
	struct watch_task begin, answered, unwatch, end, drained;
	atomic_bool draining; /* the task `drained` is posted */
	bool busy;            /* a call is under way */
	bool unwatching;      /* the watchers are no longer needed, ... */
	bool unwatch_posted;  /* ... and the task that cancels them is posted */
	bool replied;         /* finished, from our side */
	bool ended;           /* the client has gone, or has all that it wanted */
	bool cleaning;        /* abandoned() was called */
};

/* Answers are sent only as fast as the client reads them. */
#define LOCAL_CLIENT_STREAM                                                                        \
	.stream = {.open = local_client_open,                                                      \
		.message = local_client_message,                                                   \
		.drained = local_client_drained,                                                   \
		.ended = local_client_ended}
#define LOCAL_CLIENT_CALL                                                                          \
	.stream = {.open = local_client_open,                                                      \
		.message = local_client_message,                                                   \
		.ended = local_client_ended,                                                       \
		.one_answer = true}
void local_client_open(struct rpc_stream *st);
void local_client_message(struct rpc_stream *st, const uint8_t *data, size_t len);
void local_client_drained(struct rpc_stream *st);
void local_client_ended(struct rpc_stream *st);

/* local_client_call calls a method of the server on behalf of the client. It does nothing if the
 * client has gone and no cleanup is needed. After an error, local_client_fail() is called instead
 * of `then`. To replace it, set lc->failed after this call.
 * Requires:  no call is running. */
void local_client_call(struct local_client *lc, const char *service, const char *method,
	const ProtobufCMessage *request, local_client_then *then);

/* local_client_session sets lc->lease and continues. It is the lease that the client has named, or
 * for 0 a new lease of 60 s (concurrency.NewSession). It is not renewed, because etcd ends the
 * session at once and keeps only the lease. */
void local_client_session(
	struct local_client *lc, int64_t lease, void (*then)(struct local_client *lc));

/* local_client_watch passes events to `changed` until that returns false or the client goes. If the
 * client has not gone, `unwatched` is called next. You may start several watches with the same two
 * functions. When one ends, all end.
 * Requires:  at most LOCAL_CLIENT_WATCHERS; end may be NULL; start_revision > 0. */
void local_client_watch(struct local_client *lc, const void *key, size_t key_len, const void *end,
	size_t end_len, int64_t start_revision, unsigned filters,
	bool (*changed)(struct local_client *lc, const struct watch_batch *batch),
	void (*unwatched)(struct local_client *lc));

/* local_client_reply sends the only answer, or with NULL ends a series of answers that were sent by
 * rpc_stream_reply(lc->stream, response). local_client_fail ends the answers with an error. As in
 * etcd, all errors of these services have the code Unknown. */
void local_client_reply(struct local_client *lc, const ProtobufCMessage *response);
void local_client_fail(struct local_client *lc, enum rpc_error error);

#endif
