/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_BASE_UTIL_H
#define SERVER_BASE_UTIL_H

/*
 * Used by every file of the server: allocation that never fails, growing text, and the two clocks.
 *
 * Callers don't handle running out of memory. The program prints a message on stderr and ends. This
 * keeps a whole class of half-tested paths out of the server, and the WAL makes the crash harmless.
 */

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "raft/memory.h"
#include "raft/strbuf.h"

#ifdef NDEBUG
#error "assertions guard people's data here: leave out -DNDEBUG"
#endif

/* xmalloc returns size bytes that the caller frees with free(). Never NULL,
 * also for size 0. */
static inline void *xmalloc(size_t size)
{
	return raft_malloc(size);
}

/* xmalloc_whole is xmalloc() for a block that you fill at once. It maps the pages of a large block
 * together, which saves a page fault for each. */
void *xmalloc_whole(size_t size);

/* xcalloc returns n * size zeroed bytes; the product is checked. */
void *xcalloc(size_t n, size_t size);

/* xrealloc is realloc() that does not fail. */
static inline void *xrealloc(void *p, size_t size)
{
	return raft_realloc(p, size);
}

/* xreallocarray is xrealloc() of n * size bytes; the product is checked. */
void *xreallocarray(void *p, size_t n, size_t size);

/* xgrow makes room for one more in an array of n elements of this size, which has room for *cap. */
void *xgrow(void *v, size_t n, size_t *cap, size_t size);

/* xmemdup copies len bytes and appends a NUL, so that text can be printed. */
void *xmemdup(const void *p, size_t len);

char *xstrdup(const char *s);

/* xasprintf returns the formatted text; the caller frees it. */
char *xasprintf(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* container_of gives the structure of this type whose member is at p. */
#define container_of(p, type, member) ((type *)(void *)((char *)(p) - offsetof(type, member)))

#define SECOND_NS 1000000000ull

/* util_mono_ns is the monotonic clock in nanoseconds: for measuring and for
 * deadlines. util_real_ns is the time of day since 1970 in nanoseconds. */
uint64_t util_mono_ns(void);
uint64_t util_real_ns(void);

/* util_random returns a number that differs from run to run. It is not for secrets. */
uint64_t util_random(void);

/* util_file_limit is how many file descriptors this process may have. */
int util_file_limit(void);

/* util_files_kept is how many of them are reserved for files. Connections can't use these. */
int util_files_kept(void);

#endif
