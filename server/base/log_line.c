/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_line.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "raft/json.h"
#include "server/base/json_text.h"

/* The length of a line without its closing "}\n". */
enum { CONTENT_MAX_BYTES = LOG_LINE_MAX - 2 };

enum log_format log_format = LOG_JSON;

static const char *const level_names[] = {"debug", "info", "warn", "error", "panic", "fatal"};

bool log_level_parse(const char *s, enum log_level *level)
{
	static const char *const also[LOG_FATAL + 1] = {
		[LOG_INFO] = "", [LOG_WARN] = "warning", [LOG_PANIC] = "dpanic"};

	for (enum log_level l = LOG_DEBUG; l <= LOG_FATAL; l++) {
		if (strcasecmp(s, level_names[l]) == 0 ||
			(also[l] && strcasecmp(s, also[l]) == 0)) {
			*level = l;
			return true;
		}
	}
	return false;
}

/* The last directory and the file name, as zap's short caller. */
static const char *short_file(const char *file)
{
	const char *slash = strrchr(file, '/');
	while (slash && slash > file && slash[-1] != '/')
		slash--;
	return slash ? slash : file;
}

/* Writes v / unit as a decimal number, without trailing zeros. */
static void put_decimal(struct strbuf *t, uint64_t v, uint64_t unit, const char *name)
{
	strbuf_printf(t, "%" PRIu64 "%s", v / unit, v % unit ? "." : "");
	for (; v % unit; unit /= 10)
		strbuf_putc(t, (char)('0' + v % unit / (unit / 10)));
	strbuf_puts(t, name);
}

/* Formats as Go's time.Duration does: ns, µs or ms below a second, and otherwise hours, minutes and
 * seconds. */
static void put_duration(struct strbuf *t, int64_t ns)
{
	const uint64_t minute = 60 * SECOND_NS, hour = 60 * minute;
	uint64_t v = ns < 0 ? -(uint64_t)ns : (uint64_t)ns;

	strbuf_puts(t, ns < 0 ? "\"-" : "\"");
	if (v >= hour)
		put_decimal(t, v / hour, 1, "h");
	if (v >= minute)
		put_decimal(t, v / minute % 60, 1, "m");
	if (v >= SECOND_NS || v == 0)
		put_decimal(t, v % minute, SECOND_NS, "s");
	else if (v >= 1000000)
		put_decimal(t, v, 1000000, "ms");
	else if (v >= 1000)
		put_decimal(t, v, 1000, "µs");
	else
		put_decimal(t, v, 1, "ns");
	strbuf_putc(t, '"');
}

/* Formats as go-humanize does: SI units, with one decimal below 10. */
static void put_size(struct strbuf *t, uint64_t bytes)
{
	static const char *const units[] = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
	double v = (double)bytes;
	size_t unit = 0;

	while (v >= 1000) {
		v /= 1000;
		unit++;
	}
	v = (double)(uint64_t)(v * 10 + 0.5) / 10;
	strbuf_printf(t, "\"%.*f %s\"", unit > 0 && v < 10, v, units[unit]);
}

/* The code point of a character of n bytes, if a terminal may treat it as a command or as the end
 * of a line. Otherwise -1. */
static int control_code(const unsigned char *c, size_t n)
{
	if (n == 1 && (c[0] < ' ' || c[0] == 0x7f))
		return c[0];
	if (n == 2 && c[0] == 0xc2 && c[1] < 0xa0) /* the C1 controls */
		return c[1];
	if (n == 3 && memcmp(c, "\u2028", n) == 0)
		return 0x2028;
	if (n == 3 && memcmp(c, "\u2029", n) == 0)
		return 0x2029;
	return -1;
}

