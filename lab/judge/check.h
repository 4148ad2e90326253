/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The judge: what Raft promises (paper figure 3), checked after every step of every node.
 *
 * It remembers, for the whole cluster and all time: who led each term, every entry that
 * ever stood in a log as a link of a chain (a digest of it and of all before it), what has
 * been committed, and what has been applied. So each check is one comparison for each new
 * entry, however long the logs are.
 */
#ifndef LAB_JUDGE_CHECK_H
#define LAB_JUDGE_CHECK_H

#include "lab/cluster/sim.h"

/* sim_check_new begins; sim's nodes have their disks, and none is up. */
struct sim_check *sim_check_new(struct sim *sim);
void sim_check_free(struct sim_check *c);

/* sim_check_started: a node is up (again), and has read its disk. */
void sim_check_started(struct sim *sim, struct sim_node *n);

/* sim_check_node looks at a node whose raft has just done something: a step, a tick, or
 * what advance makes of a Ready. To be called before its Ready is taken, because that is
 * where changes of the log are seen: what is new in it is in its unstable part. */
void sim_check_node(struct sim *sim, struct sim_node *n);

/* sim_check_saved: what of a node's hard state and log survives a crash has changed. ents are
 * those that were just made safe (hs: all zeros if it was not written). To be called for
 * everything that becomes safe, in that order, whatever it was that synced the disk. */
void sim_check_saved(struct sim *sim, struct sim_node *n, struct raft_hard_state hs,
	const struct raft_entry *ents, size_t len);

/* sim_check_snapshot: the node's log and state are those of the snapshot from now on, and safe. */
void sim_check_snapshot(struct sim *sim, struct sim_node *n, const struct raft_snapshot *snap);

/* sim_check_apply: the node has just applied e; n->applied and n->kv say so already, and if
 * it is a membership change, raft has been told. */
void sim_check_apply(struct sim *sim, struct sim_node *n, const struct raft_entry *e);

/* sim_check_entry finds a node's entry at i where raft would, but without asking raft, which may
 * panic. Returns: NULL if there is none. */
const struct raft_entry *sim_check_entry(const struct sim_node *n, raft_index i);

/* sim_check_history judges the clients' history (linearizable.h). With lease_reads, a read
 * may be as old as the election of the leader who followed the one that served it; why,
 * check_history.c says. */
void sim_check_history(struct sim *sim);

#endif
