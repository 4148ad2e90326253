/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/sim/blame.h"
#include "lab/labkit/language.h"
#include "lab/labkit/mask.h"
#include "lab/sim/run/guard.h"

#include <string.h>

/* with_reference.py describes the steps, in the order of lab_mask_blanks(). */
extern const char *const lab_blank_names[] __attribute__((weak));
extern const char *const lab_blank_files[] __attribute__((weak));
extern const int lab_blank_lines[] __attribute__((weak));

struct trial {
	struct run *record;
	const struct run *of;
};

static bool fails(void *arg, uint64_t students)
{
	struct trial *t = arg;

	lab_mask_swap(students);
	guard_schedule(t->record, run_schedule(t->of), GUARD_SECONDS);
	lab_mask_swap(~0ULL);
	return t->record->failure.property != SIM_NO_PROPERTY;
}

/* name_steps notes the faulty steps for the timeline, which shows lines of raft.c only. */
static void name_steps(struct blame *b)
{
	for (int i = 0, n = 0; b->faulty.steps >> i; i++) {
		if (!(b->faulty.steps >> i & 1))
			continue;
		b->left.steps[n] = lab_blank_names[i];
		b->left.lines[n++] =
			strcmp(lab_blank_files[i], "raft/raft.c") == 0 ? lab_blank_lines[i] : 0;
	}
}

struct blame *blame_find(const struct run *run)
{
	struct blame *b = subprocess_share(sizeof(*b));
	struct trial t = {.record = run_new(), .of = run};

	b->left = (struct sim_trace_left){.event = SIZE_MAX,
		.reference_en = b->en.reference.s,
		.reference_zh = b->zh.reference.s,
		.yours_en = b->en.yours.s,
		.yours_zh = b->zh.yours.s};
	if (lab_blank_names && lab_blank_lines)
		b->faulty = faulty_steps_find(fails, &t);
	name_steps(b);
	for (int zh = 0; zh < 2 && b->faulty.steps; zh++)
		if (guard_enter(t.record, 10 * GUARD_SECONDS, SUBPROCESS_NOWHERE)) {
			blame_find_departure(b, run, zh);
			guard_exit();
		}
	run_free(t.record);
	return b;
}

/* ---- Words ---------------------------------------------------------------------------------- */

/* At most so many steps are named. A student who has left out more knows that. */
#define STEPS 4

/* print_steps prints "Election Step5 (raft/raft.c:843)" for each. */
static void print_steps(uint64_t steps)
{
	for (int i = 0, named = 0; steps >> i; i++) {
		if (!(steps >> i & 1))
			continue;
		if (named++ == STEPS) {
			fputs(WORDS(", ...", "……"), stdout);
			return;
		}
		printf(WORDS("%s%s (%s:%d)", "%s%s（%s:%d）"), named == 1 ? "" : WORDS(", ", "、"),
			lab_blank_names[i], lab_blank_files[i], lab_blank_lines[i]);
	}
}

void blame_print(const struct blame *blame, unsigned nodes)
{
	const struct lab_departure *d = lab_chinese() ? &blame->zh : &blame->en;

	if (blame->faulty.outside)
		fputs(WORDS("This run also fails with the reference in all steps, so the mistake "
			    "is outside the blanks (git diff shows your changes).\n",
			      "所有步骤都换成参考实现后，这次运行仍然失败，"
			      "所以错误在填空之外（git diff 可以看到你的改动）。\n"),
			stdout);
	if (!blame->faulty.steps)
		return;
	if (blame->left.event != SIZE_MAX)
		printf(WORDS("your run first differs from the reference at event %zu: %s\n  "
			     "reference: %s\n  yours: %s\n",
			       "你的运行从第 %zu 个事件起与参考实现不同：%s\n  参考：%s\n  你的："
			       "%s\n"),
			blame->left.event + 1 - nodes, d->event.s, d->reference.s, d->yours.s);
	fputs(WORDS("the mistake is in ", "错误在 "), stdout);
	print_steps(blame->faulty.steps);
	puts(WORDS(": with the reference there, the same run passes",
		"：这里换成参考实现，同一次运行就能通过"));
}
