/* SPDX-License-Identifier: Apache-2.0 */
/* own_removal: how a removed member ends.
 *
 * A removed member may be the only one that knows that its removal is committed. The others then
 * still count it for their quorum, and learn the commit index from its votes. So the member keeps
 * running until a remaining voter confirms the removal. A voter does that by refusing the member's
 * connections, after it has synced the commit index and applied the change.
 *
 * A client may destroy this member as soon as it has the answer. Two or more remaining voters are a
 * quorum of the old members, so together they can do without it. A single one is not. In that case
 * the answer waits for the confirmation, too.
 *
 * Call these functions in the raft thread, or after it has ended. */
#ifndef SERVER_ETCDSERVER_OWN_REMOVAL_H
#define SERVER_ETCDSERVER_OWN_REMOVAL_H

#include "raft/raft.h"
#include "server/etcdserver/msg_queue.h"

struct raft_thread;

struct own_removal {
	bool confirmed;
	bool logged_waiting;
	struct msg_queue answers; /* of struct rpc_call. Invariant: empty once confirmed. */
};

/* own_removal_answer answers calls whose changes of members are applied. If this member is removed,
 * they may wait for the confirmation. Ownership: `calls` is empty afterwards. */
void own_removal_answer(struct raft_thread *t, struct msg_queue *calls);

/* own_removal_reported handles a peer's report that this member is removed. A confirmation ends the
 * process. */
void own_removal_reported(struct raft_thread *t, raft_id by);

/* own_removal_tick logs once why a removed member still runs. */
void own_removal_tick(struct raft_thread *t);

#endif
