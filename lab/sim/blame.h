/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The steps of the lab that cause a failure, and the event at which the run leaves the path that it
 * takes with the reference in these steps. This needs a program whose raft.c has both texts
 * (lab/sim/with_reference.py).
 */
#ifndef LAB_SIM_BLAME_H
#define LAB_SIM_BLAME_H

#include "lab/labkit/departure.h"
#include "lab/sim/faulty_steps.h"
#include "lab/sim/run.h"
#include "lab/timeline/trace_json.h"

struct blame {
	struct faulty_steps faulty;
	struct sim_trace_left left;  /* for the timeline; its event is SIZE_MAX if there is none */
	struct lab_departure en, zh; /* the texts that left points to */
};

/* blame_find plays the failed run again and again, in other processes.
 * Ownership: the caller frees the result with apart_unshare(). */
struct blame *blame_find(const struct run *run);

/* blame_print prints all of it. */
void blame_print(const struct blame *blame, unsigned nodes);

/* blame_find_departure plays the run as it is, and with the reference in the faulty steps, and notes
 * where the two part (blame_departure.c). The process may not survive that. */
void blame_find_departure(struct blame *blame, const struct run *run, bool zh);

#endif
