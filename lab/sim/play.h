/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Playing runs, and recording them. The code under test may crash or hang in all of these: see
 * guard.h for who survives that.
 */
#ifndef LAB_SIM_PLAY_H
#define LAB_SIM_PLAY_H

#include "lab/sim/run.h"

/* What is played in this process just now; NULL: nothing. */
extern struct sim *volatile play_sim;
/* It is being judged: that takes its time, and is not the code under test. */
extern volatile bool play_judged;
/* How many actions this process has done. */
extern volatile size_t play_steps;

/* play_seed plays what chance makes of a seed in a cluster with these options; run has the record of it
 * afterwards. At most limit actions are done. */
void play_seed(struct run *run, const struct sim_options *o, uint64_t seed, size_t limit);

/* play_drill plays a drill (drill.h) in the same way, */
void play_drill(struct run *run, uint64_t number, size_t limit);

/* and play_schedule a schedule; what can't happen is passed over. */
void play_schedule(struct run *run, const struct sim_schedule *s, size_t limit);

/* play_traced plays a run again, and gives its trace. If it is fatal, all but the
 * last action is played, and the trace ends with that.
 * show: who is shown the cluster at the end, or NULL.
 * Ownership: the caller frees it. */
struct sim_trace *play_traced(const struct run *run, void (*show)(const struct sim *sim));

#endif
