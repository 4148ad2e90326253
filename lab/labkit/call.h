/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Calls are the events of tests that were not written for the kit. If the student writes whole
 * functions, the grader begins each function with
 *
 *	int call __attribute__((cleanup(lab_call_end))) = lab_call_begin(r, "raft_step", m);
 *
 * Each call that the test makes is one event. Nested calls are part of that event.
 */
#ifndef LAB_CALL_H
#define LAB_CALL_H

#include "raft/raft_internal.h"

/* lab_call_begin reports that a function of node r is called. m is its message argument, or NULL.
 * Returns: whether the call is an event; pass this to lab_call_end(). */
int lab_call_begin(struct raft *r, const char *function, const struct raft_message *m);
void lab_call_end(const int *event);

/* A student's raft_new is one event, whichever functions it calls. bit is its place in the mask. If
 * lab_call_creating returns true, create the node, and pass it through lab_call_created. */
bool lab_call_creating(int bit);
struct raft *lab_call_created(struct raft *r);

/* lab_call_forget resets this module at the beginning of a phase. */
void lab_call_forget(void);

/* After lab_call_ignore, no call is an event. It is for clusters that have their own judge. */
void lab_call_ignore(void);

/* lab_call_is_compared reports whether a test of the kit runs, and does not ignore calls. */
bool lab_call_is_compared(void);

#endif
