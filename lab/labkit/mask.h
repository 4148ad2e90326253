/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The mask selects the blanks that run the student's text. The grader compiles raft.c with both
 * texts in each blank, and adds
 *
 *     const char *const lab_blank_ids[] = {"e1", ..., NULL};
 *     unsigned long long lab_students_blanks = 0;
 *
 * If bit i is set, the student's text of lab_blank_ids[i] runs. A plain raft.c has neither
 * variable. Its blanks have one text, and both phases run that text.
 */
#ifndef LAB_MASK_H
#define LAB_MASK_H

#include <stdbool.h>

/* lab_mask_students computes the mask from RAFTLAB_STUDENT, a comma-separated list of ids. An empty
 * list selects no blank, and an unset variable selects all. Returns: false if an id is unknown,
 * after printing an error to stderr. */
bool lab_mask_students(unsigned long long *mask);

/* lab_mask_swap sets the mask. Returns: the previous mask. */
unsigned long long lab_mask_swap(unsigned long long mask);

/* lab_mask_blanks returns the ids of the blanks, terminated by NULL. It returns NULL if the program
 * has only one text in each blank. */
const char *const *lab_mask_blanks(void);

/* lab_mask_intact reports whether the mask still has the value that the kit set. Code that changes
 * the mask could make the reference run in its place. */
bool lab_mask_intact(void);

#endif
