/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/student/monitor.h"

#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "server/base/language.h"
#include "server/base/log.h"
#include "server/base/util.h"
#include "server/etcdserver/student/terminal.h"

enum {
	INTERVAL_NS = 50000000,
	PAUSE_MIN_NS = 5 * INTERVAL_NS,
	LOOP_CPU_SECONDS = 2,
	SIGNAL_STACK_BYTES = 1 << 16,
};

static _Atomic uint64_t crossings; /* counts entries and exits; odd while the student's code runs */
static _Atomic uint64_t awake_ns;  /* when the monitor's thread last ran */
static _Atomic uint64_t resumed_ns; /* when the last pause ended; 0: there was none */
static const char *_Atomic stage = "";
static const char *crash_line, *crash_advice; /* prepared, because a handler can't allocate */

void monitor_enter(void)
{
	assert(crossings % 2 == 0);
	crossings++;
}

void monitor_leave(void)
{
	assert(crossings % 2 == 1);
	crossings++;
}

void monitor_set_stage(const char *line)
{
	stage = line;
}

/* --- crashes --------------------------------------------------------------------------------- */

static void on_crash(int sig)
{
	const char *const texts[] = {crash_line, stage, crash_advice};

	log_flush();
	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
		if (write(STDERR_FILENO, texts[i], strlen(texts[i])) < 0)
			break;
	signal(sig, SIG_DFL);
	raise(sig);
}

static void catch_crashes(void)
{
	static const int faults[] = {SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGILL};
	const struct sigaction ours = {.sa_handler = on_crash, .sa_flags = SA_ONSTACK};
	struct sigaction old;

	crash_line = TRANSLATED("The node has crashed.\n", "节点崩溃了。\n");
	crash_advice = terminal_advice();
	/* This replaces the handlers of the log. Those of sanitizers have SA_SIGINFO, and stay. */
	for (size_t i = 0; i < sizeof faults / sizeof *faults; i++)
		if (sigaction(faults[i], NULL, &old) == 0 && !(old.sa_flags & SA_SIGINFO))
			sigaction(faults[i], &ours, NULL);
}

void monitor_raft_thread(void)
{
	static char memory[SIGNAL_STACK_BYTES];
	const stack_t ours = {.ss_sp = memory, .ss_size = sizeof memory};
	stack_t old;

	if (sigaltstack(NULL, &old) == 0 && (old.ss_flags & SS_DISABLE))
		sigaltstack(&ours, NULL);
}

/* --- pauses and loops ------------------------------------------------------------------------ */

bool monitor_was_paused(uint64_t within_ns)
{
	uint64_t now = util_mono_ns();

	if (now > awake_ns + PAUSE_MIN_NS)
		return true; /* the caller has resumed before the monitor's thread */
	return resumed_ns && now < resumed_ns + within_ns;
}

/* A duration that includes a pause says nothing about the disk, which such a warning blames. */
static bool is_due_to_pause(enum log_level level, const struct log_field *fields)
{
	if (level != LOG_WARN)
		return false;
	for (; fields->key; fields++)
		if (fields->kind == LOG_FIELD_DURATION)
			return monitor_was_paused(SECOND_NS);
	return false;
}

static void report_loop(void)
{
	terminal_print(TRANSLATED("Your code does not return: it may have an endless loop.\n%s",
			       "你的代码一直没有返回：可能有死循环。\n%s"),
		stage);
	terminal_advise();
}

/* A loop is measured in processor time, so that neither gdb nor a busy machine looks like one. */
static void *run(void *arg)
{
	uint64_t seen = 0, reported = 0; /* values of `crossings` */
	clock_t seen_at = 0;

	pthread_setname_np(pthread_self(), "monitor");
	for (;;) {
		nanosleep(&(struct timespec){.tv_nsec = INTERVAL_NS}, NULL);
		uint64_t now = util_mono_ns();
		if (now > awake_ns + PAUSE_MIN_NS)
			resumed_ns = now;
		awake_ns = now;

		if (seen != crossings) {
			seen = crossings;
			seen_at = clock();
		}
		bool is_late = clock() - seen_at > LOOP_CPU_SECONDS * CLOCKS_PER_SEC;
		if (seen % 2 == 1 && is_late && seen != reported) {
			reported = seen;
			report_loop();
		}
	}
	return arg;
}

void monitor_start(void)
{
	pthread_t thread;

	catch_crashes();
	awake_ns = util_mono_ns();
	log_omits = is_due_to_pause;
	if (pthread_create(&thread, NULL, run, NULL) != 0)
		log_fatal("cannot start a thread");
	pthread_detach(thread);
}
