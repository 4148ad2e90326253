/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/json_scan.h"

#include <string.h>

#include "raft/test/runner.h"
#include "server/base/json_text.h"

static struct json_scan scan;
static struct arena arena;

static const struct json_value *value(const char *json)
{
	if (!arena.protobuf.alloc)
		arena_init(&arena);
	arena_reset(&arena);
	EXPECT_EQ(JSON_SCAN_OK, json_scan_first(&scan, json, strlen(json)));
	return json_value_read(json, scan.at, &arena);
}

static void put(struct strbuf *t, const struct json_value *v)
{
	size_t len;

	if (*v->text == '{' || *v->text == '[') {
		strbuf_putc(t, *v->text);
		for (const struct json_value *in = v->first; in; in = in->next) {
			if (*v->text == '{')
				strbuf_printf(t, "%s=", in->key);
			put(t, in);
			strbuf_puts(t, in->next ? "," : "");
		}
		strbuf_printf(t, "%c%zu", *v->text + 2, v->n);
		return;
	}
	const char *text = json_value_text(v, &arena, &len);
	if (*v->text == '"')
		json_text_string(t, text, len);
	else
		strbuf_puts(t, text);
}

/* Expects that `json` is parsed as `want`, which has the number of values after each bracket. */
static void expect_value(const char *want, const char *json)
{
	struct strbuf t = {0};

	put(&t, value(json));
	EXPECT_STR_EQ(want, t.data);
	strbuf_free(&t);
}

TEST(json_value_read)
{
	expect_value("{a=\"1\",b=1.50e+3,c=[true,null,{}0]3}3",
		" { \"a\" : \"1\", \"b\":1.50e+3,\"c\":[true , null,{ }]} ");
	expect_value("-0", "-0");
	expect_value("[]0", "[ ]");
	expect_value("[\"]\",\"\\\\\",\"\\\"\",[[1]1,2]2]4", "[\"]\", \"\\\\\",\"\\\"\",[[1],2]]");
}

TEST(json_value_text_mends)
{
	expect_value("\"a\xef\xbf\xbd"
		     "b\"",
		"\"a\xff"
		"b\"");
	expect_value("\"\xef\xbf\xbd"
		     "A\"",
		"\"\\ud800\\u0041\"");
	expect_value("\"\xef\xbf\xbd\xef\xbf\xbd\"", "\"\\udc00\\ud800\"");
	expect_value("\"\xf0\x9f\x98\x80\"", "\"\\ud83d\\uDE00\"");
	expect_value("\"\xc3\xa9\xc3\xa9\xe4\xb8\xad\"", "\"\xc3\xa9\\u00e9\\u4e2d\"");
	expect_value("{=\"\\u0000\"}1", "{\"a\\u0000\":\"\\u0000\"}");
	expect_value("\"/\\n\\r\\t\\u0008\\u000c\"", "\"\\/\\n\\r\\t\\b\\f\"");
}

TEST(json_value_get_takes_the_last)
{
	size_t len;
	const struct json_value *v = value("{\"a\":1,\"b\":2,\"a\":3}");

	EXPECT_STR_EQ("3", json_value_text(json_value_get(v, "a"), &arena, &len));
	EXPECT(!json_value_get(v, "c"));
}

#define EXPECT_FAULT(want, json)                                                                   \
	do {                                                                                       \
		EXPECT_EQ(JSON_SCAN_ERROR, json_scan_first(&scan, json, strlen(json)));            \
		EXPECT_STR_EQ(want, scan.error);                                                   \
	} while (0)

#define EXPECT_WHOLE_FAULT(want, json)                                                             \
	do {                                                                                       \
		EXPECT(!json_scan_whole(&scan, json, strlen(json)));                               \
		EXPECT_STR_EQ(want, scan.error);                                                   \
	} while (0)

