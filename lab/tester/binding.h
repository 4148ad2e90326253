/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A binding implements the student's C functions by calling a file in another form: one in another
 * language, or one with threads. The tests stay the same. This header has the few things that the
 * tester does differently then.
 */
#ifndef LAB_TESTER_BINDING_H
#define LAB_TESTER_BINDING_H

#include "lab/tester/tester.h"

/* A piece of C in the tester's messages, and the same in the other form. */
struct translation {
	const char *from, *to;
};

struct binding {
	const char *path;                       /* of the student's file */
	const struct translation *translations; /* applied in order; {0} ends the list */

	/* shorten prepares a part for --quick. Returns: the number of seeds to run. */
	unsigned long (*shorten)(const struct part *part);

	/* Only an interpreter has the next four functions. */

	/* add_time runs after each test, and estimates the grader's time for it. The grader has
	 * seeds_factor times as many seeds, and runs_factor times as many runs. */
	void (*add_time)(const struct part *part, double seeds_factor, double runs_factor);

	/* warn_if_slow runs after the last test. It warns if a part may exceed the grader's time. */
	void (*warn_if_slow)(void);

	/* interrupt asks the interpreter to end the run as HANGS. It runs in a signal handler,
	 * once a second. The interpreter may use the first second to find the loop. */
	void (*interrupt)(void);

	/* describe_variables fills in verdict->variables, at the point transcript_watched. */
	void (*describe_variables)(void);

	/* Only a binding for threads has the rest. It numbers the steps of a run for --debug, and
	 * calls running_note_step(). */
	const char *debugger;              /* the words before a command with --debug */
	const struct translation *chinese; /* applied last, if the student reads Chinese */
	void (*on_rule)(void);             /* may add to the rule that was just noted */
	void (*on_failure)(void);          /* may add to the verdict */
	void (*say_limits)(void);          /* after a pass, names the checks that could not look */
	void (*on_fault)(const void *address); /* may explain a SIGSEGV, and end the run */

	/* on_run is called in the parent, for each run that counts (ahead.h). */
	void (*on_run)(const struct verdict *v);
};

/* NULL: the tests call the student's file directly. A binding sets this before main() runs. */
extern const struct binding *binding;

static inline bool binding_is_interpreter(void)
{
	return binding && binding->interrupt;
}

static inline bool binding_has_threads(void)
{
	return binding && binding->debugger;
}

/* Returns: whether this run ends in a file with threads. Otherwise the course's own file has none,
 * but its file_below may have. */
bool binding_ends_in_threads(const struct verdict *v);

/* binding_path returns the path of the student's file, in any language. */
const char *binding_path(void);

/* binding_translate rewrites a text in a buffer of this size. Without a binding it does nothing. */
void binding_translate(char *text, size_t size);

#endif
