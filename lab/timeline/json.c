/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/timeline/json.h"

#include <string.h>

static void next(struct json *j)
{
	if (j->comma)
		putc(',', j->out);
	j->comma = true;
}

void json_begin(struct json *j, char bracket)
{
	next(j);
	putc(bracket, j->out);
	j->comma = false;
}

void json_end(struct json *j, char bracket)
{
	putc(bracket, j->out);
	j->comma = true;
}

void json_key(struct json *j, const char *name)
{
	next(j);
	fprintf(j->out, "\"%s\":", name);
	j->comma = false;
}

void json_line(struct json *j)
{
	if (j->comma)
		putc(',', j->out);
	putc('\n', j->out);
	j->comma = false;
}

/* The largest integer that JavaScript represents exactly. */
#define LARGEST ((1ULL << 53) - 1)

void json_number(struct json *j, uint64_t n)
{
	next(j);
	fprintf(j->out, "%llu", (unsigned long long)(n < LARGEST ? n : LARGEST));
}

/* rune gives the length of the UTF-8 character that s begins with; 0 if it is none. */
static size_t rune(const unsigned char *s, size_t len)
{
	static const uint32_t smallest[] = {0, 0, 0x80, 0x800, 0x10000};
	size_t n = s[0] < 0x80       ? 1
		   : s[0] >> 5 == 6  ? 2
		   : s[0] >> 4 == 14 ? 3
		   : s[0] >> 3 == 30 ? 4
				     : 0;
	uint32_t c;

	if (n <= 1)
		return n;
	if (n > len)
		return 0;
	c = s[0] & (0x7fU >> n);
	for (size_t i = 1; i < n; i++) {
		if (s[i] >> 6 != 2)
			return 0;
		c = c << 6 | (s[i] & 0x3fU);
	}
	return c < smallest[n] || c > 0x10ffff || (c >= 0xd800 && c < 0xe000) ? 0 : n;
}

void json_bytes(struct json *j, const void *data, size_t len)
{
	const unsigned char *s = data;

	next(j);
	putc('"', j->out);
	while (len > 0) {
		size_t n = rune(s, len);

		if (n == 0)
			fputs("\xef\xbf\xbd", j->out);
		else if (*s == '\n')
			fputs("\\n", j->out);
		else if (*s == '\t')
			fputs("\\t", j->out);
		else if (*s == '"' || *s == '\\')
			fprintf(j->out, "\\%c", *s);
		else if (*s < ' ' || *s == '<')
			fprintf(j->out, "\\u%04x", *s);
		else
			fwrite(s, 1, n, j->out);
		n += n == 0;
		s += n;
		len -= n;
	}
	putc('"', j->out);
}

void json_text(struct json *j, const char *s)
{
	json_bytes(j, s, strlen(s));
}

void json_null(struct json *j)
{
	next(j);
	fputs("null", j->out);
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
	next(j);
	fputs(b ? "true" : "false", j->out);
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
