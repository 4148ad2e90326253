/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The modes of the program. Each mode reports its findings, and returns the exit status.
 *
 * Actions come from chaos/ (at random), schedule/ (from a file or a drill) or search/. A mode plays
 * them as a run (run.h), in a guarded process (guard.h). If the run fails, report.h shrinks it
 * (shrink/), finds the faulty steps (blame.h), and shows it (show.h).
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
