/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The steps of the lab that cause a failure. They are found by playing the run with the reference's
 * text in some steps.
 */
#ifndef LAB_SIM_FAULTY_STEPS_H
#define LAB_SIM_FAULTY_STEPS_H

#include <stdbool.h>
#include <stdint.h>

/* Steps are bits as in lab/labkit/mask.h. */
struct faulty_steps {
	uint64_t steps; /* 0: none is known to be at fault */
	bool outside;   /* the run also fails with the reference in all steps */
};

/* faulty_steps_find finds the faulty steps. fails plays the run with the student's text in the
 * steps `students` and the reference in the others, and tells whether a promise is broken. */
struct faulty_steps faulty_steps_find(bool (*fails)(void *arg, uint64_t students), void *arg);

#endif
