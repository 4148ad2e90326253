/* SPDX-License-Identifier: Apache-2.0 */
#include "client/go_text.h"

#include <locale.h>
#include <string.h>
#include <wchar.h>

#include "server/base/bytes.h"

/* --- UTF-8 ------------------------------------------------------------------ */

size_t go_rune(const char *s, size_t len, int32_t *rune)
{
	static const int32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	unsigned char c = (unsigned char)s[0];
	size_t n = c < 0x80 ? 1 : c < 0xc0 ? 0 : c < 0xe0 ? 2 : c < 0xf0 ? 3 : c < 0xf8 ? 4 : 0;
	int32_t r = n == 1 ? c : c & (0x7f >> n);

	*rune = -1;
	if (n == 0 || n > len)
		return 1;
	for (size_t i = 1; i < n; i++) {
		if (((unsigned char)s[i] & 0xc0) != 0x80)
			return 1;
		r = r << 6 | ((unsigned char)s[i] & 0x3f);
	}
	if (r < least[n] || r > 0x10ffff || (r >= 0xd800 && r < 0xe000))
		return 1;
	*rune = r;
	return n;
}

size_t go_rune_width(int32_t r)
{
	static locale_t utf8; /* for wcwidth(), whatever the user's locale is */
	locale_t before;
	int width;

	if (r >= 0x80 && !utf8)
		utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL);
	if (r < 0x80 || !utf8)
		return 1;
	before = uselocale(utf8);
	width = wcwidth((wchar_t)r);
	uselocale(before);
	return width < 0 ? 0 : (size_t)width;
}

/* go_put_rune appends a character in UTF-8. */
static void go_put_rune(struct strbuf *t, int32_t r)
{
	static const int32_t first[] = {0, 0xc0, 0xe0, 0xf0};
	int more = r < 0x80 ? 0 : r < 0x800 ? 1 : r < 0x10000 ? 2 : 3;

	strbuf_putc(t, (char)(first[more] | r >> 6 * more));
	while (more--)
		strbuf_putc(t, (char)(0x80 | (r >> 6 * more & 0x3f)));
}

const char *go_quoted(struct pool *p, const char *s)
{
	struct strbuf *t = pool_text(p);

	strbuf_quote(t, s, strlen(s));
	return t->data;
}

/* --- reading quoted strings -------------------------------------------------- */

/* go_digits reads exactly n digits of the given base; -1 if they are not there. */
static int64_t go_digits(const char **s, int n, int base)
{
	int64_t v = 0;

	for (int i = 0; i < n; i++, (*s)++) {
		int d = hex_digit(**s);

		if (d < 0 || d >= base)
			return -1;
		v = v * base + d;
	}
	return v;
}

/* go_unescape reads what follows a backslash inside "...". */
static bool go_unescape(struct strbuf *t, const char **s)
{
	static const char escapes[] = "a\ab\bf\fn\nr\rt\tv\v\"\"\\\\";
	char c = *(*s)++;
	int64_t v;

	for (const char *l = escapes; *l; l += 2) {
		if (c == l[0]) {
			strbuf_putc(t, l[1]);
			return true;
		}
	}
	if (c == 'x' || (c >= '0' && c <= '7')) { /* a byte */
		*s -= c != 'x';
		v = c == 'x' ? go_digits(s, 2, 16) : go_digits(s, 3, 8);
		if (v < 0 || v > 255)
			return false;
		strbuf_putc(t, (char)v);
		return true;
	}
	v = c == 'u' ? go_digits(s, 4, 16) : c == 'U' ? go_digits(s, 8, 16) : -1;
	if (v < 0 || v > 0x10ffff || (v >= 0xd800 && v < 0xe000))
		return false;
	go_put_rune(t, (int32_t)v);
	return true;
}

