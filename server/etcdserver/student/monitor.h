/* SPDX-License-Identifier: Apache-2.0 */
/* monitor: notices what the raft thread can't report itself: a crash, an endless loop, and a pause
 * of the whole process by gdb or Ctrl-Z. Only for a student's terminal (terminal.h). */
#ifndef SERVER_ETCDSERVER_STUDENT_MONITOR_H
#define SERVER_ETCDSERVER_STUDENT_MONITOR_H

#include <stdint.h>

/* monitor_start installs signal handlers, and starts a thread that runs until the process ends.
 * Requires: terminal_greet has run, and the signals for the main thread are blocked. */
void monitor_start(void);

/* monitor_raft_thread gives the raft thread a signal stack, for the report of an endless recursion. */
void monitor_raft_thread(void);

/* The student's code runs between monitor_enter and monitor_leave. Calls don't nest or overlap. */
void monitor_enter(void);
void monitor_leave(void);

/* monitor_set_stage says how far the node has come. `line` is a literal that ends in a newline. */
void monitor_set_stage(const char *line);

/* monitor_was_paused reports whether a pause has ended in the last within_ns. Any thread. */
bool monitor_was_paused(uint64_t within_ns);

#endif
