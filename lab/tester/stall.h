/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A test of a cluster may fail between two calls, because nothing has happened in time. The last call
 * is then any server's tick. The debugger and the variables need the server that the message names.
 */
#ifndef LAB_TESTER_STALL_H
#define LAB_TESTER_STALL_H

#include "lab/tester/verdict.h"

/* Returns: whether a run is explained by such a failure. */
bool stall_has_ended(const struct verdict *v);

/* Returns: the leader that a message in English names, or else its first server; or 0. */
int stall_server(const char *message);

/* stall_note_call notes the call that has just begun. Only runs for an explanation need it. */
void stall_note_call(void);

/* stall_find_call sets verdict->stall, if the message names a server or client that has run. */
void stall_find_call(void);

#endif
