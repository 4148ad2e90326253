/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Searching, in another process: what is found may take that down.
 */
#include "lab/sim/modes.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/sim/report.h"
#include "lab/labkit/language.h"

#include <stdio.h>
#include <unistd.h>

struct task {
	struct run *run;
	struct sim_found *found; /* in memory that processes share */
	bool terminal;
};

static void print_progress(const struct sim_found *found)
{
	printf(WORDS("\r%zu states, %zu probes, %.1f million actions, %.0f s\033[K",
		       "\r%zu 个状态，%zu 次探测，%.1f 百万个动作，%.0f 秒\033[K"),
		found->states, found->probes, (double)found->actions / 1e6, found->seconds);
	fflush(stdout);
}

static void progress(void *arg, const struct sim_found *found)
{
	const struct task *t = arg;

	play_steps++;
	*t->found = *found;
	if (t->terminal)
		print_progress(found);
}

static void search(const struct args *a, struct task *t)
{
	struct sim_bounds b = a->bounds;

	b.vary = a->cluster_len == 0;
	b.progress = progress;
	b.progress_arg = t;
	*t->found = sim_search(t->run, &b);
}

static void print_result(const struct task *t)
{
	const struct sim_found *f = t->found;

	if (t->terminal)
		fputs("\r\033[K", stdout);
	printf(WORDS("searched %zu states and %zu probes, %.1f million actions in %.1f s",
		       "搜索了 %zu 个状态和 %zu 次探测，%.1f 百万个动作，用时 %.1f 秒"),
		f->states, f->probes, (double)f->actions / 1e6, f->seconds);
	puts(t->run->failure.property ? "" : WORDS(": nothing went wrong", "：没有出错"));
	fflush(stdout);
}

int mode_search(const struct args *a)
{
	struct task t = {.run = run_new(),
		.found = apart_share(sizeof(*t.found)),
		.terminal = isatty(STDOUT_FILENO)};
	struct sim_options o = args_given(a);
	struct failed_run f = {.run = t.run, .name = "search"};
	pid_t pid;

	run_begin(t.run, 0, &o);
	pid = guard_fork(t.run, 2 * GUARD_SECONDS, t.terminal ? APART_AS_HERE : APART_NOWHERE);
	if (pid == 0) {
		search(a, &t);
		guard_exit();
	}
	guard_wait(t.run, pid);
	print_result(&t);
	if (!t.run->failure.property)
		return 0;
	report_failure(a, &f);
	return 1;
}