TEST(json_scan_speaks_as_go)
{
	EXPECT_WHOLE_FAULT("unexpected end of JSON input", "");
	EXPECT_WHOLE_FAULT("invalid character ' ' in literal true (expecting 'u')", "tr");
	EXPECT_WHOLE_FAULT("invalid character '6' after top-level value", "5 6");
	EXPECT_FAULT("unexpected EOF", "{\"a\":tr");
	EXPECT_FAULT("invalid character '\\x01' in string literal", "\"\x01\"");
	EXPECT_FAULT("invalid character '\\n' in string literal", "\"\n\"");
	EXPECT_FAULT("invalid character 'x' in string escape code", "\"\\x\"");
	EXPECT_FAULT("invalid character 'g' in \\u hexadecimal character escape", "\"\\u12g\"");
	EXPECT_FAULT("invalid character '}' after decimal point in numeric literal", "{\"a\":1.}");
	EXPECT_FAULT("invalid character '-' in exponent of numeric literal", "1e+-1");
	EXPECT_FAULT("invalid character '\xc3\xa3' looking for beginning of value", "\xe3");
	EXPECT_FAULT("invalid character '\\'' looking for beginning of object key string", "{'");
	EXPECT_FAULT("invalid character '2' after array element", "[1 2]");
	EXPECT_FAULT("invalid character '1' after array element", "[01]");
}

/* Expects that the first value of text ends after `want`, for every size of input pieces. "": the
 * value is incomplete. */
static void expect_end(enum json_scan_result result, const char *want, const char *text)
{
	size_t len = strlen(text);

	for (size_t piece = 1; piece <= len + 1; piece++) {
		enum json_scan_result found = JSON_SCAN_EMPTY;
		json_scan_begin(&scan);
		for (size_t have = 0; found < JSON_SCAN_OK && have < len;) {
			have = have + piece < len ? have + piece : len;
			found = json_scan(&scan, text, have);
		}
		EXPECT_EQ(result, found);
		EXPECT_EQ(strlen(want), scan.at);
	}
}

TEST(json_scan_in_pieces)
{
	expect_end(JSON_SCAN_OK, "{}", "{}{}");
	expect_end(JSON_SCAN_OK, "\n {}", "\n {} {");
	expect_end(JSON_SCAN_OK, "[]", "[]");
	expect_end(JSON_SCAN_OK, "{\"a\":{\"b\":[1,\"}]\\\"\",[]]},\"c\":null}",
		"{\"a\":{\"b\":[1,\"}]\\\"\",[]]},\"c\":null}\n{");
	expect_end(JSON_SCAN_OK, "{\"a\":-1.5e+3}", "{\"a\":-1.5e+3}");
	expect_end(JSON_SCAN_OK, "\"a\"", "\"a\"");
	expect_end(JSON_SCAN_OK, "null", "null {}");
	expect_end(JSON_SCAN_OK, "12", "12{}");
	expect_end(JSON_SCAN_EMPTY, " \n", " \n");
}

TEST(json_scan_what_has_not_come_whole)
{
	static const char *const texts[] = {"{", "{\"a", "{\"a\\\"", "{\"a\"",
		"{\"a\":", "{\"a\":1", "{\"a\":1,", "[[]", "nul", "12", "-"};

	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
		expect_end(JSON_SCAN_MORE, texts[i], texts[i]);
	EXPECT_EQ(JSON_SCAN_ERROR, json_scan_end(&scan)); /* "-" */
	EXPECT_EQ(JSON_SCAN_OK, json_scan_first(&scan, "12", 2));
}

/* A syntax error is reported at once, without waiting for more input. */
TEST(json_scan_what_is_none)
{
	static const char *const texts[][2] = {{"{", "{bad"}, {"", "}"}, {"", ",{}"}, {"{", "{]"},
		{"[", "[}"}, {"{\"a\":1 ", "{\"a\":1 {\"b\":2}"}, {"{\"a\":", "{\"a\":YQ==}"},
		{"{\"a", "{\"a\n\":1}"}, {"{\"a\" ", "{\"a\" 1}"}, {"[1,", "[1,]"},
		{"{\"a\":1,", "{\"a\":1,}"}};
	char deep[JSON_SCAN_DEPTH_MAX + 2] = {0};

	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
		expect_end(JSON_SCAN_ERROR, texts[i][0], texts[i][1]);
	memset(deep, '[', sizeof deep - 1);
	EXPECT_FAULT("invalid character '[' exceeded max depth", deep);
	EXPECT_EQ(JSON_SCAN_DEPTH_MAX, scan.at);
}
