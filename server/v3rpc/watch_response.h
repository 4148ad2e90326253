/* SPDX-License-Identifier: Apache-2.0 */
/* watch_response: the responses to the client of a watch. */
#ifndef SERVER_V3RPC_WATCH_RESPONSE_H
#define SERVER_V3RPC_WATCH_RESPONSE_H

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/mvcc/watch_hub.h"
#include "server/v3rpc/stream.h"

/* Shared by all events of a watch. */
struct watch_response_events {
	Etcdserverpb__ResponseHeader header;
	int64_t watch_id;
	bool with_prev;
	/* The client reassembles responses that are marked as fragments. */
	bool fragment;
	size_t fragment_bytes; /* the largest fragment, unless it holds a single event */
};

/* watch_response_send_events sends a batch. Most clients accept at most 4 MB per message, so the
 * batch is split between revisions into responses of at most WATCH_RESPONSE_BYTES. A single
 * revision is split only for clients that reassemble fragments. If it is too large for another
 * client, a warning is logged.
 *
 * Events are packed once for all watches: see watch_event_wire. Source: etcd sendFragments. In the
 * hub's thread. */
void watch_response_send_events(struct rpc_stream *st, const struct watch_response_events *how,
	const struct watch_batch *batch);

enum { WATCH_RESPONSE_BYTES = 2 << 20 };

#endif
