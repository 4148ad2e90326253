/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking takes thousands of trials, so one process does all of them; it leaves a trial that
 * crashes or hangs by a jump. If that process dies, or if its result does not fail in another
 * process, each trial gets a process of its own.
 */
#include "lab/sim/shrink/shrink_run.h"
#include "lab/sim/run/guard.h"
#include "lab/sim/shrink/shrink.h"

struct trial {
	struct run *run; /* its record */
	const struct sim_schedule *schedule;
	bool in_subprocess; /* in its own process */
	double seconds;     /* that an action may take */
};

static void play_here(void *arg)
{
	struct trial *t = arg;

	run_play_schedule(t->run, *t->schedule, RUN_ACTIONS);
}

static struct sim_failure try(const struct sim_schedule *s, void *arg)
{
	struct trial *t = arg;
	int sig;

	t->schedule = s;
	if (t->in_subprocess) {
		guard_schedule(t->run, *s, t->seconds);
	} else if ((sig = guard_try(play_here, t)) != 0) {
		t->run->hung = sig == GUARD_HUNG;
		guard_verdict(t->run, sig);
	}
	run_pulse.steps++; /* this process makes progress, too */
	return t->run->failure;
}

/* attempt shrinks a run in another process. Returns: whether the result fails in a third one; then
 * t.run has it. */
static bool attempt(struct trial t, const struct run *run, double seconds)
{
	enum sim_property property = run->failure.property;
	struct run *small = run_new();
	bool ok;

	run_set(small, run_schedule(run));
	if (guard_enter(small, 10 * GUARD_SECONDS, SUBPROCESS_NOWHERE)) {
		struct sim_schedule s = run_schedule(small);

		if (property == SIM_CRASHED)
			guard_narrow();
		if (!t.in_subprocess)
			guard_catch(t.seconds);
		sim_shrink(&s, property, seconds, try, &t);
		run_set(small, s);
		guard_exit();
	}
	ok = !small->fatal && guard_schedule(t.run, run_schedule(small), t.seconds) == property;
	run_free(small);
	return ok;
}

/* Starting a process takes as long as this many runs. */
#define RUNS_PER_FORK 100

enum shrink_end shrink_run(struct run *run, double seconds)
{
	enum sim_property property = run->failure.property;
	struct trial t = {.run = run_new(),
		.seconds =
			property == SIM_CRASHED ? GUARD_SECONDS_TRIAL_CRASH : GUARD_SECONDS_TRIAL};
	enum shrink_end end = SHRINK_DONE;
	bool ok = attempt(t, run, seconds);

	t.in_subprocess = true;
	if (ok || attempt(t, run, seconds / RUNS_PER_FORK))
		run_take(run, t.run);
	else if (guard_schedule(t.run, run_schedule(run), GUARD_SECONDS) == property)
		end = SHRINK_NOT;
	else
		end = SHRINK_DIFFERS;
	run_free(t.run);
	return end;
}

/* ---- The calm at the end -------------------------------------------------------------- */

struct calm {
	struct sim *sim;
	const struct sim_action *action;
};

static void do_calm(void *arg)
{
	struct calm *c = arg;

	sim_do(c->sim, c->action);
}

/* split replaces the last action of a run by the events that a trace records of it. If they
 * don't fit, the run stays as it is. */
static void split(struct run *run)
{
	struct sim_trace *t = sim_trace_new();
	struct calm c = {run_replay(run, run->len - 1, t), &run->v[run->len - 1]};
	size_t first = t->events_len;
	size_t len = run->len;
	struct sim_action last = *c.action;

	guard_catch(GUARD_SECONDS);
	guard_try(do_calm, &c);
	run->len--;
	for (size_t i = first; i < t->events_len; i++) {
		if (!run_add(run, &t->events[i].action)) {
			run->v[len - 1] = last;
			run->len = len;
			return;
		}
	}
}

void shrink_split_calm(struct run *run)
{
	enum sim_property property = run->failure.property;
	struct run *copy;

	if (run->len == 0 || run->v[run->len - 1].kind != SIM_CALM || property == SIM_PROGRESS)
		return;
	copy = run_new();
	run_set(copy, run_schedule(run));
	if (guard_enter(copy, GUARD_SECONDS, SUBPROCESS_NOWHERE)) {
		split(copy);
		guard_exit();
	}
	if (!copy->fatal && guard_schedule(copy, run_schedule(copy), GUARD_SECONDS) == property)
		run_take(run, copy);
	run_free(copy);
}
