/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The limits of store.h, and counts beyond any array of a size that a student would choose.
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

/* Scenes with large counts take time and use no random numbers, so only one seed has them. Without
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

#endif
