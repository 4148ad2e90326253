/* SPDX-License-Identifier: Apache-2.0 */
/* join: admits a new node in place of another. All nodes must agree on its id, and on the node that
 * it replaces. So that decision is an entry in the log of the first range, which always exists.
 *
 *	new node                  any node                  leader of the first range
 *	   │ join_request            │                                │
 *	   ├────────────────────────►│ join_consider                  │
 *	   │◄──────── JOIN_NOT_YET ──┼───────────────────────────────►│ join_propose
 *	   │ the same, again         │◄─────────────────── join_apply ┤
 *	   ├────────────────────────►│                                │
 *	   │◄── JOIN_ADMITTED, table ┤                                │
 *	   │ store_admit
 *
 * The new node has no ranges yet. Their leaders find it in the node table, and move them
 * (move.h). */
#ifndef SERVER_RAFTSTORE_JOIN_H
#define SERVER_RAFTSTORE_JOIN_H

#include "raft/strbuf.h"
#include "server/raftstore/raftstore.pb-c.h"

struct store;

/* The values are the HTTP status codes of the answers. */
enum join_verdict {
	JOIN_ADMITTED = 200, /* the answer is for store_admit */
	JOIN_REFUSED = 409,  /* the answer is a text: why, and what to do */
	JOIN_NOT_YET = 503,  /* the answer says why; ask again, and ask the other nodes */
};

/* join_request writes the request of this node, which waits to be admitted. */
void join_request(const struct store *s, struct strbuf *request);

/* join_consider answers the request of another node. */
enum join_verdict join_consider(
	struct store *s, const struct strbuf *request, struct strbuf *answer);

/* join_propose proposes an encoded Join, if this node leads the first range. */
void join_propose(struct store *s, ProtobufCBinaryData join);
void join_apply(struct store *s, const Raftstore__Join *join);

#endif
