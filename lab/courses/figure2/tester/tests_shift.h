/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The enumerated cases are small. A shift turns one into a large case of the same shape: terms are
 * high and have gaps, all logs begin with a common prefix, and an entry becomes a run of entries.
 * Terms and indexes keep their order, so the same rules apply.
 */
#ifndef FIGURE2_TESTS_SHIFT_H
#define FIGURE2_TESTS_SHIFT_H

#include "tests_log.h"

/* The small cases. */
#define ENTRIES 3     /* in the longest log */
#define PREFIX_TERM 1 /* only a shifted log has entries of this term */
#define FIRST_TERM 2  /* of an entry */
#define LAST_TERM 4

struct shift {
	int term[LAST_TERM + 1]; /* from each term to the next: this many are skipped */
	int run[ENTRIES + 2];    /* this many entries are added at each index; 0 is the prefix */
	int ticks;               /* server 1 stays in its role for so long: case_wait() */
};

/* The shift of the current case. If it is all zero, it changes nothing. */
extern struct shift shift;

/* Each of these draws one part of the shift. */
void shift_draw_terms(void);
void shift_draw_runs(void);
void shift_draw_ticks(void);

/* shift_shorten_runs prepares a case in which a leader repairs a log. A right leader may go back by
 * one entry per call, which takes quadratic time. */
void shift_shorten_runs(void);

/* These functions translate from the small case. */
int shift_term(int term);
int shift_index(int index);
struct log shift_log(const struct log *log);

#endif
