/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rand() of glibc, so that code that uses it has the same runs in a page as at the terminal.
 * Each number is the sum of two earlier ones.
 */
#include <stdint.h>
#include <stdlib.h>

enum { LONG = 31, SHORT = 3, WARM_UP = 10 * LONG };

static uint32_t last[LONG];
static int at;

int rand(void)
{
	last[at] += last[(at + LONG - SHORT) % LONG];
	at = (at + 1) % LONG;
	return (int)(last[(at + LONG - 1) % LONG] >> 1);
}

void srand(unsigned seed)
{
	int64_t number = seed ? (int32_t)seed : 1;

	for (int i = 0; i < LONG; i++) {
		last[i] = (uint32_t)number;
		number = 16807 * number % INT32_MAX;
		if (number < 0)
			number += INT32_MAX;
	}
	at = SHORT;
	for (int i = 0; i < WARM_UP; i++)
		rand();
}

long random(void)
{
	return rand();
}

void srandom(unsigned seed)
{
	srand(seed);
}
