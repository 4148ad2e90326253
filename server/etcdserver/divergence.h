/* SPDX-License-Identifier: Apache-2.0 */
/* divergence: detects a follower whose committed entries are not its leader's. Raft thread only.
 *
 * Raft assumes that this never happens. It does happen if a majority is set back to an older copy
 * of its data, and the third member returns. log_fingerprint.h refuses that member when it
 * connects, but only if the others have already written something else. Before that, raft's own
 * messages show it:
 *
 *   - The follower acknowledges an entry that the leader has not sent to it in this term. The leader
 *     ignores the answer, and tells the follower with a marked heartbeat.
 *   - The leader sends an entry that differs from one that the follower has applied.
 *
 * The follower then exchanges no more messages until it restarts, so no later leader can mistake
 * its entries for its own. Both members log the reason. */
#ifndef SERVER_ETCDSERVER_DIVERGENCE_H
#define SERVER_ETCDSERVER_DIVERGENCE_H

#include "raft/raft.h"

struct raft_thread;

struct divergence {
	bool isolated;  /* this member's log conflicts with a leader's; never cleared */
	raft_term term; /* in which this member led the followers below */
	struct divergence_follower {
		raft_id id;
		raft_index sent;    /* the highest index sent in this term; never decreases */
		raft_index refused; /* its acknowledgement beyond that, or 0 */
	} *followers;
	size_t n, cap; /* n <= cap; each id occurs once */
};

/* divergence_sends notes a message for another member. Returns: false if it must be dropped. */
bool divergence_sends(struct divergence *d, const struct raft_message *m);

/* divergence_accepts checks a message of another member. Returns: false if raft must not get it. */
bool divergence_accepts(struct raft_thread *t, const struct raft_message *m);

void divergence_free(struct divergence *d);

#endif
