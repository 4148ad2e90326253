/* SPDX-License-Identifier: Apache-2.0 */
/* admission: a member that can't serve closes its client ports while the others can. etcd's clients
 * leave a member only when their connection ends, and etcd exits when its disk is full.
 *
 *   1. The member has a fault: its disk is full, or it has stalled (stalls.h). Time spent on long
 *      work does not count: computing, a defragmentation, or the installation of a snapshot.
 *      Nor does the backlog of such work, while entries are being applied.
 *   2. It asks each other voter for the page ADMISSION_PATH. Raft's messages are not enough: members
 *      whose databases are all full still commit.
 *   3. If a majority is healthy, and another member leads (hand_over.h), the ports close.
 *   4. They open when the member has kept up for ten election timeouts, or the majority has been
 *      missing for five. A closed member keeps syncing its WAL, so a slow disk shows without writes.
 *
 * etcd and RaftLab up to 1.4.0 lack the page. They count as healthy while they answer.
 *
 * Call all functions in net's thread, unless noted otherwise. */
#ifndef SERVER_ETCDSERVER_ADMISSION_H
#define SERVER_ETCDSERVER_ADMISSION_H

#include "server/etcdserver/stalls.h"
#include "server/rafthttp/rafthttp.h"

#define ADMISSION_PATH "/members/health"

enum admission_fault {
	ADMISSION_NO_FAULT,
	ADMISSION_DISK_FULL,
	ADMISSION_SAVE_STALLED,
	ADMISSION_APPLY_STALLED,
	ADMISSION_FAULTS,
};

struct admission {
	struct etcdserver *server;
	void (*admit)(void *arg, bool admits);
	void *arg;
	struct net_timer timer;
	_Atomic(enum admission_fault)
		closed_for; /* ADMISSION_NO_FAULT: open. Any thread reads it */

	/* At the last tick. */
	raft_index applied;
	uint64_t apply_cpu_ns;
	uint64_t long_work_ns; /* when it was last seen; 0: its backlog is gone */
	uint64_t waited_ns;    /* the part of the current wait since the last long work */

	/* While there is a fault, or the ports are closed. */
	LIST_HEAD(, admission_voter) voters;
	raft_index applied_before; /* the fault; a healthy voter has applied at least this */
	struct backlog behind;     /* entries that healthy voters have applied */
	uint64_t unwell_ns;        /* when this member last failed to keep up */
	uint64_t majority_ns;      /* when a majority was last healthy */
};

/* admission_start begins to apply the rule. It calls admit() at each change.
 * Requires: the client ports are open, and admission_stop precedes etcdserver_disconnect. */
void admission_start(struct etcdserver *s, void (*admit)(void *arg, bool admits), void *arg);
void admission_stop(struct etcdserver *s);

/* admission_refusal returns why the client ports are closed; NULL if they are open. */
const char *admission_refusal(struct etcdserver *s);

/* admission_page returns the JSON of ADMISSION_PATH. Ownership: the caller frees it. */
char *admission_page(struct etcdserver *s);

/* admission_is_pending reports whether the database has only just become full, in a cluster that may
 * take over the clients. The WAL still works, so their puts need not fail meanwhile. Any thread. */
bool admission_is_pending(struct etcdserver *s);

#endif
