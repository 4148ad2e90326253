/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Plays a run, and records it in shared memory. The player records each action before it performs
 * it. So if the code under test crashes or hangs, another process knows the action (guard.h).
 */
#ifndef LAB_SIM_RUN_RUN_H
#define LAB_SIM_RUN_RUN_H

#include "lab/sim/schedule/schedule.h"

/* The most actions that a run may have. This limit ends a storm of messages. */
#define RUN_ACTIONS SIM_SCHEDULE_ACTIONS_MAX
#define RUN_FRAMES 48

/* The work of a cluster in a run. A Raft that refuses work breaks no promise. */
struct run_work {
	size_t reads, writes; /* that got an answer */
	size_t joint;         /* actions at a node in a joint configuration */
};

struct run {
	/* Its origin, which stays when the run is replaced by a shorter one. */
	uint64_t turn;        /* its place among many runs */
	uint64_t seed, drill; /* 0: it is not the run of a seed; not a drill (drill.h) */

	struct sim_options options;
	volatile size_t len; /* the number of actions; the last may be unfinished */
	size_t events;       /* as the timeline counts them */
	volatile bool over;  /* the run has ended, with or without a failure */
	volatile bool hung;  /* it was ended because it made no progress */
	struct sim_failure failure;
	bool history_undecided; /* as in struct sim */
	bool catches_up_slowly; /* as in struct sim */
	struct run_work work;
	uint64_t digest; /* of the state of the nodes at the end */
	bool idle;       /* no node has ever committed anything */
	bool fatal;      /* the process that played it did not survive */
	int frames_len;  /* fatal: where it was (runner_frames()) */
	void *frames[RUN_FRAMES];
	struct sim_action v[RUN_ACTIONS];
};

/* run_new returns an empty run, which processes share. */
struct run *run_new(void);
void run_free(struct run *run);

/* run_begin empties a run, except for its origin. */
void run_begin(struct run *run, const struct sim_options *o);

/* run_add records the next action. Returns: false if the run is full. */
__attribute__((warn_unused_result)) bool run_add(struct run *run, const struct sim_action *a);

/* run_schedule shows a run as a schedule. Ownership: the actions are the run's own, not a copy. */
struct sim_schedule run_schedule(const struct run *run);

/* run_set copies the options and actions of a schedule into a run.
 * Requires: at most RUN_ACTIONS actions. */
void run_set(struct run *run, struct sim_schedule s);

/* run_take copies the actions and the failure of another run. */
void run_take(struct run *run, const struct run *from);

/* ---- Playing ------------------------------------------------------------------------------ */

/* These play a seed, a drill or a schedule, and record it in run. They do at most limit actions,
 * and skip those that can't happen. The schedule may be the run's own. */
void run_play_seed(struct run *run, const struct sim_options *o, uint64_t seed, size_t limit);
void run_play_drill(struct run *run, uint64_t number, size_t limit);
void run_play_schedule(struct run *run, struct sim_schedule s, size_t limit);

/* run_replay plays the first len actions of a run again, and records them in t, which stays open.
 * Returns: the cluster. Don't free it, because that may crash. */
struct sim *run_replay(const struct run *run, size_t len, struct sim_trace *t);

/* run_trace does the same with the whole run, and closes t. The last action of a fatal run is
 * recorded, but not performed. */
struct sim *run_trace(const struct run *run, struct sim_trace *t);

/* The guard reads this to see whether the process makes progress. */
extern volatile struct run_pulse {
	const struct sim *sim; /* the cluster that is being played, or NULL */
	size_t steps;          /* actions so far */
	bool judging;          /* the time is spent in the judge, not in the code under test */
} run_pulse;

#endif
