/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A run that failed, and what becomes of it: made small, explained, and shown.
 */
#ifndef LAB_SIM_REPORT_H
#define LAB_SIM_REPORT_H

#include "lab/sim/args.h"
#include "lab/sim/run.h"

#include <stdio.h>

/* report_printed prints len bytes of what the code under test has printed, without those that a terminal
 * would obey. */
void report_printed(FILE *out, const char *text, size_t len);

struct failed_run {
	struct run *run;      /* the run and its failure */
	char *printed;        /* what the program printed in it, if it was not shown */
	char name[64];        /* its files are called so */
	const char *schedule; /* the file that it was read from, or NULL */
};

/* report_name names it after its seed or drill. */
void report_name(struct failed_run *f);

/* report_failure says all there is to say: what is broken, how to see it again; then the same of
 * a smaller run. */
void report_failure(const struct args *a, const struct failed_run *f);

#endif
