/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the calls and bytes of passed tests with those of the course's solution. The comparison
 * changes no points.
 */
#ifndef LAB_TESTER_COST_H
#define LAB_TESTER_COST_H

#include "lab/tester/play.h"

/* cost_add counts a passed run, if course.costs has the solution's numbers for the same run. */
void cost_add(const struct play *play);

/* cost_print prints the sums, unless no run was counted. It names the test with the highest ratio,
 * if that is high. */
void cost_print(void);

#endif
