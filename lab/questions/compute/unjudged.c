/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probe has these empty functions in place of the judge and the record. Its clusters begin in
 * the middle of a run, and its wrong versions must go on after they have broken a promise.
 */
#include "lab/cluster/sim_internal.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

struct sim_check *sim_check_new(struct sim *sim)
{
	return NULL;
}

void sim_check_free(struct sim_check *c) {}

void sim_check_started(struct sim *sim, struct sim_node *n) {}

void sim_check_node(struct sim *sim, struct sim_node *n) {}

void sim_check_saved(struct sim *sim, struct sim_node *n, struct raft_hard_state hs,
	const struct raft_entry *ents, size_t len)
{
}

void sim_check_snapshot(struct sim *sim, struct sim_node *n, const struct raft_snapshot *snap) {}

void sim_check_apply(struct sim *sim, struct sim_node *n, const struct raft_entry *e) {}

void sim_check_history(struct sim *sim) {}

void sim_calm(struct sim *sim, unsigned ticks, bool majority) {}

void sim_trace_event(struct sim_trace *t, const struct sim_action *a) {}

void sim_trace_line(struct sim_trace *t, bool note, const char *file, int line, const char *text) {}

void sim_trace_node(struct sim_trace *t, const struct sim_node *n) {}

void sim_trace_sent(struct sim_trace *t, const struct sim_packet *p, enum sim_fate delivery) {}

void sim_trace_arrived(
	struct sim_trace *t, const struct sim_packet *p, enum sim_fate delivery, bool copy)
{
}

void sim_trace_answer(struct sim_trace *t, size_t op) {}
