/* SPDX-License-Identifier: Apache-2.0 */
/* leaderless: handles the loss of the leader. If its process has ended, the raft thread forgets
 * that leader, and asks for votes when its turn comes (raft/extra/early_election.h). If a leader
 * has ended, is silent or was deposed, the calls whose writes went to it are answered as soon as
 * the next leader has committed. A leadership transfer loses no write, so its calls go on waiting.
 * Raft thread only. */
#ifndef SERVER_ETCDSERVER_LEADERLESS_H
#define SERVER_ETCDSERVER_LEADERLESS_H

#include "raft/extra/early_election.h"

struct raft_thread;

struct leaderless {
	struct early_election election;
	raft_term leads;   /* this member's term, while it leads without a transfer; otherwise 0 */
	raft_id leader;    /* the lost leader, which may be this member; RAFT_NONE: none */
	raft_term lost_in; /* the term that it led */
	uint64_t *lost;    /* ids of the calls whose proposals may be lost with it; ascending */
	size_t n_lost;
};

/* Call leaderless_ended when the process of member id has ended, and leaderless_back when that
 * member is connected again. */
void leaderless_ended(struct raft_thread *t, raft_id id);
void leaderless_back(struct raft_thread *t, raft_id id);

/* Call leaderless_observe before m is passed to raft. */
void leaderless_observe(struct raft_thread *t, const struct raft_message *m);

/* leaderless_check notices a silent or deposed leader, and asks for votes if that is due. Call it
 * at t->leaderless.election.next, and after every event, before proposals_advance. */
void leaderless_check(struct raft_thread *t, uint64_t now_ns);

/* Call leaderless_refused when this member refuses its vote to another member. */
void leaderless_refused(struct raft_thread *t);

/* Call leaderless_proposed when the proposal of this call has reached the raft thread, and waits
 * for the next leader. */
void leaderless_proposed(struct leaderless *l, uint64_t id);

/* leaderless_applied looks for the first entry of the next leader's term. That entry follows all
 * surviving entries of earlier terms. So if a call still waits for a write that went to the lost
 * leader, it is answered then. The error must be a timeout, which etcd's clients don't retry: a
 * leader that only hung forwards the write when it resumes, so the write can still commit. */
void leaderless_applied(struct raft_thread *t, const struct raft_entries *ents);

#endif
