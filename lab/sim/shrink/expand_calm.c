/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The actions of a calm, as a trace has them.
 */
#include "lab/sim/shrink/expand_calm.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/cluster/trace.h"

/* do_caught does an action that may end in a crash. */
__attribute__((noinline)) static void do_caught(struct sim *sim, const struct sim_action *a)
{
	sigjmp_buf escape;

	if (sigsetjmp(escape, 1) == 0) {
		guard_escape = &escape;
		sim_do(sim, a);
	}
	guard_escape = NULL;
}

/* write_down writes the run into to, with the calm's events in its place. */
static void write_down(const struct run *from, struct run *to)
{
	struct sim_trace *trace = sim_trace_new();
	struct sim *sim = play_sim = sim_new(&from->options);
	size_t first;

	guard_catch(GUARD_SECONDS);
	sim_trace_begin(trace, sim);
	for (size_t i = 0; i + 1 < from->len; i++) {
		play_steps++;
		sim_do(sim, &from->v[i]);
		run_add(to, &from->v[i]);
	}
	first = trace->events_len;
	do_caught(sim, &from->v[from->len - 1]);
	for (size_t i = first; i < trace->events_len; i++)
		run_add(to, &trace->events[i].action);
}

void expand_calm(struct run *run)
{
	struct run *to;
	pid_t pid;

	if (run->len == 0 || run->v[run->len - 1].kind != SIM_CALM ||
		run->failure.property == SIM_PROGRESS)
		return;
	to = run_new();
	run_begin(to, run->seed, &run->options);
	pid = guard_fork(to, GUARD_SECONDS, APART_NOWHERE);
	if (pid == 0) {
		write_down(run, to);
		guard_exit();
	}
	if (guard_wait(to, pid)) {
		struct sim_schedule s = run_schedule(to);

		guard_schedule(to, &s, GUARD_SECONDS);
		sim_schedule_free(&s);
		if (to->failure.property == run->failure.property)
			run_take(run, to);
	}
	run_free(to);
}
