/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_line.h"

#include <string.h>

#include "raft/test/runner.h"

static void expect_field(const char *want, struct log_field field)
{
	const struct log_field fields[] = {field, {0}};
	char caller[LOG_CALLER_MAX];
	struct strbuf text = {0};

	log_line_make(&text, caller, LOG_INFO, __FILE__, __LINE__, "m", fields);
	const char *got = strstr(text.data, "\"msg\":\"m\",\"k\":");
	EXPECT(got != NULL);
	EXPECT_STR_EQ(want, got + 14);
	strbuf_free(&text);
}

/* As Go's time.Duration and go-humanize write them, which people's scripts read. */
TEST(log_line_durations_and_sizes)
{
	expect_field("\"0s\"}\n", LOG_DURATION("k", 0));
	expect_field("\"999ns\"}\n", LOG_DURATION("k", 999));
	expect_field("\"1.001µs\"}\n", LOG_DURATION("k", 1001));
	expect_field("\"451.36753ms\"}\n", LOG_DURATION("k", 451367530));
	expect_field("\"100ms\"}\n", LOG_DURATION("k", 100000000));
	expect_field("\"1s\"}\n", LOG_DURATION("k", 1000000000));
	expect_field("\"-1.5s\"}\n", LOG_DURATION("k", -1500000000));
	expect_field("\"2m0s\"}\n", LOG_DURATION("k", 120000000000));
	expect_field("\"1h0m10.5s\"}\n", LOG_DURATION("k", 3610500000000));
	expect_field("\"0 B\"}\n", LOG_SIZE("k", 0));
	expect_field("\"999 B\"}\n", LOG_SIZE("k", 999));
	expect_field("\"1.2 kB\"}\n", LOG_SIZE("k", 1234));
	expect_field("\"37 kB\"}\n", LOG_SIZE("k", 36864));
	expect_field("\"2.1 GB\"}\n", LOG_SIZE("k", 2147483648));
}

/* Compares a console line from its level on. want NULL: only checks that it is one line. */
static void expect_console(const char *want, const char *msg, const struct log_field *fields)
{
	char caller[LOG_CALLER_MAX];
	struct strbuf text = {0};

	log_format = LOG_CONSOLE;
	log_line_make(&text, caller, LOG_WARN, "a/b.c", 7, msg, fields);
	log_format = LOG_JSON;
	EXPECT(text.len <= LOG_LINE_MAX);
	EXPECT(strchr(text.data, '\n') == text.data + text.len - 1);
	if (want)
		EXPECT_STR_EQ(want, text.data + strlen("2026-01-31T12:00:00.000Z\t"));
	strbuf_free(&text);
}

TEST(log_line_console_layout)
{
	const char *const list[] = {"x", "y", NULL};
	const struct log_field fields[] = {LOG_U64("n", 1), LOG_LIST("l", list), {0}};

	expect_console("warn\ta/b.c:7\tm\t{\"n\": 1, \"l\": [\"x\", \"y\"]}\n", "m", fields);
	expect_console("warn\ta/b.c:7\ta \"µ\"\n", "a \"µ\"", fields + 2);
}

TEST(log_line_console_escapes_controls)
{
	const char *text = "\n\x1b\x7f\xc2\x9b\u2028\xff";
	const struct log_field fields[] = {LOG_STR("k", text), {0}};

	expect_console("warn\ta/b.c:7\t\\n\\u001b\\u007f\\u009b\\u2028\\ufffd\t"
		       "{\"k\": \"\\n\\u001b\\u007f\\u009b\\u2028\\ufffd\"}\n",
		text, fields);
}

TEST(log_line_console_too_long)
{
	char text[LOG_LINE_MAX] = "";
	const struct log_field fields[] = {LOG_STR("k", text), LOG_U64("n", 1), {0}};

	memset(text, '\n', sizeof text - 1);
	expect_console("warn\ta/b.c:7\tm\t{\"n\": 1}\n", "m", fields);
	expect_console(NULL, text, fields);
}