void log_line_printable(struct strbuf *t, const char *s, size_t len)
{
	for (size_t i = 0; i < len;) {
		size_t n = json_utf8_len(s + i, len - i);
		int code = n ? control_code((const unsigned char *)s + i, n) : 0xfffd;
		if (code < 0)
			strbuf_printf(t, "%.*s", (int)n, s + i);
		else if (code == '\n')
			strbuf_puts(t, "\\n");
		else
			strbuf_printf(t, "\\u%04x", (unsigned)code);
		i += n ? n : 1;
	}
}

static void put_string(struct strbuf *t, const char *s, size_t len)
{
	if (log_format == LOG_JSON) {
		json_text_string(t, s, len);
		return;
	}
	struct strbuf quoted = {0};
	json_text_string(&quoted, s, len);
	log_line_printable(t, quoted.data, quoted.len);
	strbuf_free(&quoted);
}

static void put_separator(struct strbuf *t, char separator)
{
	strbuf_putc(t, separator);
	if (log_format == LOG_CONSOLE)
		strbuf_putc(t, ' ');
}

static void put_field(struct strbuf *t, const struct log_field *f)
{
	put_string(t, f->key, strlen(f->key));
	put_separator(t, ':');
	switch (f->kind) {
	case LOG_FIELD_STR:
		put_string(t, f->str ? f->str : "", f->str ? strlen(f->str) : 0);
		break;
	case LOG_FIELD_I64:
		strbuf_printf(t, "%" PRId64, (int64_t)f->num);
		break;
	case LOG_FIELD_U64:
		strbuf_printf(t, "%" PRIu64, f->num);
		break;
	case LOG_FIELD_HEX:
		strbuf_printf(t, "\"%" PRIx64 "\"", f->num);
		break;
	case LOG_FIELD_DURATION:
		put_duration(t, (int64_t)f->num);
		break;
	case LOG_FIELD_SIZE:
		put_size(t, f->num);
		break;
	case LOG_FIELD_BOOL:
		strbuf_puts(t, f->num ? "true" : "false");
		break;
	case LOG_FIELD_LIST:
		strbuf_putc(t, '[');
		for (const char *const *s = f->list; s && *s; s++) {
			if (s != f->list)
				put_separator(t, ',');
			put_string(t, *s, strlen(*s));
		}
		strbuf_putc(t, ']');
		break;
	}
}

void log_line_make(struct strbuf *t, char caller[LOG_CALLER_MAX], enum log_level level,
	const char *file, int line, const char *msg, const struct log_field *fields)
{
	char stamp[JSON_TEXT_TIME];
	size_t start = t->len, head;
	bool in_object = log_format == LOG_JSON;

	snprintf(caller, LOG_CALLER_MAX, line ? "%.60s:%d" : "%.60s", short_file(file), line);
	strbuf_reserve(t, LOG_LINE_MAX);
	json_text_time(stamp, util_real_ns(), 3);
	if (log_format == LOG_CONSOLE)
		strbuf_printf(t, "%s\t%s\t%s\t", stamp, level_names[level], caller);
	else
		strbuf_printf(t, "{\"level\":\"%s\",\"ts\":\"%s\",\"caller\":\"%s\",\"msg\":",
			level_names[level], stamp, caller);
	head = t->len;
	/* A message too long for a line is halved until it fits, ... */
	for (size_t len = strlen(msg);; len /= 2) {
		t->len = head;
		if (log_format == LOG_CONSOLE)
			log_line_printable(t, msg, len);
		else
			put_string(t, msg, len);
		if (t->len - start <= CONTENT_MAX_BYTES)
			break;
	}
	/* ... and a field is added whole or not at all, so a truncated line is still JSON. */
	for (; fields->key; fields++) {
		size_t before = t->len;
		if (in_object)
			put_separator(t, ',');
		else
			strbuf_puts(t, "\t{");
		put_field(t, fields);
		if (t->len - start > CONTENT_MAX_BYTES)
			t->len = before;
		else
			in_object = true;
	}
	strbuf_puts(t, in_object ? "}\n" : "\n");
	assert(t->len - start <= LOG_LINE_MAX); /* log_queue relies on this limit */
}
