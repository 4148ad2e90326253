/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks the safety properties of figure 3 in the paper while a cluster runs. The checks remember
 * the whole run, so they also compare with nodes that have crashed and entries that are compacted.
 * A violation stops the program by raft_panicf().
 */
#ifndef RAFT_SIMULATION_SAFETY_H
#define RAFT_SIMULATION_SAFETY_H

#include "raft/raft.h"

struct raft_safety;

struct raft_safety *raft_safety_new(void);
void raft_safety_free(struct raft_safety *s);

/* Election Safety: a term has at most one leader. */
void raft_safety_check_role(struct raft_safety *s, const struct raft_rawnode *rn);

/* Log Matching: entries with the same index and term are equal, and so are the terms before them.
 * Node id saves e after an entry of prev_term. */
void raft_safety_check_saved(
	struct raft_safety *s, raft_id id, const struct raft_entry *e, raft_term prev_term);

/* State Machine Safety: all nodes apply the same entry at an index.
 * Requires: raft_safety_check_saved() has seen e. */
void raft_safety_check_applied(struct raft_safety *s, raft_id id, const struct raft_entry *e);

#endif
