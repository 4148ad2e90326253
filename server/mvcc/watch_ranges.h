/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_WATCH_RANGES_H
#define SERVER_MVCC_WATCH_RANGES_H

/*
 * An interval tree that finds the watched ranges that contain a key, as etcd's pkg/adt. It is a
 * treap (a search tree balanced by random priorities), ordered by the start of the ranges. Each
 * node points to the range in its subtree that ends last, so a search skips subtrees that end
 * before the key. A search that matches k of n ranges takes about k + log n steps.
 *
 * No library in Debian has an interval tree whose keys are byte strings.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/queue.h>

LIST_HEAD(watcher_list, watcher);

struct watch_range {
	struct watcher_list watchers; /* the owner's */
	/* The rest is the tree's. */
	struct watch_range *left, *right;
	const struct watch_range *last; /* of this subtree, the one that ends last */
	uint32_t priority;
	bool open; /* the range has no end */
	size_t start_len, end_len;
	unsigned char bytes[]; /* start, end */
};

/* A zeroed tree is empty. */
struct watch_ranges {
	struct watch_range *root;
	uint64_t random;
};

/* watch_ranges_get finds the range [start, end), or inserts it without watchers. The end "\0" means
 * all keys from start on. */
struct watch_range *watch_ranges_get(struct watch_ranges *t, const void *start, size_t start_len,
	const void *end, size_t end_len);

/* watch_ranges_remove takes r out and frees it. */
void watch_ranges_remove(struct watch_ranges *t, struct watch_range *r);

/* watch_ranges_stab calls fn for each range that key lies in. fn must not change
 * the tree. */
void watch_ranges_stab(const struct watch_ranges *t, const void *key, size_t key_len,
	void (*fn)(void *arg, struct watch_range *r), void *arg);

/* watch_ranges_check verifies the invariants of the tree, for tests. */
bool watch_ranges_check(const struct watch_ranges *t);

#endif
