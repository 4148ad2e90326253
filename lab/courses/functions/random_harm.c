/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The plans of the search for harm (lab/harm/) have no snapshots, reads or changes of members. So
 * this course adds the first random runs of `./raftLab_test.sh sim`, with the simulator's judge.
 */
#include "lab/cluster/check.h"
#include "lab/harm/hooks.h"
#include "lab/labkit/mask.h"
#include "lab/sim/chaos/chaos.h"

#define EVENTS_MAX 400000 /* of all runs, so that the result never depends on time */

/* run adds its events to *events, and ends early at the limit. */
static struct sim_failure run(uint64_t seed, size_t *events)
{
	struct sim_options options = sim_options_draw(seed);
	struct sim_fault_profile profile = sim_fault_profile_draw(&options, seed);
	struct sim *sim = sim_new(&options);
	struct sim_chaos *chaos = sim_chaos_new(sim, &profile, seed);
	struct sim_action action;

	while (*events + sim->events < EVENTS_MAX && sim_chaos_next(chaos, &action))
		sim_do(sim, &action);
	sim_finish(sim);
	*events += 1 + sim->events;

	struct sim_failure failure = sim->failure;
	sim_chaos_free(chaos);
	if (!failure.property) /* after a panic, a node may be in any state */
		sim_free(sim);
	return failure;
}

static struct sim_failure first_random_failure(void)
{
	const struct sim_observer *observer = sim_observer;
	struct sim_failure failure = {0};
	size_t events = 0;

	sim_observer = NULL;
	lab_mask_swap(harm_hooks.students);
	for (uint64_t seed = 1; events < EVENTS_MAX && !failure.property; seed++)
		failure = run(seed, &events);
	sim_observer = observer;
	return failure;
}

struct sim_failure (*harm_random_runs)(void) = first_random_failure;
