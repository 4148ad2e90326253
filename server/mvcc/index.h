/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_INDEX_H
#define SERVER_MVCC_INDEX_H

/*
 * All keys in order, each with its history: a B-tree of struct key_index.
 *
 * No library in Debian has a suitable B-tree for memory. The trees of GLib, libbsd and libavl are
 * binary: a lookup among a million keys costs 20 cache misses, and each key has 40 to 60 bytes of
 * overhead. Judy's strings end at a NUL. An in-memory SQLite or LMDB copies the data instead of
 * pointing to it. In this tree, a lookup among a million keys visits four nodes, and a key costs 14
 * bytes of its node.
 *
 * With each pointer, a node stores the four bytes of the key that follow the common prefix of the
 * node's keys. So a search rarely has to follow the pointers.
 *
 * Not thread-safe, but several threads may read at once.
 */

#include <stdbool.h>
#include <stddef.h>

#include "server/mvcc/key_index.h"

struct index_node;

struct index {
	struct index_node *root; /* NULL when empty */
	size_t n;
};

/* A zeroed struct index is an empty one; index_free frees all keys in it. */
void index_free(struct index *idx);

/* index_get finds a key. Returns: NULL if the key is not in the index. */
struct key_index *index_get(const struct index *idx, const void *key, size_t key_len);

/* index_upsert finds a key, or inserts it without revisions. You may add changes to its history
 * until the next query (index_query.h). */
struct key_index *index_upsert(struct index *idx, const void *key, size_t key_len);

/* index_remove removes a key and frees it. Returns: false if the key was not in the index. */
bool index_remove(struct index *idx, const void *key, size_t key_len);

enum {
	INDEX_MAX_DEPTH = 14, /* with at least 16 children per node */
};

/* A position between keys. Any change of the tree invalidates it, but a change of a key's history
 * does not. */
struct index_iter {
	int depth;
	struct {
		struct index_node *node;
		int pos;
	} path[INDEX_MAX_DEPTH];
};

/* index_seek goes to the first key >= key; a key_len of 0 is the beginning. */
void index_seek(const struct index *idx, struct index_iter *it, const void *key, size_t key_len);

/* index_next returns the key at the position, and advances past it; NULL at the end. */
struct key_index *index_next(struct index_iter *it);

/* index_mark_changed marks summaries as stale (index_query.h). Call it when you add a change to the
 * key that index_seek has just found, or that index_next has just returned. */
void index_mark_changed(const struct index_iter *it);

/* index_count_live is the number of keys that exist now. */
size_t index_count_live(const struct index *idx);

/* index_check verifies the invariants of the tree, for tests.
 * Returns: false if one is broken. */
bool index_check(const struct index *idx);

#endif
