/* SPDX-License-Identifier: Apache-2.0 */
/* log: structured log lines, one JSON object each, in the form of etcd's (zap):
 *
 *	{"level":"info","ts":"2026-01-31T12:00:00.000Z","caller":"server/main.c:10",
 *	 "msg":"ready to serve client requests","address":"127.0.0.1:2379"}
 *
 * A thread that logs never waits for the reader of the log (log_output.h). Arguments are evaluated
 * only when the level is on. */
#ifndef SERVER_BASE_LOG_H
#define SERVER_BASE_LOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum log_level { LOG_DEBUG, LOG_INFO, LOG_WARN, LOG_ERROR, LOG_PANIC, LOG_FATAL };

/* log_field is one key and its value; made by the LOG_... macros below. */
struct log_field {
	const char *key;
	enum {
		LOG_FIELD_STR,
		LOG_FIELD_I64,
		LOG_FIELD_U64,
		LOG_FIELD_HEX,
		LOG_FIELD_BOOL,
		LOG_FIELD_DURATION,
		LOG_FIELD_SIZE,
		LOG_FIELD_LIST
	} kind;
	const char *str;
	uint64_t num;
	const char *const *list;
};

#define LOG_STR(k, v) ((struct log_field){.key = (k), .kind = LOG_FIELD_STR, .str = (v)})
#define LOG_I64(k, v)                                                                              \
	((struct log_field){.key = (k), .kind = LOG_FIELD_I64, .num = (uint64_t)(int64_t)(v)})
#define LOG_U64(k, v) ((struct log_field){.key = (k), .kind = LOG_FIELD_U64, .num = (v)})
/* ids are shown in hexadecimal, as a string, as etcd does */
#define LOG_ID(k, v) ((struct log_field){.key = (k), .kind = LOG_FIELD_HEX, .num = (v)})
#define LOG_BOOL(k, v) ((struct log_field){.key = (k), .kind = LOG_FIELD_BOOL, .num = (v)})
/* nanoseconds, shown as Go does: "1.5ms", "2m0s" */
#define LOG_DURATION(k, ns)                                                                        \
	((struct log_field){.key = (k), .kind = LOG_FIELD_DURATION, .num = (uint64_t)(int64_t)(ns)})
/* bytes, rounded for people: "25 kB" */
#define LOG_SIZE(k, v) ((struct log_field){.key = (k), .kind = LOG_FIELD_SIZE, .num = (v)})
/* a list of strings that ends in NULL */
#define LOG_LIST(k, v)                                                                             \
	((struct log_field){.key = (k), .kind = LOG_FIELD_LIST, .list = (const char *const *)(v)})

/* log_setup sets the level and the outputs, and starts the threads that write lines. Before it is
 * called, the level is info and the output is stderr. outputs is a list of `default` (stderr),
 * `stdout`, `stderr`, `systemd/journal` and file names, separated by commas. Lines that the journal
 * does not accept go to stderr.
 *
 * Requires:   no other thread logs yet.
 * Returns:    NULL, or the error, in a static buffer. */
const char *log_setup(enum log_level level, const char *outputs);

/* log_level_parse accepts debug, info, warn, error, panic and fatal, also in capitals, and zap's
 * other names. */
bool log_level_parse(const char *s, enum log_level *level);

extern _Atomic enum log_level log_threshold;

/* If log_omits is set and returns true, a line is dropped. Set it before other threads log. */
extern bool (*log_omits)(enum log_level level, const struct log_field *fields);

/* log_emit writes one line; use the macros instead. A field without a key ends `fields`. If line is
 * 0, no line number is shown. */
void log_emit(enum log_level level, const char *file, int line, const char *msg,
	const struct log_field *fields);

#define log_at(level, msg, ...)                                                                    \
	do {                                                                                       \
		if ((level) >= log_threshold)                                                      \
			log_emit(level, __FILE__, __LINE__, msg,                                   \
				(const struct log_field[]){__VA_ARGS__ __VA_OPT__(, ){0}});        \
	} while (0)
#define log_debug(...) log_at(LOG_DEBUG, __VA_ARGS__)
#define log_info(...) log_at(LOG_INFO, __VA_ARGS__)
#define log_warn(...) log_at(LOG_WARN, __VA_ARGS__)
#define log_error(...) log_at(LOG_ERROR, __VA_ARGS__)
/* log_fatal logs why the process can't continue, and exits with status 1. */
#define log_fatal(...)                                                                             \
	do {                                                                                       \
		log_at(LOG_FATAL, __VA_ARGS__);                                                    \
		log_exit();                                                                        \
	} while (0)

_Noreturn void log_exit(void);

/* log_flush waits until all lines are written. The process also does this when it exits. */
void log_flush(void);

#endif
