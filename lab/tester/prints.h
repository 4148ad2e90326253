/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The output of the student's code in a run that is repeated for an explanation. Each line gets its
 * time and its server. It goes to the verdict, to the timeline, and to the transcript (transcript.h).
 *
 * Other runs print to a file, of which only the end is read (play.h).
 */
#ifndef LAB_TESTER_PRINTS_H
#define LAB_TESTER_PRINTS_H

#include <stdbool.h>
#include <stddef.h>

#define PRINTS_KEPT_LINES 32
#define PRINTS_KEPT_LINE_BYTES 320

/* The last lines, for the screen. */
struct last_prints {
	unsigned long count; /* of all lines so far; line n is in lines[n % PRINTS_KEPT_LINES] */
	unsigned long before_case; /* so many belong to earlier cases. Invariant: at most `count` */
	char lines[PRINTS_KEPT_LINES][PRINTS_KEPT_LINE_BYTES];
};

struct prints {
	bool are_captured;
	struct last_prints at_end;
	struct last_prints at_rule; /* at the end of call number rule_call */
	unsigned long rule_call;    /* 0: nothing has come after a broken rule */
};

/* ---- In a run ---- */

extern bool prints_are_captured;

/* prints_capture makes all output of this process go to prints_add(). */
void prints_capture(void);
void prints_add(const char *bytes, size_t length);

/* prints_flush ends an incomplete line. Call it before another server or client runs. */
void prints_flush(void);

/* prints_begin_case keeps the lines so far off the screen. */
void prints_begin_case(void);

/* Returns: the running server or client, such as "server 2", until the next call. */
const char *prints_author(void);

/* ---- In its parent ---- */

struct verdict;

/* The lines up to the point that an explanation is about. */
struct shown_prints {
	char text[PRINTS_KEPT_LINES * PRINTS_KEPT_LINE_BYTES + 1];
	char omission[128]; /* counts the case's other lines, in parentheses; "": none */
};

/* Returns: at most `most` lines, until the next call. */
const struct shown_prints *prints_to_show(const struct verdict *v, int most);

#endif
