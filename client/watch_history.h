/* SPDX-License-Identifier: Apache-2.0 */
/* watch_history: notices that a cluster was restored while a watcher was disconnected.
 *
 * A restored cluster uses the revisions after its backup again, for other changes. A watch that
 * resumed there would skip them. The cluster's ID stays the same if the restore reuses a cluster
 * token. We therefore also check the revision, and the last event. */
#ifndef CLIENT_WATCH_HISTORY_H
#define CLIENT_WATCH_HISTORY_H

#include "client/rpc.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* The state that the responses have shown so far. All zeros: there were none. */
struct watch_history {
	uint64_t cluster;
	int64_t revision; /* the highest one */

	int64_t event_revision; /* of the last event; 0: there was none */
	bool event_is_put;
	struct strbuf event_key, event_value;
};

void watch_history_note(struct watch_history *h, const Etcdserverpb__WatchResponse *r);

/* watch_history_note_change keeps this change as the last event, unless h has a later one. A pair
 * from a range request counts as a put. */
void watch_history_note_change(struct watch_history *h, const Mvccpb__KeyValue *kv, bool is_put);

/* watch_history_is_lost reports whether the cluster lacks something that h has noted. `created` is
 * the first response of a new stream, and `key` a key that the user may read. It may ask the
 * cluster through r, and waits for the answer. */
bool watch_history_is_lost(const struct watch_history *h, struct rpc *r,
	const Etcdserverpb__WatchResponse *created, ProtobufCBinaryData key);

/* watch_history_clear frees h's memory, and sets it to zeros. */
void watch_history_clear(struct watch_history *h);

#endif
