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
	bool outside;   /* it fails with the reference in all steps, too */
};

/* faulty_steps_find finds them. fails plays the run with the student's text in some steps, and the
 * reference's in the others, and tells whether a rule breaks. */
struct faulty_steps faulty_steps_find(bool (*fails)(void *arg, uint64_t students), void *arg);

#endif
