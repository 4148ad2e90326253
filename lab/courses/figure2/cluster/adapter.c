/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The given functions of figure2.h in a real server. This file and the student's file form a
 * library, which c_raft.py loads. A pointer to a command or a snapshot is only a number there.
 */
#include "../figure2.h"

#include <dlfcn.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>
#include <unwind.h>

#define FRAMES_MAX 64

_Static_assert(sizeof(void *) == 8, "make cluster needs a 64-bit system");

/* The callbacks of c_raft.py. */
struct host {
	void (*call)(const char *kind, int peer, const void *args);
	void (*save)(const struct persistent_state *state, int kept);
	void (*apply_command)(int index, const struct command *command);
	void (*apply_snapshot)(int index, const struct snapshot *snapshot);
	int (*random_between)(int low, int high);
};

/* c_raft.py uses these three. It sets the seconds before each call of the student's functions. */
void adapter_init(const struct host *callbacks, const struct persistent_state *state);
void adapter_report_stack(void);
volatile sig_atomic_t adapter_seconds_left;

static struct host host;
static struct persistent_state saved; /* Invariant: saved.log == saved_log. */
static struct entry *saved_log;
static size_t saved_cap;

/* ---- Crashes ---- */

/* report writes an event with one value: see events.py. It does not use the heap. */
static void report(const char *key, const char *value)
{
	char line[128];
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	int length = snprintf(line, sizeof(line), "@cluster-event [%ld.%09ld, \"%s\", \"%s\"]\n",
		now.tv_sec, now.tv_nsec, key, value);

	if (write(STDOUT_FILENO, line, (size_t)length) < 0)
		_exit(1);
}

/* report_frame reports a frame in this library as an offset, for addr2line. It does so at once,
 * because the unwinder may crash at the next frame of an overwritten stack. */
static _Unwind_Reason_Code report_frame(struct _Unwind_Context *context, void *counter)
{
	int *frames = counter;
	int is_interrupted;
	char *address = (char *)_Unwind_GetIPInfo(context, &is_interrupted);
	Dl_info library;
	Dl_info frame;

	if (address && !is_interrupted)
		address--; /* a return address may belong to the next line */
	dladdr(&host, &library);
	if (dladdr(address, &frame) && frame.dli_fbase == library.dli_fbase) {
		char offset[20];

		snprintf(offset, sizeof(offset), "%tx", address - (char *)library.dli_fbase);
		report("offset", offset);
	}
	(*frames)++;
	return *frames < FRAMES_MAX ? _URC_NO_REASON : _URC_END_OF_STACK;
}

void adapter_report_stack(void)
{
	int frames = 0;

	_Unwind_Backtrace(report_frame, &frames);
}

/* undo_bad_call returns from a call through a bad function pointer, which has no frame to unwind. */
static void undo_bad_call(const siginfo_t *info, ucontext_t *context)
{
#ifdef __x86_64__
	greg_t *registers = context->uc_mcontext.gregs;

	if (registers[REG_RIP] == (greg_t)info->si_addr) {
		registers[REG_RIP] = *(greg_t *)registers[REG_RSP] - 1;
		registers[REG_RSP] += (greg_t)sizeof(greg_t);
	}
#endif
}

static void on_signal(int number, siginfo_t *info, void *context)
{
	if (number == SIGALRM) {
		adapter_seconds_left--;
		if (adapter_seconds_left > 0)
			return;
		report("hangs", "");
	} else {
		report("crashes-in-c", sigabbrev_np(number));
	}
	if (number == SIGSEGV)
		undo_bad_call(info, context);
	adapter_report_stack();
	signal(number, SIG_DFL);
	raise(number);
}

static void catch_crashes(void)
{
	static const int signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT, SIGALRM};
	static char memory[1 << 17]; /* the handler's stack, for endless recursion */
	stack_t stack = {.ss_sp = memory, .ss_size = sizeof(memory)};
	struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK};

	sigfillset(&action.sa_mask); /* a crash in the handler ends the process */
	sigaltstack(&stack, NULL);
	for (size_t i = 0; i < sizeof(signals) / sizeof(*signals); i++)
		sigaction(signals[i], &action, NULL);
	atexit(adapter_report_stack); /* only the student's code calls exit() */
}

/* ---- The disk ---- */

static bool is_same(const struct entry *a, const struct entry *b)
{
	return a->term == b->term && a->command == b->command;
}

/* remember copies the state. Returns: the number of unchanged entries at the start of its log. */
static int remember(const struct persistent_state *state)
{
	int length = state->log_length;
	int common = length < saved.log_length ? length : saved.log_length;
	int kept = 0;

	while (kept < common && is_same(&state->log[kept], &saved_log[kept]))
		kept++;
	if (length > 0 && (size_t)length > saved_cap) {
		saved_cap = 2 * (size_t)length;
		saved_log = realloc(saved_log, saved_cap * sizeof(*saved_log));
		if (!saved_log)
			abort();
	}
	for (int i = kept; i < length; i++)
		saved_log[i] = state->log[i];
	saved = *state;
	saved.log = saved_log;
	return kept;
}

void persister_save(struct persister *persister, const struct persistent_state *state)
{
	int kept = remember(state);

	(void)persister;
	host.save(&saved, kept);
}

const struct persistent_state *persister_read(struct persister *persister)
{
	(void)persister;
	return &saved;
}

/* ---- The other functions ---- */

void adapter_init(const struct host *callbacks, const struct persistent_state *state)
{
	host = *callbacks;
	remember(state);
	catch_crashes();
	setvbuf(stdout, NULL, _IONBF, 0);
	/* With the same seed, servers that use rand() would choose the same timeouts. */
	srand((unsigned)getpid());
	srand48(getpid());
}

void call_request_vote(struct peers *peers, int peer, const struct request_vote_args *args)
{
	(void)peers;
	host.call("request_vote", peer, args);
}

void call_append_entries(struct peers *peers, int peer, const struct append_entries_args *args)
{
	(void)peers;
	host.call("append_entries", peer, args);
}

void call_install_snapshot(struct peers *peers, int peer, const struct install_snapshot_args *args)
{
	(void)peers;
	host.call("install_snapshot", peer, args);
}

void apply_command(struct apply_ch *apply_ch, int index, const struct command *command)
{
	(void)apply_ch;
	host.apply_command(index, command);
}

void apply_snapshot(struct apply_ch *apply_ch, int index, int term, const struct snapshot *snapshot)
{
	(void)apply_ch;
	(void)term;
	host.apply_snapshot(index, snapshot);
}

int random_between(int low, int high)
{
	return host.random_between(low, high);
}

void annotate_at(int line, const char *format, ...)
{
	va_list values;

	(void)line;
	va_start(values, format);
	vprintf(format, values);
	va_end(values);
	putchar('\n');
}
