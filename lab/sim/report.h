/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The report of a run that failed: the run is made small, explained, and shown.
 */
#ifndef LAB_SIM_REPORT_H
#define LAB_SIM_REPORT_H

#include "lab/sim/args.h"

/* report_failure says what is broken and how to see it again. Then it makes run smaller, and says
 * the same of that. printed: the output of the run, if it was not shown yet; else NULL. */
void report_failure(const struct args *a, struct run *run, const char *printed);

/* So many bytes of output are enough for that. */
#define REPORT_PRINTED (1 << 16)

#endif
