/* SPDX-License-Identifier: Apache-2.0 */
#include "sizes.h"

#include "lab/courses/figure2/tester/checks.h"

#include <limits.h>

int any_count(int usual, int most)
{
	return HAS_LARGE_SCENES ? scale_cut(SCALE_SIZE, most) : any_size(usual);
}

static int power_after(int base, int number)
{
	long long power = 1;

	while (power <= number)
		power *= base;
	return power < INT_MAX ? (int)power : INT_MAX;
}

int round_after(int number)
{
	int of_two = power_after(2, number), of_ten = power_after(10, number);

	return of_two < of_ten ? of_two : of_ten;
}

bool is_near_round(int number)
{
	return round_after(number - 2) <= number + 1;
}

int any_number(void)
{
	int number = any_size(MAX_NUMBER);
	int below_round = round_after(number / 2) - 1 - any(4);

	return any(2) && below_round > 0 ? below_round : number;
}

int any_number_after(int number)
{
	int max_gap = (MAX_NUMBER - number) / 4;
	int gap = any_size(max_gap > 1 ? max_gap : 1);

	return number + (any(2) ? gap : round_after(gap / 2));
}

long any_wait(void)
{
	if (HAS_LARGE_SCENES)
		return scale_cut(SCALE_SECONDS, MAX_WAIT_SECONDS) * SECOND;
	return any_duration(MAX_WAIT_SECONDS);
}
