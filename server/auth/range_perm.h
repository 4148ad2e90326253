/* SPDX-License-Identifier: Apache-2.0 */
/* range_perm: the keys that a user may read, or may write, as a set of intervals. Add all
 * intervals, call range_perm_unite(), and then only query the set. */
#ifndef SERVER_AUTH_RANGE_PERM_H
#define SERVER_AUTH_RANGE_PERM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* [begin, end); NULL end: no end. */
struct range_perm_interval {
	uint8_t *begin, *end;
	size_t begin_len, end_len;
};

/* Zeroed: no key at all. */
struct range_perm {
	struct range_perm_interval *v;
	size_t n, cap;
};

/* range_perm_add allows the keys of a permission: end empty: one key; end "\0": from
 * key on. As in etcd, an empty key or an end before the key allows nothing.
 * Ownership: key and end are copied. */
void range_perm_add(
	struct range_perm *p, const void *key, size_t key_len, const void *end, size_t end_len);

/* range_perm_unite sorts the intervals and merges those that touch. */
void range_perm_unite(struct range_perm *p);

/* range_perm_covers reports whether a whole range, given as above, is allowed. */
bool range_perm_covers(const struct range_perm *p, const void *key, size_t key_len, const void *end,
	size_t end_len);

/* A range_perm_seek_fn replaces *key by the first key >= *key of a set. Returns: false if there is
 * none. */
typedef bool range_perm_seek_fn(void *set, const uint8_t **key, size_t *key_len);

/* range_perm_covers_set reports whether all keys of a set are allowed. It seeks once, and once more
 * for each interval that holds keys of the set. */
bool range_perm_covers_set(const struct range_perm *p, range_perm_seek_fn *seek, void *set);

void range_perm_free(struct range_perm *p);

#endif
