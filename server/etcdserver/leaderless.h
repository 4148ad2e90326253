/* SPDX-License-Identifier: Apache-2.0 */
/* leaderless: handles the end of the leader's process. The raft thread forgets that leader, asks
 * for votes when its turn comes (raft/extra/early_election.h), and answers the calls whose writes
 * were sent to that leader. Raft thread only. */
#ifndef SERVER_ETCDSERVER_LEADERLESS_H
#define SERVER_ETCDSERVER_LEADERLESS_H

#include "raft/extra/early_election.h"

struct raft_thread;

struct leaderless {
	struct early_election election;
	raft_id leader;    /* the lost leader; RAFT_NONE: none */
	raft_term lost_in; /* the term that it led */
	uint64_t *lost;    /* ids of the calls whose proposals may be lost with it; ascending */
	size_t n_lost;
};

/* Call leaderless_ended when the process of member id has ended, and leaderless_back when that
 * member is connected again. */
void leaderless_ended(struct raft_thread *t, raft_id id);
void leaderless_back(struct raft_thread *t, raft_id id);

/* Call leaderless_hears before m is passed to raft. */
void leaderless_hears(struct raft_thread *t, const struct raft_message *m);

/* leaderless_look asks for votes if that is due. Call it at t->leaderless.election.next, and after
 * every event. */
void leaderless_look(struct raft_thread *t, uint64_t now_ns);

/* Call leaderless_refused when this member refuses its vote to another member. */
void leaderless_refused(struct raft_thread *t);

/* Call leaderless_proposed when the proposal of this call has reached the raft thread, and waits
 * for the next leader. */
void leaderless_proposed(struct leaderless *l, uint64_t id);

/* leaderless_applied looks for the first entry of the next leader's term. That entry follows all
 * surviving entries of earlier terms. So if a call still waits for a write that went to the lost
 * leader, it is answered then. */
void leaderless_applied(struct raft_thread *t, const struct raft_entries *ents);

#endif