/* go_plain copies one character. Invalid UTF-8 becomes U+FFFD. */
static void go_plain(struct strbuf *t, const char **s)
{
	int32_t r;

	*s += go_rune(*s, strlen(*s), &r);
	go_put_rune(t, r < 0 ? 0xfffd : r);
}

const char *go_scan_quoted(struct pool *p, const char **start, ProtobufCBinaryData *out)
{
	const char *s = *start;
	char quote;

	*out = (ProtobufCBinaryData){0};
	struct strbuf *t = pool_text(p);
	s += strspn(s, " \t\r");
	quote = *s++;
	if (quote != '"' && quote != '`')
		return quote ? "expected quoted string" : "unexpected EOF";
	while (*s != quote) {
		if (*s == '\0')
			return "unexpected EOF";
		if (*s != '\\' || quote == '`') {
			go_plain(t, &s);
			continue;
		}
		s++;
		if (!go_unescape(t, &s))
			return "invalid syntax";
	}
	*start = s + 1;
	*out = (ProtobufCBinaryData){t->len, (uint8_t *)t->data};
	return NULL;
}

/* --- numbers ----------------------------------------------------------------- */

/* go_underscores tells whether every '_' is between two digits, or between the base prefix and a
 * digit. */
static bool go_underscores(const char *s, bool prefixed)
{
	char last = prefixed ? '0' : '^';

	for (; *s; last = *s++) {
		if (*s == '_' && (last == '_' || last == '^'))
			return false;
	}
	return last != '_';
}

/* go_base reads the prefix of a number whose base is 0. */
static int go_base(const char **s)
{
	if ((*s)[0] != '0' || (*s)[1] == '\0')
		return 10;
	switch ((*s)[1] | 0x20) {
	case 'b':
		*s += 2;
		return 2;
	case 'o':
		*s += 2;
		return 8;
	case 'x':
		*s += 2;
		return 16;
	}
	*s += 1;
	return 8;
}

const char *go_parse_hex(const char *s, uint64_t *out)
{
	*out = 0;
	if (!*s)
		return "invalid syntax";
	if (s[strspn(s, "0123456789abcdefABCDEF")])
		return "invalid syntax";
	for (; *s; s++) {
		if (*out >> 60)
			return "value out of range";
		*out = *out << 4 | (uint64_t)(*s <= '9' ? *s - '0' : (*s | 0x20) - 'a' + 10);
	}
	return NULL;
}

const char *go_parse_int(const char *s, int base, int64_t *out)
{
	bool negative = *s == '-', any = base == 0, overflow = false;
	uint64_t v = 0, max = negative ? (uint64_t)INT64_MAX + 1 : INT64_MAX;
	const char *digits;

	s += *s == '-' || *s == '+';
	digits = s;
	if (any)
		base = go_base(&s);
	if (*s == '\0' || (any && !go_underscores(s, s != digits)))
		return "invalid syntax";
	for (int64_t d; *s;) {
		if (any && *s == '_') {
			s++;
			continue;
		}
		d = go_digits(&s, 1, base);
		if (d < 0)
			return "invalid syntax";
		overflow |= v > (max - (uint64_t)d) / (uint64_t)base;
		v = v * (uint64_t)base + (uint64_t)d;
	}
	if (overflow)
		return "value out of range";
	*out = negative ? (int64_t)-v : (int64_t)v;
	return NULL;
}

const char *go_parse_bool(const char *s, bool *out)
{
	static const char *const words[] = {
		"1", "t", "T", "true", "TRUE", "True", "0", "f", "F", "false", "FALSE", "False"};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		if (strcmp(s, words[i]) == 0) {
			*out = i < ARRAY_SIZE(words) / 2;
			return NULL;
		}
	}
	return "invalid syntax";
}

const char *go_strconv_error(struct pool *p, const char *function, const char *s, const char *bad)
{
	if (!bad)
		return NULL;
	return pool_printf(p, "strconv.%s: parsing %s: %s", function, go_quoted(p, s), bad);
}
