/* SPDX-License-Identifier: Apache-2.0 */
/*
 * On Linux, qsort() and srand() work without their header, and qsort() takes a comparison that
 * returns 64 bits. In WebAssembly, a call with the wrong type traps. like_gcc.js compiles such a
 * file again, with this header.
 */
#ifndef LAB_SITE_LENIENT_H
#define LAB_SITE_LENIENT_H

#include <stdlib.h>

/* qsort_wide is qsort() for a comparison that returns a long long. */
void qsort_wide(void *base, size_t n, size_t size, int (*compare)(const void *, const void *));

#define qsort(base, n, size, compare)                                                              \
	(sizeof((compare)(0, 0)) > sizeof(int) ? qsort_wide : qsort)(base, n, size, compare)

#endif
