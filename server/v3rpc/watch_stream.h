/* SPDX-License-Identifier: Apache-2.0 */
/* watch_stream: one call of Watch, with all its watches (etcd's serverWatchStream).
 *
 * The front's thread receives the client's requests, and the hub's thread executes them in order.
 * Only the hub's thread sends. So no lock is needed, and an answer is never reordered with the
 * events that follow it. */
#ifndef SERVER_V3RPC_WATCH_STREAM_H
#define SERVER_V3RPC_WATCH_STREAM_H

#include <stdatomic.h>

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/mvcc/watch_hub.h"
#include "server/v3rpc/stream.h"

/* The server as a stream sees it. */
struct watch_service {
	struct watch_hub *hub;
	uint64_t cluster_id, member_id;
	uint64_t (*term)(struct etcdserver *s);
	size_t fragment_bytes;
	uint64_t progress_ns; /* the interval of progress notifications */
	/* May the client watch this? Asked again before events are sent; NULL: it may. */
	enum rpc_error (*may)(struct rpc_stream *st, const void *key, size_t key_len,
		const void *end, size_t end_len);
};

struct watch_stream;

/* watch_stream_open: st->state is the stream's from now on. */
void watch_stream_open(struct rpc_stream *st, const struct watch_service *service);

/* watch_stream_request executes a request of the client. permission is RPC_OK, or the reason why
 * the client may not watch this range.
 * Ownership: the stream takes over req. */
void watch_stream_request(
	struct watch_stream *ws, Etcdserverpb__WatchRequest *req, enum rpc_error permission);

/* These are a stream's handlers: see rpc_stream_handler. */
void watch_stream_drained(struct rpc_stream *st);
void watch_stream_ended(struct rpc_stream *st);

#endif
