/* SPDX-License-Identifier: Apache-2.0 */
/* mixed.py puts these two calls around the student's functions that tolerance.c is about. */
#ifndef LAB_COURSES_FUNCTIONS_TOLERANCE_H
#define LAB_COURSES_FUNCTIONS_TOLERANCE_H

struct raft;
struct raft_message;

struct tolerance {
	struct raft *r;
	unsigned msgs, responses;           /* the lengths of the outbox before the call */
	unsigned long long index, log_term; /* of the MsgApp that is handled */
};

/* append is the MsgApp that the function handles, or NULL. */
struct tolerance tolerance_begin(struct raft *r, const struct raft_message *append);
void tolerance_end(const struct tolerance *t);

#endif
