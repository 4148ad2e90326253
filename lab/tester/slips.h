/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A slip is a mistake in locking after which a run can continue: a data race, or a mutex that is
 * held during a wait. Almost every run shows it. So only the first such test fails, and points.h
 * charges the slip once.
 *
 * One missing lock causes races at many lines, or in many threads. So each report of a slip names
 * the functions in which the student could fix it. The number of slips is the smallest number of
 * functions that covers all reports. It does not depend on their order, and never falls.
 */
#ifndef LAB_TESTER_SLIPS_H
#define LAB_TESTER_SLIPS_H

#include <stdbool.h>

#define MAX_SLIPS 6 /* more are not counted */
#define SLIP_FUNCTIONS 4
#define MAX_RUN_REPORTS 256

struct play;

struct slip_report {
	unsigned functions[SLIP_FUNCTIONS]; /* hashes of their names; they may repeat */
};

/* slips_note adds a report to the verdict of this run.
 * Returns: whether the run must fail here, to explain the slip. */
bool slips_note(struct slip_report report);

/* slips_collect takes the reports of a run that has ended. */
void slips_collect(const struct play *play);

/* slips_begin_test forgets the reports that were collected, but not counted. */
void slips_begin_test(void);

/* slips_count_new counts the reports of this test. `result` is the run that play_many() has chosen.
 * Returns: the number of new slips. If there are any, a run with *seed now fails at the first. */
int slips_count_new(const struct play *result, unsigned long *seed);

#endif
