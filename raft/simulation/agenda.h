/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of future events in logical time. The earliest comes first. Events for the same time keep
 * the order in which they were added. A clock is such a queue whose events are calls. */
#ifndef RAFT_SIMULATION_AGENDA_H
#define RAFT_SIMULATION_AGENDA_H

#include <stdbool.h>
#include <stdint.h>

struct agenda_item {
	uint64_t at;
	uint64_t turn; /* the order of items for the same time */
	void *what;    /* belongs to the caller */
};

/* A binary heap. All zeros is an empty one. Free v when you don't need it any more. */
struct agenda {
	struct agenda_item *v;
	uint32_t len, cap;
	uint64_t turns;
};

void agenda_add(struct agenda *g, uint64_t at, void *what);

/* agenda_take removes the earliest item, if its time is at most until. Returns: false if there is
 * no such item. */
bool agenda_take(struct agenda *g, uint64_t until, struct agenda_item *item);

/* All zeros is a clock at time 0. Its time jumps from one event to the next, in any unit. */
struct raft_clock {
	uint64_t now;
	struct agenda agenda;
};

/* raft_clock_plan calls happen(what) after some time. */
void raft_clock_plan(struct raft_clock *c, uint64_t after, void (*happen)(void *what), void *what);

/* raft_clock_run lets the time pass up to until, and makes all calls that are due by then. These
 * may plan more. Returns: false if no call was due. */
bool raft_clock_run(struct raft_clock *c, uint64_t until);

#endif
