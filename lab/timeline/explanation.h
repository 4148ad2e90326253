/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The story of a failure, in at most SIM_STORY_LINES lines. It has a line for each event that can
 * have led to the failure. It is meant for a shrunk run.
 */
#ifndef LAB_TIMELINE_EXPLANATION_H
#define LAB_TIMELINE_EXPLANATION_H

#include "lab/cluster/trace.h"

#define SIM_STORY_LINES 15

struct sim_story_line {
	size_t event; /* where in the trace */
	char *text;
};

struct sim_story {
	struct sim_story_line line[SIM_STORY_LINES];
	size_t len;
};

/* sim_story_tell makes the story of the trace's failure, in Chinese if zh is true. The last line
 * describes the failure. */
void sim_story_tell(const struct sim_trace *t, bool zh, struct sim_story *story);
void sim_story_free(struct sim_story *story);

#endif
