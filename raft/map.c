/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/map.h"

#include "raft/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* hash_of is FNV-1a, folded to 32 bits. It is never 0. */
static uint32_t hash_of(const unsigned char *key, size_t len)
{
	uint64_t hash = 0xcbf29ce484222325;

	for (size_t i = 0; i < len; i++)
		hash = (hash ^ key[i]) * 0x100000001b3;
	return (uint32_t)(hash ^ (hash >> 32)) | 1U << 31;
}

static size_t wrap(const struct raft_map *map, size_t slot)
{
	return slot & (map->slots - 1);
}

static struct raft_map_item *find(
	const struct raft_map *map, uint32_t hash, const void *key, size_t len)
{
	for (size_t i = wrap(map, hash); map->hashes[i]; i = wrap(map, i + 1)) {
		if (map->hashes[i] != hash || map->items[i]->key_len != len)
			continue;
		if (len == 0 || memcmp(map->items[i]->key, key, len) == 0)
			return map->items[i];
	}
	return NULL;
}

struct raft_map_item *raft_map_get(const struct raft_map *map, const void *key, size_t len)
{
	if (map->len == 0)
		return NULL;
	return find(map, hash_of(key, len), key, len);
}

static void fill_slot(struct raft_map *map, uint32_t hash, struct raft_map_item *item)
{
	size_t i = wrap(map, hash);

	while (map->hashes[i])
		i = wrap(map, i + 1);
	map->hashes[i] = hash;
	map->items[i] = item;
}

/* free_slot moves later items back, because a search ends at the first free slot. */
static void free_slot(struct raft_map *map, size_t slot)
{
	for (size_t i = wrap(map, slot + 1); map->hashes[i]; i = wrap(map, i + 1)) {
		size_t probes = wrap(map, i - map->hashes[i]);

		if (probes < wrap(map, i - slot)) /* a search for this item begins after slot */
			continue;
		map->hashes[slot] = map->hashes[i];
		map->items[slot] = map->items[i];
		slot = i;
	}
	map->hashes[slot] = 0;
}

static void grow(struct raft_map *map)
{
	struct raft_map old = *map;

	map->slots = old.slots ? 2 * old.slots : 4;
	map->hashes = raft_calloc(map->slots, sizeof(uint32_t));
	map->items = raft_calloc(map->slots, sizeof(struct raft_map_item *));
	for (size_t i = 0; i < old.slots; i++)
		if (old.hashes[i])
			fill_slot(map, old.hashes[i], old.items[i]);
	free(old.hashes);
	free(old.items);
}

struct raft_map_item *raft_map_put(struct raft_map *map, const void *key, size_t len)
{
	uint32_t hash = hash_of(key, len);
	struct raft_map_item *item;

	if (2 * map->len >= map->slots)
		grow(map);
	item = find(map, hash, key, len);
	if (item)
		return item;

	item = raft_malloc(sizeof(*item) + len);
	*item = (struct raft_map_item){.older = map->newest, .hash = hash, .key_len = len};
	if (len > 0)
		memcpy(item->key, key, len);
	fill_slot(map, hash, item);
	if (map->newest)
		map->newest->newer = item;
	else
		map->oldest = item;
	map->newest = item;
	map->len++;
	return item;
}

void raft_map_remove(struct raft_map *map, struct raft_map_item *item)
{
	size_t slot = wrap(map, item->hash);

	while (map->hashes[slot] != item->hash || map->items[slot] != item) {
		assert(map->hashes[slot]); /* the item is in this map */
		slot = wrap(map, slot + 1);
	}
	free_slot(map, slot);
	if (item == map->oldest)
		map->oldest = item->newer;
	else
		item->older->newer = item->newer;
	if (item == map->newest)
		map->newest = item->older;
	else
		item->newer->older = item->older;
	map->len--;
	free(item);
}

void raft_map_clear(struct raft_map *map)
{
	while (map->oldest)
		raft_map_remove(map, map->oldest);
	assert(map->len == 0);
}

void raft_map_free(struct raft_map *map)
{
	raft_map_clear(map);
	free(map->hashes);
	free(map->items);
	*map = (struct raft_map){0};
}
