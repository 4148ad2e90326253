/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/event_queue.h"

#include "raft/memory.h"

#include <stdlib.h>

static bool is_before(const struct raft_event *a, const struct raft_event *b)
{
	return a->at != b->at ? a->at < b->at : a->turn < b->turn;
}

void raft_event_queue_push(struct raft_event_queue *g, uint64_t at, void *what)
{
	struct raft_event item = {at, g->turns++, what};
	uint32_t i = g->len++;

	g->v = raft_grow(g->v, &g->cap, g->len, sizeof(*g->v));
	for (; i > 0 && is_before(&item, &g->v[(i - 1) / 2]); i = (i - 1) / 2)
		g->v[i] = g->v[(i - 1) / 2];
	g->v[i] = item;
}

bool raft_event_queue_pop(struct raft_event_queue *g, uint64_t until, struct raft_event *item)
{
	struct raft_event last;
	uint32_t i = 0;

	if (g->len == 0 || g->v[0].at > until)
		return false;
	*item = g->v[0];
	last = g->v[--g->len];
	for (uint32_t child; (child = 2 * i + 1) < g->len; i = child) {
		if (child + 1 < g->len && is_before(&g->v[child + 1], &g->v[child]))
			child++;
		if (!is_before(&g->v[child], &last))
			break;
		g->v[i] = g->v[child];
	}
	g->v[i] = last;
	return true;
}

struct planned_call {
	void (*callback)(void *what);
	void *what;
};

void raft_clock_plan(struct raft_clock *c, uint64_t after, void (*callback)(void *what), void *what)
{
	struct planned_call *call = raft_malloc(sizeof(*call));

	*call = (struct planned_call){callback, what};
	raft_event_queue_push(&c->events, c->now + after, call);
}

bool raft_clock_run(struct raft_clock *c, uint64_t until)
{
	struct raft_event next;
	bool any = false;

	for (; raft_event_queue_pop(&c->events, until, &next); any = true) {
		struct planned_call call = *(struct planned_call *)next.what;

		free(next.what);
		if (next.at > c->now)
			c->now = next.at;
		call.callback(call.what);
	}
	c->now = until;
	return any;
}
