/* SPDX-License-Identifier: Apache-2.0 */
/* wait: who waits for which proposal (etcd's pkg/wait). A call is registered
 * under its request id before the proposal goes to raft, and taken out by the
 * applier when the entry with that id is applied, or when its time is up:
 * whoever takes it out answers it. */
#ifndef SERVER_ETCDSERVER_WAIT_H
#define SERVER_ETCDSERVER_WAIT_H

#include <pthread.h>
#include <stdatomic.h>

#include "server/base/due_heap.h"
#include "server/etcdserver/call.h"

enum { WAIT_BUCKETS = 4096 };

/* A call is in the heap as long as it is in its bucket. */
struct wait {
	pthread_mutex_t lock;
	struct rpc_call *buckets[WAIT_BUCKETS];
	struct due_heap by_deadline;
	uint64_t expired_ns;      /* who was due by then is not here any more */
	_Atomic uint64_t next_ns; /* the earliest deadline; UINT64_MAX: nobody waits */
	bool proposals;           /* a metric tells how many wait */
};

void wait_init(struct wait *w);
void wait_destroy(struct wait *w);

/* wait_register puts call in, under call->id and until call->deadline_ns. Any thread.
 * Requires: it waits in no other table, and no other call has this id. */
void wait_register(struct wait *w, struct rpc_call *call);

/* wait_take takes out the call with this id; NULL if there is none (any more).
 * Any thread. */
struct rpc_call *wait_take(struct wait *w, uint64_t id);

/* wait_has tells whether the call with this id is there (still). Any thread. */
bool wait_has(struct wait *w, uint64_t id);

/* wait_ids lists who is there. Any thread.
 * Ownership: the caller frees *ids. Returns: how many. */
size_t wait_ids(struct wait *w, uint64_t **ids);

/* wait_take_expired takes out one whose deadline has passed, the earliest first; NULL if there is
 * none. At UINT64_MAX all deadlines have passed. Any thread. */
struct rpc_call *wait_take_expired(struct wait *w, uint64_t now_ns);

/* wait_next_ns tells when the next deadline passes; UINT64_MAX: nobody waits. Any thread. */
static inline uint64_t wait_next_ns(const struct wait *w)
{
	return atomic_load_explicit(&w->next_ns, memory_order_relaxed);
}

#endif
