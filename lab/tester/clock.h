/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logical time, and chance.
 *
 * Time is a number that jumps from one event to the next. What happens at the same moment happens
 * in the order in which it was planned. All clusters of a process live in this time.
 */
#ifndef LAB_TESTER_CLOCK_H
#define LAB_TESTER_CLOCK_H

#include "raft/simulation/agenda.h"

/* Times are microseconds since the test began. */
#define MS 1000L
#define SECOND (1000 * MS)

extern struct raft_clock test_clock; /* for networks (raft/simulation/network.h) */

long clock_now(void);

/* clock_plan has happen(what) called after a while. */
void clock_plan(long after, void (*happen)(void *what), void *what);

/* pass_time lets time go by, and all happen that is planned for it. */
void pass_time(long time);

/* ---- Chance ---- */

/* Three sequences that know nothing of each other: another raft meets the same troubles. */
enum chance { CHANCE_TEST, CHANCE_NETWORK, CHANCE_RAFT, CHANCES };

void chance_begin(unsigned long seed);

/* Returns: a number from 0 to n - 1. */
long chance_below(enum chance sequence, long n);

/* Returns: true in so many cases of a thousand. */
bool chance_permille(enum chance sequence, int permille);

#endif
