/* SPDX-License-Identifier: Apache-2.0 */
/* blanks: the blanks of raft/raft.c that were still empty when this program was built. The server
 * starts with empty blanks, but then can't make progress, and the log should explain why. */
#ifndef SERVER_ETCDSERVER_BLANKS_H
#define SERVER_ETCDSERVER_BLANKS_H

#include <stdbool.h>

/* blanks_hint returns a sentence for the log that names the empty blanks. If no blank is empty, it
 * returns `otherwise`. Any thread. */
const char *blanks_hint(const char *otherwise);

/* blanks_of_student reports whether raft/raft.c is a student's, and so may be wrong. Any thread. */
bool blanks_of_student(void);

/* blanks_that_handle names the steps that run for a message such as "MsgVote". If the course's
 * steps.tsv lists none, it returns a general phrase. Any thread. */
const char *blanks_that_handle(const char *message);

struct blanks_handler {
	const char *message; /* NULL ends the table */
	const char *steps;
};

/* The build defines these for blanks.c, with lab/grader/tree_blanks.py. */
extern const bool blanks_student;
extern const char blanks_empty[]; /* "Election Step1, Election Step2", or "" */
extern const struct blanks_handler blanks_handlers[];

#endif
