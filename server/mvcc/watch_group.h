/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_WATCH_GROUP_H
#define SERVER_MVCC_WATCH_GROUP_H

/*
 * Watchers, indexed by their keys: a hash table of single keys, and a tree of ranges. Watchers
 * of the same key or range share one entry. As etcd's watcher_group.go, but the group for the feed
 * holds the watchers of all states. So the caller of watch_group_match must skip the watchers that
 * should get no event now.
 */

#include "server/base/hash_table.h"
#include "server/mvcc/watch_ranges.h"

struct watch_key;

/* A zeroed group is empty. */
struct watch_group {
	/* A watcher can be in one group of each kind. */
	enum { WATCH_GROUP_ALL, WATCH_GROUP_UNSYNCED, WATCH_GROUPS } kind;
	struct hash_table keys; /* of struct watch_key */
	struct watch_ranges ranges;
};

/* watch_group_free frees the table. Requires: the group is empty. */
void watch_group_free(struct watch_group *g);

/* watch_group_add puts a watcher in, watch_group_remove takes it out. */
void watch_group_add(struct watch_group *g, struct watcher *w);
void watch_group_remove(struct watch_group *g, struct watcher *w);

/* watch_group_match calls fn for each watcher of key. fn must not change the
 * group. */
void watch_group_match(const struct watch_group *g, const void *key, size_t key_len,
	void (*fn)(void *arg, struct watcher *w), void *arg);

#endif
