/* SPDX-License-Identifier: Apache-2.0 */
/* leading: transfers leadership, and decides whether a learner can be promoted. Raft thread
 * only. */
#ifndef SERVER_ETCDSERVER_LEADING_H
#define SERVER_ETCDSERVER_LEADING_H

#include "raft/raft.h"
#include "server/etcdserver/mail_list.h"

struct raft_thread;
struct rpc_call;

struct leading {
	struct mail_list transfers; /* calls that wait for a leadership transfer */
	struct mail_list held;      /* other members' proposals during the transfer */
	unsigned n_held;
	unsigned silent_ticks; /* since the last message from the leader */
};

/* leading_transfer starts to transfer leadership to call->id. */
void leading_transfer(struct raft_thread *t, struct rpc_call *call);

/* leading_look answers those calls whose transfer has ended. */
void leading_look(struct raft_thread *t);

/* Call leading_hears before m is passed to raft. */
void leading_hears(struct leading *l, const struct raft_message *m);

/* leading_is_silent reports whether this member follows a leader whose heartbeats are missing. */
bool leading_is_silent(const struct raft_thread *t, const struct raft_basic_status *st);

/* leading_takes_proposals reports whether a proposal can be made now. Raft must know a leader that
 * is still a member and is not transferring leadership, or the proposal would be dropped. The
 * leader must also not be silent. A paused leader would carry out the proposal when it resumes,
 * however late that is for the client. */
bool leading_takes_proposals(const struct raft_thread *t);

/* leading_hold keeps another member's proposal until there is a leader again. Otherwise raft would
 * drop it, and that member would wait in vain. Returns: false if the caller still owns m. */
bool leading_hold(struct leading *l, struct raft_message *m);

/* leading_promote proposes that the learner call->id becomes a voter, if it has nearly all of the
 * log. */
void leading_promote(struct raft_thread *t, struct rpc_call *call);

/* leading_stop frees the held proposals. */
void leading_stop(struct leading *l);

#endif
