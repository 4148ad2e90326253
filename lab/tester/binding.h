/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A language binding implements the student's C functions by calling a file in another language.
 * The tests stay the same. This header has the few things that the tester does differently then.
 */
#ifndef LAB_TESTER_BINDING_H
#define LAB_TESTER_BINDING_H

#include "lab/tester/tester.h"

/* A piece of C in the tester's messages, and the same in the other language. */
struct translation {
	const char *from, *to;
};

struct binding {
	const char *path;                       /* of the student's file */
	const struct translation *translations; /* applied in order; {0} ends the list */

	/* shorten prepares a part for --quick. Returns: the number of seeds to run. */
	unsigned long (*shorten)(const struct part *part);

	/* add_time runs after each test, and estimates the grader's time for it. The grader has
	 * seeds_factor times as many seeds, and runs_factor times as many runs. */
	void (*add_time)(const struct part *part, double seeds_factor, double runs_factor);

	/* warn_if_slow runs after the last test. It warns if a part may exceed the grader's time. */
	void (*warn_if_slow)(void);

	/* interrupt asks the interpreter to end the run as HANGS. It runs in a signal handler,
	 * once a second. The interpreter may use the first second to find the loop. */
	void (*interrupt)(void);
};

/* NULL: the student's file is C. A binding sets this before it calls main(). */
extern const struct binding *binding;

/* binding_path returns the path of the student's file, in any language. */
const char *binding_path(void);

/* binding_translate rewrites a text in a buffer of this size. Without a binding it does nothing. */
void binding_translate(char *text, size_t size);

#endif
