/* SPDX-License-Identifier: Apache-2.0 */
/* Expectations that print the expected and the actual value. */
#include "raft/test/runner.h"

#include <stdio.h>
#include <string.h>

void runner_expect_eq(const char *file, int line, const char *what, long long want, long long got,
	bool is_unsigned)
{
	if (want == got)
		return;
	if (is_unsigned)
		runner_fail(file, line, "%s: want %llu, got %llu", what, (unsigned long long)want,
			(unsigned long long)got);
	runner_fail(file, line, "%s: want %lld, got %lld", what, want, got);
}

void runner_expect_str_eq(
	const char *file, int line, const char *what, const char *want, const char *got)
{
	if (want == got || (want && got && strcmp(want, got) == 0))
		return;
	runner_fail(file, line, "%s:\n  want %s%s%s\n  got  %s%s%s", what, want ? "\"" : "",
		want ? want : "NULL", want ? "\"" : "", got ? "\"" : "", got ? got : "NULL",
		got ? "\"" : "");
}

/* Prints the bytes from the first difference on. */
static void expect_hex(char *buf, size_t size, const unsigned char *p, size_t from, size_t len)
{
	size_t n = 0;

	buf[0] = '\0';
	for (size_t i = from; i < len && i < from + 16 && n < size; i++)
		n += (size_t)snprintf(buf + n, size - n, " %02x", p[i]);
}

void runner_expect_mem_eq(
	const char *file, int line, const char *what, const void *want, const void *got, size_t len)
{
	char w[64], g[64];
	size_t at = 0;

	if (len == 0 || memcmp(want, got, len) == 0)
		return;
	while (((const unsigned char *)want)[at] == ((const unsigned char *)got)[at])
		at++;
	expect_hex(w, sizeof(w), want, at, len);
	expect_hex(g, sizeof(g), got, at, len);
	runner_fail(file, line, "%s: differs from byte %zu of %zu on:\n  want%s\n  got %s", what,
		at, len, w, g);
}
