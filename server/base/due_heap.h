/* SPDX-License-Identifier: Apache-2.0 */
/* due_heap: a binary heap of deadlines. Each item knows its position, so it can be moved or removed
 * (etcd's lease_queue.go). */
#ifndef SERVER_BASE_DUE_HEAP_H
#define SERVER_BASE_DUE_HEAP_H

#include <stddef.h>
#include <stdint.h>

/* Embed this in the struct that has a deadline. */
struct due {
	uint64_t ns;
	size_t at; /* its position in the heap, from 1; 0: not in a heap */
};

struct due_heap {
	struct due **v; /* v[0] is due first */
	size_t n, cap;
};

/* due_heap_set inserts or moves d, so that it is due at ns. */
void due_heap_set(struct due_heap *h, struct due *d, uint64_t ns);

/* due_heap_remove removes d if it is in the heap. */
void due_heap_remove(struct due_heap *h, struct due *d);

/* due_heap_first is the one that is due first; NULL: the heap is empty. */
static inline struct due *due_heap_first(const struct due_heap *h)
{
	return h->n ? h->v[0] : NULL;
}

/* due_heap_clear removes all items. due_heap_free also frees the heap's memory. */
void due_heap_clear(struct due_heap *h);
void due_heap_free(struct due_heap *h);

#endif
