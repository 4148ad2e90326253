/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The modes of the program. Each mode reports what it finds, and returns the exit status.
 */
#ifndef LAB_SIM_MODES_H
#define LAB_SIM_MODES_H

#include "lab/sim/args.h"

/* mode_many plays the runs of all seeds and drills asked for, on all cores. */
int mode_many(const struct args *a);

/* mode_one plays one run: that of a seed, a drill, or a schedule. */
int mode_one(const struct args *a);

/* mode_search searches systematically. */
int mode_search(const struct args *a);

#endif
