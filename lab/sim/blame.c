/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whose fault a failure is.
 */
#include "lab/sim/blame.h"
#include "lab/labkit/mask.h"
#include "lab/sim/faulty_steps.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/labkit/language.h"

#include <stdlib.h>
#include <string.h>

/* What with_reference.py knows of the steps, in the order of lab_mask_blanks(). */
extern const char *const lab_blank_names[] __attribute__((weak));
extern const char *const lab_blank_files[] __attribute__((weak));
extern const int lab_blank_lines[] __attribute__((weak));

struct task {
	struct run *trial;
	struct sim_schedule schedule;
};

static bool fails(void *arg, uint64_t students)
{
	struct task *t = arg;

	lab_mask_swap(students);
	guard_schedule(t->trial, &t->schedule, GUARD_SECONDS);
	lab_mask_swap(~0ULL);
	return t->trial->failure.property != SIM_NO_PROPERTY;
}

/* find_departure has another process look where the run parts from the right one; it fills in shared. */
static void find_departure(struct blame *shared, const struct run *run, struct run *trial)
{
	for (int zh = 0; zh < 2; zh++) {
		pid_t pid = guard_fork(trial, 10 * GUARD_SECONDS, APART_NOWHERE);

		if (pid == 0) {
			blame_find_departure(shared, run, zh);
			guard_exit();
		}
		guard_wait(trial, pid);
	}
}

void blame_find(struct blame *blame, const struct run *run)
{
	struct task t;
	struct at_fault found;
	struct blame *shared;

	*blame = (struct blame){.event = SIZE_MAX};
	if (!lab_mask_blanks() || !lab_blank_names || !lab_blank_lines)
		return;
	t = (struct task){.trial = run_new(), .schedule = run_schedule(run)};
	found = find_at_fault(fails, &t);
	shared = apart_share(sizeof(*blame));
	*shared = (struct blame){.steps = found.steps,
		.together = found.together,
		.outside = found.outside,
		.event = SIZE_MAX};
	if (found.steps)
		find_departure(shared, run, t.trial);
	*blame = *shared;
	sim_schedule_free(&t.schedule);
	run_free(t.trial);
	apart_unshare(shared, sizeof(*blame));
}

/* ---- Words ---------------------------------------------------------------------------------- */

/* More steps than these are not named: who has left out most of them knows. */
#define STEPS 4

void blame_steps(const struct blame *blame, bool zh, char *buf, size_t size)
{
	size_t len = 0;
	int named = 0;

	buf[0] = '\0';
	for (int i = 0; blame->steps >> i && len < size; i++) {
		if (!(blame->steps >> i & 1))
			continue;
		if (named++ == STEPS) {
			snprintf(buf + len, size - len, "%s", zh ? "……" : ", ...");
			return;
		}
		len += (size_t)snprintf(buf + len, size - len,
			zh ? "%s%s（%s:%d）" : "%s%s (%s:%d)",
			named == 1 ? ""
			: zh       ? "、"
				   : ", ",
			lab_blank_names[i], lab_blank_files[i], lab_blank_lines[i]);
	}
}

const struct sim_trace_left *blame_left(const struct blame *blame, struct blame_left *left)
{
	size_t n = 0;

	if (!blame->steps || blame->event == SIZE_MAX)
		return NULL;
	*left = (struct blame_left){.left = {.event = blame->event,
					    .steps = left->steps,
					    .lines = left->lines,
					    .reference_en = blame->en.reference.s,
					    .reference_zh = blame->zh.reference.s,
					    .yours_en = blame->en.yours.s,
					    .yours_zh = blame->zh.yours.s}};
	for (int i = 0; i < BLAME_STEPS && blame->steps >> i; i++) {
		if (!(blame->steps >> i & 1))
			continue;
		left->steps[n] = lab_blank_names[i];
		left->lines[n++] =
			strcmp(lab_blank_files[i], "raft/raft.c") == 0 ? lab_blank_lines[i] : 0;
	}
	return &left->left;
}

static void print_part(FILE *out, const struct blame *blame, unsigned nodes)
{
	const struct lab_departure *w = lab_chinese() ? &blame->zh : &blame->en;

	if (blame->event == SIZE_MAX)
		return;
	fprintf(out,
		WORDS("here you left the path, at event %zu: %s\n",
			"从这里走偏，第 %zu 个事件：%s\n"),
		blame->event + 1 - nodes, w->event.s);
	fprintf(out, WORDS("  reference: %s\n  yours: %s\n", "  参考：%s\n  你的：%s\n"),
		w->reference.s, w->yours.s);
}

void blame_print(FILE *out, const struct blame *blame, unsigned nodes)
{
	char steps[512];

	if (blame->outside) {
		fputs(WORDS("With the reference in all steps this run fails as well: the mistake is "
			    "outside the blanks (git diff shows what was changed).\n",
			      "所有的步骤都换成参考代码，这次运行仍然失败：错误在空以外（git diff 可以看到改动）。\n"),
			out);
		return;
	}
	if (!blame->steps)
		return;
	print_part(out, blame, nodes);
	blame_steps(blame, lab_chinese(), steps, sizeof(steps));
	fprintf(out,
		WORDS("the mistake is in %s: with the reference there, the same run goes well\n",
			"错误在 %s：这里换成参考代码，同一次运行就没有错误\n"),
		steps);
}
