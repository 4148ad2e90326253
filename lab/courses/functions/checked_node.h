/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One node whose callbacks (raft/extra/app.h) check the contract of a Ready. After each call, they
 * look at what a power failure would leave on the disk. One save is atomic. Writes reach the disk
 * in their order, and those after the last sync may or may not survive.
 *
 *  1. The node can always restart: its disk has no gap in the log, and no commit index without its
 *     entries. No write removes a term, a vote or an entry that the node still has.
 *  2. A granted vote, an acknowledgement and a request for votes leave only when their term, vote
 *     and entries are synced. Other messages may leave at any time.
 *  3. Committed entries are applied once, in order, and after they are synced.
 *  4. At the end, all work is done. Only the commit index may be unsynced.
 *
 * Any calls that keep these rules pass. A call that breaks one fails the test.
 */
#ifndef LAB_COURSES_FUNCTIONS_CHECKED_NODE_H
#define LAB_COURSES_FUNCTIONS_CHECKED_NODE_H

#include "raft/raft_internal.h"

enum { CHECKED_ID = 2 }; /* the other voters are 1 and 3 */

struct checked_node;

/* checked_node_new makes a follower in term 2, without a vote. Its log ends at entry 4, and is
 * committed and applied up to entry 2. All entries are of term 1. */
struct checked_node *checked_node_new(void);
void checked_node_free(struct checked_node *n);

struct raft_rawnode *checked_node_rawnode(const struct checked_node *n);

/* checked_node_handle_ready lets raft_app_handle_ready() do the node's work. */
void checked_node_handle_ready(struct checked_node *n);

/* checked_node_run_round lets raft_multi_work() do it. As raft/extra/multi.h says, a save then only
 * asks for the sync, and an entry may be applied before that sync. */
void checked_node_run_round(struct checked_node *n);

#endif
