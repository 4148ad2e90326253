/* SPDX-License-Identifier: Apache-2.0 */
/* The interface between mutator_main.c and the file of mutants that mutator.py writes. */
#ifndef LAB_QUALITY_MUTATOR_H
#define LAB_QUALITY_MUTATOR_H

#include <stdbool.h>

struct mutant {
	int function; /* the number of the function that it replaces; -1: none */
	void (*code)(void);
};

extern const struct mutant mutants[];
extern const int mutant_functions; /* the number of functions in the solution */

extern struct mutant mutant_chosen;
extern bool *mutant_reached; /* for each function: whether the run has called it */

/* mutant_loops counts a round of a loop, and ends the run if the loop is endless. Returns: false. */
bool mutant_loops(void);

#endif
