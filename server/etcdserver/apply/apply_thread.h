/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the apply thread. */
#ifndef SERVER_ETCDSERVER_APPLY_THREAD_H
#define SERVER_ETCDSERVER_APPLY_THREAD_H

#include <pthread.h>
#include <stdatomic.h>

#include "server/base/arena.h"
#include "server/etcdserver/apply/lease_apply.h"
#include "server/etcdserver/compactor.h"
#include "server/etcdserver/thread_msg.h"

struct apply_thread {
	/* Once the threads run, only the apply thread uses these fields, except for inbox and
	 * busy_since_ns. While marking_waits is set, the backend's thread may read `marking`. */
	pthread_t thread;
	struct mailbox inbox;
	_Atomic uint64_t busy_since_ns; /* when the current turn began; 0: there is none */

	struct arena requests, replies;
	struct read_batch *waiting;   /* reads whose index is not applied yet */
	uint64_t waiting_due_ns;      /* none of these reads expires before this time */
	struct msg_queue answers;     /* for the current storage_msg; empty between messages */
	struct msg_queue compactions; /* calls that wait for a physical compaction */
	struct msg_queue disarmed;    /* alarm calls that wait for a full disk's retry */
	raft_index done;              /* applied before this start; raft begins after it */
	raft_index snapshot;          /* of the last snapshot record; at most the applied index */
	uint64_t unmarked_bytes;      /* size of the entries applied since then */
	struct wal_snapshot marking;  /* to be recorded when the store is durable */
	atomic_bool marking_waits;    /* the store is not durable up to `marking` yet */
	bool mark_now;                /* record a snapshot even if little was applied */
	raft_term last_term;
	struct lease_rounds leases;
	struct auto_compact auto_compact;
};

#endif
