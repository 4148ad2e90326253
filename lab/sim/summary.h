/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What there is to say of a run: its story, its timeline, what its nodes are at the end.
 */
#ifndef LAB_SIM_SUMMARY_H
#define LAB_SIM_SUMMARY_H

#include "lab/sim/blame.h"
#include "lab/sim/run.h"
#include "lab/sim/replay_command.h"

#define SUMMARY_TEXT 16384

/* What is made of it, in memory that processes share. */
struct summary {
	char story[SUMMARY_TEXT]; /* lines; "" if nothing failed */
	char nodes[SUMMARY_TEXT]; /* what they are at the end */
	char printed[2048];       /* the beginning of what the code printed */
	char error[256];          /* why there is no page */
};

/* summary_make plays the run again, in another process, and fills in s. page: where to write the
 * timeline, or NULL. blame: whose fault the failure is, or NULL. */
void summary_make(struct summary *s, const struct run *run, const char *page,
	const struct command *again, const struct blame *blame);

/* summary_print_nodes writes what each node is now. */
void summary_print_nodes(FILE *out, const struct sim *sim);

#endif
