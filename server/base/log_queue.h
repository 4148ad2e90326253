/* SPDX-License-Identifier: Apache-2.0 */
/* log_queue: up to a few megabytes of lines that wait for one output. Lines that don't fit are
 * dropped, and replaced by one line with their number. One thread at a time. */
#ifndef SERVER_BASE_LOG_QUEUE_H
#define SERVER_BASE_LOG_QUEUE_H

#include <stddef.h>
#include <stdint.h>

#include "server/base/log_line.h"

enum {
	LOG_QUEUE_BYTES = 4 << 20,
	LOG_QUEUE_RESERVED_BYTES = 64 << 10, /* of these, reserved for LOG_PANIC and above */
};

/* A zeroed queue is empty. */
struct log_queue {
	char *bytes; /* a ring of LOG_QUEUE_BYTES; NULL until there is a line */
	size_t begin, used;
	uint64_t dropped; /* lines dropped since the last report */
};

/* Lines that are being written. */
struct log_piece {
	enum log_level level; /* of the first, as is caller */
	char caller[LOG_CALLER_MAX];
	size_t len;
	char text[LOG_LINE_MAX];
};

/* log_queue_put copies a line to the end, or drops it. */
void log_queue_put(struct log_queue *q, enum log_level level, const char *caller, const char *text,
	size_t len);

/* log_queue_take removes the first line, and as many further whole lines as fit into `most` bytes.
 * Returns: false if the queue is empty. */
bool log_queue_take(struct log_queue *q, struct log_piece *p, size_t most);

void log_queue_free(struct log_queue *q);

#endif
