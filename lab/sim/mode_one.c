/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Plays one run, and shows the output of the code under test.
 */
#include "lab/labkit/language.h"
#include "lab/sim/export/export_datadriven.h"
#include "lab/sim/run/guard.h"
#include "lab/sim/modes.h"
#include "lab/sim/report.h"
#include "lab/sim/show.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* ---- Reading a schedule ---------------------------------------------------------------------- */

/* This run notes what the reader plays. */
static struct run *reading;

static void note(const struct sim_schedule *s, size_t n)
{
	run_pulse.steps++;
	reading->options = s->options;
	while (reading->len < n) {
		if (!run_add(reading, &s->actions.v[reading->len])) {
			/* The reader refuses this line. If the action crashes before that, the
			 * earlier actions must not count as the whole schedule. */
			reading->len = 0;
			return;
		}
	}
}

static void read_file(const char *file, struct run *run)
{
	struct sim_schedule s;
	FILE *in = fopen(file, "r");
	int first = in ? getc(in) : EOF; /* folders can be opened, but not read */
	char *error = run->failure.text;

	reading = run;
	sim_schedule_playing = note;
	if (in && first != EOF)
		ungetc(first, in);
	if (!in || ferror(in)) {
		snprintf(error, sizeof(run->failure.text), "%s: %s", file, strerror(errno));
	} else if (sim_schedule_read(in, file, &s, error, sizeof(run->failure.text))) {
		run_set(run, s);
		run->failure.property = s.expect;
	}
}

/* read_schedule reads in another process, because some lines are understood only by playing. */
static struct sim_schedule read_schedule(const char *file, struct run *run)
{
	if (guard_enter(run, 10 * GUARD_SECONDS, SUBPROCESS_AS_HERE)) {
		read_file(file, run);
		guard_exit();
	}
	/* A crash of the code under test is not an error in the file. The run up to it is known. */
	if (run->failure.text[0] && !(run->fatal && run->len > 0)) {
		fprintf(stderr, "sim: %s\n", run->failure.text);
		exit(2);
	}
	return run_schedule(run);
}

/* ---- The output of the run ------------------------------------------------------------------- */

/* A run prints into a file. Of a very long output, only the beginning and the end are shown. */
#define HEAD_LINES 50
#define TAIL_LINES 150

/* after_lines returns the text after that many lines. */
static const char *after_lines(const char *text, size_t lines)
{
	for (; lines > 0 && *text; lines--)
		text += strcspn(text, "\n") + (text[strcspn(text, "\n")] == '\n');
	return text;
}

static void pass_on(int output)
{
	char *text = guard_printed(output, SIZE_MAX);
	const char *rest = after_lines(text, HEAD_LINES);
	size_t lines = 0;

	show_printed(text, (size_t)(rest - text));
	for (const char *p = rest; *p; p = after_lines(p, 1))
		lines++;
	if (lines > TAIL_LINES) {
		printf(WORDS("... (%zu more lines)\n", "……（还有 %zu 行）\n"), lines - TAIL_LINES);
		rest = after_lines(rest, lines - TAIL_LINES);
	}
	show_printed(rest, strlen(rest));
	free(text);
	close(output);
}

/* ---- A run that did not fail, or was stopped --------------------------------------------------- */

/* show_clean shows a run without a failure. s is the played schedule, or empty if there was
 * none. */
static int show_clean(const struct args *a, const struct run *run, const struct sim_schedule *s)
{
	struct show show = {
		a, run, .file = a->file, .page = a->trace, .output = SUBPROCESS_NOWHERE};
	bool whole = a->stop_at == UINT64_MAX;

	printf(WORDS("nothing went wrong in %zu events (digest %016llx)\n",
		       "%zu 个事件中没有出错（摘要 %016llx）\n"),
		run->events, (unsigned long long)run->digest);
	if (whole && run->len < s->actions.len)
		printf(WORDS("%zu of %zu actions could not happen, and were skipped\n",
			       "%zu 个动作（共 %zu 个）无法发生，已跳过\n"),
			s->actions.len - run->len, s->actions.len);
	if (run->history_undecided)
		puts(WORDS("Linearizability is undecided: too many requests overlap",
			"线性一致性未能判定：相互重叠的请求太多"));
	if (run->catches_up_slowly)
		report_slowness();
	if (whole && s->expect)
		printf(WORDS("The schedule comes from a run that broke this promise: %s\n",
			       "这份调度脚本出自一次失败的运行，那次运行打破了这条承诺：%s\n"),
			sim_property_text(s->expect, lab_chinese()));
	return (whole && !a->trace && !a->events) || show_run(&show) ? 0 : 2;
}

/* ---- A script for etcd's rafttest -------------------------------------------------------------- */

