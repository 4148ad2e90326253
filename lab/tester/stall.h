/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A stall is a failure in which something has not happened in time. The tester can't see why, because
 * a server's memory is hidden. So the message says only what the test has seen, the screen adds the
 * fields of the server that the test has waited for, and the editor marks no function by default.
 *
 * A test of a cluster finds a stall between two calls, like some other failures. The last call is
 * then any server's tick. So the test selects the server for the debugger and the fields.
 */
#ifndef LAB_TESTER_STALL_H
#define LAB_TESTER_STALL_H

#include "lab/tester/verdict.h"

/* stall_fail ends the test with a stall. The texts are formats, as in fail().
 *
 * Requires: the observation proves that `rule` is broken. Otherwise `rule` is NULL. */
_Noreturn void stall_fail(const struct rule *rule, const char *en, const char *zh, ...)
	__attribute__((format(printf, 2, 4), format(printf, 3, 4)));

/* stall_select names the server that the following failure is about. */
void stall_select(int group, int server);

/* Returns: that server; or 0. */
int stall_server(void);

/* Returns: whether a run is explained by a failure between two calls. */
bool stall_has_ended(const struct verdict *v);

/* stall_note_call notes the call that has just begun. Only runs for an explanation need it. */
void stall_note_call(void);

/* stall_debug_own_call makes the debugger stop at the last call of the course's own file. It is for
 * a point whose function belongs to course.file_below. */
void stall_debug_own_call(struct run_point *point);

/* stall_find_call sets verdict->stall, if the selected server has run. */
void stall_find_call(void);

#endif
