/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/json_scan.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "raft/json.h"
#include "server/base/bytes.h"

/* --- errors ------------------------------------------------------------------------------ */

/* Quotes a byte as Go does: as the Unicode character of that number, escaped unless printable. */
static void quote(unsigned char c, char text[12])
{
	static const char named[] = "\a\b\f\n\r\t\v\\'", codes[] = "abfnrtv\\'";
	const char *name = c ? strchr(named, c) : NULL;

	if (name)
		snprintf(text, 12, "'\\%c'", codes[name - named]);
	else if (c < 0x20 || c == 0x7f)
		snprintf(text, 12, "'\\x%02x'", c);
	else if (c < 0x7f)
		snprintf(text, 12, "'%c'", c);
	else if (c <= 0xa0 || c == 0xad)
		snprintf(text, 12, "'\\u%04x'", c);
	else
		snprintf(text, 12, "'%c%c'", 0xc0 | c >> 6, 0x80 | (c & 0x3f));
}

static enum json_scan_result fail(struct json_scan *s, char c)
{
	static const char *const places[] = {
		[JSON_SCAN_VALUE] = "looking for beginning of value",
		[JSON_SCAN_FIRST] = "looking for beginning of value",
		[JSON_SCAN_FIRST_KEY] = "looking for beginning of object key string",
		[JSON_SCAN_KEY] = "looking for beginning of object key string",
		[JSON_SCAN_COLON] = "after object key",
		[JSON_SCAN_AFTER_VALUE] = "after top-level value",
		[JSON_SCAN_STRING] = "in string literal",
		[JSON_SCAN_ESCAPE] = "in string escape code",
		[JSON_SCAN_HEX] = "in \\u hexadecimal character escape",
		[JSON_SCAN_MINUS] = "in numeric literal",
		[JSON_SCAN_POINT] = "after decimal point in numeric literal",
		[JSON_SCAN_E] = "in exponent of numeric literal",
		[JSON_SCAN_E_SIGN] = "in exponent of numeric literal",
	};
	const char *place = places[s->next];
	char quoted[12], expected[48];

	if (s->next == JSON_SCAN_WORD) {
		snprintf(expected, sizeof expected, "in literal %s (expecting '%c')", s->word,
			s->word[s->n]);
		place = expected;
	} else if (s->next == JSON_SCAN_AFTER_VALUE && s->depth) {
		place = s->inside[s->depth - 1] == '{' ? "after object key:value pair"
						       : "after array element";
	} else if (s->next <= JSON_SCAN_FIRST && (c == '{' || c == '[')) {
		place = "exceeded max depth";
	}
	quote((unsigned char)c, quoted);
	snprintf(s->error, sizeof s->error, "invalid character %s %s", quoted, place);
	return JSON_SCAN_ERROR;
}

/* --- the state machine ------------------------------------------------------------------- */

static bool is_one_of(char c, const char *set)
{
	return c && strchr(set, c);
}

/* Counts the leading ASCII bytes that need no unescaping. This is the fast path for long
 * strings. */
static size_t plain_run(const char *s, size_t len)
{
	size_t n = 0;

	while (n < len && (unsigned char)(s[n] - ' ') < 0x60 && s[n] != '"' && s[n] != '\\')
		n++;
	return n;
}

static bool begin_string(struct json_scan *s, char c, bool is_key)
{
	if (c != '"')
		return false;
	s->is_key = is_key;
	s->next = JSON_SCAN_STRING;
	return true;
}

static bool begin_value(struct json_scan *s, char c)
{
	if (c == '{' || c == '[') {
		if (s->depth == JSON_SCAN_DEPTH_MAX)
			return false;
		s->inside[s->depth++] = c;
		s->next = c == '{' ? JSON_SCAN_FIRST_KEY : JSON_SCAN_FIRST;
	} else if (is_one_of(c, "tfn")) {
		s->word = c == 't' ? "true" : c == 'f' ? "false" : "null";
		s->n = 1;
		s->next = JSON_SCAN_WORD;
	} else if (c == '-' || isdigit((unsigned char)c)) {
		s->next = c == '-'   ? JSON_SCAN_MINUS
			  : c == '0' ? JSON_SCAN_ZERO
				     : JSON_SCAN_INTEGER;
	} else {
		return begin_string(s, c, false);
	}
	return true;
}

/* Closes the innermost object or array. Returns: false if c is not its closing bracket. */
static bool leave(struct json_scan *s, char c)
{
	if (!s->depth || c != (s->inside[s->depth - 1] == '{' ? '}' : ']'))
		return false;
	s->depth--;
	s->next = JSON_SCAN_AFTER_VALUE;
	return true;
}

