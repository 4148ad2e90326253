/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The largest sizes in any test. The README promises them to students.
 */
#ifndef FIGURE2_SIZES_H
#define FIGURE2_SIZES_H

#define LONGEST_LOG 8000
#define LONGEST_FAULT_SECONDS 600

static inline int min(int a, int b)
{
	return a < b ? a : b;
}

static inline int max(int a, int b)
{
	return a > b ? a : b;
}

#endif
