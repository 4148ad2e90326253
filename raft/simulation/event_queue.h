/* SPDX-License-Identifier: Apache-2.0 */
/* A queue of future events in logical time. The earliest comes first. Events for the same time keep
 * the order in which they were added. A clock is such a queue whose events are callbacks. */
#ifndef RAFT_SIMULATION_EVENT_QUEUE_H
#define RAFT_SIMULATION_EVENT_QUEUE_H

#include <stdbool.h>
#include <stdint.h>

struct raft_event {
	uint64_t at;
	uint64_t seq; /* breaks ties: unique, and below the queue's next_seq */
	void *arg;    /* belongs to the caller */
};

/* All zeros is an empty queue. Free v when you don't need it any more. */
struct raft_event_queue {
	struct raft_event *v; /* a min-heap by (at, seq): no v[i] is before v[(i - 1) / 2] */
	uint32_t len, cap;
	uint64_t next_seq;
};

void raft_event_queue_push(struct raft_event_queue *q, uint64_t at, void *arg);

/* raft_event_queue_pop removes the earliest item, if its time is at most until. Returns: false if there is
 * no such item. */
bool raft_event_queue_pop(struct raft_event_queue *q, uint64_t until, struct raft_event *item);

/* All zeros is a clock at time 0. Its time jumps from one event to the next, in any unit. */
struct raft_clock {
	uint64_t now; /* you may advance it: events that are then overdue run at the new time */
	uint64_t scheduled; /* you may read it: the number of calls of raft_clock_schedule() */
	/* Most calls are scheduled in the order of their times. They wait in a list, at constant
	 * cost. Only a call that is earlier than the last of the list goes to the heap. */
	struct raft_scheduled_call *first, *last;
	struct raft_event_queue events;
};

/* raft_clock_schedule calls callback(arg) after some time.
 * Requires: now + after does not overflow. */
void raft_clock_schedule(
	struct raft_clock *c, uint64_t after, void (*callback)(void *arg), void *arg);

/* raft_clock_run advances the time to until, and runs all callbacks that are due by then. These
 * may schedule more. Requires: until >= now. Returns: false if no callback was due. */
bool raft_clock_run(struct raft_clock *c, uint64_t until);

#endif
