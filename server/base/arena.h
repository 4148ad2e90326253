/* SPDX-License-Identifier: Apache-2.0 */
/* arena: memory for one request, freed all at once.
 *
 * Unpacking a request and building its answer need many small allocations with the same lifetime.
 * Bumping a pointer through one block halves the cost of a Put. An arena is also an allocator for
 * protobuf-c. Never free such a message piece by piece. */
#ifndef SERVER_BASE_ARENA_H
#define SERVER_BASE_ARENA_H

#include <protobuf-c/protobuf-c.h>
#include <stddef.h>

struct arena {
	struct arena_block *blocks; /* newest first; the oldest is kept for reuse */
	size_t used;                /* bytes of the newest block */
	ProtobufCAllocator protobuf;
};

void arena_init(struct arena *a);
/* arena_alloc gives n bytes, aligned for anything, uninitialized; never NULL. */
void *arena_alloc(struct arena *a, size_t n);
/* arena_calloc is the same for an array of n zeroed things. */
void *arena_calloc(struct arena *a, size_t n, size_t size);
/* arena_reset frees all allocations, but keeps the first block. */
void arena_reset(struct arena *a);
/* arena_free frees everything. */
void arena_free(struct arena *a);

#endif
