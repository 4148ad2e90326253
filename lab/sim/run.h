/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Playing a run, and its record in memory that processes share. The player writes down each action
 * before it does it. So if the code under test crashes, or does not return, another process knows
 * what it was doing (guard.h).
 */
#ifndef LAB_SIM_RUN_H
#define LAB_SIM_RUN_H

#include "lab/sim/schedule/schedule.h"

/* No run has more actions: a storm of messages ends here. */
#define RUN_ACTIONS (1u << 18)
#define RUN_FRAMES 48

struct run {
	/* Its origin, which stays when the run is replaced by a shorter one. */
	uint64_t turn;        /* its place among many runs */
	uint64_t seed, drill; /* 0: it is not the run of a seed; not a drill (drill.h) */

	struct sim_options options;
	volatile size_t len; /* actions; the last one may be under way */
	size_t events;       /* that have happened, as the timeline counts them */
	volatile bool over;  /* the run has come to its end, good or bad */
	volatile bool hung;  /* it was ended because it made no progress */
	struct sim_failure failure;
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

/* run_add notes an action that is about to be done. Returns: false if the run is full. */
bool run_add(struct run *run, const struct sim_action *a);

/* run_schedule shows a run as a schedule. Ownership: the actions are the run's own, not a copy. */
struct sim_schedule run_schedule(const struct run *run);

/* run_set gives a run the options and actions of a schedule, as far as there is room. */
void run_set(struct run *run, struct sim_schedule s);

/* run_take gives a run the actions and the failure of another one. */
void run_take(struct run *run, const struct run *from);

/* ---- Playing ------------------------------------------------------------------------------ */

/* These play a seed, a drill or a schedule, and record it in run. They do at most limit actions,
 * and skip those that can't happen. The schedule may be the run's own. */
void run_play_seed(struct run *run, const struct sim_options *o, uint64_t seed, size_t limit);
void run_play_drill(struct run *run, uint64_t number, size_t limit);
void run_play_schedule(struct run *run, struct sim_schedule s, size_t limit);

/* run_replay plays the first len actions of a run again, and records them in t, which stays open.
 * Returns: the cluster. Leave it to the end of the process: to free it may crash. */
struct sim *run_replay(const struct run *run, size_t len, struct sim_trace *t);

/* run_trace does the same with the whole run, and closes t. The last action of a fatal run is
 * recorded, but not done. */
struct sim *run_trace(const struct run *run, struct sim_trace *t);

/* The guard sees by this whether the process makes progress. */
extern volatile struct run_pulse {
	const struct sim *sim; /* the cluster that is being played, or NULL */
	size_t steps;          /* actions so far */
	bool judging; /* the judge works, which takes time, and is not the code under test */
} run_pulse;

#endif
