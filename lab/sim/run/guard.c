/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/sim/run/guard.h"
#include "raft/test/runner_internal.h"

#include <execinfo.h>
#include <setjmp.h>
#include <stdio_ext.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define SLOWNESS (subprocess_sanitized() ? 5 : 1)

/* The limits of guard_narrow(), and the memory that a run may take. */
#define MEMORY_NARROW (1ull << 26)
#define STACK_NARROW (1ull << 20)

static rlim_t memory = 1ull << 30;

/* ---- In the other process: does it make progress? ----------------------------------------------- */

/* The process hangs if this many checks in a row see no progress. */
#define STALLED_CHECKS_MAX 3
/* A process may sleep for this many seconds. A trial has no reason to sleep. */
#define SLEEP 30
#define SLEEP_TRIAL 3

static struct run *watched;

/* The same limit between trials, where the process may compute for long. */
static unsigned stalled_checks_max_outside = STALLED_CHECKS_MAX;
#define SECONDS_OUTSIDE 10

/* The way out of guard_try(); NULL outside of it. */
static sigjmp_buf *volatile escape;

static bool gets_on(uint64_t *seen)
{
	const struct sim *sim = run_pulse.sim;
	uint64_t moves = run_pulse.steps;
	bool moved;

	/* A calm is one action, but time passes in it, and messages are sent. */
	if (sim)
		moves += sim->now + sim->packets;
	moved = run_pulse.judging || *seen != moves;
	*seen = moves;
	return moved;
}

static void note_place(void *context)
{
	watched->frames_len = runner_frames(context, watched->frames, RUN_FRAMES);
}

_Noreturn static void give_up(void *context)
{
	watched->hung = true;
	note_place(context);
	_exit(1);
}

static void on_processor_time(int sig, siginfo_t *info, void *context)
{
	static uint64_t seen;
	static unsigned idle;

	(void)sig;
	(void)info;
	idle = gets_on(&seen) ? 0 : idle + 1;
	if (idle < (escape ? STALLED_CHECKS_MAX : stalled_checks_max_outside))
		return;
	idle = 0;
	if (escape)
		siglongjmp(*escape, GUARD_HUNG);
	give_up(context);
}

/* sleeps tells whether the process has used almost no processor time since the last call. On a busy
 * machine, a working process may be as slow as a sleeping one. Its processor time is watched
 * instead. */
static bool sleeps(void)
{
	static clock_t before;
	clock_t now = clock(), used = now - before;

	before = now;
	return used < CLOCKS_PER_SEC / 1000;
}

/* A sleeping trial may wait for a lock that an aborted trial still holds. The next trials would
 * wait too, so the process ends. */
static void on_wall_time(int sig, siginfo_t *info, void *context)
{
	static uint64_t seen;
	static unsigned idle;

	(void)sig;
	(void)info;
	idle = sleeps() && !gets_on(&seen) ? idle + 1 : 0;
	if (idle >= (escape ? SLEEP_TRIAL : SLEEP) * SLOWNESS)
		give_up(context);
}

static void on_crash(int sig, siginfo_t *info, void *context)
{
	(void)info;
	if (escape) {
		subprocess_catch(on_crash); /* that of the next trial, too */
		siglongjmp(*escape, sig);
	}
	note_place(context);
	raise(sig);
}

void guard_catch(double seconds)
{
	subprocess_catch(on_crash);
	/* A jump out of printf() must not leave it locked. */
	__fsetlocking(stdout, FSETLOCKING_BYCALLER);
	__fsetlocking(stderr, FSETLOCKING_BYCALLER);
	stalled_checks_max_outside =
		(unsigned)(STALLED_CHECKS_MAX * (1 + SECONDS_OUTSIDE / seconds));
	subprocess_every(ITIMER_PROF, seconds * SLOWNESS / STALLED_CHECKS_MAX, on_processor_time);
}

int guard_try(void (*fn)(void *arg), void *arg)
{
	sigjmp_buf here;
	int sig = sigsetjmp(here, 1);

	if (sig == 0) {
		escape = &here;
		fn(arg);
	}
	escape = NULL;
	return sig;
}

void guard_narrow(void)
{
	if (subprocess_sanitized())
		return;
	memory = MEMORY_NARROW;
	subprocess_limit(RLIMIT_STACK, STACK_NARROW, false);
}

/* limit_memory: an endless list must not take the machine down. */
static void limit_memory(void)
{
	unsigned long pages;
	FILE *f = subprocess_sanitized() ? NULL : fopen("/proc/self/statm", "r");

	if (!f)
		return;
	if (fscanf(f, "%lu", &pages) == 1)
		subprocess_limit(RLIMIT_AS, pages * (rlim_t)sysconf(_SC_PAGESIZE) + memory, false);
	fclose(f);
}

/* A process may print this many bytes. */
#define OUTPUT (1 << 20)

