/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/stalls.h"

#include <assert.h>
#include <sys/param.h>

#include "server/etcdserver/internal.h"

/* In election timeouts. A delay counts for one or two windows, so that clients can repeat their
 * requests after a stall. */
enum { WINDOW_TIMEOUTS = 2 };

/* Another thread may have read the clock after this one. */
static uint64_t age(uint64_t began_ns, uint64_t now_ns)
{
	return began_ns && began_ns < now_ns ? now_ns - began_ns : 0;
}

static void update_delay(struct stalls *st, uint64_t election_ns, uint64_t now_ns)
{
	/* A request waits for the work in progress, and then for its own. */
	uint64_t delay_ns = 2 * MAX(st->lasts_ns[STALL_SAVE], st->lasts_ns[STALL_APPLY]);

	if (delay_ns < election_ns)
		delay_ns = 0;
	if (now_ns >= st->window_end_ns) {
		st->window_end_ns = now_ns + WINDOW_TIMEOUTS * election_ns;
		st->earlier_peak_ns = st->peak_ns;
		st->peak_ns = 0;
	}
	st->peak_ns = MAX(st->peak_ns, delay_ns);
	st->delay_ns = MAX(st->peak_ns, st->earlier_peak_ns);
}

void stalls_tick(struct etcdserver *s, uint64_t now_ns)
{
	struct stalls *st = &s->raft.stalls;
	uint64_t election_ns = s->cfg->election_ms * 1000000ull;

	assert(this_thread == THREAD_RAFT);
	st->lasts_ns[STALL_SAVE] = age(s->wal.busy_since_ns, now_ns);
	st->lasts_ns[STALL_APPLY] = age(s->apply.busy_since_ns, now_ns);
	st->lasts_ns[STALL_COMMIT] = age(backend_commit_began_ns(s->backend), now_ns);
	for (int kind = 0; kind < STALL_KINDS; kind++)
		if (st->lasts_ns[kind] >= election_ns)
			st->seen_ns[kind] = now_ns;
	update_delay(st, election_ns, now_ns);
}
