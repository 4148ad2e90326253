/* SPDX-License-Identifier: Apache-2.0 */
#include "client/util.h"

#include <stdio.h>
#include <string.h>

struct pool_text {
	struct strbuf text;
	struct pool_text *next;
};

void pool_init(struct pool *p)
{
	arena_init(&p->arena);
	p->texts = NULL;
}

void pool_free(struct pool *p)
{
	for (struct pool_text *t = p->texts; t; t = t->next)
		strbuf_free(&t->text);
	p->texts = NULL;
	arena_free(&p->arena);
}

void *pool_alloc(struct pool *p, size_t size)
{
	return arena_calloc(&p->arena, 1, size);
}

void *pool_grow(struct pool *p, const void *old, size_t old_size, size_t new_size)
{
	void *mem = pool_alloc(p, new_size);

	if (old_size)
		memcpy(mem, old, old_size);
	return mem;
}

char *pool_strndup(struct pool *p, const char *s, size_t len)
{
	char *copy = pool_alloc(p, len + 1);

	memcpy(copy, s, len);
	return copy;
}

char *pool_trim(struct pool *p, const char *s)
{
	static const char space[] = " \t\n\v\f\r";
	size_t len;

	s += strspn(s, space);
	len = strlen(s);
	while (len && strchr(space, s[len - 1]))
		len--;
	return pool_strndup(p, s, len);
}

char *pool_vprintf(struct pool *p, const char *fmt, va_list ap)
{
	va_list again;
	char *s;
	int n;

	va_copy(again, ap);
	n = vsnprintf(NULL, 0, fmt, again);
	va_end(again);
	s = pool_alloc(p, (size_t)n + 1);
	vsnprintf(s, (size_t)n + 1, fmt, ap);
	return s;
}

char *pool_printf(struct pool *p, const char *fmt, ...)
{
	va_list ap;
	char *s;

	va_start(ap, fmt);
	s = pool_vprintf(p, fmt, ap);
	va_end(ap);
	return s;
}

struct strbuf *pool_text(struct pool *p)
{
	struct pool_text *t = pool_alloc(p, sizeof(*t));

	strbuf_append(&t->text, "", 0);
	t->next = p->texts;
	p->texts = t;
	return &t->text;
}

struct strbuf *pool_read(struct pool *p, FILE *f)
{
	struct strbuf *t = pool_text(p);
	char chunk[4096];
	size_t n;

	/* Check feof() first: on a terminal, a read after Ctrl-D would block again. */
	while (!feof(f) && (n = fread(chunk, 1, sizeof(chunk), f)) > 0)
		strbuf_append(t, chunk, n);
	return t;
}

ProtobufCBinaryData pool_bytes(const char *s)
{
	return (ProtobufCBinaryData){strlen(s), (uint8_t *)s};
}
