/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One run, played where what the code prints can be seen.
 */
#include "lab/sim/driver/drill.h"
#include "lab/sim/export/export_datadriven.h"
#include "lab/sim/modes.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/sim/report.h"
#include "lab/sim/summary.h"
#include "lab/sim/timeline.h"
#include "lab/labkit/language.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

struct task {
	const struct args *args;
	struct run *run;
	struct sim_schedule schedule;
};

/* ---- Reading a schedule ---------------------------------------------------------------------- */

/* Whose run notes what the reader plays. */
static struct run *reading;

static void note(const struct sim_schedule *s, size_t n)
{
	play_steps++;
	reading->options = s->options;
	while (reading->len < n && run_add(reading, &s->actions.v[reading->len]))
		;
}

static void read_file(const struct task *t)
{
	const char *file = t->args->file;
	struct sim_schedule s;
	FILE *in = fopen(file, "r");
	int first = in ? getc(in) : EOF; /* folders can be opened, but not read */
	char *error = t->run->failure.text;
	size_t size = sizeof(t->run->failure.text);

	reading = t->run;
	sim_schedule_playing = note;
	if (in && first != EOF)
		ungetc(first, in);
	if (!in || ferror(in))
		snprintf(error, size, "%s: %s", file, strerror(errno));
	else if (sim_schedule_read(in, file, &s, error, size))
		run_set(t->run, &s);
}

/* read_schedule reads it in another process, because some lines are understood only by playing. */
static struct sim_schedule read_schedule(const struct task *t)
{
	pid_t pid;

	run_begin(t->run, 0, &(struct sim_options){0});
	pid = guard_fork(t->run, 10 * GUARD_SECONDS, APART_AS_HERE);
	if (pid == 0) {
		read_file(t);
		guard_exit();
	}
	guard_wait(t->run, pid);
	/* If the code under test has crashed, that is what is to be seen: all it did is known. */
	if (t->run->failure.text[0] && !(t->run->fatal && t->run->len > 0)) {
		fprintf(stderr, "sim: %s\n", t->run->failure.text);
		exit(2);
	}
	return run_schedule(t->run);
}

/* ---- Playing --------------------------------------------------------------------------------- */

static void play(const struct task *t)
{
	size_t limit = RAFT_MIN(t->args->stop_at, SIZE_MAX);
	struct sim_options o = args_cluster(t->args, t->args->seed);

	if (t->args->mode == ARGS_SEED)
		play_seed(t->run, &o, t->args->seed, limit);
	else if (t->args->mode == ARGS_DRILL)
		play_drill(t->run, t->args->drill, limit);
	else
		play_schedule(t->run, &t->schedule, limit);
}

static void name_of(const struct args *a, char *buf, size_t size)
{
	const char *slash = a->file ? strrchr(a->file, '/') : NULL;
	const char *base = slash ? slash + 1 : a->file;
	size_t len = base ? strcspn(base, ".") : 0;

	if (a->mode == ARGS_SEED)
		snprintf(buf, size, "seed-%llu", (unsigned long long)a->seed);
	else if (a->mode == ARGS_DRILL)
		snprintf(buf, size, "drill-%llu", (unsigned long long)a->drill);
	else
		snprintf(buf, size, "%.*s", (int)RAFT_MIN(len, size - 1), base);
}

/* ---- What it prints -------------------------------------------------------------------------- */

/* A run prints into a file, and of a very long text only its ends are passed on. */
#define HEAD_LINES 50
#define TAIL_LINES 150

/* after_lines gives where the next line begins behind so many. */
static const char *after_lines(const char *text, size_t lines)
{
	for (; lines > 0 && *text; lines--)
		text += strcspn(text, "\n") + (text[strcspn(text, "\n")] == '\n');
	return text;
}

static void pass_on(const char *text)
{
	size_t lines = 0;
	const char *head = after_lines(text, HEAD_LINES), *tail;

	for (const char *p = head; *p; p = after_lines(p, 1))
		lines++;
	if (lines <= TAIL_LINES) {
		report_printed(stdout, text, strlen(text));
		return;
	}
	tail = after_lines(head, lines - TAIL_LINES);
	report_printed(stdout, text, (size_t)(head - text));
	printf(WORDS("... (%zu lines more)\n", "……（还有 %zu 行）\n"), lines - TAIL_LINES);
	report_printed(stdout, tail, strlen(tail));
}

