/* SPDX-License-Identifier: Apache-2.0 */
/* log_output: the destinations of log lines. Each output has a queue and a writer thread. So a
 * stalled reader or disk blocks neither the threads that log nor the other outputs. Lines are
 * written whole and in order. */
#ifndef SERVER_BASE_LOG_OUTPUT_H
#define SERVER_BASE_LOG_OUTPUT_H

#include "server/base/log.h"

struct log_output;

/* log_output_stderr needs no opening. */
extern struct log_output *const log_output_stderr;

/* log_output_open opens an output by its name in --log-outputs.
 *
 * Requires:   no other thread logs yet.
 * Returns:    NULL, or the error, in a static buffer. */
const char *log_output_open(const char *name, struct log_output **o);

/* log_output_queue turns queueing on. Before that, log_output_put writes lines directly. Queued
 * lines are written when the process ends, also by exit() or by a signal for a fault in the
 * program. */
void log_output_queue(void);

/* log_output_put submits a line of len bytes that ends in a newline. caller is its file:number. After
 * a fatal line, it drops the lines below LOG_PANIC. Any thread. */
void log_output_put(struct log_output *o, enum log_level level, const char *caller,
	const char *text, size_t len);

/* log_output_flush waits until all lines are written, but skips stalled outputs. Any thread may
 * call it, and so may signal handlers. */
void log_output_flush(void);

#endif
