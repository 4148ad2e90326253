/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A schedule is a run as text: first its options, then its actions.
 *
 *	# comment
 *	set voters 3
 *	set seed 17
 *	expect election-safety       the promise that it breaks; optional
 *	0.000 campaign 1
 *	...
 *
 * After a line `live` the cluster runs by itself (live.h), and the lines are interventions:
 *
 *	live
 *	12.350 crash 3
 *	31.200 stop
 */
#ifndef LAB_SIM_SCHEDULE_SCHEDULE_H
#define LAB_SIM_SCHEDULE_SCHEDULE_H

#include "lab/sim/schedule/live.h"

/* The reader refuses a schedule with more actions, those of `run` and `live` included. */
#define SIM_SCHEDULE_ACTIONS_MAX (1u << 18)
/* The size of a buffer for one line. A line that does not fit is refused. */
#define SIM_SCHEDULE_LINE_BYTES 1024

struct sim_schedule {
	struct sim_options options;
	struct sim_actions actions;
	enum sim_property expect;
};

/* sim_schedule_read reads a schedule. On an error, it writes "file:line: message" into error. A
 * line `run TICKS` runs the cluster for that time without faults. The reader plays these lines and
 * the lines after `live`, and replaces them with the actions that happen. */
__attribute__((warn_unused_result)) bool sim_schedule_read(
	FILE *in, const char *file, struct sim_schedule *s, char *error, size_t error_len);

/* Called before the reader plays an action, in which the code under test may crash. The first n of
 * s->actions are done or have begun. May be NULL. */
extern void (*sim_schedule_playing)(const struct sim_schedule *s, size_t n);

/* An unfinished run, with its running cluster. */
struct sim_going_on {
	struct sim *sim;
	struct sim_trace *trace;
	struct sim_live *live;
	uint64_t at; /* the current time */
};

/* sim_schedule_begin reads a schedule up to the line `live`, or all of it if there is no such line,
 * and lets the cluster run by itself. The caller reads the rest with sim_timed_line_parse().
 *
 * Ownership: the caller frees it with sim_going_on_free(). On error there is nothing to free. */
__attribute__((warn_unused_result)) bool sim_schedule_begin(
	FILE *in, const char *file, struct sim_going_on *run, char *error, size_t error_len);
void sim_going_on_free(struct sim_going_on *run);

/* sim_schedule_words removes a line's comment, and the white space around its words.
 * Returns: the start of the words; "" if there are none. */
char *sim_schedule_words(char *line);

void sim_schedule_write(FILE *out, const struct sim_schedule *s);
void sim_schedule_free(struct sim_schedule *s);

/* sim_schedule_play performs all possible actions up to a failure, and finishes the run. If trace
 * is not NULL, it records the run. If done is not NULL, *done gets the actions that happened.
 * Returns: the failure. */
struct sim_failure sim_schedule_play(
	const struct sim_schedule *s, struct sim_trace *trace, struct sim_actions *done);

/* sim_schedule_of_seed chooses options, fault profile and actions by seed, and writes the run into s.
 * Returns: the failure. */
struct sim_failure sim_schedule_of_seed(uint64_t seed, struct sim_schedule *s);

#endif
