/* SPDX-License-Identifier: Apache-2.0 */
/* broadcast: a request that this member sends to all other members at once. The caller embeds the
 * struct in its own state. In net's thread. */
#ifndef SERVER_ETCDSERVER_BROADCAST_H
#define SERVER_ETCDSERVER_BROADCAST_H

#include "server/rafthttp/rafthttp.h"

struct peers;

struct broadcast {
	struct peers *peers;
	const char *path, *body; /* of a GET; body may be NULL */
	uint64_t timeout_ns;     /* how long each member may take to answer */
	/* Called once for each member. status is 0 if the member has not answered. */
	void (*answered)(
		struct broadcast *b, raft_id member, int status, const struct strbuf *answer);
	/* Called after the last call of answered(). May be NULL. */
	void (*done)(struct broadcast *b);

	/* Private to broadcast.c. */
	uint64_t begin_ns;
	unsigned waiting; /* missing answers; 0: no broadcast is in progress */
};

/* broadcast_send sends the request.
 * Requires: the argument is a struct broadcast, with its first part filled in and the rest zero. */
void broadcast_send(void *broadcast);

#endif
