/* SPDX-License-Identifier: Apache-2.0 */
#ifndef RAFT_MEMORY_H
#define RAFT_MEMORY_H

#include <stddef.h>
#include <stdint.h>

/* raft_out_of_memory prints an error and ends the program. */
_Noreturn void raft_out_of_memory(size_t size);

/* raft_malloc and the functions below never return NULL: they call raft_out_of_memory instead.
 * raft_calloc returns zeroed memory. */
void *raft_malloc(size_t size);
void *raft_calloc(size_t n, size_t size);
void *raft_realloc(void *p, size_t size);

/* raft_grow makes room for at least want elements of the given size in a
 * doubling array, and updates *cap. Returns: the array. */
void *raft_grow_more(void *v, uint32_t *cap, size_t want, size_t size);
static inline void *raft_grow(void *v, uint32_t *cap, size_t want, size_t size)
{
	return want <= *cap ? v : raft_grow_more(v, cap, want, size);
}

/* A queue is such an array that also drops elements at its front, in amortized constant time. v
 * points to its first element, and cap counts from there. The allocation begins gap elements before
 * v, so never pass a queue to raft_grow or free.
 *
 * raft_queue_grow is raft_grow for a queue. raft_queue_drop drops the first n elements, and keeps
 * the next kept elements. Both return the new v. */
void *raft_queue_grow(void *v, uint32_t *cap, uint32_t gap, size_t want, size_t size);
void *raft_queue_drop(void *v, uint32_t *cap, uint32_t *gap, size_t n, size_t kept, size_t size);
void raft_queue_free(void *v, uint32_t gap, size_t size);

#endif
