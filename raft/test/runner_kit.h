/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Test kits: extensions of the runner for a family of tests. A kit may confine the process of a
 * test, run the body in its own way (or more than once), and leave notes for the reader of the
 * report. lab/labkit is one.
 */
#ifndef RAFTTEST_RUNNER_KIT_H
#define RAFTTEST_RUNNER_KIT_H

#include "raft/test/runner.h"

/* How a test ended. The comment of runner_run() explains each result. */
enum runner_result {
	RUNNER_NONE, /* nothing is known yet */
	RUNNER_PASS,
	RUNNER_FAIL,
	RUNNER_TIMEOUT,
	RUNNER_CRASH,
	RUNNER_PANIC,
	RUNNER_EXIT,
	RUNNER_LEAK,
	RUNNER_MEMORY,
	RUNNER_FORBIDDEN,
	RUNNER_REFERENCE,
};

/* Each member may be NULL, or 0. */
struct runner_kit {
	/* Processor time that a test may take, in seconds; five times as much in a
	 * sanitized program. 0: no limit. */
	double cpu_seconds;

	/* check is called once, before the first test. It prints errors in the kit's settings on
	 * stderr. If it returns false, the runner exits with status 2. */
	bool (*check)(void);

	/* confine is called in the process of a test, after the runner has set its signal handlers.
	 * It is not called if the test has no process of its own (--no-fork, a debugger). */
	void (*confine)(void);

	/* run calls the body. Nothing that runs at exit, like a leak checker, is
	 * called after it. */
	void (*run)(void (*body)(void));

	/* last_words is called once when the test is about to fail. It may run in a signal handler,
	 * on a small stack, with a corrupt heap. So it may only read memory and write notes. */
	void (*last_words)(enum runner_result result, const char *msg);

	/* syscall_name names a system call for RUNNER_FORBIDDEN; NULL: unknown. */
	const char *(*syscall_name)(int nr);
};

/* runner_notes returns the buffer for the current test's notes: a string of less than *size bytes,
 * in memory that outlives the process of the test. */
char *runner_notes(size_t *size);

/* runner_blame_reference(true) makes any failure from now on the test's own fault, with the result
 * "reference". false ends that. */
void runner_blame_reference(bool on);

/* runner_forget_output hides the test's output so far. */
void runner_forget_output(void);

/* runner_warn prints a line on the runner's stderr. The same line is printed only once per run. */
void runner_warn(const char *line);

#endif
