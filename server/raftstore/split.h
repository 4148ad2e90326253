/* SPDX-License-Identifier: Apache-2.0 */
/* split: cuts a large range in two. The leader finds the middle key, and puts the split into the
 * range's log, so all replicas split at the same point. No key is moved. The left part continues
 * under the same id. The right part becomes a new group, with the same members, which elects its
 * own leader.
 *
 * The new range's data must be durable before its replica sends any message. Otherwise the replica
 * could restart without keys that it has acknowledged.
 *
 * A committed split is in the logs of a majority, but perhaps only the leader has applied it. If
 * the others skipped it by a snapshot of the left part, one node would hold the only copy of the
 * right part. Two rules prevent that:
 *
 * 1. A snapshot names the last split. A replica that has this entry applies it before it accepts
 *    the snapshot (range_snapshot.c).
 * 2. A range is not split again until a majority has its right neighbour. So earlier splits may be
 *    skipped. */
#ifndef SERVER_RAFTSTORE_SPLIT_H
#define SERVER_RAFTSTORE_SPLIT_H

#include "server/raftstore/replica.h"

/* split_consider starts the search for the middle key, if this node leads the range and the range
 * is too large. */
void split_consider(struct replica *r);

/* split_apply splits the range, unless the range has changed since the split was proposed. */
void split_apply(struct replica *r, const Raftstore__Split *split);

#endif
