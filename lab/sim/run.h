/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of a run, in memory that processes share. Who plays the run writes down each
 * action before doing it; so if the code under test crashes, or does not return, another
 * process knows what it was doing.
 */
#ifndef LAB_SIM_RUN_H
#define LAB_SIM_RUN_H

#include "lab/sim/driver/schedule.h"

/* No run has more actions: a storm of messages ends here. */
#define RUN_ACTIONS (1u << 18)
#define RUN_FRAMES 48

struct run {
	uint64_t turn; /* its place among many runs */
	uint64_t seed; /* whose run it is; 0: of none */
	uint64_t drill; /* or which drill (drill.h); 0: none */
	struct sim_options options;
	volatile size_t len; /* actions; the last one may be under way */
	size_t events;       /* that have happened, as the timeline counts them */
	volatile bool over;  /* the run has come to its end, good or bad */
	volatile bool hung;  /* it was ended, because it did not get on */
	struct sim_failure failure;
	uint64_t digest;    /* of what has become of the nodes */
	bool fatal;         /* the process that played it did not survive */
	int frames_len;     /* fatal: where it was (runner_frames()) */
	void *frames[RUN_FRAMES];
	bool idle;          /* nobody has ever committed anything */
	struct sim_action v[RUN_ACTIONS];
};

/* run_new gives an empty one, which processes share. */
struct run *run_new(void);
void run_free(struct run *run);

/* run_begin begins a new run. */
void run_begin(struct run *run, uint64_t seed, const struct sim_options *o);

/* run_add notes an action that is about to be done. Returns: false if it is full. */
static inline bool run_add(struct run *run, const struct sim_action *a)
{
	if (run->len == RUN_ACTIONS)
		return false;
	run->v[run->len] = *a;
	/* The compiler must not do this first. */
	__asm__ volatile("" ::: "memory");
	run->len++;
	return true;
}

/* run_schedule gives its options and actions.
 * Ownership: the caller frees it with sim_schedule_free(). */
struct sim_schedule run_schedule(const struct run *run);

/* run_set makes it the run of a schedule, as far as there is room. */
void run_set(struct run *run, const struct sim_schedule *s);

/* run_take makes it the run in from, with how that failed. It stays that of its seed. */
void run_take(struct run *run, const struct run *from);

#endif
