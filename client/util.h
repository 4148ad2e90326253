/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Memory that lives as long as one run of a command.
 *
 * etcdctl runs one command and exits. A command allocates everything from a pool, which is freed in
 * one place. So you need not track ownership, and an early return leaks nothing.
 */
#ifndef CLIENT_UTIL_H
#define CLIENT_UTIL_H

#include <protobuf-c/protobuf-c.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "server/base/arena.h"
#include "server/base/util.h"

#define ARRAY_SIZE(a) (sizeof(a) / sizeof((a)[0]))

/* now_ns is the monotonic clock, in nanoseconds. */
static inline int64_t now_ns(void)
{
	return (int64_t)util_mono_ns();
}

/* A pool of memory. Used by one thread at a time. */
struct pool {
	struct arena arena;
	struct pool_text *texts; /* the newest first; NULL: none */
};

/* pool_init makes an empty pool of *p. Ownership: the caller ends it with
 * pool_free(). p must not be moved: p->arena points at itself. */
void pool_init(struct pool *p);

/* pool_free frees all that was allocated from p. */
void pool_free(struct pool *p);

/* pool_alloc returns size zeroed bytes, aligned for anything. Out of memory
 * ends the program. */
void *pool_alloc(struct pool *p, size_t size);

/* pool_grow returns a zero-extended copy of the old_size bytes at old, with
 * room for new_size. The old bytes stay where they are, until pool_free(). */
void *pool_grow(struct pool *p, const void *old, size_t old_size, size_t new_size);

/* pool_strndup returns a NUL-terminated copy of the len bytes at s. */
char *pool_strndup(struct pool *p, const char *s, size_t len);

/* pool_trim returns a copy of s without white space at its ends. */
char *pool_trim(struct pool *p, const char *s);

/* pool_printf returns the text that printf would print. */
char *pool_printf(struct pool *p, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* pool_vprintf is pool_printf with the arguments in ap. */
char *pool_vprintf(struct pool *p, const char *fmt, va_list ap)
	__attribute__((format(printf, 2, 0)));

/* pool_text returns an empty text, which ends with the pool. Its data is never NULL. */
struct strbuf *pool_text(struct pool *p);

/* pool_read reads f to its end, or until ferror(f). */
struct strbuf *pool_read(struct pool *p, FILE *f);

/* pool_bytes returns the bytes of the C string s, without its NUL; not a copy. */
ProtobufCBinaryData pool_bytes(const char *s);

#endif
