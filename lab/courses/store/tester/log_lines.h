/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Adds the requests and the replies to the file with the whole run (lab/tester/transcript.h).
 * These functions do nothing in a run without that file.
 */
#ifndef STORE_LOG_LINES_H
#define STORE_LOG_LINES_H

#include "../store.h"

/* Returns: whether this run writes that file. A caller can save the time for its texts. */
bool log_is_wanted(void);

/* log_arguments describes the arguments of the next call of the student's code. log_enter adds
 * them to that call's line. */
void log_arguments(const char *format, ...) __attribute__((format(printf, 1, 2)));
void log_enter(void);

/* log_effect adds a line below the running call. */
void log_effect(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* log_execution adds a request that a machine has just executed. */
void log_execution(const struct request *request, const struct reply *reply, bool has_shards);

/* These are request_text() and reply_text(), with a key's shard, a move's data, or the step that a
 * GET carries. The next call of the same function overwrites the result. */
const char *full_request_text(const struct request *request, bool has_shards);
const char *full_reply_text(const struct request *request, const struct reply *reply);

#endif
