/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Records of runs in shared memory.
 */
#include "lab/sim/run.h"
#include "lab/process/apart.h"

#include <string.h>

struct run *run_new(void)
{
	return apart_share(sizeof(struct run));
}

void run_free(struct run *run)
{
	apart_unshare(run, sizeof(*run));
}

void run_begin(struct run *run, uint64_t seed, const struct sim_options *o)
{
	run->seed = seed;
	run->drill = 0;
	run->options = *o;
	run->len = run->events = 0;
	run->over = run->hung = run->fatal = false;
	run->failure = (struct sim_failure){0};
	run->digest = 0;
	run->idle = false;
	run->frames_len = 0;
}

struct sim_schedule run_schedule(const struct run *run)
{
	struct sim_schedule s = {.options = run->options, .expect = run->failure.property};

	for (size_t i = 0; i < run->len; i++)
		sim_actions_push(&s.actions, &run->v[i]);
	return s;
}

void run_set(struct run *run, const struct sim_schedule *s)
{
	size_t len = RAFT_MIN(s->actions.len, RUN_ACTIONS);

	run_begin(run, 0, &s->options);
	run->failure.property = s->expect;
	if (len > 0)
		memcpy(run->v, s->actions.v, len * sizeof(*run->v));
	run->len = len;
}

void run_take(struct run *run, const struct run *from)
{
	uint64_t seed = run->seed, drill = run->drill;
	struct sim_schedule s = run_schedule(from);

	run_set(run, &s);
	run->seed = seed;
	run->drill = drill;
	run->failure = from->failure;
	run->fatal = from->fatal;
	sim_schedule_free(&s);
}
