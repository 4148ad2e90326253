/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A failing run made small: the fewest nodes, options and actions that still break the same
 * property. Delta debugging (Zeller and Hildebrandt 2002) over the actions.
 */
#ifndef LAB_SIM_SHRINK_SHRINK_H
#define LAB_SIM_SHRINK_SHRINK_H

#include "lab/sim/schedule/schedule.h"

/* sim_shrink cuts s down, in place, as far as it can in about so many seconds; more if it goes
 * well. They are counted by what is played, so that the result is the same each time, unless that takes several
 * times as long as it should. play runs a schedule and gives
 * its failure, as sim_schedule_play() does, with the step in which it shows; a program that the
 * code under test can crash plays in another process. (Each success is played once more in this
 * one, up to the failure if that ends a process.) A run that does not fail is left as it is.
 * Returns: how many runs it took. */
typedef struct sim_failure sim_play(const struct sim_schedule *s, void *arg);
size_t sim_shrink(struct sim_schedule *s, enum sim_property property, double seconds,
	sim_play *play, void *arg);

#endif
