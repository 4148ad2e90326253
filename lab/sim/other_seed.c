/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The runs of the next seeds, made small one after the other.
 */
#include "lab/sim/other_seed.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/sim/shrink/expand_calm.h"
#include "lab/sim/shrink/shrink_run.h"

/* So many failing runs are looked at, for so many seconds each; and the next one is looked for
 * among so many seeds. */
#define RUNS 8
#define PATIENCE 2.0
#define SEEDS 2000
/* Runs that take longer to come to an end are left out. */
#define EVENTS 20000

/* play plays seeds until one fails, or all have been played. */
static void play(const struct args *a, struct run *run, uint64_t seed, uint64_t end)
{
	for (; seed < end; seed++) {
		struct sim_options o = args_cluster(a, seed);

		play_seed(run, &o, seed, EVENTS);
		if (run->failure.property)
			return;
	}
}

/* next gives the first seed from seed on that fails within EVENTS; 0 if none does. */
static uint64_t next(const struct args *a, struct run *run, uint64_t seed)
{
	pid_t pid;

	run_begin(run, 0, &(struct sim_options){0});
	pid = guard_fork(run, GUARD_SECONDS, APART_NOWHERE);
	if (pid == 0) {
		play(a, run, seed, seed + SEEDS);
		guard_exit();
	}
	guard_wait(run, pid);
	return run->failure.property ? run->seed : 0;
}

struct run *find_other_seed(const struct args *a, const struct run *run)
{
	struct run *now = run_new(), *best = NULL;
	uint64_t seed = run->seed;
	size_t len = run->len / 2;

	for (int i = 0; i < RUNS && (!best || len > TOO_LONG); i++) {
		struct run *whole;

		seed = next(a, now, seed + 1);
		if (!seed)
			break;
		whole = run_new();
		run_take(whole, now);
		whole->seed = seed;
		expand_calm(now);
		if (shrink_run(now, PATIENCE) != SHRINK_DONE || now->len >= len) {
			run_free(whole);
			continue;
		}
		len = now->len;
		if (best)
			run_free(best);
		best = whole;
	}
	run_free(now);
	return best;
}
