/* SPDX-License-Identifier: Apache-2.0 */
/* apply: applies the entries of a range's log to its keys. All replicas have the same log and must
 * reach the same result. So the result may depend only on the entry, and on the state that earlier
 * entries have left. A range may have been split since a command was proposed, so applying checks
 * again whether the command's keys are in the range. */
#ifndef SERVER_RAFTSTORE_APPLY_H
#define SERVER_RAFTSTORE_APPLY_H

#include "server/raftstore/replica.h"

/* apply_entry applies the next entry, and answers the request that waits for it. */
void apply_entry(struct replica *r, const struct raft_entry *e);

/* apply_change applies the next entry, which changes the members of the range (move.h). */
void apply_change(struct replica *r, const struct raft_entry *e);

/* replica_propose proposes a command, which may still get lost.
 * Returns: false if the command will certainly not reach the log. */
bool replica_propose(struct replica *r, const Raftstore__Command *c);

#endif
