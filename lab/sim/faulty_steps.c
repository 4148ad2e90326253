/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who fails with the reference in all other steps is at fault. If nobody does, but the run goes
 * well with the reference in one step, it is that one; else the fewest steps that fail together.
 */
#include "lab/sim/faulty_steps.h"
#include "lab/labkit/mask.h"

#include <stddef.h>

/* all_steps has a bit for each; 0: the program has one text in each. */
static uint64_t all_steps(void)
{
	const char *const *ids = lab_mask_blanks();
	uint64_t all = 0;

	for (int i = 0; ids && ids[i]; i++)
		all |= 1ULL << i;
	return all;
}

struct at_fault find_at_fault(bool (*fails)(void *arg, uint64_t students), void *arg)
{
	uint64_t all = all_steps();
	struct at_fault f = {0};

	/* If it goes well now, it depends on chance: nothing can be said. */
	if (!all || !fails(arg, all))
		return f;
	f.outside = fails(arg, 0);
	if (f.outside)
		return f;
	for (uint64_t step = 1; step & all; step <<= 1)
		f.steps |= fails(arg, step) ? step : 0;
	if (f.steps)
		return f;
	f.together = true;
	for (uint64_t step = 1; step & all; step <<= 1)
		f.steps |= fails(arg, all & ~step) ? 0 : step;
	if (f.steps)
		return f;
	f.steps = all;
	for (uint64_t step = 1; step & all; step <<= 1)
		f.steps &= fails(arg, f.steps & ~step) ? ~step : all;
	return f;
}