void guard_end_output(void)
{
	fflush(NULL);
	subprocess_limit(RLIMIT_FSIZE, RLIM_INFINITY, false);
}

static void begin(struct run *run, double seconds, int output)
{
	watched = run;
	limit_memory();
	if (output >= 0) {
		setvbuf(stdout, NULL, _IOLBF, 0); /* so that a crash loses no output */
		signal(SIGXFSZ, SIG_IGN);
		subprocess_limit(RLIMIT_FSIZE, OUTPUT, false);
	}
	subprocess_limit(RLIMIT_CORE, 0, true);
	signal(SIGINT, SIG_DFL);
	if (!subprocess_sanitized())
		subprocess_catch(on_crash);
	subprocess_every(ITIMER_PROF, seconds * SLOWNESS / STALLED_CHECKS_MAX, on_processor_time);
	subprocess_every(ITIMER_REAL, 1, on_wall_time);
}

pid_t guard_fork(struct run *run, double seconds, int output)
{
	void *frame;
	pid_t pid;

	backtrace(&frame, 1); /* the first call loads a library, which a handler must not do */
	run->over = run->hung = run->fatal = false;
	pid = subprocess_fork(output);
	if (pid == 0)
		begin(run, seconds, output);
	return pid;
}

_Noreturn void guard_exit(void)
{
	watched->over = true;
	subprocess_exit();
}

/* ---- In ours --------------------------------------------------------------------------- */

/* action_of describes the current action. */
static const char *action_of(const struct run *run, char buf[SIM_ACTION_TEXT])
{
	if (run->len == 0)
		return "the start of the nodes";
	return sim_action_format(&run->v[run->len - 1], buf);
}

/* say makes the text of a failure, in both languages. */
#define say(f, en, zh, ...)                                                                        \
	do {                                                                                       \
		snprintf((f)->text, sizeof((f)->text), en, __VA_ARGS__);                           \
		snprintf((f)->text_zh, sizeof((f)->text_zh), zh, __VA_ARGS__);                     \
	} while (0)

void guard_verdict(struct run *run, int status)
{
	struct sim_failure *f = &run->failure;
	char buf[SIM_ACTION_TEXT];
	const char *what = action_of(run, buf);

	/* If a run fails and then crashes, the first failure counts. */
	if (run->over || f->property)
		return;
	*f = (struct sim_failure){
		.property = run->hung ? SIM_HANG : SIM_CRASHED,
		.step = run->len > 0 ? run->len - 1 : 0,
		.node = run->len > 0 ? run->v[run->len - 1].node : RAFT_NONE,
	};
	if (run->hung)
		say(f, "\"%s\" does not return", "“%s”没有返回", what);
	else if (WIFSIGNALED(status))
		say(f, "\"%s\" ends in %s", "“%s”使程序终止（%s）", what,
			strsignal(WTERMSIG(status)));
	else
		say(f, "\"%s\" ends the program with status %d", "“%s”使程序退出，状态为 %d", what,
			WEXITSTATUS(status));
	run->fatal = true;
}

bool guard_enter(struct run *run, double seconds, int output)
{
	pid_t pid = guard_fork(run, seconds, output);

	if (pid > 0)
		guard_verdict(run, subprocess_wait(pid));
	return pid == 0;
}

enum sim_property guard_schedule(struct run *run, struct sim_schedule s, double seconds)
{
	if (guard_enter(run, seconds, SUBPROCESS_NOWHERE)) {
		run_play_schedule(run, s, RUN_ACTIONS);
		guard_exit();
	}
	return run->failure.property;
}

char *guard_printed(int output, size_t most)
{
	size_t size = RAFT_MIN(most, OUTPUT);
	char *text = raft_malloc(size + 1);
	ssize_t len = pread(output, text, size, 0);

	text[len > 0 ? len : 0] = '\0';
	return text;
}

/* ---- Where it crashed ----------------------------------------------------------------------- */

/* in_raft tells whether a line "    in FUNCTION, FILE:LINE" is of the library itself. */
static bool in_raft(const char *line)
{
	return strncmp(line, "    in ", 7) == 0 && strstr(line, ", raft/") &&
	       !strstr(line, ", raft/test/");
}

const char *guard_place(const struct run *run, char *buf, size_t size)
{
	struct runner_slot *slot = raft_calloc(1, sizeof(*slot));
	char places[8], *text = NULL, *line;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	slot->nframes = run->frames_len;
	memcpy(slot->frames, run->frames, sizeof(run->frames));
	runner_trace_print(out, slot, places, sizeof(places));
	runner_trace_stop();
	fclose(out);
	line = strtok(text, "\n");
	while (line && !in_raft(line))
		line = strtok(NULL, "\n");
	snprintf(buf, size, "%s", line ? line + strlen("    in ") : "");
	free(text);
	free(slot);
	return buf;
}
