/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking a run of code that may crash or hang in each trial.
 */
#ifndef LAB_SIM_SHRINK_SHRINK_RUN_H
#define LAB_SIM_SHRINK_SHRINK_RUN_H

#include "lab/sim/run/run.h"

enum shrink_end {
	SHRINK_DONE,
	SHRINK_NOT,     /* it fails each time, but no smaller run was found */
	SHRINK_DIFFERS, /* it does not fail in the same way a second time */
};

/* shrink_run shrinks a failing run for at most about `seconds`, and replays the result to get its
 * failure. If it can't shrink the run, the run is unchanged. */
enum shrink_end shrink_run(struct run *run, double seconds);

/* shrink_split_calm prepares a run for shrink_run. A calm at the end of a run consists of many
 * actions. If one of them breaks a property, these actions replace the calm, provided that the run
 * still fails in the same way. */
void shrink_split_calm(struct run *run);

#endif
