/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each worker is a process that plays run after run: first the seeds, then the drills. A worker
 * ends when its run fails. A new worker replaces it if more failures are wanted.
 *
 * Runs begin in order. After enough runs have failed, only earlier runs matter. So the report does
 * not depend on which worker was faster.
 */
#include "lab/sim/modes.h"
#include "lab/sim/run/guard.h"
#include "lab/sim/report.h"
#include "lab/sim/run/clock.h"
#include "lab/labkit/language.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* The workers share this with us. */
struct board {
	_Atomic uint64_t next; /* run to be begun, from 0 */
	_Atomic uint64_t stop; /* none from here on */
	_Atomic uint64_t runs, events;
	_Atomic uint64_t undecided; /* runs whose history the judge has given up on */
	_Atomic bool is_slow;       /* a run has caught up slowly */
	_Atomic bool prints;        /* the code under test has printed something */
};

struct worker {
	struct run *run;
	int output; /* what the run prints */
	pid_t pid;  /* 0: none */
};

struct failed_run {
	struct run *run;
	char *printed; /* by a fatal run; else NULL */
};

struct many {
	const struct args *args;
	struct board *board;
	struct worker *workers;
	struct failed_run *found; /* keep_going of them at most, in the order of runs */
	unsigned found_len;
	bool terminal;
	double began;
	double cpu; /* that others had used then */
};

/* ---- In a worker ---------------------------------------------------------------------------- */

static void work(const struct args *a, struct board *board, const struct worker *w)
{
	struct run *run = w->run;

	while (!run->failure.property && (run->turn = board->next++) < board->stop) {
		uint64_t seed = a->first + run->turn;
		struct sim_options o = args_cluster(a, seed);

		if (ftruncate(w->output, 0) == 0)
			lseek(w->output, 0, SEEK_SET);
		if (run->turn < a->seeds)
			run_play_seed(run, &o, seed, RUN_ACTIONS);
		else
			run_play_drill(run, run->turn - a->seeds + 1, RUN_ACTIONS);
		board->runs++;
		board->events += run->events;
		board->undecided += run->history_undecided;
		if (run->catches_up_slowly)
			board->is_slow = true;
		fflush(NULL);
		board->prints = board->prints || lseek(w->output, 0, SEEK_END) > 0;
	}
}

static void start(const struct many *m, struct worker *w)
{
	run_begin(w->run, &(struct sim_options){0});
	w->pid = guard_fork(w->run, GUARD_SECONDS, w->output);
	if (w->pid == 0) {
		work(m->args, m->board, w);
		guard_exit();
	}
}

/* ---- Failures -------------------------------------------------------------------------------- */

static void drop(struct failed_run *f)
{
	run_free(f->run);
	free(f->printed);
}

/* keep files w's failed run in order, and gives w a new run. */
static void keep(struct many *m, struct worker *w)
{
	unsigned place = m->found_len, most = m->args->keep_going;

	while (place > 0 && m->found[place - 1].run->turn > w->run->turn)
		place--;
	if (m->found_len == most)
		drop(&m->found[--m->found_len]);
	memmove(&m->found[place + 1], &m->found[place], (m->found_len - place) * sizeof(*m->found));
	m->found_len++;
	m->found[place].run = w->run;
	m->found[place].printed = w->run->fatal ? guard_printed(w->output, REPORT_PRINTED) : NULL;
	if (m->found_len == most)
		m->board->stop = m->found[most - 1].run->turn;
	w->run = run_new();
}

/* ended handles a worker that has ended. */
static void ended(struct many *m, struct worker *w, int status)
{
	w->pid = 0;
	guard_verdict(w->run, status);
	if (!w->run->failure.property)
		return;
	if (w->run->fatal) {
		m->board->runs++;
		m->board->events += w->run->len;
	}
	if (w->run->turn < m->board->stop)
		keep(m, w);
	if (m->board->next < m->board->stop)
		start(m, w);
}

/* ---- On the screen --------------------------------------------------------------------------- */

static void progress(const struct many *m)
{
	uint64_t all = m->args->seeds + m->args->drills;

	if (!m->terminal)
		return;
	printf(WORDS("\r%llu of %llu runs, %.1f million events, %.0f s",
		       "\r%llu / %llu 次运行，%.1f 百万个事件，%.0f 秒"),
		(unsigned long long)m->board->runs, (unsigned long long)all,
		(double)m->board->events / 1e6, clock_seconds(CLOCK_MONOTONIC) - m->began);
	if (m->found_len > 0)
		printf(WORDS(", %u failed", "，%u 个失败"), m->found_len);
	fputs("\033[K", stdout);
	fflush(stdout);
}

