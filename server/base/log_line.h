/* SPDX-License-Identifier: Apache-2.0 */
/* log_line: the text of one log line. */
#ifndef SERVER_BASE_LOG_LINE_H
#define SERVER_BASE_LOG_LINE_H

#include "server/base/log.h"
#include "server/base/util.h"

enum {
	LOG_LINE_MAX = 8192, /* with its newline; anything beyond this is left out */
	LOG_CALLER_MAX = 80, /* with its NUL */
};

/* LOG_CONSOLE is zap's layout for people: the time, the level, the caller, the message, and the
 * fields as JSON, with tabs between them. Set log_format before other threads log. */
enum log_format { LOG_JSON, LOG_CONSOLE };
extern enum log_format log_format;

/* log_line_make appends one line with its newline to text, and writes its file:number to caller.
 * The other arguments are those of log_emit. */
void log_line_make(struct strbuf *text, char caller[LOG_CALLER_MAX], enum log_level level,
	const char *file, int line, const char *msg, const struct log_field *fields);

/* log_line_printable appends text for a terminal, with JSON's escapes for control characters and
 * invalid UTF-8. */
void log_line_printable(struct strbuf *t, const char *s, size_t len);

#endif
