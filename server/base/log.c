/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/base/log_line.h"
#include "server/base/log_output.h"

enum { OUTPUTS_MAX = 8 };

_Atomic enum log_level log_threshold = LOG_INFO;
bool (*log_omits)(enum log_level level, const struct log_field *fields);
static struct log_output *outputs[OUTPUTS_MAX];
static int outputs_len; /* 0: stderr */

const char *log_setup(enum log_level level, const char *list)
{
	struct log_output *opened[OUTPUTS_MAX];
	char *copy = xstrdup(list), *save = NULL;
	const char *error = NULL;
	int n = 0;

	log_output_flush();
	log_threshold = level;
	for (char *name = strtok_r(copy, ",", &save); name && !error;
		name = strtok_r(NULL, ",", &save))
		error = n == OUTPUTS_MAX ? "--log-outputs names too many outputs"
					 : log_output_open(name, &opened[n++]);
	free(copy);
	if (error)
		return error;
	if (n > 0)
		memcpy(outputs, opened, (size_t)n * sizeof *opened);
	outputs_len = n > 0 ? n : outputs_len;
	log_output_queue();
	return NULL;
}

void log_emit(enum log_level level, const char *file, int line, const char *msg,
	const struct log_field *fields)
{
	char caller[LOG_CALLER_MAX];
	struct strbuf text = {0};
	int saved_errno = errno;

	if (log_omits && log_omits(level, fields))
		return;
	log_line_make(&text, caller, level, file, line, msg, fields);
	for (int i = 0; i < outputs_len; i++)
		log_output_put(outputs[i], level, caller, text.data, text.len);
	if (outputs_len == 0)
		log_output_put(log_output_stderr, level, caller, text.data, text.len);
	strbuf_free(&text);
	errno = saved_errno;
}

/* What assert() calls in glibc. Its own would write to stderr past the lines that wait for it, and
 * wait for a reader who stands still; a failed assertion is to end the process at once. */
_Noreturn void __assert_fail(
	const char *assertion, const char *file, unsigned line, const char *function)
{
	char caller[LOG_CALLER_MAX], *msg = xasprintf("Assertion `%s' failed.", assertion);
	const struct log_field fields[] = {LOG_STR("function", function), {0}};
	struct strbuf text = {0};
	bool told = outputs_len == 0;

	log_emit(LOG_PANIC, file, (int)line, msg, fields);
	for (int i = 0; i < outputs_len; i++)
		told = told || outputs[i] == log_output_stderr;
	if (!told) {
		log_line_make(&text, caller, LOG_PANIC, file, (int)line, msg, fields);
		log_output_put(log_output_stderr, LOG_PANIC, caller, text.data, text.len);
	}
	abort();
}

void log_flush(void)
{
	log_output_flush();
}

_Noreturn void log_exit(void)
{
	log_output_flush();
	/* Threads may be at work: no destructors, only out. */
	_exit(1);
}
