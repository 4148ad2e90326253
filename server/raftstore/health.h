/* SPDX-License-Identifier: Apache-2.0 */
/* health: whether this node can serve clients (/health), and whether it has caught up (/readyz). A
 * node that is behind serves by asking the leaders, but it does not help them commit.
 *
 * A replica is up to date if it leads, or if it sleeps (raft/extra/multi.h). Other replicas can't
 * tell from raft's messages: a heartbeat never has a commit index beyond the follower's log. So a
 * follower that stays awake reads a key from its leader now and then, as a client would, and
 * compares the revisions. */
#ifndef SERVER_RAFTSTORE_HEALTH_H
#define SERVER_RAFTSTORE_HEALTH_H

#include <stdint.h>

struct replica;
struct store;
struct store_counts;

struct replica_health {
	uint64_t elects_until; /* store.ticks until which it may lack a leader */
	bool caught_up;        /* it has been up to date recently */
	uint64_t unsure_ticks; /* since it was last known to be up to date, or was created */
	bool probing;          /* a probe waits for its answer */
	bool has_target;       /* a probe was answered in those ticks */
	int64_t target;        /* the leader's revision in the newest answer */
};

/* health_tick updates store_counts.serves and store_counts.caught_up. */
void health_tick(struct store *s);

/* health_split gives the new range of a split the time to elect its first leader. */
void health_split(const struct replica *left, struct replica *right);

/* Any thread may call these. */
bool health_is_good(const struct store_counts *c);
bool health_is_ready(const struct store_counts *c);

#endif