static void pass_on_all(int fd)
{
	off_t size = lseek(fd, 0, SEEK_END);
	char *text = raft_calloc((size_t)RAFT_MAX(size, 0) + 1, 1);

	if (size > 0 && pread(fd, text, (size_t)size, 0) > 0)
		pass_on(text);
	free(text);
	close(fd);
}

/* ---- What becomes of it ---------------------------------------------------------------------- */

/* print_passed_over: who has written a schedule wants to know whether it was done. */
static void print_passed_over(const struct task *t)
{
	size_t all = t->schedule.actions.len, done = t->run->len;

	if (t->args->stop_at == UINT64_MAX && done < all)
		printf(WORDS("%zu of %zu actions could not happen, and were passed over\n",
			       "%zu 个动作（共 %zu 个）无法发生，已跳过\n"),
			all - done, all);
}

static void print_clean(const struct task *t)
{
	const struct run *run = t->run;

	printf(WORDS("nothing went wrong in %zu events (digest %016llx)\n",
		       "%zu 个事件中没有出错（摘要 %016llx）\n"),
		run->events, (unsigned long long)run->digest);
	print_passed_over(t);
	if (t->schedule.expect && t->args->stop_at == UINT64_MAX)
		printf(WORDS("The schedule was made of a run that broke this: %s\n",
			       "这份时间表出自一次失败的运行，它曾破坏：%s\n"),
			sim_property_text(t->schedule.expect, lab_chinese()));
}

/* show tells of a run that did not fail, or was stopped. */
static int show(const struct task *t)
{
	const struct args *a = t->args;
	struct command c = {.args = a, .seed = t->run->seed, .drill = a->drill, .file = a->file};
	struct summary *summary = apart_share(sizeof(*summary));
	int status = 0;

	print_clean(t);
	if (a->trace || a->stop_at != UINT64_MAX) {
		summary_make(summary, t->run, a->trace, &c, NULL);
		fputs(summary->nodes, stdout);
		if (summary->error[0]) {
			fprintf(stderr, "sim: %s\n", summary->error);
			status = 2;
		} else if (a->trace) {
			printf(WORDS("timeline: %s\n", "时间线：%s\n"), a->trace);
		}
	}
	apart_unshare(summary, sizeof(*summary));
	return status;
}

/* write_script writes the run as a script, and says what the script can't express. */
static const char *write_script(FILE *out, const struct sim_schedule *s)
{
	struct sim_export_loss loss;
	const char *why = sim_export_datadriven(out, s, &loss);

	if (!why && loss.first[0])
		printf(WORDS("A script cannot express all of this run: %s\n"
			     "The closest script was written: %zu of %zu actions differ\n",
			       "脚本无法完全表达这次运行：%s\n已写出最接近的脚本：%zu 个动作（共 %zu 个）不同\n"),
			loss.first, loss.changed, s->actions.len);
	return why;
}

static int export(const struct task *t)
{
	const char *path = t->args->export;
	struct sim_schedule s = run_schedule(t->run);
	FILE *out = fopen(path, "w");
	const char *why = out ? write_script(out, &s) : strerror(errno);

	if (out && fclose(out) != 0 && !why)
		why = strerror(errno);
	sim_schedule_free(&s);
	if (!why)
		return 0;
	if (out)
		remove(path);
	fprintf(stderr, "sim: %s: %s\n", path, why);
	return 2;
}

static int end(const struct task *t)
{
	struct failed_run f = {.run = t->run, .schedule = t->args->file};

	if (t->args->export)
		return export(t);
	if (!t->run->failure.property)
		return show(t);
	if (t->args->debug)
		return mode_debug(t->run);
	name_of(t->args, f.name, sizeof(f.name));
	report_failure(t->args, &f);
	return 1;
}

int mode_one(const struct args *a)
{
	struct task t = {.args = a, .run = run_new()};
	int status, output;
	pid_t pid;

	if (a->mode == ARGS_REPLAY)
		t.schedule = read_schedule(&t);
	/* For a debugger it is played once more, and what it prints is seen then. */
	output = a->debug ? APART_NOWHERE : memfd_create("sim", MFD_CLOEXEC);
	pid = guard_fork(t.run, GUARD_SECONDS, output);
	if (pid == 0) {
		play(&t);
		guard_exit();
	}
	guard_wait(t.run, pid);
	if (!a->debug)
		pass_on_all(output);
	if (a->mode == ARGS_SEED)
		t.run->seed = a->seed;
	if (a->mode == ARGS_DRILL)
		t.run->drill = a->drill;
	status = end(&t);
	sim_schedule_free(&t.schedule);
	run_free(t.run);
	return status;
}
