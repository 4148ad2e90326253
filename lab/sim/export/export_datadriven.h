/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A run as a script of etcd's rafttest, which etcd's own tool can replay.
 *
 * A script can't express everything. It has no crashes and no reads, its nodes have election-tick 3
 * and heartbeat-tick 1, and all messages of one type for one node are delivered together. So the
 * script only comes as close to the run as possible: a delivery includes the messages that must
 * arrive with it, impossible actions are left out, and a calm at the end becomes `stabilize`.
 */
#ifndef LAB_SIM_EXPORT_EXPORT_DATADRIVEN_H
#define LAB_SIM_EXPORT_EXPORT_DATADRIVEN_H

#include "lab/sim/schedule/schedule.h"

/* How a script differs from its run. */
struct sim_export_loss {
	size_t changed;  /* the number of actions that differ */
	char first[320]; /* the first difference, and its reason; "" if there is none */
};

/* sim_export_datadriven writes s as a script, with the answers of this library. Terms are lower by one
 * in the script, and indexes higher by one, because rafttest's nodes begin with a snapshot at index 2.
 * Returns: NULL, or a message that says why there is no script. */
const char *sim_export_datadriven(
	FILE *out, const struct sim_schedule *s, struct sim_export_loss *loss);

/* sim_export_options sets the options that a script can't change. Runs with these are closer to their
 * scripts. */
void sim_export_options(struct sim_options *o);

#endif
