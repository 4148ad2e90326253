/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The command line of a tester: build/COURSE --help
 */
#ifndef LAB_TESTER_OPTIONS_H
#define LAB_TESTER_OPTIONS_H

#include "lab/tester/tester.h"

/* A test can pass with one seed by luck. */
#define SEEDS 20

struct tester_options {
	const char *program;
	const char *sanitized; /* the same program with sanitizers; NULL: none */
	const char *remember;  /* the file for explain_remember(); NULL: none */
	const char *slips;     /* the file with the slips of earlier parts; or NULL */
	unsigned long first, last;
	int jobs;
	unsigned long debug; /* the call to stop at; 0: none */
	int limit[SCALES];   /* see scale_limit */
	bool table, points, fields, memory, quick, brief, verbose;
	bool has_seeds; /* the command line says how many seeds to run */
	char **wanted;  /* names of parts and tests; none: all */
	int n_wanted;
};

extern struct tester_options options;

/* options_read ends the program after --help, --list, or a wrong argument. */
void options_read(int argc, char **argv);

/* options_refuse ends the program, because the argument `what` is wrong. */
_Noreturn void options_refuse(const char *reason, const char *what);

/* options_want reports whether the command line asks for a test. A student's run has an optional
 * part only if it names the part or the test. */
bool options_want(const struct part *part, const struct test *test);

/* options_apply prepares the next test of a part. */
void options_apply(const struct part *part);

/* options_first_seed returns the seed with which the tests of a part begin. */
unsigned long options_first_seed(const struct part *part);

/* options_are_graders reports whether the tests run with the grader's seeds and cases. */
bool options_are_graders(void);

/* Returns: the title in the student's languages. It is valid until the next call. */
const char *test_title(const struct test *test);

#endif
