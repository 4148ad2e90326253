/* SPDX-License-Identifier: Apache-2.0 */
/* stuck_removal: opens a data directory that is stuck between two voters and one.
 *
 * A removed member may have exited without a confirmation (own_removal.h), as etcd does. If the
 * last voter lacks the commit index then, it can never be elected. So a member that starts with the
 * removal of the only other voter in its log commits that entry, if no leader can replace it. Apart
 * from --force-new-cluster, no other code commits without a leader.
 *
 * The decision needs the members as of the saved commit index, so it waits until that index is
 * applied. Raft gets no ticks and no messages of peers meanwhile. So the decision depends only on
 * the data directory, and is made once. */
#ifndef SERVER_ETCDSERVER_STUCK_REMOVAL_H
#define SERVER_ETCDSERVER_STUCK_REMOVAL_H

#include "raft/raft.h"

struct raft_thread;

struct stuck_removal {
	bool pending; /* the decision is not made yet; never set after the start */
	raft_index index;
	raft_term term;
	raft_id member;
	struct raft_hard_state saved; /* Invariant: while pending, this is raft's hard state. */
};

/* stuck_removal_find looks at the entries and the hard state that were read from the WAL. It sets
 * `pending` if exactly one change is not committed, and that change is a removal. */
struct stuck_removal stuck_removal_find(
	const struct raft_entries *ents, struct raft_hard_state saved);

/* stuck_removal_is_final reports whether no leader can replace the removal.
 * Requires: self and r->member are the only voters as of the saved commit index. */
bool stuck_removal_is_final(const struct stuck_removal *r, raft_id self, size_t former_members);

/* stuck_removal_advance makes a pending decision as soon as it can. Raft thread. */
void stuck_removal_advance(struct raft_thread *t);

/* The last removal that the WAL showed as committed at the start; all 0 if there was none. The
 * transport refuses a former member only when its removal is applied. A member that applies its log
 * again must not elect it meanwhile: another member's stuck_removal_is_final relies on that. */
struct last_removal {
	raft_index index;
	raft_id member;
};

struct last_removal last_removal_find(const struct raft_entries *ents, raft_index commit);

/* last_removal_shuts_out reports whether to drop a message of the sender. Raft thread. */
bool last_removal_shuts_out(const struct raft_thread *t, raft_id sender);

#endif
