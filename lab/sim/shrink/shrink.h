/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinks a failing run to the fewest nodes, options and actions that still break the same
 * property. It uses delta debugging (Zeller and Hildebrandt 2002) on the actions.
 */
#ifndef LAB_SIM_SHRINK_SHRINK_H
#define LAB_SIM_SHRINK_SHRINK_H

#include "lab/sim/schedule/schedule.h"

/* sim_shrink shrinks s in place. It works for about `seconds`, or longer if it makes good progress.
 * It estimates the time from the actions played, so the result is always the same, unless the real
 * time is several times longer. A run that does not fail stays unchanged.
 *
 * play runs a schedule and returns its failure, with the step, as sim_schedule_play() does. If the
 * code under test can crash, play must use another process. Each successful trial is played again
 * in this process; if its failure ends a process, only up to that failure.
 * Returns: the number of runs played. */
typedef struct sim_failure sim_play(const struct sim_schedule *s, void *arg);
size_t sim_shrink(struct sim_schedule *s, enum sim_property property, double seconds,
	sim_play *play, void *arg);

#endif
