/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/map.h"

#include "raft/memory.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* hash_of is FNV-1a. Its low bits choose the bucket, so the high bits are folded into them. */
static size_t hash_of(const unsigned char *key, size_t len)
{
	uint64_t hash = 0xcbf29ce484222325;

	for (size_t i = 0; i < len; i++)
		hash = (hash ^ key[i]) * 0x100000001b3;
	return (size_t)(hash ^ (hash >> 32));
}

static struct raft_map_item **bucket_of(const struct raft_map *map, size_t hash)
{
	return &map->buckets[hash & (map->buckets_len - 1)];
}

static struct raft_map_item *find(
	const struct raft_map *map, size_t hash, const void *key, size_t len)
{
	for (struct raft_map_item *it = *bucket_of(map, hash); it; it = it->next_in_bucket) {
		if (it->hash != hash || it->key_len != len)
			continue;
		if (len == 0 || memcmp(it->key, key, len) == 0)
			return it;
	}
	return NULL;
}

struct raft_map_item *raft_map_get(const struct raft_map *map, const void *key, size_t len)
{
	if (map->len == 0)
		return NULL;
	return find(map, hash_of(key, len), key, len);
}

static void add_to_bucket(struct raft_map *map, struct raft_map_item *item)
{
	struct raft_map_item **bucket = bucket_of(map, item->hash);

	item->next_in_bucket = *bucket;
	*bucket = item;
}

static void grow(struct raft_map *map)
{
	free(map->buckets);
	map->buckets_len = map->buckets_len ? 2 * map->buckets_len : 4;
	map->buckets = raft_calloc(map->buckets_len, sizeof(struct raft_map_item *));
	for (struct raft_map_item *it = map->oldest; it; it = it->newer)
		add_to_bucket(map, it);
}

struct raft_map_item *raft_map_put(struct raft_map *map, const void *key, size_t len)
{
	size_t hash = hash_of(key, len);
	struct raft_map_item *item;

	if (2 * map->len >= map->buckets_len)
		grow(map);
	item = find(map, hash, key, len);
	if (item)
		return item;

	item = raft_malloc(sizeof(*item) + len);
	*item = (struct raft_map_item){.older = map->newest, .hash = hash, .key_len = len};
	if (len > 0)
		memcpy(item->key, key, len);
	add_to_bucket(map, item);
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
	struct raft_map_item **link = bucket_of(map, item->hash);

	while (*link != item) {
		assert(*link); /* the item is in this map */
		link = &(*link)->next_in_bucket;
	}
	*link = item->next_in_bucket;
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
	free(map->buckets);
	*map = (struct raft_map){0};
}
