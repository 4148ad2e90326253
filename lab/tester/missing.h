/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Placeholders for functions that a student's file does not have yet. The linker uses a placeholder
 * only if the file lacks that function. So a student can add one function at a time.
 */
#include "lab/tester/verdict.h"

#pragma GCC diagnostic ignored "-Wunused-parameter"

/* MISSING_FUNCTION defines a placeholder that ends the test when it is called. */
#define MISSING_FUNCTION(file, type, name, ...)                                                    \
	__attribute__((weak)) type name(__VA_ARGS__)                                               \
	{                                                                                          \
		verdict_missing(file, #name);                                                      \
	}

/* SPARE_FUNCTION defines an empty placeholder. Leaving it empty only wastes memory or time. */
#define SPARE_FUNCTION(name, ...)                                                                  \
	__attribute__((weak)) void name(__VA_ARGS__) {}
