/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses clusters and fault profiles from a seed. Runs differ as much as possible: each feature is
 * on in some runs and off in others, and each kind of fault dominates some runs (swarm testing,
 * Groce et al. 2012).
 */
#include "lab/sim/chaos/chaos.h"

static unsigned pick(struct rng *r, const unsigned *v, uint32_t n)
{
	return v[rng_below(r, n)];
}

#define PICK(r, ...)                                                                               \
	pick((r), (const unsigned[]){__VA_ARGS__},                                                 \
		sizeof((unsigned[]){__VA_ARGS__}) / sizeof(unsigned))

struct sim_options sim_options_draw(uint64_t seed)
{
	struct rng rng = {splitmix_spread(seed + 1)}, *r = &rng;
	struct sim_options o = sim_options_default();

	o.voters = PICK(r, 3, 3, 3, 3, 3, 5, 5, 5, 1, 2, 4, 7);
	o.learners = o.voters < 7 ? PICK(r, 0, 0, 0, 1) : 0;
	o.spares = o.voters < 7 ? PICK(r, 0, 0, 1, 2, 2) : 0;
	o.pre_vote = PICK(r, 0, 1);
	o.check_quorum = PICK(r, 0, 1);
	o.async = PICK(r, 0, 1);
	o.lease_reads = o.check_quorum ? PICK(r, 0, 0, 1) : 0;
	o.forwarding = PICK(r, 1, 1, 1, 0);
	o.step_down = PICK(r, 0, 1);
	o.heartbeat_tick = PICK(r, 1, 1, 2, 3);
	o.election_tick = o.heartbeat_tick * PICK(r, 2, 3, 5, 10);
	o.entries_per_msg = PICK(r, 0, 0, 1, 1, 3);
	o.inflight = PICK(r, 1, 2, 8, 256);
	o.log_tail = PICK(r, 0, 0, 2, 10);
	o.seed = seed;
	return o;
}

/* often chooses how often something happens. In half of the runs it never does. In the others it
 * happens on average once in low to 8 * low ticks. */
static unsigned often(struct rng *r, unsigned low)
{
	return PICK(r, 0, 0, 0, 1, 2, 8) * low;
}

struct sim_fault_profile sim_fault_profile_draw(const struct sim_options *o, uint64_t seed)
{
	struct rng rng = {splitmix_spread(seed + 2)}, *r = &rng;
	unsigned timeout = o->election_tick;
	struct sim_fault_profile w = {0};

	w.ticks = 150 + rng_below(r, 250);
	w.min_delay = PICK(r, 10, 100, 300);
	w.max_delay = w.min_delay + PICK(r, 0, 200, 800, 3000);
	w.lose = PICK(r, 0, 0, 10, 50, 200);
	w.duplicate = PICK(r, 0, 0, 20, 100);
	w.slow = PICK(r, 0, 0, 10, 50);
	w.cut_every = often(r, 2 * timeout);
	w.split_every = often(r, 3 * timeout);
	w.hold = PICK(r, 0, 300, 1000);
	w.crash_every = often(r, 2 * timeout);
	w.promise_crash = PICK(r, 0, 0, 0, 10, 50);
	w.topple_every = often(r, 2 * timeout);
	w.rival_every = often(r, 2 * timeout);
	w.mute_every = often(r, 4 * timeout);
	w.change_every = o->spares > 0 || rng_chance(r, 200) ? often(r, timeout) : 0;
	w.transfer_every = often(r, 3 * timeout);
	w.compact_every = often(r, 4);
	w.put_every = PICK(r, 500, 2000, 5000);
	w.get_every = PICK(r, 0, 1000, 3000);
	w.skew = PICK(r, 0, 20, 200);
	w.max_disk_delay = PICK(r, 0, 300, 2000);
	w.refuse = PICK(r, 0, 300, 1000);
	w.close = PICK(r, 0, 300, 1000);
	/* as the server does */
	w.early_election = o->pre_vote && o->check_quorum && !o->lease_reads && PICK(r, 0, 1);
	return w;
}
