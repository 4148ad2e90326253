/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows a run to the user: its explanation, the state of its nodes, its timeline, and its schedule.
 */
#ifndef LAB_SIM_SHOW_H
#define LAB_SIM_SHOW_H

#include "lab/sim/args.h"
#include "lab/sim/blame.h"

struct show {
	const struct args *args;
	const struct run *run;
	const char *file;                  /* the schedule that replays it, or NULL */
	const char *page;                  /* the path for its timeline, or NULL */
	const struct sim_trace_left *left; /* its first difference from the reference, or NULL */
	int output;                        /* for the code's output: see subprocess_fork() */
};

/* show_run plays the run again, in another process. It prints the explanation of a run that failed,
 * or else the state of the nodes, and writes the timeline.
 * Returns: false, after a message, if the timeline could not be written. */
bool show_run(const struct show *s);

/* show_save writes the run as a schedule. Returns: false, after a message, if it can't. */
bool show_save(const struct args *a, const struct run *run, const char *path);

/* show_nodes prints the state of each node. */
void show_nodes(FILE *out, const struct sim *sim);

/* show_printed prints len bytes that the code under test has printed. Characters that a terminal
 * would obey are escaped. */
void show_printed(const char *text, size_t len);

#endif
