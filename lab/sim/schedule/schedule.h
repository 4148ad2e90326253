/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A run written down: its options, then its actions.
 *
 *	# comment
 *	set voters 3
 *	set seed 17
 *	expect election-safety       what it is a run of; optional
 *	0.000 campaign 1
 *	...
 *
 * After a line `live` the cluster lives by itself (life.h), and lines say when somebody intervened:
 *
 *	live
 *	12.350 crash 3
 *	31.200 stop
 */
#ifndef LAB_SIM_SCHEDULE_SCHEDULE_H
#define LAB_SIM_SCHEDULE_SCHEDULE_H

#include "lab/sim/schedule/life.h"

struct sim_schedule {
	struct sim_options options;
	struct sim_actions actions;
	enum sim_property expect;
};

/* sim_schedule_read reads one; errors are said as "file:line: what is wrong" in error.
 * A line `run TICKS` lets the cluster live for so long without faults. The reader plays such lines,
 * and those behind `live`, and replaces them by the actions that happen. */
bool sim_schedule_read(
	FILE *in, const char *file, struct sim_schedule *s, char *error, size_t error_len);

/* Called before the reader plays an action, in which the code under test may crash: the first n of s->actions
 * are done, or under way. NULL: nobody wants to know. */
extern void (*sim_schedule_playing)(const struct sim_schedule *s, size_t n);

/* A run that goes on: its cluster, alive. */
struct sim_going_on {
	struct sim *sim;
	struct sim_trace *trace;
	struct sim_life *life;
	uint64_t at; /* the moment that it has come to */
};

/* sim_schedule_begin reads a run up to the line `live`, or all of it if there is none, and lets the
 * cluster live. The caller reads the rest of the file, with sim_moment_parse().
 *
 * Ownership: the caller frees it with sim_going_on_free(). On error there is nothing to free. */
bool sim_schedule_begin(
	FILE *in, const char *file, struct sim_going_on *run, char *error, size_t error_len);
void sim_going_on_free(struct sim_going_on *run);

/* sim_schedule_words cuts off a line's comment and the blanks around its words.
 * Returns: where they begin; "" if there are none. */
char *sim_schedule_words(char *line);

void sim_schedule_write(FILE *out, const struct sim_schedule *s);
void sim_schedule_free(struct sim_schedule *s);

/* sim_schedule_play does all actions that can happen, up to a failure, and finishes.
 * trace: NULL, or who records it. *done, if not NULL, gets the actions that did happen.
 * Returns: the failure. */
struct sim_failure sim_schedule_play(
	const struct sim_schedule *s, struct sim_trace *trace, struct sim_actions *done);

#endif
