/* SPDX-License-Identifier: Apache-2.0 */
#ifndef LAB_SIM_RUN_CLOCK_H
#define LAB_SIM_RUN_CLOCK_H

#include <time.h>

/* clock_seconds tells the time of a clock: CLOCK_MONOTONIC, CLOCK_THREAD_CPUTIME_ID. */
static inline double clock_seconds(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

#endif
