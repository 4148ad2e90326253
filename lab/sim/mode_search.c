/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The search runs in another process: a failure that it finds may end that process.
 */
#include "lab/labkit/language.h"
#include "lab/sim/run/guard.h"
#include "lab/sim/modes.h"
#include "lab/sim/report.h"

#include <unistd.h>

/* progress copies the counts to arg, which the two processes share. */
static void progress(void *arg, const struct sim_found *f)
{
	run_pulse.steps++;
	*(struct sim_found *)arg = *f;
	printf(WORDS("\r%zu states, %zu probes, %.1f million actions, %.0f s\033[K",
		       "\r%zu 个状态，%zu 次探测，%.1f 百万个动作，%.0f 秒\033[K"),
		f->states, f->probes, (double)f->actions / 1e6, f->seconds);
	fflush(stdout);
}

int mode_search(const struct args *a)
{
	struct sim_found *f = subprocess_share(sizeof(*f));
	struct sim_options o = args_given(a);
	struct sim_bounds b = a->bounds;
	bool terminal = isatty(STDOUT_FILENO);
	struct run *run = run_new();

	b.vary = a->cluster_len == 0;
	b.progress = progress;
	b.progress_arg = f;
	run_begin(run, &o);
	if (guard_enter(
		    run, 2 * GUARD_SECONDS, terminal ? SUBPROCESS_AS_HERE : SUBPROCESS_NOWHERE)) {
		*f = sim_search(run, &b);
		guard_exit();
	}
	if (terminal)
		fputs("\r\033[K", stdout);
	printf(WORDS("searched %zu states and %zu probes, %.1f million actions in %.1f s",
		       "搜索了 %zu 个状态和 %zu 次探测，%.1f 百万个动作，用时 %.1f 秒"),
		f->states, f->probes, (double)f->actions / 1e6, f->seconds);
	puts(run->failure.property ? "" : WORDS(": nothing went wrong", "：没有出错"));
	if (!run->failure.property)
		return 0;
	report_failure(a, run, NULL);
	return 1;
}
