/* SPDX-License-Identifier: Apache-2.0 */
/* Text in the student's language. This file does not depend on nodes, so other programs can use it,
 * too. */
#include "lab/labkit/words.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *words_make(const char *fmt, va_list ap)
{
	char *s = NULL;

	return vasprintf(&s, fmt, ap) < 0 ? "(out of memory)" : s;
}

const char *lab_say_either(const char *en, const char *zh, ...)
{
	const char *s;
	va_list ap;

	va_start(ap, zh);
	s = words_make(WORDS(en, zh), ap);
	va_end(ap);
	return s;
}

const char *lab_say(const char *fmt, ...)
{
	const char *s;
	va_list ap;

	va_start(ap, fmt);
	s = words_make(fmt, ap);
	va_end(ap);
	return s;
}

/* --- text of fixed size --------------------------------------------------------------- */

/* Truncates at a character boundary, so that no UTF-8 sequence is split. */
static void text_cut(struct lab_text *t)
{
	while (t->len > 0 && ((unsigned char)t->s[t->len - 1] & 0xc0) == 0x80)
		t->len--;
	if (t->len > 0 && (unsigned char)t->s[t->len - 1] >= 0xc0)
		t->len--;
	t->s[t->len] = '\0';
}

static void text_add(struct lab_text *t, const char *fmt, va_list ap)
{
	size_t space = sizeof(t->s) - t->len;
	int n = vsnprintf(t->s + t->len, space, fmt, ap);

	if (n < 0) {
		t->s[t->len] = '\0';
	} else if ((size_t)n < space) {
		t->len += (size_t)n;
	} else {
		t->len = sizeof(t->s) - 1;
		text_cut(t);
	}
}

void lab_text_add(struct lab_text *t, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text_add(t, fmt, ap);
	va_end(ap);
}

void lab_text_either(struct lab_text *t, const char *en, const char *zh, ...)
{
	va_list ap;

	va_start(ap, zh);
	text_add(t, WORDS(en, zh), ap);
	va_end(ap);
}
