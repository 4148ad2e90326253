/* SPDX-License-Identifier: Apache-2.0 */
/* A verdict as one line in the student's editor. editor.sh finds its place. */
#ifndef LAB_TESTER_MARK_H
#define LAB_TESTER_MARK_H

#include "lab/tester/verdict.h"

#include <stdio.h>

/* mark_write adds fields to the file of explain_remember(): Severity, Cause, and Line, which may be
 * 0. If they are known, Inside is the function that went wrong, and Earlier tells what led to it.
 * Suspect is the likelier function of the two. With threads, Event is the server's last event. */
void mark_write(FILE *out, const struct verdict *v);

#endif
