/* SPDX-License-Identifier: Apache-2.0 */
/* stalls: how long this member's work has waited for its disk, or for its apply thread.
 *
 * The raft thread never waits for either. So a member still sends and answers heartbeats when it
 * can't save or apply, and raft notices nothing. hand_over.h and the expiry of leases use these
 * times instead. A disk that is full stalls, too, because the threads retry until there is space. */
#ifndef SERVER_ETCDSERVER_STALLS_H
#define SERVER_ETCDSERVER_STALLS_H

#include <stdatomic.h>
#include <stdint.h>

struct etcdserver;

enum stall_kind {
	STALL_SAVE,   /* a batch of the WAL thread */
	STALL_APPLY,  /* a turn of the apply thread */
	STALL_COMMIT, /* a commit of the database */
	STALL_KINDS,
};

/* The raft thread's, except for delay_ns. */
struct stalls {
	uint64_t lasts_ns[STALL_KINDS]; /* the age of the current work; 0: there is none */
	uint64_t
		seen_ns[STALL_KINDS]; /* when that was last an election timeout or more; 0: never */

	/* Requests may have waited this long for the stalls of the last moments. Usually 0. */
	_Atomic uint64_t delay_ns;
	uint64_t peak_ns,
		earlier_peak_ns; /* the longest delays of this window and the one before */
	uint64_t window_end_ns;
};

/* stalls_tick measures again. Call it at each tick. */
void stalls_tick(struct etcdserver *s, uint64_t now_ns);

#endif
