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

#endif
