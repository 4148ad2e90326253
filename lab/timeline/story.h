/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Describes a failure in at most SIM_STORY_LINES lines. It lists only the events that can have led
 * to the failure, one in each line. It is meant for a run that has been shrunk.
 */
#ifndef LAB_TIMELINE_STORY_H
#define LAB_TIMELINE_STORY_H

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

/* sim_story_tell describes the trace's failure, in Chinese if zh is set. The last line states the
 * failure itself. */
void sim_story_tell(const struct sim_trace *t, bool zh, struct sim_story *story);
void sim_story_free(struct sim_story *story);

#endif
