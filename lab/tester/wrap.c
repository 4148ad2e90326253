/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/wrap.h"

#include <limits.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { COLUMNS = 80, INDENT = 4 };

static bool is_measuring;
static int measured_rows;

/* The columns of the UTF-8 character that this byte begins. Characters from U+3000 on are wide. */
static int width_of(unsigned char byte)
{
	if (byte >= 0x80 && byte < 0xc0)
		return 0;
	return byte >= 0xe3 ? 2 : 1;
}

/* Returns: how many bytes of the first line fit into these columns. A longer word stays whole. */
static size_t fitting_bytes(const char *text, int columns)
{
	size_t length = strcspn(text, "\n");
	size_t last_break = 0;

	for (size_t i = 0; i < length; i++) {
		unsigned char byte = (unsigned char)text[i];
		bool is_ideograph = byte >= 0xe4 && byte <= 0xe9;

		if (byte == ' ' || is_ideograph)
			last_break = i;
		columns -= width_of(byte);
		if (columns < 0 && last_break > INDENT)
			return last_break;
	}
	return length;
}

static void print_line(int indent, const char *text, size_t length)
{
	int width = indent;

	if (!is_measuring) {
		printf("%*s%.*s\n", indent, "", (int)length, text);
		return;
	}
	for (size_t i = 0; i < length; i++)
		width += width_of((unsigned char)text[i]);
	measured_rows += 1 + (width - 1) / COLUMNS;
}

static void print_wrapped(const char *text, int columns)
{
	int indent = 0;

	while (*text) {
		size_t length = fitting_bytes(text, columns - indent);

		print_line(indent, text, length);
		text += length;
		indent = *text == '\n' ? 0 : INDENT;
		if (*text == '\n' || *text == ' ')
			text++;
	}
}

__attribute__((format(printf, 2, 0))) static void print(int columns, const char *format, va_list ap)
{
	char *text;

	if (vasprintf(&text, format, ap) < 0)
		abort();
	if (is_measuring || isatty(STDOUT_FILENO))
		print_wrapped(text, columns);
	else
		fputs(text, stdout);
	free(text);
}

void wrap_printf(const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	print(COLUMNS, format, ap);
	va_end(ap);
}

void wrap_command(const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	print(INT_MAX, format, ap);
	va_end(ap);
}

void wrap_begin_measuring(void)
{
	is_measuring = true;
	measured_rows = 0;
}

int wrap_end_measuring(void)
{
	is_measuring = false;
	return measured_rows;
}
