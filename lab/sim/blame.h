/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whose fault a failure is: which steps of the lab, found by putting the reference's text in their
 * place, and where the run leaves the path that it takes then. That takes a program whose raft.c
 * has both texts (lab/sim/with_reference.py).
 */
#ifndef LAB_SIM_BLAME_H
#define LAB_SIM_BLAME_H

#include "lab/labkit/departure.h"
#include "lab/timeline/trace_json.h"
#include "lab/sim/run.h"

#include <stdio.h>

struct blame {
	uint64_t steps; /* at fault, a bit for each as in mask.h; 0: none is known to be */
	bool together;  /* none of them fails alone */
	bool outside;   /* it fails with the reference in all steps, too */
	size_t event;   /* where they part: its place in the trace; SIZE_MAX: nowhere */
	struct lab_departure en, zh; /* and how, in both languages */
};

/* blame_find plays the failed run again and again, in other processes. */
void blame_find(struct blame *blame, const struct run *run);

/* blame_steps names the steps: "Election Step5 (raft/raft.c:843)". */
void blame_steps(const struct blame *blame, bool zh, char *buf, size_t size);

/* blame_left is what the timeline shows of it. left: where it is put together, to be kept as long.
 * Returns: NULL if there is nothing to show. */
#define BLAME_STEPS 64
struct blame_left {
	struct sim_trace_left left;
	const char *steps[BLAME_STEPS + 1];
	int lines[BLAME_STEPS];
};
const struct sim_trace_left *blame_left(const struct blame *blame, struct blame_left *left);

/* blame_print says all of it. */
void blame_print(FILE *out, const struct blame *blame, unsigned nodes);

/* ---- What it is made of (blame_departure.c) -------------------------------------------------- */

/* blame_find_departure plays the run as it is, and with the reference in these steps, and writes
 * down where the two part. In this process: it may not survive that. */
void blame_find_departure(struct blame *blame, const struct run *run, bool zh);

#endif
