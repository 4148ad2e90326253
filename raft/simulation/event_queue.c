/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/event_queue.h"

#include "raft/memory.h"

#include <assert.h>
#include <stdlib.h>

static bool is_before(const struct raft_event *a, const struct raft_event *b)
{
	return a->at != b->at ? a->at < b->at : a->seq < b->seq;
}

void raft_event_queue_push(struct raft_event_queue *q, uint64_t at, void *arg)
{
	struct raft_event item = {at, q->next_seq++, arg};
	uint32_t i = q->len++;

	q->v = raft_grow(q->v, &q->cap, q->len, sizeof(*q->v));
	for (; i > 0 && is_before(&item, &q->v[(i - 1) / 2]); i = (i - 1) / 2)
		q->v[i] = q->v[(i - 1) / 2];
	q->v[i] = item;
}

bool raft_event_queue_pop(struct raft_event_queue *q, uint64_t until, struct raft_event *item)
{
	struct raft_event last;
	uint32_t i = 0;

	if (q->len == 0 || q->v[0].at > until)
		return false;
	*item = q->v[0];
	last = q->v[--q->len];
	for (uint32_t child; (child = 2 * i + 1) < q->len; i = child) {
		if (child + 1 < q->len && is_before(&q->v[child + 1], &q->v[child]))
			child++;
		if (!is_before(&q->v[child], &last))
			break;
		q->v[i] = q->v[child];
	}
	q->v[i] = last;
	assert(q->len == 0 || is_before(item, &q->v[0])); /* the heap was in order */
	return true;
}

struct raft_scheduled_call {
	uint64_t at;
	void (*callback)(void *arg);
	void *arg;
	struct raft_scheduled_call *next;
};

void raft_clock_schedule(
	struct raft_clock *c, uint64_t after, void (*callback)(void *arg), void *arg)
{
	struct raft_scheduled_call *call = raft_malloc(sizeof(*call));

	assert(callback);
	assert(after <= UINT64_MAX - c->now); /* for example, a negative delay */
	*call = (struct raft_scheduled_call){c->now + after, callback, arg, NULL};
	c->scheduled++;
	if (c->first && call->at < c->last->at) {
		raft_event_queue_push(&c->events, call->at, call);
		return;
	}
	if (c->first)
		c->last->next = call;
	else
		c->first = call;
	c->last = call;
}

/* pop_call removes the earliest call, or returns NULL if none is due. Of two calls with the same
 * time, the one in the list was scheduled before the one in the heap. */
static struct raft_scheduled_call *pop_call(struct raft_clock *c, uint64_t until)
{
	struct raft_scheduled_call *call = c->first;
	struct raft_event event;

	if (!call) {
		assert(c->events.len == 0);
		return NULL;
	}
	if (c->events.len > 0 && c->events.v[0].at < call->at)
		return raft_event_queue_pop(&c->events, until, &event) ? event.arg : NULL;
	if (call->at > until)
		return NULL;
	c->first = call->next;
	return call;
}

bool raft_clock_run(struct raft_clock *c, uint64_t until)
{
	bool any = false;

	assert(until >= c->now);
	for (struct raft_scheduled_call *due = pop_call(c, until); due; due = pop_call(c, until)) {
		struct raft_scheduled_call call = *due;

		free(due);
		if (call.at > c->now)
			c->now = call.at;
		call.callback(call.arg);
		any = true;
	}
	c->now = until;
	return any;
}
