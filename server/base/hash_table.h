/* SPDX-License-Identifier: Apache-2.0 */
/* hash_table: finds entries by a key of bytes. Clients choose these keys, so the hash has a secret.
 *
 * Your struct begins with a struct hash_entry. The table allocates the struct, together with a copy
 * of the key. One thread at a time. */
#ifndef SERVER_BASE_HASH_TABLE_H
#define SERVER_BASE_HASH_TABLE_H

#include "server/base/keyed_hash.h"

struct hash_entry {
	struct hash_entry *next; /* in the same chain */
	const unsigned char *key;
	uint32_t key_len, hash;
};

/* A zeroed table is empty. */
struct hash_table {
	struct keyed_hash secret;
	struct hash_entry **chains;
	size_t n_chains; /* a power of two, or 0 */
	size_t n;
};

/* hash_table_find returns the entry of a key, or NULL. */
void *hash_table_find(const struct hash_table *t, const void *key, size_t len);

/* hash_table_get returns the entry of a key. If there is none, it adds one of `size` bytes, in
 * which your fields are zero. */
void *hash_table_get(struct hash_table *t, const void *key, size_t len, size_t size);

/* hash_table_remove takes an entry out. Ownership: the caller frees it. */
void hash_table_remove(struct hash_table *t, const void *entry);

/* hash_table_next returns the entry after this one, in no special order; NULL stands for the
 * beginning and for the end. During such a walk you may remove entries that you have passed. */
void *hash_table_next(const struct hash_table *t, const void *entry);

/* hash_table_shrink gives memory back if most entries have been removed. */
void hash_table_shrink(struct hash_table *t);

/* hash_table_free makes t a zeroed table again. Requires: it is empty. */
void hash_table_free(struct hash_table *t);

#endif
