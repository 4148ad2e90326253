/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Logical time and random numbers.
 *
 * Time is a number that jumps from one event to the next. Events at the same moment run in the
 * order in which they were planned. All clusters of a process share this clock.
 */
#ifndef LAB_TESTER_CLOCK_H
#define LAB_TESTER_CLOCK_H

#include "raft/simulation/event_queue.h"

/* Times are microseconds since the test began. */
#define MS 1000L
#define SECOND (1000 * MS)

extern struct raft_clock test_clock; /* for networks (raft/simulation/network.h) */

long clock_now(void);

/* Returns: the time, rounded to milliseconds. */
long clock_ms(void);

/* clock_plan schedules a call of callback(what), `after` microseconds from now. */
void clock_plan(long after, void (*callback)(void *what), void *what);

/* pass_time advances the clock, and runs all events that become due. */
void pass_time(long time);

/* ---- Random numbers ---- */

/* The three sequences are independent, so every student's Raft meets the same faults. */
enum chance { CHANCE_TEST, CHANCE_NETWORK, CHANCE_RAFT, CHANCES };

/* How many numbers each sequence has given. */
extern unsigned long chance_draws[CHANCES];

void chance_begin(unsigned long seed);

/* Returns: a number from 0 to n - 1. */
long chance_below(enum chance sequence, long n);

/* Returns: true with a probability of permille / 1000. */
bool chance_permille(enum chance sequence, int permille);

#endif
