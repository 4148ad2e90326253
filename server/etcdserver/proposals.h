/* SPDX-License-Identifier: Apache-2.0 */
/* proposals: holds the requests of calls, and of this member itself, until raft accepts them. Raft
 * thread only. */
#ifndef SERVER_ETCDSERVER_PROPOSALS_H
#define SERVER_ETCDSERVER_PROPOSALS_H

#include "raft/raft.h"
#include "server/etcdserver/msg_queue.h"
#include "server/etcdserver/wait.h"

struct raft_thread;

struct proposal {
	struct mail mail;
	uint64_t id;  /* of the call that waits for it; 0: none */
	raft_id from; /* the member that has forwarded it (held_changes.h); 0: this member */
	uint64_t deadline_ns;
	bool conf_change;  /* data is an encoded raft_conf_change */
	raft_term only_in; /* if not 0, id is 0; propose it only as this term's leader */
	struct raft_buf *data;
};

struct proposals {
	struct msg_queue waiting; /* for a leader, or for a disk that hangs */
	size_t unsaved_bytes;     /* of the entries that the WAL thread has */
};

/* proposal_fail answers the call that waits for p, if there is one, and frees p. */
void proposal_fail(struct proposal *p, struct wait *wait, enum rpc_error error);

/* proposal_propose_change passes the change of members p to raft, and frees p. If raft refuses the
 * change, it answers the call. */
void proposal_propose_change(struct raft_thread *t, struct proposal *p);

/* proposals_advance passes the waiting proposals to raft, if raft accepts proposals now.
 * Requires: proposals_expire has removed all expired proposals. */
void proposals_advance(struct raft_thread *t, uint64_t now_ns);

/* proposals_expire drops the expired proposals, and answers their calls. It lowers *next_ns to the
 * earliest remaining deadline. */
void proposals_expire(struct raft_thread *t, uint64_t now_ns, uint64_t *next_ns);

#endif
