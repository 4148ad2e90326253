/* SPDX-License-Identifier: Apache-2.0 */
/* A hash table from bytes to a number. It also keeps its items in the order of their insertion. */
#ifndef RAFT_MAP_H
#define RAFT_MAP_H

#include <stddef.h>
#include <stdint.h>

/* An item belongs to its map, and is valid until it is removed. You may change only the value. */
struct raft_map_item {
	uint64_t value;
	struct raft_map_item *older, *newer;
	uint32_t hash;
	size_t key_len;
	unsigned char key[];
};

/* All zeros is an empty map. */
struct raft_map {
	struct raft_map_item *oldest, *newest; /* NULL if the map is empty */
	size_t len;
	/* Open addressing with linear probing. A search reads only the small array of hashes, which
	 * stays in the processor's cache. */
	uint32_t *hashes; /* 0: the slot is free */
	struct raft_map_item **items;
	size_t slots; /* the length of both arrays: 0 or a power of two, and at least 2 * len */
};

/* raft_map_get returns the item with this key, or NULL. */
struct raft_map_item *raft_map_get(const struct raft_map *map, const void *key, size_t len);

/* raft_map_put returns the item with this key. If there is none, it adds one with a copy of the key
 * and the value 0. */
struct raft_map_item *raft_map_put(struct raft_map *map, const void *key, size_t len);

void raft_map_remove(struct raft_map *map, struct raft_map_item *item);

/* raft_map_clear removes all items, and keeps the slots for reuse. */
void raft_map_clear(struct raft_map *map);
void raft_map_free(struct raft_map *map);

#endif
