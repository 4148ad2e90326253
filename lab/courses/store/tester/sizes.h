/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The limits of store.h, and the sizes and durations that tests draw (lab/tester/scale.h).
 * README.md lists the largest ones.
 */
#ifndef STORE_SIZES_H
#define STORE_SIZES_H

#include "../store.h"
#include "lab/courses/figure2/tester/cluster.h"
#include "lab/tester/tester.h"

#define LONGEST_KEY "fifteen letters"
#define LONGEST_VALUE "forty-seven letters, and one byte for the end.."
#define ODD_VALUE " %d, \"x\";\ty:z|\n\\ "

_Static_assert(sizeof(LONGEST_KEY) == KEY_ROOM && sizeof(LONGEST_VALUE) == VALUE_ROOM, "no room");

/* Tests with a network use short keys and values with odd seeds, so that the first failure is easy
 * to read. With even seeds they use the longest ones. */
#define HAS_LONG_TEXTS (run_seed % 2 == 0)

/* Scenes with large counts take time, so only one seed has them. Without
 * Raft, a repeated run can find nothing new in them. */
#define HAS_LARGE_SCENES (run_seed == 1 && !(run_has_passed && clusters->is.without_raft))

/* Seeds share the cases of an enumeration: any 17 seeds in a row try all cases. The number is a
 * prime, so that each seed gets cases of all kinds. */
#define IS_SHARE_OF_SEED(number) ((unsigned long)(number) % 17 == run_seed % 17)

/* A snapshot or a move has at most MANY keys. So a function that takes quadratic time still returns
 * in time, also with sanitizers and in the web page. */
#define MANY 2100
#define VERY_MANY 10500
#define BEYOND_16_BITS 65536
#define LONG_ROW 70000 /* requests, changes or entries, one after the other */

/* Versions, nums and ids go up to here. The rest of an int leaves room to count on. */
#define MAX_NUMBER 2000000000

/* A count of so many seconds, in ticks, needs more than 16 bits. */
#define MAX_WAIT_SECONDS 660

/* any_count draws a number from 1 to `usual`. In a run with large scenes, it returns `most`. */
int any_count(int usual, int most);

/* round_after returns the next power of two or of ten, or else INT_MAX. A number that has too few
 * bits or digits fails there. */
int round_after(int number);

/* is_near_round tells whether a number is a round one, or next to one. */
bool is_near_round(int number);

/* any_number draws a version, a num or an id. Half of them are just below a round number. */
int any_number(void);

/* any_number_after draws a higher number. It often has the same last bits or digits. */
int any_number_after(int number);

/* any_wait draws a time of up to MAX_WAIT_SECONDS. A run with large scenes gets the longest. */
long any_wait(void);

#endif
