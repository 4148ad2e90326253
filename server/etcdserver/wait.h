/* SPDX-License-Identifier: Apache-2.0 */
/* wait: the calls that wait for their proposals (etcd's pkg/wait). A call is registered under its
 * request id before its proposal goes to raft. It is removed when the entry with that id is
 * applied, or when its deadline passes. The thread that removes a call answers it. */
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
	uint64_t expired_ns;      /* all calls due by then have been removed */
	_Atomic uint64_t next_ns; /* the earliest deadline; UINT64_MAX: no call waits */
	bool proposals;           /* a metric counts the waiting calls */
};

void wait_init(struct wait *w);
void wait_destroy(struct wait *w);

/* wait_register adds call under call->id, with the deadline call->deadline_ns. Any thread.
 * Requires: the call is in no other table, and no other call has this id. */
void wait_register(struct wait *w, struct rpc_call *call);

/* wait_take removes and returns the call with this id; NULL if there is none. Any thread. */
struct rpc_call *wait_take(struct wait *w, uint64_t id);

/* wait_has reports whether the call with this id is in the table. Any thread. */
bool wait_has(struct wait *w, uint64_t id);

/* wait_ids lists the ids of the waiting calls. Any thread.
 * Ownership: the caller frees *ids. Returns: their number. */
size_t wait_ids(struct wait *w, uint64_t **ids);

/* wait_take_expired removes and returns the expired call with the earliest deadline; NULL if there
 * is none. If now_ns is UINT64_MAX, all calls have expired. Any thread. */
struct rpc_call *wait_take_expired(struct wait *w, uint64_t now_ns);

/* wait_next_ns returns the next deadline; UINT64_MAX if no call waits. Any thread. */
static inline uint64_t wait_next_ns(const struct wait *w)
{
	return atomic_load_explicit(&w->next_ns, memory_order_relaxed);
}

#endif
