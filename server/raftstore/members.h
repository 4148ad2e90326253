/* SPDX-License-Identifier: Apache-2.0 */
/* members: the nodes that have a range. Each range has its own members, and changes them by entries
 * in its own log (move.h). */
#ifndef SERVER_RAFTSTORE_MEMBERS_H
#define SERVER_RAFTSTORE_MEMBERS_H

#include "raft/raft.h"
#include "server/raftstore/raftstore.pb-c.h"

/* A cluster has up to NODES_MAX nodes. A range that moves may have one more voter meanwhile. */
enum { NODES_MAX = 7, VOTERS_MAX = NODES_MAX + 1 };

struct members {
	uint64_t voters[VOTERS_MAX]; /* ascending */
	size_t n;                    /* <= VOTERS_MAX; 0 only in an uninitialized replica */
	raft_id learner;             /* it receives the log, but does not vote; 0: none */
};

/* members_first returns the members of a new cluster's ranges: the nodes 1 to n. */
struct members members_first(size_t n);

/* Requires: range has at most VOTERS_MAX members. */
struct members members_of_range(const Raftstore__Range *range);

struct members members_of_raft(const struct raft_conf_state *cs);
void members_to_raft(const struct members *m, struct raft_conf_state *cs);

/* members_has reports whether a node is a voter, or the learner. */
bool members_has(const struct members *m, raft_id node);

/* members_are compares only the voters. */
bool members_are(const struct members *m, const uint64_t *voters, size_t n);
bool members_equal(const struct members *a, const struct members *b);

#endif