static bool in_string(struct json_scan *s, char c)
{
	if (s->next == JSON_SCAN_HEX) {
		if (++s->n == 4)
			s->next = JSON_SCAN_STRING;
		return isxdigit((unsigned char)c);
	}
	if (s->next == JSON_SCAN_ESCAPE) {
		s->n = 0;
		s->next = c == 'u' ? JSON_SCAN_HEX : JSON_SCAN_STRING;
		return is_one_of(c, "bfnrtu\\/\"");
	}
	if (c == '"')
		s->next = s->is_key ? JSON_SCAN_COLON : JSON_SCAN_AFTER_VALUE;
	else if (c == '\\')
		s->next = JSON_SCAN_ESCAPE;
	return (unsigned char)c >= ' ';
}

static bool in_number(struct json_scan *s, char c)
{
	bool digit = isdigit((unsigned char)c);

	switch (s->next) {
	case JSON_SCAN_MINUS:
		s->next = c == '0' ? JSON_SCAN_ZERO : JSON_SCAN_INTEGER;
		return digit;
	case JSON_SCAN_POINT:
		s->next = JSON_SCAN_FRACTION;
		return digit;
	case JSON_SCAN_E:
	case JSON_SCAN_E_SIGN:
		digit = digit || (s->next == JSON_SCAN_E && is_one_of(c, "+-"));
		s->next = is_one_of(c, "+-") ? JSON_SCAN_E_SIGN : JSON_SCAN_EXPONENT;
		return digit;
	default:
		if (!digit)
			s->next = c == '.' ? JSON_SCAN_POINT : JSON_SCAN_E;
		return true;
	}
}

/* Does c continue a number that could also end here? */
static bool number_continues(const struct json_scan *s, char c)
{
	return (isdigit((unsigned char)c) && s->next != JSON_SCAN_ZERO) ||
	       (is_one_of(c, "eE") && s->next != JSON_SCAN_EXPONENT) ||
	       (c == '.' && s->next <= JSON_SCAN_INTEGER);
}

/* Consumes c. Returns: false on a syntax error. */
static bool consume(struct json_scan *s, char c)
{
	if (s->next >= JSON_SCAN_MINUS)
		return in_number(s, c);
	if (s->next >= JSON_SCAN_STRING)
		return in_string(s, c);
	if (s->next == JSON_SCAN_WORD) {
		if (c != s->word[s->n])
			return false;
		if (!s->word[++s->n])
			s->next = JSON_SCAN_AFTER_VALUE;
		return true;
	}
	if (is_one_of(c, " \t\r\n"))
		return true;
	switch (s->next) {
	case JSON_SCAN_FIRST:
		return leave(s, c) || begin_value(s, c);
	case JSON_SCAN_FIRST_KEY:
		return leave(s, c) || begin_string(s, c, true);
	case JSON_SCAN_KEY:
		return begin_string(s, c, true);
	case JSON_SCAN_COLON:
		s->next = JSON_SCAN_VALUE;
		return c == ':';
	case JSON_SCAN_AFTER_VALUE:
		if (!s->depth || c != ',')
			return leave(s, c);
		s->next = s->inside[s->depth - 1] == '{' ? JSON_SCAN_KEY : JSON_SCAN_VALUE;
		return true;
	default:
		return begin_value(s, c);
	}
}

void json_scan_begin(struct json_scan *s)
{
	s->at = s->depth = 0;
	s->next = JSON_SCAN_VALUE;
}

enum json_scan_result json_scan(struct json_scan *s, const char *text, size_t len)
{
	for (;; s->at++) {
		if (s->next == JSON_SCAN_STRING)
			s->at += plain_run(text + s->at, len - s->at);
		if (s->at < len && s->next >= JSON_SCAN_ZERO && !number_continues(s, text[s->at]))
			s->next = JSON_SCAN_AFTER_VALUE;
		if (s->next == JSON_SCAN_AFTER_VALUE && !s->depth)
			return JSON_SCAN_OK;
		if (s->at == len)
			return s->next == JSON_SCAN_VALUE && !s->depth ? JSON_SCAN_EMPTY
								       : JSON_SCAN_MORE;
		int here = s->next;
		if (!consume(s, text[s->at])) {
			s->next = here;
			return fail(s, text[s->at]);
		}
	}
}

enum json_scan_result json_scan_end(struct json_scan *s)
{
	if (s->next >= JSON_SCAN_ZERO && !s->depth)
		return JSON_SCAN_OK;
	snprintf(s->error, sizeof s->error, "unexpected EOF");
	return JSON_SCAN_ERROR;
}

enum json_scan_result json_scan_first(struct json_scan *s, const char *text, size_t len)
{
	json_scan_begin(s);
	enum json_scan_result found = json_scan(s, text, len);
	return found == JSON_SCAN_MORE ? json_scan_end(s) : found;
}

bool json_scan_whole(struct json_scan *s, const char *text, size_t len)
{
	json_scan_begin(s);
	enum json_scan_result found = json_scan(s, text, len);
	for (; found == JSON_SCAN_OK && s->at < len; s->at++)
		if (!consume(s, text[s->at]))
			found = fail(s, text[s->at]);
	if (found >= JSON_SCAN_OK)
		return found == JSON_SCAN_OK;
	/* At the end of the input, Go feeds its scanner one more blank. In the middle of a word or
	 * number, the error then names that blank. */
	s->at = 0;
	found = json_scan(s, " ", 1);
	if (found < JSON_SCAN_OK)
		snprintf(s->error, sizeof s->error, "unexpected end of JSON input");
	return found == JSON_SCAN_OK;
}

