/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_BASE_BYTES_H
#define SERVER_BASE_BYTES_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

/* bytes_compare returns < 0, 0 or > 0 if a sorts before, equal to, or after b. This is the order of
 * keys: byte by byte, with a prefix first. A pointer may be NULL if its length is 0. */
static inline int bytes_compare(const void *a, size_t a_len, const void *b, size_t b_len)
{
	size_t n = a_len < b_len ? a_len : b_len;
	int c = n ? memcmp(a, b, n) : 0;

	return c ? c : (a_len > b_len) - (a_len < b_len);
}

/* int64_compare is < 0, 0 or > 0 as a is less than, equal to, or greater than b. */
static inline int int64_compare(int64_t a, int64_t b)
{
	return (a > b) - (a < b);
}

/* id_order is for sorting and finding ids, and structures that begin with one. */
static inline int id_order(const void *a, const void *b)
{
	uint64_t x, y;

	memcpy(&x, a, sizeof x);
	memcpy(&y, b, sizeof y);
	return (x > y) - (x < y);
}

/* hex_digit returns the value of a hexadecimal digit, or -1. */
static inline int hex_digit(char c)
{
	return c >= '0' && c <= '9'   ? c - '0'
	       : c >= 'a' && c <= 'f' ? c - 'a' + 10
	       : c >= 'A' && c <= 'F' ? c - 'A' + 10
				      : -1;
}

#endif
