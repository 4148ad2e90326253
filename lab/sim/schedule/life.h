/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cluster that lives by itself: clocks tick, messages take a part of a tick, disks work, all of
 * it drawn from the seed of its options. People intervene.
 *
 * No two things happen at the same moment but interventions, and those come after what has
 * happened by itself. So the interventions and their times describe a whole run.
 */
#ifndef LAB_SIM_SCHEDULE_LIFE_H
#define LAB_SIM_SCHEDULE_LIFE_H

#include "lab/cluster/trace.h"

/* The interventions. A message is named by its place in the trace. */
#define SIM_INTERVENTIONS(X)                                                                       \
	X(SIM_ACT, "", "")            /* any action (action.h); clients need no number */          \
	X(SIM_PAUSE, "pause", "NODE") /* it does nothing, and what is sent to it waits */          \
	X(SIM_RESUME, "resume", "NODE")                                                            \
	X(SIM_LOSE, "lose", "MESSAGE")                                                             \
	X(SIM_DELAY, "delay", "MESSAGE TICKS") /* it arrives so much later */                      \
	X(SIM_AGAIN, "again", "MESSAGE")       /* it arrives once more */                          \
	X(SIM_NOW, "now", "MESSAGE")           /* it arrives at once */

enum sim_intervention_kind {
#define X(name, word, form) name,
	SIM_INTERVENTIONS(X)
#undef X
};

struct sim_intervention {
	enum sim_intervention_kind kind;
	struct sim_action action; /* ACT; PAUSE, RESUME: node */
	uint64_t message;
	uint64_t delay; /* in thousandths of a tick */
};

/* sim_intervention_parse reads a line without a time.
 * Returns: NULL, or what is wrong with it, for people. */
const char *sim_intervention_parse(const char *line, struct sim_intervention *i);

/* No run lasts longer, in ticks. */
#define SIM_LIFE_TICKS 100000

/* A line of a run: "12.350 crash 3", or "31.200 stop", when nobody intervened. */
struct sim_moment {
	uint64_t at;
	bool stop;
	struct sim_intervention what;
};

/* sim_moment_parse reads a line; its time must not be earlier than m->at, the time before.
 * Returns: NULL, or what is wrong with it, for people. */
const char *sim_moment_parse(const char *line, struct sim_moment *m);

struct sim_life;

/* sim_life_new begins the life of sim as it is now. Free it before sim.
 *
 * Requires: sim is recorded (sim_trace_begin). */
struct sim_life *sim_life_new(struct sim *sim);
void sim_life_free(struct sim_life *l);

/* sim_life_watch has fn called before each action that happens in it, with its time. */
void sim_life_watch(
	struct sim_life *l, void (*fn)(void *arg, const struct sim_action *a), void *arg);

/* sim_life_step does what happens next, if that is not later than until.
 * Returns: whether something has happened. After a failure nothing does. */
bool sim_life_step(struct sim_life *l, uint64_t until);

/* sim_life_intervene does it at a moment that is not before the last event.
 * Returns: NULL, or why that can't happen now, for people. */
const char *sim_life_intervene(struct sim_life *l, uint64_t at, const struct sim_intervention *i);

/* sim_life_paused tells whether the node is. */
bool sim_life_paused(const struct sim_life *l, raft_id id);

/* sim_life_arrival says when a message will arrive if nobody intervenes; 0: that is not known. */
uint64_t sim_life_arrival(const struct sim_life *l, const struct sim_trace_message *m);

#endif
