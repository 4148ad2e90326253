/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/wait.h"

#include <assert.h>

#include "server/base/util.h"
#include "server/metrics/metrics.h"

void wait_init(struct wait *w)
{
	*w = (struct wait){.next_ns = UINT64_MAX};
	pthread_mutex_init(&w->lock, NULL);
}

void wait_destroy(struct wait *w)
{
	assert(w->by_deadline.n == 0); /* all calls must be answered first */
	due_heap_free(&w->by_deadline);
	pthread_mutex_destroy(&w->lock);
}

/* Returns the link to the call with this id, or the NULL link at the end of its bucket. */
static struct rpc_call **find_link(struct wait *w, uint64_t id)
{
	struct rpc_call **p = &w->buckets[id % WAIT_BUCKETS];

	while (*p && (*p)->id != id)
		p = &(*p)->wait_hash_next;
	return p;
}

static struct rpc_call *first(const struct wait *w)
{
	struct due *d = due_heap_first(&w->by_deadline);

	return d ? container_of(d, struct rpc_call, wait_due) : NULL;
}

static void note_next(struct wait *w)
{
	const struct rpc_call *call = first(w);

	atomic_store_explicit(
		&w->next_ns, call ? call->deadline_ns : UINT64_MAX, memory_order_relaxed);
}

void wait_register(struct wait *w, struct rpc_call *call)
{
	pthread_mutex_lock(&w->lock);
	struct rpc_call **end = find_link(w, call->id);
	assert(!*end && !call->wait_due.at); /* a call is here once, and so is an id */
	call->wait_hash_next = NULL;
	*end = call;
	due_heap_set(&w->by_deadline, &call->wait_due, call->deadline_ns);
	/* the heap is ordered by deadline, not by arrival */
	assert(first(w)->deadline_ns <= call->deadline_ns);
	/* The deadline may have passed before the call was registered. */
	if (call->deadline_ns <= w->expired_ns)
		w->expired_ns = call->deadline_ns - 1;
	note_next(w);
	if (w->proposals) /* under the lock: another thread may take the call out at once */
		metrics_gauge_add(METRICS_PROPOSALS_PENDING, 1);
	pthread_mutex_unlock(&w->lock);
}

static void take_out(struct wait *w, struct rpc_call *call)
{
	struct rpc_call **p = find_link(w, call->id);

	assert(*p == call && call->wait_due.at);
	/* no call whose deadline has passed is still in the table */
	assert(call->deadline_ns > w->expired_ns);
	*p = call->wait_hash_next;
	due_heap_remove(&w->by_deadline, &call->wait_due);
	note_next(w);
	if (w->proposals)
		metrics_gauge_add(METRICS_PROPOSALS_PENDING, -1);
}

struct rpc_call *wait_take(struct wait *w, uint64_t id)
{
	pthread_mutex_lock(&w->lock);
	struct rpc_call *call = *find_link(w, id);
	if (call)
		take_out(w, call);
	pthread_mutex_unlock(&w->lock);
	return call;
}

bool wait_has(struct wait *w, uint64_t id)
{
	pthread_mutex_lock(&w->lock);
	bool has = *find_link(w, id) != NULL;
	pthread_mutex_unlock(&w->lock);
	return has;
}

size_t wait_ids(struct wait *w, uint64_t **ids)
{
	size_t n = 0;

	pthread_mutex_lock(&w->lock);
	*ids = xcalloc(w->by_deadline.n + 1, sizeof **ids);
	for (size_t i = 0; i < WAIT_BUCKETS; i++)
		for (const struct rpc_call *c = w->buckets[i]; c; c = c->wait_hash_next)
			(*ids)[n++] = c->id;
	assert(n == w->by_deadline.n);
	pthread_mutex_unlock(&w->lock);
	return n;
}

struct rpc_call *wait_take_expired(struct wait *w, uint64_t now_ns)
{
	pthread_mutex_lock(&w->lock);
	struct rpc_call *call = first(w);
	if (call && call->deadline_ns <= now_ns) {
		take_out(w, call);
	} else {
		call = NULL;
		if (w->expired_ns < now_ns)
			w->expired_ns = now_ns;
	}
	pthread_mutex_unlock(&w->lock);
	return call;
}
