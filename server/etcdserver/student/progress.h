/* SPDX-License-Identifier: Apache-2.0 */
/* progress: tells a student about the node's elections and writes, and how far they came if they
 * stop (terminal.h). Each line comes from raft's state. Raft's own log is no source: it says "became
 * candidate" even if that blank is empty. A failure names no step, because several steps can cause
 * each symptom. Raft thread only. */
#ifndef SERVER_ETCDSERVER_STUDENT_PROGRESS_H
#define SERVER_ETCDSERVER_STUDENT_PROGRESS_H

#include "raft/raft.h"

struct etcdserver;

/* student_begin comes before the other calls. */
void student_begin(struct etcdserver *s);

/* student_observe reports what has changed. Call it before raft's messages are sent. */
void student_observe(struct etcdserver *s);

/* student_refused notes that the store has refused an entry's request. Unlike the other functions,
 * it is for the apply thread. error is a static text. */
void student_refused(raft_index index, const char *error);

/* student_applied reports the requests of clients among these entries. */
void student_applied(const struct raft_entries *entries);

/* student_not_saved notes that the WAL has refused entries. */
void student_not_saved(void);

/* student_timed_out notes that a request has timed out. The next student_observe explains it. */
void student_timed_out(void);

/* student_tick counts time in ticks, so that a pause in gdb does not count. */
void student_tick(struct etcdserver *s);

#endif
