/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the program can be asked for. Each mode reports what it finds, and returns the exit status.
 */
#ifndef LAB_SIM_MODES_H
#define LAB_SIM_MODES_H

#include "lab/sim/args.h"
#include "lab/sim/run.h"

/* mode_many plays the runs of all seeds and drills asked for, on all cores. */
int mode_many(const struct args *a);

/* mode_one plays one run: that of a seed, a drill, or a schedule. */
int mode_one(const struct args *a);

/* mode_search searches systematically. */
int mode_search(const struct args *a);

/* mode_debug plays a run that fails once more, in this process, and calls sim_violating_step()
 * before the step in which it does. */
int mode_debug(const struct run *run);

#endif