/* cpu_seconds returns the processor time of all finished child processes. After an exec, that
 * includes the children of the previous program. */
static double cpu_seconds(void)
{
	struct rusage use;

	getrusage(RUSAGE_CHILDREN, &use);
	return (double)(use.ru_utime.tv_sec + use.ru_stime.tv_sec) +
	       (double)(use.ru_utime.tv_usec + use.ru_stime.tv_usec) / 1e6;
}

static void summary(const struct many *m)
{
	double cpu = cpu_seconds() - m->cpu;

	if (m->terminal)
		fputs("\r\033[K", stdout);
	printf(WORDS("%llu seeds", "%llu 个种子"),
		(unsigned long long)RAFT_MIN(m->board->runs, m->args->seeds));
	if (m->board->runs > m->args->seeds)
		printf(WORDS(" and %llu drills", "和 %llu 次演练"),
			(unsigned long long)(m->board->runs - m->args->seeds));
	printf(WORDS(", %llu events in %.1f s, %.0f a second on each core",
		       "，%llu 个事件，用时 %.1f 秒，每核每秒 %.0f 个"),
		(unsigned long long)m->board->events, clock_seconds(CLOCK_MONOTONIC) - m->began,
		(double)m->board->events / RAFT_MAX(cpu, 1e-6));
	if (m->found_len > 0)
		printf(WORDS(", %u failed\n", "，%u 个失败\n"), m->found_len);
	else if (m->board->undecided > 0)
		printf(WORDS(", %llu undecided\nNo run failed, but too many requests overlap to check "
			     "linearizability. Try other seeds.\n",
			       "，%llu 个未能判定\n没有运行失败，但相互重叠的请求太多，无法检查线性一致性。"
			       "请换用其他种子。\n"),
			(unsigned long long)m->board->undecided);
	else
		puts(WORDS(", nothing went wrong", "，没有出错"));
	if (m->found_len == 0 && m->board->is_slow)
		report_slowness();
	if (m->found_len == 0 && m->board->prints)
		printf(WORDS("The output of raft.c is shown only for a single run: %s --seed "
			     "1\nRAFT_NOTE(r, ...) works like printf, and puts your text into the "
			     "timeline.\n",
			       "只有单次运行才显示 raft.c 的输出：%s --seed 1\nRAFT_NOTE(r, ...) "
			       "的用法与 printf 一样，它把你的文字写进时间线。\n"),
			m->args->program);
	fflush(stdout);
}

/* ---- Together -------------------------------------------------------------------------------- */

static struct worker *whose(const struct many *m, pid_t pid)
{
	for (unsigned i = 0; i < m->args->jobs; i++)
		if (m->workers[i].pid == pid)
			return &m->workers[i];
	return NULL;
}

static void watch(struct many *m)
{
	const struct timespec nap = {.tv_nsec = 10000000};
	unsigned naps = 0;

	for (;;) {
		int status;
		pid_t pid = waitpid(-1, &status, WNOHANG);
		struct worker *w = pid > 0 ? whose(m, pid) : NULL;

		if (w)
			ended(m, w, status);
		else if (pid < 0 && errno == ECHILD)
			return;
		else if (pid == 0)
			nanosleep(&nap, NULL);
		if (pid == 0 && ++naps % 20 == 0)
			progress(m);
	}
}

int mode_many(const struct args *a)
{
	struct many m = {
		.args = a,
		.board = subprocess_share(sizeof(*m.board)),
		.workers = raft_calloc(a->jobs, sizeof(*m.workers)),
		.found = raft_calloc(a->keep_going + 1, sizeof(*m.found)),
		.terminal = isatty(STDOUT_FILENO),
		.began = clock_seconds(CLOCK_MONOTONIC),
		.cpu = cpu_seconds(),
	};

	m.board->stop = a->seeds + a->drills;
	for (unsigned i = 0; i < a->jobs; i++) {
		m.workers[i].run = run_new();
		m.workers[i].output = memfd_create("sim", MFD_CLOEXEC);
		start(&m, &m.workers[i]);
	}
	watch(&m);
	summary(&m);
	for (unsigned i = 0; i < m.found_len; i++) {
		putchar('\n');
		report_failure(a, m.found[i].run, m.found[i].printed);
		drop(&m.found[i]);
	}
	for (unsigned i = 0; i < a->jobs; i++)
		run_free(m.workers[i].run);
	free(m.workers);
	free(m.found);
	if (m.found_len > 0)
		return 1;
	return m.board->undecided > 0 ? 2 : 0;
}
