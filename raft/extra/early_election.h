/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Early elections: when a leader's process has ended, the other members elect a new leader without
 * waiting for the election timeout. etcd does not have this.
 *
 * When a process ends, the kernel closes its connections and refuses new ones. The other members
 * notice this. (If a machine loses its power, they notice nothing, and the election timeout
 * counts.)
 *
 * Refused connections are no proof, because a firewall can refuse them, too. So a follower only
 * forgets its leader (raft_rawnode_forget_leader) and asks for votes (raft_rawnode_campaign).
 * Members that still hear the leader ignore this request (check_quorum), and the term stays the
 * same until the follower can win (pre_vote). After a message from the leader, the follower follows
 * it again.
 *
 * If two members ask at the same time, they split the votes, and have to wait for a whole timeout.
 * So the members take turns, in the order of their ranks. Some notice the loss a little later, so
 * each member asks several times in its turn:
 *
 *	lost │──── rank 0 ────│──── rank 1 ────│──── rank 0 ────│ ... until there is a leader
 *	      ↑↑ ↑  ↑         │↑↑ ↑  ↑
 *
 * A member does not wait for its turn if it knows that the member before it can't win.
 *
 * These functions only decide. The application has the clocks and connections. Times can have any
 * unit.
 */
#ifndef RAFT_EXTRA_EARLY_ELECTION_H
#define RAFT_EXTRA_EARLY_ELECTION_H

#include <stdint.h>

#include "raft/raft.h"

/* The state of a member's connections with another member. */
struct early_link {
	bool has_inbound;  /* there is a connection on which the other member writes */
	bool has_outbound; /* there is a connection on which the other member reads */
	/* After both had ended, new connections were refused at all addresses of the member. */
	bool refused;
	/* The other side has closed a connection, as a kernel does when a process ends. A
	 * connection that was reset does not count: anything between the two members can do that.
	 */
	bool closed;
	uint64_t down_time; /* the time since the last connection ended */
};

/* early_link_is_dead tells whether the other process seems to have ended. If its connections were
 * reset and not closed, the answer is false until they have been down for reset_timeout. */
bool early_link_is_dead(const struct early_link *l, uint64_t reset_timeout);

#define EARLY_ELECTION_NEVER UINT64_MAX

/* The invariants hold while next is not EARLY_ELECTION_NEVER. */
struct early_election {
	uint64_t next;       /* when to call early_election_asks(), >= begin; NEVER: no election */
	uint64_t begin, end; /* of this member's turn; of all turns */
	uint64_t turn;       /* its length, > 0: more than an election takes */
	unsigned rank, members; /* rank < members; at least 2 members take turns */
	unsigned asked;         /* requests in this turn; the last one resets it */
	raft_term term;         /* if a member enters a later term, an election has begun */
	unsigned terms;         /* the number of terms without a winner */
	bool voted;             /* this member has voted in the last of them */
	raft_term led;          /* the term in which this member is the leader; 0: it is not */
};

/* early_election_end notes that there is a leader. Call it first for a new early_election. */
void early_election_end(struct early_election *e);

/* early_election_begin notes that this member has no leader any more. It does nothing if the member
 * has no vote, or is alone.
 *
 * st:      the member's status.
 * lost:    the leader that it has forgotten, or RAFT_NONE if it was the leader itself.
 * turn:    the length of a turn: more than two round trips and a sync.
 * timeout: the election timeout. Members that have not noticed the loss ignore requests for this
 *          time. Afterwards the member asks once more, and then the normal timeouts count. */
void early_election_begin(struct early_election *e, const struct raft_status *st, raft_id lost,
	uint64_t turn, uint64_t timeout, uint64_t now);

/* early_election_deposes tells whether this member was the leader until another member entered a
 * later term without its vote. (A member to which it hands over gets its vote.) Call it after each
 * event. */
bool early_election_deposes(struct early_election *e, const struct raft_basic_status *st);

/* early_election_leader_asks tells whether m is a request for votes from this member's own leader.
 * Then that member is not the leader any more. Call this before you pass m to raft, and forget the
 * leader if it returns true. Otherwise raft ignores the request until the election timeout is over.
 */
bool early_election_leader_asks(const struct raft_basic_status *st, const struct raft_message *m);

/* early_election_wait notes that the lost leader can be reached again, or asks for votes itself.
 * This member then waits for a turn, to see whether it is the leader or becomes it. */
void early_election_wait(struct early_election *e, uint64_t now);

/* early_election_refused notes that this member has refused its pre-vote to another one, whose log
 * is shorter. */
void early_election_refused(struct early_election *e, uint64_t now);

/* early_election_asks tells whether to ask for votes now. Call it after each event, and at the time
 * e->next. */
bool early_election_asks(
	struct early_election *e, const struct raft_basic_status *st, uint64_t now);

#endif
