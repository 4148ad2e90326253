/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/json_text.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#include "server/base/base64.h"

size_t json_text_utf8(const char *str, size_t len)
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

/* Whether the character of n bytes at s may stand in a string as it is. */
static bool is_plain(const char *s, size_t n, bool html)
{
	if (n == 1)
		return (unsigned char)*s >= ' ' && *s != '"' && *s != '\\' &&
		       !(html && (*s == '<' || *s == '>' || *s == '&'));
	return n && !(html && n == 3 && (!memcmp(s, "\u2028", 3) || !memcmp(s, "\u2029", 3)));
}

static void put_string(struct strbuf *t, const char *s, size_t len, bool html)
{
	static const char named[] = "\"\\\n\r\t", letters[] = "\"\\nrt";
	size_t plain = 0;

	strbuf_putc(t, '"');
	for (size_t i = 0, n; i < len; i += n) {
		n = json_text_utf8(s + i, len - i);
		if (is_plain(s + i, n, html))
			continue;
		strbuf_append(t, s + plain, i - plain);
		const char *name = s[i] ? strchr(named, s[i]) : NULL;
		if (name)
			strbuf_printf(t, "\\%c", letters[name - named]);
		else if (n == 3)
			strbuf_printf(t, "\\u20%02x", s[i + 2] & 0x3f);
		else
			strbuf_printf(t, "\\u%04x", n ? (unsigned)s[i] : 0xfffd);
		n += !n;
		plain = i + n;
	}
	strbuf_append(t, s + plain, len - plain);
	strbuf_putc(t, '"');
}

void json_text_string(struct strbuf *t, const char *s, size_t len)
{
	put_string(t, s, len, false);
}

void json_text_html(struct strbuf *t, const char *s, size_t len)
{
	put_string(t, s, len, true);
}

void json_text_base64(struct strbuf *t, const uint8_t *s, size_t len)
{
	/* room for all of it at once: values may be long */
	strbuf_reserve(t, (len + 2) / 3 * 4 + 2);
	strbuf_putc(t, '"');
	base64_encode(t, s, len);
	strbuf_putc(t, '"');
}

const char *json_text_time(char text[JSON_TEXT_TIME], uint64_t ns, int digits)
{
	time_t seconds = (time_t)(ns / SECOND_NS);
	struct tm tm;
	char fraction[10];
	size_t n = strftime(text, JSON_TEXT_TIME, "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &tm));

	snprintf(fraction, sizeof fraction, "%09llu", ns % SECOND_NS);
	snprintf(text + n, JSON_TEXT_TIME - n, ".%.*sZ", digits, fraction);
	return text;
}
