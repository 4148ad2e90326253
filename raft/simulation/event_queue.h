/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of future events in logical time. The earliest comes first. Events for the same time keep
 * the order in which they were added. A clock is such a queue whose events are calls. */
#ifndef RAFT_SIMULATION_EVENT_QUEUE_H
#define RAFT_SIMULATION_EVENT_QUEUE_H

#include <stdbool.h>
#include <stdint.h>

struct raft_event {
	uint64_t at;
	uint64_t seq; /* the order of items for the same time */
	void *arg;    /* belongs to the caller */
};

/* A binary heap. All zeros is an empty one. Free v when you don't need it any more. */
struct raft_event_queue {
	struct raft_event *v;
	uint32_t len, cap;
	uint64_t next_seq;
};

void raft_event_queue_push(struct raft_event_queue *q, uint64_t at, void *arg);

/* raft_event_queue_pop removes the earliest item, if its time is at most until. Returns: false if there is
 * no such item. */
bool raft_event_queue_pop(struct raft_event_queue *q, uint64_t until, struct raft_event *item);

/* All zeros is a clock at time 0. Its time jumps from one event to the next, in any unit. */
struct raft_clock {
	uint64_t now;
	struct raft_event_queue events;
};

/* raft_clock_schedule calls happen(what) after some time. */
void raft_clock_schedule(
	struct raft_clock *c, uint64_t after, void (*callback)(void *arg), void *arg);

/* raft_clock_run lets the time pass up to until, and makes all calls that are due by then. These
 * may plan more. Returns: false if no call was due. */
bool raft_clock_run(struct raft_clock *c, uint64_t until);

#endif
