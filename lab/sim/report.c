/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The report of a failure.
 */
#include "lab/sim/report.h"
#include "lab/sim/blame.h"
#include "lab/sim/driver/drill.h"
#include "lab/sim/guard.h"
#include "lab/sim/other_seed.h"
#include "lab/sim/shrink/expand_calm.h"
#include "lab/sim/shrink/shrink_run.h"
#include "lab/sim/seconds.h"
#include "lab/sim/summary.h"
#include "lab/sim/timeline.h"
#include "lab/labkit/language.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void report_printed(FILE *out, const char *text, size_t len)
{
	for (const char *end = text + len; text < end; text++) {
		unsigned char c = (unsigned char)*text;

		/* U+0080 to U+009F are such characters, too. */
		if ((c < ' ' && c != '\n' && c != '\t') || c == 0x7f ||
			(c == 0xc2 && text + 1 < end && (unsigned char)text[1] < 0xa0))
			fprintf(out, "\\x%02x", c == 0xc2 ? (unsigned char)*++text : c);
		else
			putc(c, out);
	}
}

/* What shrinking may take, in seconds. */
#define PATIENCE 8.0
/* Each trial that hangs takes its time. */
#define PATIENCE_HANG 20.0

static char *file_name(const struct args *a, const struct failed_run *f, const char *ending)
{
	char *path = raft_malloc(strlen(a->out) + strlen(f->name) + strlen(ending) + 2);

	sprintf(path, "%s/%s%s", a->out, f->name, ending);
	return path;
}

void report_name(struct failed_run *f)
{
	const struct run *run = f->run;

	snprintf(f->name, sizeof(f->name), "%s-%llu", run->drill ? "drill" : "seed",
		(unsigned long long)(run->drill ? run->drill : run->seed));
}

/* ---- What is broken ----------------------------------------------------------------------- */

static void print_commands(const struct command *c)
{
	fputs("replay: ", stdout);
	command_replay(stdout, c);
	fputs("\ndebug: ", stdout);
	command_debug(stdout, c);
	putchar('\n');
}

/* print_options prints those that are not as usual, as they are given on a command line. */
static void print_options(const struct sim_options *o)
{
	struct sim_options usual = sim_options_default();

	printf("  --voters=%u", o->voters);
	for (size_t i = 0; i < SIM_OPTION_COUNT; i++) {
		unsigned value = sim_option_get(o, i);

		if (value != sim_option_get(&usual, i) && strcmp(sim_option[i].name, "voters") != 0)
			printf(" --%s=%u", sim_option[i].name, value);
	}
	putchar('\n');
}

static void print_what(const struct failed_run *f)
{
	const struct run *run = f->run;
	const struct sim_failure *failure = &run->failure;
	char place[160], title[160];

	if (run->seed)
		printf(WORDS("seed %llu", "种子 %llu"), (unsigned long long)run->seed);
	else if (run->drill)
		printf(WORDS("drill %llu", "演练 %llu"), (unsigned long long)run->drill);
	else
		fputs(f->name, stdout);
	printf(WORDS(", event %zu: %s\n", "，第 %zu 个事件：%s\n"),
		run->events > 0 ? run->events : failure->step + 1,
		sim_property_text(failure->property, lab_chinese()));
	printf("  %s\n", sim_failure_text(failure, lab_chinese()));
	if (run->drill) {
		drill_title(run->drill, lab_chinese(), title, sizeof(title));
		printf(WORDS("  It begins like this: %s\n", "  它的开头：%s\n"), title);
	}
	if (run->fatal && *guard_place(run, place, sizeof(place)))
		printf(WORDS("  in %s\n", "  在 %s\n"), place);
	print_options(&run->options);
}

/* So many lines of what a program said before it crashed are worth reading. */
#define PRINTED_LINES 12

static void print_printed(const char *text)
{
	if (!text || !*text)
		return;
	puts(WORDS("it printed:", "它输出了："));
	for (int i = 0; i < PRINTED_LINES && *text; i++) {
		int len = (int)strcspn(text, "\n");

		fputs("  ", stdout);
		report_printed(stdout, text, (size_t)len);
		putchar('\n');
		text += len + (text[len] == '\n');
	}
	if (*text)
		puts("  ...");
}

/* print_advice helps those who have not filled in anything yet. */
static void print_advice(const struct run *run)
{
	if (!run->idle || run->failure.property != SIM_PROGRESS)
		return;
	puts(WORDS("No node has ever committed anything in this run. Are all blanks in raft/raft.c "
		   "filled in?\n./raftLab_test.sh tells what is missing, step by step.",
		"这次运行中没有任何节点提交过日志项。raft/raft.c 里的空都填好了吗？\n"
		"./raftLab_test.sh 会逐步告诉你还缺什么。"));
}

/* ---- The smaller run ----------------------------------------------------------------------- */

