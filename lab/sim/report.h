/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The report of a run that failed: the run is made small, explained, and shown.
 */
#ifndef LAB_SIM_REPORT_H
#define LAB_SIM_REPORT_H

#include "lab/sim/args.h"

/* report_failure prints the broken promise, and how to replay the run. Then it shrinks the run, and
 * reports the shrunk run. printed is the run's output, or NULL if that was already shown. */
void report_failure(const struct args *a, struct run *run, const char *printed);

/* The report needs at most this many bytes of output. */
#define REPORT_PRINTED (1 << 16)

/* report_slowness explains a run that has not failed, but has catches_up_slowly. */
void report_slowness(void);

#endif
