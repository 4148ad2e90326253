/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking, where each trial may crash the program.
 */
#ifndef LAB_SIM_SHRINK_SHRINK_RUN_H
#define LAB_SIM_SHRINK_SHRINK_RUN_H

#include "lab/sim/run.h"

enum shrink_end {
	SHRINK_DONE,
	SHRINK_NOT,     /* it fails again and again, but a smaller one was not found */
	SHRINK_DIFFERS, /* it does not fail in the same way a second time */
};

/* shrink_run makes a run that fails as small as it gets in so many seconds, and plays it again for
 * its own failure. If it can't, run is as it was. */
enum shrink_end shrink_run(struct run *run, double seconds);

#endif
