/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking takes thousands of trials, so all of them are done in one process as long as that
 * goes well; a trial that crashes or hangs is left by a jump. If that process comes to grief, or
 * what it has found does not fail in another one, each trial gets a process of its own.
 */
#include "lab/sim/shrink/shrink_run.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/sim/shrink/shrink.h"

struct task {
	struct run *result;
	struct run *trial; /* where trials are played */
	enum sim_property property;
	bool apart; /* each trial in its own process */
	double seconds, trial_seconds;
};

/* ---- A trial ------------------------------------------------------------------------ */

static void play_here(struct task *t, const struct sim_schedule *s)
{
	sigjmp_buf escape;
	int sig = sigsetjmp(escape, 1);

	if (sig == 0) {
		guard_escape = &escape;
		play_schedule(t->trial, s, RUN_ACTIONS);
	} else {
		t->trial->hung = sig == GUARD_HUNG;
		guard_verdict(t->trial, sig);
	}
	guard_escape = NULL;
}

static struct sim_failure try(const struct sim_schedule *s, void *arg)
{
	struct task *t = arg;

	if (t->apart)
		guard_schedule(t->trial, s, t->trial_seconds);
	else
		play_here(t, s);
	play_steps++; /* of this process, too: it gets on */
	return t->trial->failure;
}

/* ---- All of them ---------------------------------------------------------------------- */

static void shrink(struct task *t)
{
	struct sim_schedule s = run_schedule(t->result);

	if (t->property == SIM_CRASHED)
		guard_narrow();
	if (!t->apart)
		guard_catch(t->trial_seconds);
	sim_shrink(&s, t->property, t->seconds, try, t);
	run_set(t->result, &s);
	sim_schedule_free(&s);
}

/* again plays the small run once more, in a new process, for its failure. */
static bool again(struct task *t)
{
	struct sim_schedule s = run_schedule(t->result);

	t->apart = true;
	try(&s, t);
	sim_schedule_free(&s);
	return t->trial->failure.property == t->property;
}

/* attempt shrinks a run. Returns: whether it has come to a good end; then t->trial has the
 * smaller one. */
static bool attempt(struct task *t, const struct sim_schedule *s)
{
	pid_t pid;

	run_set(t->result, s);
	t->result->failure = (struct sim_failure){0};
	pid = guard_fork(t->result, 10 * GUARD_SECONDS, APART_NOWHERE);
	if (pid == 0) {
		shrink(t);
		guard_exit();
	}
	return guard_wait(t->result, pid) && again(t);
}

/* fails_again plays the run as it was once more, with all the time that it had. */
static bool fails_again(struct task *t, const struct sim_schedule *s)
{
	guard_schedule(t->trial, s, GUARD_SECONDS);
	return t->trial->failure.property == t->property;
}

/* To start a process takes as long as to play so many runs. */
#define APART 100

enum shrink_end shrink_run(struct run *run, double seconds)
{
	struct task t = {
		.result = run_new(),
		.trial = run_new(),
		.property = run->failure.property,
		.seconds = seconds,
		.trial_seconds = run->failure.property == SIM_CRASHED ? GUARD_SECONDS_TRIAL_CRASH
								      : GUARD_SECONDS_TRIAL,
	};
	struct sim_schedule s = run_schedule(run);
	enum shrink_end end = SHRINK_DONE;
	bool ok = attempt(&t, &s);

	t.apart = true;
	t.seconds /= APART;
	ok = ok || attempt(&t, &s);
	if (ok)
		run_take(run, t.trial);
	else
		end = fails_again(&t, &s) ? SHRINK_NOT : SHRINK_DIFFERS;
	sim_schedule_free(&s);
	run_free(t.result);
	run_free(t.trial);
	return end;
}
