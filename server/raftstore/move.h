/* SPDX-License-Identifier: Apache-2.0 */
/* move: moves each range from a node that is replaced to the new node. No node directs this. In
 * each tick, a range's leader compares the range's members with the node table, and proposes the
 * next change. So a new leader continues where the old one stopped.
 *
 * Here d replaces c:
 *
 *	                    a b c
 *	                      │  add d as a learner; raft sends it a snapshot
 *	                  a b c (d)
 *	    c is silent   │       │     c keeps up
 *	    remove c      │       │     promote d
 *	             a b (d)     a b c d
 *	    promote d     │       │     remove c
 *	                    a b d
 *
 * A learner does not vote, so a majority never waits for the copy. The order of the last two steps
 * matters. If c is dead, "a b c d" needs all of a, b and d, and could never be repaired if d were
 * lost, too. If c is alive, "a b" would give up a voter too early.
 *
 * On d, the leader's first message creates an uninitialized replica, and start_uninitialized
 * (store.c) starts it. It rejects the leader's entries, and so gets a snapshot.
 * range_snapshot_receive writes that to the database, and replica_resume_when_durable passes it to
 * raft when it is durable. */
#ifndef SERVER_RAFTSTORE_MOVE_H
#define SERVER_RAFTSTORE_MOVE_H

struct store;

/* moves_tick takes the next step for the ranges that this node leads. It also notices when all
 * ranges have moved. */
void moves_tick(struct store *s);

#endif
