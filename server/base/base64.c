/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/base64.h"

#include <openssl/evp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* The value of each base64 digit, plus one; 0: not a digit. */
/* clang-format off */
static const uint8_t digits_of[256] = {['A'] = 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15,
	16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, ['a'] = 27, 28, 29, 30, 31, 32, 33, 34, 35, 36,
	37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48, 49, 50, 51, 52, ['0'] = 53, 54, 55, 56, 57,
	58, 59, 60, 61, 62, ['+'] = 63, ['/'] = 64};
/* clang-format on */

static int digit_of(char c)
{
	return digits_of[(unsigned char)c] - 1;
}

/* The fast path: decodes groups of four digits up to the first other byte. Returns: the number of
 * groups. */
static size_t decode_groups(const char *s, size_t len, uint8_t *to)
{
	size_t n = 0;

	for (; len - 4 * n >= 4; n++, s += 4, to += 3) {
		int a = digit_of(s[0]), b = digit_of(s[1]), c = digit_of(s[2]), d = digit_of(s[3]);
		if ((a | b | c | d) < 0)
			break;
		to[0] = (uint8_t)(a << 2 | b >> 4);
		to[1] = (uint8_t)(b << 4 | c >> 2);
		to[2] = (uint8_t)(c << 6 | d);
	}
	return n;
}

static bool is_line_end(char c)
{
	return c == '\n' || c == '\r';
}

/* Reads the padding that starts at s[at], after a group of `digits` digits. The padding must end
 * the text. Returns: len; or 0, and *wrong is the error offset that Go reports. */
static size_t skip_padding(const char *s, size_t len, size_t at, int digits, size_t *wrong)
{
	*wrong = at++;
	if (digits < 2)
		return 0;
	if (digits == 2) {
		while (at < len && is_line_end(s[at]))
			at++;
		*wrong = at == len ? len : at - 1;
		if (at == len || s[at] != '=')
			return 0;
		at++;
	}
	while (at < len && is_line_end(s[at]))
		at++;
	*wrong = at;
	return at == len ? len : 0;
}

/* Writes the digits - 1 bytes that a group decodes to. */
static size_t put_group(uint32_t acc, int digits, uint8_t *to)
{
	size_t n = 0;

	acc <<= 6 * (4 - digits);
	if (digits > 1)
		to[n++] = (uint8_t)(acc >> 16);
	if (digits > 2)
		to[n++] = (uint8_t)(acc >> 8);
	if (digits > 3)
		to[n++] = (uint8_t)acc;
	return n;
}

bool base64_decode(const char *s, size_t len, uint8_t *to, size_t *n)
{
	size_t groups = decode_groups(s, len, to), at = 4 * groups, made = 3 * groups;
	bool ended = false;

	while (at < len && !ended) {
		uint32_t acc = 0;
		int digits = 0;
		for (; digits < 4 && at < len && s[at] != '='; at++) {
			int digit = digit_of(s[at]);
			if (is_line_end(s[at]))
				continue;
			if (digit < 0)
				return *n = at, false;
			acc = acc << 6 | (uint32_t)digit;
			digits++;
		}
		if (digits < 4 && at < len) {
			if (skip_padding(s, len, at, digits, &at) != len)
				return *n = at, false;
			ended = true;
		} else if (digits && digits < 4) {
			return *n = at - (size_t)digits, false;
		}
		made += put_group(acc, digits, to + made);
	}
	*n = made;
	return true;
}

void base64_encode(struct strbuf *t, const uint8_t *s, size_t len)
{
	/* OpenSSL counts in ints. Only the last piece is padded, since the others have whole groups. */
	enum { PIECE_BYTES = 3 << 20 };
	unsigned char *to = (unsigned char *)strbuf_reserve(t, (len + 2) / 3 * 4);

	*to = 0;
	for (size_t at = 0; at < len; at += PIECE_BYTES)
		to += EVP_EncodeBlock(to, s + at, (int)MIN(len - at, PIECE_BYTES));
	t->len = (size_t)((char *)to - t->data);
}

void base64url_encode(struct strbuf *t, const uint8_t *s, size_t len)
{
	size_t from = t->len;

	base64_encode(t, s, len);
	while (t->len > from && t->data[t->len - 1] == '=')
		t->data[--t->len] = 0;
	for (char *p = t->data + from; *p; p++)
		*p = *p == '+' ? '-' : *p == '/' ? '_' : *p;
}

bool base64url_decode(struct strbuf *t, const char *s, size_t len)
{
	uint8_t *to = (uint8_t *)strbuf_reserve(t, base64_decoded_max(len + 3));
	char *usual = xmalloc(len + 3);
	size_t n = 0;

	for (; n < len && !strchr("+/=", s[n]); n++)
		usual[n] = s[n] == '-' ? '+' : s[n] == '_' ? '/' : s[n];
	bool ok = n == len;
	while (n % 4)
		usual[n++] = '=';
	ok = ok && base64_decode(usual, n, to, &n);
	t->len += ok ? n : 0;
	t->data[t->len] = 0;
	free(usual);
	return ok;
}
