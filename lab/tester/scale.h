/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sizes and durations that the seed draws on a logarithmic scale.
 *
 * A mistake can hide behind any constant of a test: it may need a thousand entries, or a fault of a
 * minute. So a test draws such numbers here. If the run fails, the tester repeats it with limits on
 * the numbers, and reports the lowest limits with which it still fails.
 */
#ifndef LAB_TESTER_SCALE_H
#define LAB_TESTER_SCALE_H

enum scale { SCALE_SIZE, SCALE_SECONDS, SCALES };

/* Larger draws are cut to these limits; 0: no limit. A run inherits them when it begins. */
extern int scale_limit[SCALES];

/* any_size returns a number from 1 to `most`. One draw in four is in the upper half. In the others,
 * each power of two is equally likely. */
int any_size(int most);

/* any_duration draws seconds in the same way. Returns: the time, for pass_time().
 * Requires: the whole run takes less than 2,147 seconds. In a web page, a long has 32 bits. */
long any_duration(int most_seconds);

/* scale_cut applies the limit to a number that the test has chosen itself. */
int scale_cut(enum scale scale, int number);

/* scale_forget begins an independent case. A failure does not name the numbers drawn before. */
void scale_forget(void);

struct play;

/* scale_shrink replaces a failed run with the smallest one that it can find for the same seed. It
 * leaves that run's limits in scale_limit. */
void scale_shrink(struct play *play);

/* scale_describe adds to the message of a failed run how large the run has to be. */
void scale_describe(struct play *play);

struct verdict;

/* Returns: whether scale_describe() names the least number of this scale that fails. */
bool scale_is_named(const struct verdict *v, enum scale scale);

#endif
