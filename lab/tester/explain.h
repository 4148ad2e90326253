/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints the result of one run for the student. `path` is the file of the run's timeline.
 */
#ifndef LAB_TESTER_EXPLAIN_H
#define LAB_TESTER_EXPLAIN_H

#include "lab/tester/play.h"

/* Returns: the command that repeats a run. It is valid until the next call. */
const char *explain_command(const struct play *play);

/* explain_remember stores a run for the verbs hint, gdb and timeline of raftLab_test.sh. */
void explain_remember(const struct play *play, const char *path);

/* explain_pass prints MIT's five numbers. The first run with any output also shows that. */
void explain_pass(const struct play *play);

/* explain_warning names the rule that a passed run broke. Only the first warning has details. */
void explain_warning(const struct play *play, const char *path);

/* explain_failure shows at most `most` lines each of the traceback, the events and the output. */
void explain_failure(const struct play *play, const char *path, int most);

/* Returns: the rows of a terminal that explain_failure() would fill. */
int explain_rows(const struct play *play, const char *path, int most);

/* explain_within explains a failure, and shows as many of those lines as fit into the rows. */
void explain_within(const struct play *play, const char *path, int rows);

#endif
