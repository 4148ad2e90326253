/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the runner. */
#ifndef RAFTTEST_RUNNER_INTERNAL_H
#define RAFTTEST_RUNNER_INTERNAL_H

#include "raft/test/runner_kit.h"

#define RUNNER_FRAMES 48

/* The report of a test's process to its parent, in shared memory. Unlike a pipe, this lets a crash
 * handler write without a system call. */
struct runner_slot {
	unsigned long long cookie; /* drawn anew for each test */
	unsigned long long done;   /* equals cookie once the body came to its end */
	enum runner_result result; /* the first thing that went wrong */
	bool reference;            /* see runner_blame_reference */
	bool flooded;              /* it printed more than it may */
	long long output_from;     /* see runner_forget_output */
	int line;
	char file[256];
	char msg[8192];
	char notes[49152]; /* see runner_notes */
	char warning[256]; /* see runner_warn */
	int nframes;       /* of the backtrace, innermost first */
	void *frames[RUNNER_FRAMES];
};

/* runner_child_run runs t in the calling process, which ends there. */
_Noreturn void runner_child_run(const struct runner_test *t, struct runner_slot *slot);

/* runner_inline_run runs t in the calling process and comes back. */
void runner_inline_run(const struct runner_test *t, struct runner_slot *slot);

/* runner_frames records where a signal has interrupted the process. context is the third argument
 * of the handler. It stores up to `most` return addresses, innermost first. Returns: how many. */
int runner_frames(void *context, void **frames, int most);

/* runner_trace_print prints the slot's backtrace, one indented line per frame
 * whose source is known and is not the runner's own, and writes their places,
 * "file:line file:line ...", into places. The innermost becomes the slot's file
 * and line, unless they are known already. */
void runner_trace_print(FILE *out, struct runner_slot *slot, char *places, size_t size);

/* runner_trace_stop ends the process that helps with that, if there is one. */
void runner_trace_stop(void);

/* RUNNER_DEADLINE_SIGNAL asks a test's process to record its backtrace and exit. */
#define RUNNER_DEADLINE_SIGNAL SIGXCPU

#endif
