/* SPDX-License-Identifier: Apache-2.0 */
/* commit_guard: the commit index never decreases. The WAL and the apply thread rely on that, and a
 * student's raft.c may break it. Raft thread only. */
#ifndef SERVER_ETCDSERVER_COMMIT_GUARD_H
#define SERVER_ETCDSERVER_COMMIT_GUARD_H

#include "raft/raft.h"

struct commit_guard {
	raft_index commit; /* at the last check */
};

/* commit_guard_check ends the process if the node's commit index is lower than at the last check.
 * The log then names the steps of the lab that handle `cause`, the message that raft has just
 * handled. MSG_HUP stands for a tick, too. */
void commit_guard_check(
	struct commit_guard *g, const struct raft_rawnode *node, enum raft_message_type cause);

#endif