/* write_script writes the run as a script, and says what the script can't express. */
static const char *write_script(FILE *out, const struct sim_schedule *s)
{
	struct sim_export_loss loss;
	const char *error = sim_export_datadriven(out, s, &loss);

	if (!error && loss.first[0])
		printf(WORDS("A script cannot express all of this run: %s\n"
			     "The closest script was written: %zu of %zu actions differ\n",
			       "脚本无法完全表达这次运行：%s\n已写出最接近的脚本：%zu 个动作（共 %zu 个）不同\n"),
			loss.first, loss.changed, s->actions.len);
	return error;
}

static int export(const char *path, struct sim_schedule s)
{
	FILE *out = fopen(path, "w");
	const char *error = out ? write_script(out, &s) : strerror(errno);

	if (out && fclose(out) != 0 && !error)
		error = strerror(errno);
	if (!error)
		return 0;
	if (out)
		remove(path);
	fprintf(stderr, "sim: %s: %s\n", path, error);
	return 2;
}

/* ---- In a debugger ----------------------------------------------------------------------------- */

/* sim_violating_step does nothing: it is the place for a breakpoint. After `finish`, the debugger
 * stops just before the sim_do() that breaks a property. */
void sim_violating_step(const struct sim_action *action, struct sim *sim);
__attribute__((noinline)) void sim_violating_step(const struct sim_action *action, struct sim *sim)
{
	static const void *volatile next_step;

	next_step = action; /* breaks what is promised: "break raft_step", "continue" */
	next_step = sim;
	(void)next_step;
}

/* announce says where the debugger will stop. Returns: the place of that action in the run. */
static size_t announce(const struct args *a, const struct run *run)
{
	size_t step = run->len > 0 ? RAFT_MIN(run->failure.step, run->len - 1) : 0;
	char action[SIM_ACTION_TEXT];

	if (a->debug_at > run->len) {
		fprintf(stderr,
			WORDS("sim: --debug-at: the run has only %zu actions\n",
				"sim: --debug-at：这次运行只有 %zu 个动作\n"),
			run->len);
		exit(2);
	}
	if (a->debug_at) {
		step = a->debug_at - 1;
		printf(WORDS("before event %zu, \"%s\":\n", "第 %zu 个事件“%s”之前：\n"), step + 1,
			sim_action_format(&run->v[step], action));
		return step;
	}
	printf(WORDS("event %zu, \"%s\", will break this promise: %s\n  %s\n",
		       "第 %zu 个事件“%s”将打破这条承诺：%s\n  %s\n"),
		step + 1, run->len > 0 ? sim_action_format(&run->v[step], action) : "",
		sim_property_text(run->failure.property, lab_chinese()),
		sim_failure_text(&run->failure, lab_chinese()));
	return step;
}

/* debug plays a run once more, in this process, and stops before the action at that place. */
__attribute__((noinline)) static void debug(const struct run *run, size_t step)
{
	struct sim *sim;

	fflush(stdout);
	if (run->len == 0)
		sim_violating_step(NULL, NULL);
	sim = sim_new(&run->options);
	for (size_t i = 0; i < run->len; i++) {
		if (i == step) {
			show_nodes(stdout, sim);
			puts(WORDS("To enter raft.c from here, type \"break raft_step\" and "
				   "\"continue\".",
				"从这里输入 break raft_step，再输入 continue，就进入 raft.c。"));
			fflush(stdout);
			sim_violating_step(&run->v[i], sim);
		}
		sim_do(sim, &run->v[i]);
	}
	sim_finish(sim);
	puts(sim_failure_text(&sim->failure, lab_chinese()));
	sim_free(sim);
}

/* ---- All of it --------------------------------------------------------------------------------- */

int mode_one(const struct args *a)
{
	struct run *run = run_new();
	struct sim_schedule s = a->file ? read_schedule(a->file, run) : (struct sim_schedule){0};
	struct sim_options o = args_cluster(a, a->seed);
	/* For a debugger the run is played once more, and its output is seen then. */
	int output = a->debug ? SUBPROCESS_NOWHERE : memfd_create("sim", MFD_CLOEXEC), status = 1;

	if (guard_enter(run, GUARD_SECONDS, output)) {
		if (a->mode == ARGS_SEED)
			run_play_seed(run, &o, a->seed, a->stop_at);
		else if (a->mode == ARGS_DRILL)
			run_play_drill(run, a->drill, a->stop_at);
		else
			run_play_schedule(run, s, a->stop_at);
		guard_exit();
	}
	if (!a->debug)
		pass_on(output);
	if (a->export)
		status = export(a->export, run_schedule(run));
	else if (!run->failure.property && !a->debug_at)
		status = show_clean(a, run, &s);
	else if (a->debug)
		debug(run, announce(a, run));
	else
		report_failure(a, run, NULL);
	if (a->debug_at && !a->export && !run->failure.property)
		status = 0;
	run_free(run);
	return status;
}
