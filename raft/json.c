/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/json.h"

#include <string.h>

static void write_to_file(void *file, const void *data, size_t len)
{
	fwrite(data, 1, len, file);
}

struct json json_to_file(FILE *out)
{
	return (struct json){.write = write_to_file, .sink = out, .escapes = JSON_FOR_SCRIPT};
}

static void put_text(struct json *j, const char *s)
{
	j->write(j->sink, s, strlen(s));
}

/* separate writes the comma before a value, unless the value is the first or follows its key. */
static void separate(struct json *j)
{
	if (j->comma)
		put_text(j, ",");
	j->comma = true;
}

void json_begin(struct json *j, char bracket)
{
	separate(j);
	j->write(j->sink, &bracket, 1);
	j->comma = false;
}

void json_end(struct json *j, char bracket)
{
	j->write(j->sink, &bracket, 1);
	j->comma = true;
}

void json_key(struct json *j, const char *name)
{
	json_text(j, name);
	put_text(j, ":");
	j->comma = false;
}

void json_line(struct json *j)
{
	separate(j);
	put_text(j, "\n");
	j->comma = false;
}

/* The largest integer that JavaScript represents exactly. */
#define MAX_SAFE_INTEGER ((1ULL << 53) - 1)

void json_number(struct json *j, uint64_t n)
{
	char digits[24];

	snprintf(digits, sizeof digits, "%llu", n < MAX_SAFE_INTEGER ? n : MAX_SAFE_INTEGER);
	separate(j);
	put_text(j, digits);
}

size_t json_utf8_len(const char *str, size_t len)
{
	const unsigned char *s = (const unsigned char *)str;
	size_t n = s[0] < 0x80   ? 1
		   : s[0] < 0xc2 ? 0
		   : s[0] < 0xe0 ? 2
		   : s[0] < 0xf0 ? 3
		   : s[0] < 0xf5 ? 4
				 : 0;

	if (n == 0 || n > len)
		return 0;
	for (size_t i = 1; i < n; i++)
		if ((s[i] & 0xc0) != 0x80)
			return 0;
	if ((s[0] == 0xe0 && s[1] < 0xa0) || (s[0] == 0xed && s[1] >= 0xa0) ||
		(s[0] == 0xf0 && s[1] < 0x90) || (s[0] == 0xf4 && s[1] >= 0x90))
		return 0;
	return n;
}

/* is_plain reports whether the character of n bytes at s needs no escape. n is 0 for a byte that is
 * not UTF-8. */
static bool is_plain(const char *s, size_t n, enum json_escapes escapes)
{
	bool html = escapes == JSON_FOR_HTML;

	if (n != 1)
		return n &&
		       !(html && n == 3 && (!memcmp(s, "\u2028", 3) || !memcmp(s, "\u2029", 3)));
	if (*s == '<')
		return escapes == JSON_MINIMAL;
	return (unsigned char)*s >= ' ' && *s != '"' && *s != '\\' &&
	       !(html && (*s == '>' || *s == '&'));
}

/* put_escape writes a character that is not plain. */
static void put_escape(struct json *j, const char *s, size_t n)
{
	static const char special[] = "\"\\\n\r\t", codes[] = "\"\\nrt";
	bool script = j->escapes == JSON_FOR_SCRIPT;
	const char *found = *s && !(script && *s == '\r') ? strchr(special, *s) : NULL;
	char text[8];

	if (n == 0)
		snprintf(text, sizeof text, "%s", script ? "\xef\xbf\xbd" : "\\ufffd");
	else if (n == 3)
		snprintf(text, sizeof text, "\\u20%02x", s[2] & 0x3f);
	else if (found)
		snprintf(text, sizeof text, "\\%c", codes[found - special]);
	else
		snprintf(text, sizeof text, "\\u%04x", (unsigned char)*s);
	put_text(j, text);
}

void json_bytes(struct json *j, const void *data, size_t len)
{
	const char *s = len ? data : "";
	size_t written = 0; /* runs of plain characters are written in one call */

	separate(j);
	put_text(j, "\"");
	for (size_t i = 0, n; i < len; i += n) {
		n = json_utf8_len(s + i, len - i);
		if (is_plain(s + i, n, j->escapes))
			continue;
		j->write(j->sink, s + written, i - written);
		put_escape(j, s + i, n);
		n += !n;
		written = i + n;
	}
	j->write(j->sink, s + written, len - written);
	put_text(j, "\"");
}

void json_text(struct json *j, const char *s)
{
	json_bytes(j, s, strlen(s));
}

void json_write_null(struct json *j)
{
	separate(j);
	put_text(j, "null");
}

void json_begin_at(struct json *j, const char *name, char bracket)
{
	json_key(j, name);
	json_begin(j, bracket);
}

void json_number_at(struct json *j, const char *name, uint64_t n)
{
	json_key(j, name);
	json_number(j, n);
}

void json_text_at(struct json *j, const char *name, const char *s)
{
	json_key(j, name);
	json_text(j, s);
}

void json_bool_at(struct json *j, const char *name, bool b)
{
	json_key(j, name);
	separate(j);
	put_text(j, b ? "true" : "false");
}

void json_unless_zero(struct json *j, const char *name, uint64_t n)
{
	if (n != 0)
		json_number_at(j, name, n);
}

void json_both_at(struct json *j, const char *name, const char *en, const char *zh)
{
	json_begin_at(j, name, '{');
	json_text_at(j, "en", en ? en : zh);
	json_text_at(j, "zh", zh ? zh : en);
	json_end(j, '}');
}