/* --- values: from here on, the text is valid JSON ---------------------------------------- */

/* Skips the string that begins at p. Its closing quote is the first that follows an even number of
 * backslashes. */
static const char *skip_string(const char *p)
{
	size_t slashes;

	do {
		p = strchr(p + 1, '"');
		for (slashes = 0; p[-1 - (ptrdiff_t)slashes] == '\\';)
			slashes++;
	} while (slashes % 2);
	return p + 1;
}

/* Reads a key, and advances *at past it. A key with a NUL becomes "", which matches no field. */
static const char *read_key(const char **at, struct arena *arena)
{
	struct json_value v = {.text = *at};
	size_t len;

	*at = skip_string(*at);
	v.len = (size_t)(*at - v.text);
	const char *key = json_value_text(&v, arena, &len);
	return strlen(key) == len ? key : "";
}

static struct json_value *read_value(const char **at, const char *end, struct arena *arena)
{
	const char *p = *at + strspn(*at, " \t\r\n:");
	struct json_value *v = arena_calloc(arena, 1, sizeof *v), **last = &v->first;

	v->text = p;
	if (*p == '"') {
		p = skip_string(p);
	} else if (*p == '{' || *p == '[') {
		bool object = *p++ == '{';
		for (;; last = &(*last)->next, v->n++) {
			p += strspn(p, " \t\r\n,");
			if (*p == (object ? '}' : ']'))
				break;
			const char *key = object ? read_key(&p, arena) : NULL;
			*last = read_value(&p, end, arena);
			(*last)->key = key;
		}
		p++;
	} else {
		while (p < end && !is_one_of(*p, " \t\r\n,]}"))
			p++;
	}
	v->len = (size_t)(p - v->text);
	*at = p;
	return v;
}

struct json_value *json_value_read(const char *text, size_t len, struct arena *arena)
{
	return read_value(&text, text + len, arena);
}

const struct json_value *json_value_get(const struct json_value *object, const char *key)
{
	const struct json_value *found = NULL;

	for (const struct json_value *v = object->first; v; v = v->next)
		if (v->key && strcmp(v->key, key) == 0)
			found = v;
	return found;
}

/* Parses the four hexadecimal digits at p. */
static unsigned unit(const char *p)
{
	unsigned n = 0;

	for (int i = 0; i < 4; i++)
		n = n << 4 | (unsigned)hex_digit(p[i]);
	return n;
}

static char *put_character(char *to, unsigned c)
{
	if (c < 0x80) {
		*to++ = (char)c;
		return to;
	}
	int more = c < 0x800 ? 1 : c < 0x10000 ? 2 : 3;
	*to++ = (char)(0xffu << (7 - more) | c >> 6 * more);
	while (more--)
		*to++ = (char)(0x80 | (c >> 6 * more & 0x3f));
	return to;
}

/* Decodes the escape at *at into `to`, and advances *at past it. */
static char *unescape(char *to, const char **at)
{
	static const char codes[] = "bfnrt", bytes[] = "\b\f\n\r\t";
	const char *p = *at, *code = strchr(codes, p[1]);

	*at += 2;
	if (p[1] != 'u') {
		*to++ = code ? bytes[code - codes] : p[1];
		return to;
	}
	unsigned c = unit(p + 2), low = 0;
	*at += 4;
	if (c >> 10 == 0xd800 >> 10 && p[6] == '\\' && p[7] == 'u')
		low = unit(p + 8);
	if (low >> 10 == 0xdc00 >> 10) {
		*at += 6;
		c = 0x10000 + ((c & 0x3ff) << 10 | (low & 0x3ff));
	} else if (c >> 11 == 0xd800 >> 11) {
		c = 0xfffd;
	}
	return put_character(to, c);
}

char *json_value_text(const struct json_value *v, struct arena *arena, size_t *len)
{
	bool string = *v->text == '"';
	const char *p = v->text + string, *end = v->text + v->len - string;
	char *text, *to;

	/* An invalid UTF-8 byte becomes U+FFFD, which takes three bytes. */
	text = to = arena_alloc(arena, 3 * (size_t)(end - p) + 1);
	while (p < end) {
		size_t n = plain_run(p, (size_t)(end - p));
		if (!n && *p != '\\')
			n = json_utf8_len(p, (size_t)(end - p));
		memcpy(to, p, n);
		to += n;
		p += n;
		if (n)
			continue;
		if (*p == '\\') {
			to = unescape(to, &p);
		} else {
			to = put_character(to, 0xfffd);
			p++;
		}
	}
	*to = 0;
	*len = (size_t)(to - text);
	return text;
}
