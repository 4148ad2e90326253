/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/memory.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The library has no error paths for a failed allocation. Raft tolerates crashes, so an abort is
 * always safe. */
_Noreturn void raft_out_of_memory(size_t size)
{
	fprintf(stderr, "raft: out of memory allocating %zu bytes\n", size);
	abort();
}

void *raft_malloc(size_t size)
{
	void *p = malloc(size ? size : 1);
	if (!p)
		raft_out_of_memory(size);
	return p;
}

void *raft_calloc(size_t n, size_t size)
{
	void *p = calloc(n ? n : 1, size ? size : 1);
	if (!p)
		raft_out_of_memory(n * size);
	return p;
}

void *raft_realloc(void *p, size_t size)
{
	p = realloc(p, size ? size : 1);
	if (!p)
		raft_out_of_memory(size);
	return p;
}

void *raft_grow_more(void *v, uint32_t *cap, size_t want, size_t size)
{
	if (want > UINT32_MAX / 2)
		raft_out_of_memory(want * size);
	size_t n = *cap ? *cap : 1;
	while (n < want)
		n *= 2;
	*cap = (uint32_t)n;
	return raft_realloc(v, n * size);
}

static char *queue_allocation(void *v, uint32_t gap, size_t size)
{
	return gap > 0 ? (char *)v - gap * size : v;
}

void *raft_queue_grow(void *v, uint32_t *cap, uint32_t gap, size_t want, size_t size)
{
	if (want <= *cap)
		return v;
	uint32_t total = gap + *cap;
	char *allocation = raft_grow_more(queue_allocation(v, gap, size), &total, gap + want, size);
	*cap = total - gap;
	return allocation + gap * size;
}

void *raft_queue_drop(void *v, uint32_t *cap, uint32_t *gap, size_t n, size_t kept, size_t size)
{
	char *allocation = queue_allocation(v, *gap, size);
	char *first = (char *)v + n * size;

	/* Close the gap only if that moves no more elements than were dropped since the last time. */
	if (kept <= *gap + n) {
		*cap += *gap;
		*gap = 0;
		return memmove(allocation, first, kept * size);
	}
	*cap -= (uint32_t)n;
	*gap += (uint32_t)n;
	return first;
}

void raft_queue_free(void *v, uint32_t gap, size_t size)
{
	free(queue_allocation(v, gap, size));
}
