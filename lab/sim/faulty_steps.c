/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A step is at fault if the run fails with the reference in all other steps. If there is no such
 * step, a step is at fault if the reference in that step alone repairs the run. Otherwise the
 * fewest steps that fail together are at fault.
 */
#include "lab/sim/faulty_steps.h"
#include "lab/labkit/mask.h"

#include <stddef.h>

/* all_steps has a bit for each step. It is 0 if the program lacks the reference. */
static uint64_t all_steps(void)
{
	const char *const *ids = lab_mask_blanks();
	uint64_t all = 0;

	for (int i = 0; ids && ids[i]; i++)
		all |= 1ULL << i;
	return all;
}

struct faulty_steps faulty_steps_find(bool (*fails)(void *arg, uint64_t students), void *arg)
{
	uint64_t all = all_steps();
	struct faulty_steps f = {0};

	/* If the run passes now, it depends on chance, and no step can be blamed. */
	if (!all || !fails(arg, all))
		return f;
	f.outside = fails(arg, 0);
	if (f.outside)
		return f;
	for (uint64_t step = 1; step & all; step <<= 1)
		f.steps |= fails(arg, step) ? step : 0;
	if (f.steps)
		return f;
	for (uint64_t step = 1; step & all; step <<= 1)
		f.steps |= fails(arg, all & ~step) ? 0 : step;
	if (f.steps)
		return f;
	f.steps = all;
	for (uint64_t step = 1; step & all; step <<= 1)
		f.steps &= fails(arg, f.steps & ~step) ? ~step : all;
	return f;
}
