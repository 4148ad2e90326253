/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A verdict as one line in the student's editor. lab/student/whole_file/marks.py turns a function
 * into its line.
 *
 * No mark is better than one on innocent code. So a mark needs one of these observations:
 *
 *   - The code has crashed or hangs there, or a thread misuses memory or a mutex there.
 *   - The function has broken a rule, and the course knows of no earlier call that could have
 *     caused that: is_late_effect() of struct course.
 *   - The check names the function: verdict_blame(), or running_judged.
 *
 * Any other failure is a note on the whole file, in its first line. That includes a thread that waits
 * in vain: the mistake is usually in the function that should send the signal.
 */
#ifndef LAB_TESTER_MARK_H
#define LAB_TESTER_MARK_H

#include "lab/tester/verdict.h"

#include <stdio.h>

#define MARK_WHOLE_FILE 1 /* an editor needs a line for each mark */

/* mark_function replaces the mark of a point. NULL stands for the whole file. */
void mark_function(struct run_point *point, const char *function);

/* mark_write adds fields to the file of explain_remember(): Severity, Cause, and either Line, or
 * the function Inside. A line that Cause names is better than that function. If it is known, Earlier
 * tells what has led to the failure. */
void mark_write(FILE *out, const struct verdict *v);

/* mark_print_memory_error prints the mark of a sanitizer's warning, if an editor runs the check. */
void mark_print_memory_error(const struct verdict *v);

#endif