static bool save(const struct run *run, const struct command *from, const char *path)
{
	struct sim_schedule s = run_schedule(run);
	FILE *out;
	bool ok = false;

	timeline_make_folder(path);
	out = fopen(path, "w");
	if (out) {
		fprintf(out, "# %s\n# ", sim_property_text(run->failure.property, false));
		command_replay(out, from);
		putc('\n', out);
		sim_schedule_write(out, &s);
		ok = !ferror(out);
		ok = fclose(out) == 0 && ok;
	}
	if (!ok)
		fprintf(stderr, "sim: %s: %s\n", path, strerror(errno));
	sim_schedule_free(&s);
	return ok;
}

static void print_summary(const struct summary *t, const char *page)
{
	fputs(t->story, stdout);
	if (t->error[0])
		fprintf(stderr, "sim: %s\n", t->error);
	else
		printf(WORDS("timeline: %s\n", "时间线：%s\n"), page);
}

/* say_wait says in a terminal what there is to wait for, and takes it back. */
static void say_wait(bool begins)
{
	if (!isatty(STDOUT_FILENO))
		return;
	fputs(begins ? WORDS("making it smaller ...", "正在缩小……") : "\r\033[K", stdout);
	fflush(stdout);
}

/* shrink makes the run small; before is how many events it had. */
static void shrink(struct run *run, size_t before)
{
	double began = seconds_of(CLOCK_MONOTONIC);
	enum shrink_end end;

	say_wait(true);
	end = shrink_run(run, run->failure.property == SIM_HANG ? PATIENCE_HANG : PATIENCE);
	say_wait(false);
	if (end == SHRINK_DIFFERS)
		puts(WORDS(
			"It does not fail in the same way a second time: something in raft.c depends "
			"on chance, such as a variable without a value.",
			"重放时没有再次以同样方式失败：raft.c 中有什么取决于偶然，例如未初始化的变量。"));
	else if (end == SHRINK_NOT)
		puts(WORDS("It fails each time, but could not be made smaller.",
			"每次重放都失败，但没能缩小。"));
	if (end != SHRINK_DONE)
		return;
	printf(WORDS("shrunk from %zu events to %zu in %.1f s:\n",
		       "从 %zu 个事件缩减到 %zu 个，用时 %.1f 秒：\n"),
		before, run->len, seconds_of(CLOCK_MONOTONIC) - began);
	if (run->len > 0 && run->v[run->len - 1].kind == SIM_CALM)
		printf(WORDS("  (the last one is a calm of %u ticks, in which much happens by itself)\n",
			       "  （最后一个是 %u 个 tick 的平静，其间许多事自然发生）\n"),
			run->v[run->len - 1].times);
}

static void report_files(const struct args *a, const struct failed_run *f, struct command c)
{
	char *schedule = file_name(a, f, ".sim"), *page = file_name(a, f, ".html");
	struct summary *summary = apart_share(sizeof(*summary));
	struct blame blame;

	/* That of a schedule is there already. */
	if (!f->schedule && save(f->run, &c, schedule))
		c.file = schedule;
	blame_find(&blame, f->run);
	summary_make(summary, f->run, a->trace ? a->trace : page, &c, &blame);
	print_summary(summary, a->trace ? a->trace : page);
	if (!f->run->fatal && a->mode != ARGS_SEED && a->mode != ARGS_REPLAY)
		print_printed(summary->printed); /* else it was seen before */
	blame_print(stdout, &blame, sim_options_nodes(&f->run->options));
	if (!f->schedule && c.file)
		print_commands(&c);
	apart_unshare(summary, sizeof(*summary));
	free(schedule);
	free(page);
}

static void report(const struct args *a, const struct failed_run *f, bool alone);

/* report_shorter reports another seed in the place of f, whose run stays long. Returns: false if
 * there is none that is better. */
static bool report_shorter(const struct args *a, const struct failed_run *f)
{
	struct failed_run other = {0};

	say_wait(true);
	other.run = find_other_seed(a, f->run);
	say_wait(false);
	if (!other.run)
		return false;
	report_name(&other);
	puts(WORDS("So many are hard to follow. Another seed fails in a run that gets shorter:\n",
		"这么多事件很难看懂。另一个种子的运行也会失败，而且能缩得更短：\n"));
	report(a, &other, true);
	run_free(other.run);
	return true;
}

/* report: alone says that there is no other run to be looked for. */
static void report(const struct args *a, const struct failed_run *f, bool alone)
{
	struct command c = {
		.args = a, .seed = f->run->seed, .drill = f->run->drill, .file = f->schedule};
	size_t events = f->run->len;

	print_what(f);
	print_printed(f->printed);
	if (c.seed || c.drill || f->schedule)
		print_commands(&c);
	print_advice(f->run);
	fflush(stdout);
	expand_calm(f->run);
	if (!f->schedule && !a->no_shrink)
		shrink(f->run, events);
	if (alone || a->no_shrink || f->run->drill || f->run->len <= TOO_LONG ||
		!report_shorter(a, f))
		report_files(a, f, c);
	fflush(stdout);
}

void report_failure(const struct args *a, const struct failed_run *f)
{
	/* Who asks for one run wants that, and who asks for many has others. */
	report(a, f, a->mode != ARGS_MANY || a->keep_going > 1);
}
