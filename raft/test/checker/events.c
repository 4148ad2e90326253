/* SPDX-License-Identifier: Apache-2.0 */
/* The network, the queues of local work, and the clocks. */
#include "raft/test/checker/checker.h"

#include <stdlib.h>

enum { SETTLE_EVENTS_MAX = 20000 };

/* A fast clock ticks a fifth more often, which is the limit for leases. */
enum { TICK_TIME = 6, FAST_TICK_TIME = 5 };

static struct event **pointer_to(const struct event *e)
{
	struct event **at = &state.events;

	while (*at != e)
		at = &(*at)->next;
	return at;
}

void events_push(unsigned from, unsigned to, struct raft_message *m)
{
	struct event *e = raft_malloc(sizeof(*e));

	e->next = NULL;
	e->from = from;
	e->to = to;
	e->m = raft_message_move(m);
	*pointer_to(NULL) = e;
}

struct event *events_first(unsigned from, unsigned to)
{
	for (struct event *e = state.events; e; e = e->next)
		if (e->from == from && e->to == to)
			return e;
	return NULL;
}

struct event *events_last(unsigned from, unsigned to)
{
	struct event *last = NULL;

	for (struct event *e = state.events; e; e = e->next)
		if (e->from == from && e->to == to)
			last = e;
	return last;
}

struct event *events_next(void)
{
	for (struct event *e = state.events; e; e = e->next)
		if (!(state.stalled[e->to] & BIT(e->from)))
			return e;
	return NULL;
}

struct raft_message events_take(struct event *e)
{
	struct raft_message m = e->m;

	*pointer_to(e) = e->next;
	free(e);
	return m;
}

static void finish(struct event *e, bool is_lost)
{
	unsigned from = e->from;
	unsigned to = e->to;
	struct raft_message m = events_take(e);
	bool is_snapshot = m.type == MSG_SNAP;

	if (!is_lost)
		app_handle(from, to, &m);
	if (raft_message_holds(&m))
		raft_message_free(&m);
	if (is_snapshot) /* duty 8 */
		raft_rawnode_report_snapshot(state.node[from].rn, to, is_lost);
}

static bool side_of(unsigned id)
{
	return state.partition & BIT(id);
}

void events_deliver(struct event *e)
{
	bool is_cut = is_link(e->from) && side_of(e->from) != side_of(e->to);

	finish(e, is_cut || is_stopped(e->to));
}

void events_drop(struct event *e)
{
	finish(e, true);
}

void events_settle(void)
{
	for (unsigned n = 0; n < SETTLE_EVENTS_MAX; n++) {
		struct event *e = events_next();

		if (!e)
			return;
		events_deliver(e);
	}
	run_fail("the nodes exchange messages without end");
}

unsigned events_tick(void)
{
	unsigned due = 1;

	node_for_each(id)
		if (state.node[id].next_tick_time < state.node[due].next_tick_time)
			due = id;
	state.node[due].next_tick_time += setup.fast_clocks & BIT(due) ? FAST_TICK_TIME : TICK_TIME;
	if (!is_stopped(due)) {
		raft_rawnode_tick(state.node[due].rn);
		app_poll(due);
	}
	return due;
}
