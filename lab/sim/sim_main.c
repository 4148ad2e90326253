/* SPDX-License-Identifier: Apache-2.0 */
/*
 * build/sim plays runs of simulated clusters (random, searched, or from a schedule), and explains
 * their failures.
 */
#include "lab/labkit/mask.h"
#include "lab/sim/modes.h"

int main(int argc, char **argv)
{
	struct args a;

	(void)argc;
	lab_mask_swap(~0ULL); /* the student's text in the blanks, not the reference */
	args_parse(&a, argv);
	switch (a.mode) {
	case ARGS_HELP:
		args_usage(&a);
		return 0;
	case ARGS_SEARCH:
		return mode_search(&a);
	case ARGS_MANY:
		return mode_many(&a);
	default:
		return mode_one(&a);
	}
}
