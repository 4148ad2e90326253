/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_REVISION_H
#define SERVER_MVCC_REVISION_H

/*
 * A revision names one change of the store. main counts the transactions that changed something,
 * and sub counts the changes inside one transaction, from 0. On disk it takes 17 bytes, as in etcd:
 * main and sub, big-endian, with a '_' between them. So byte order is revision order. A deletion is
 * marked by a 't' at the end.
 */

#include <stdbool.h>
#include <stdint.h>
#include <stddef.h>

struct revision {
	int64_t main;
	int64_t sub; /* below the number of keys, so below 2^32 */
};

enum {
	REVISION_BYTES = 17,
	REVISION_MARKED_BYTES = 18,
};

/* revision_cmp is < 0, 0 or > 0 as a is before, equal to or after b. */
static inline int revision_cmp(struct revision a, struct revision b)
{
	if (a.main != b.main)
		return a.main < b.main ? -1 : 1;
	return a.sub < b.sub ? -1 : a.sub > b.sub;
}

/* revision_encode writes the bytes of rev to out, with the mark of a deletion
 * if tombstone. Returns: REVISION_BYTES or REVISION_MARKED_BYTES. */
size_t revision_encode(
	struct revision rev, bool tombstone, unsigned char out[REVISION_MARKED_BYTES]);

/* revision_decode reads what revision_encode writes.
 * Returns: false if the bytes are no revision. */
bool revision_decode(const void *bytes, size_t len, struct revision *rev, bool *tombstone);

/* revision_main returns the main part of an encoded revision; -1 if the bytes are no revision. */
int64_t revision_main(const void *bytes, size_t len);

/* The two main revisions of a key: create_revision and mod_revision. */
enum revision_kind { REVISION_CREATE, REVISION_MOD, REVISION_KINDS };

/* Inclusive bounds for them. As on the wire, 0 means no bound. */
struct revision_filter {
	int64_t min[REVISION_KINDS], max[REVISION_KINDS];
};

static inline bool revision_filter_is_set(const struct revision_filter *f)
{
	return f->min[REVISION_CREATE] || f->max[REVISION_CREATE] || f->min[REVISION_MOD] ||
	       f->max[REVISION_MOD];
}

/* revision_filter_overlaps reports whether a key whose revisions are between min and max can pass
 * the filter. For one key, pass its revisions as both. */
static inline bool revision_filter_overlaps(
	const struct revision_filter *f, const int64_t *min, const int64_t *max)
{
	for (int kind = 0; kind < REVISION_KINDS; kind++) {
		if (f->min[kind] && max[kind] < f->min[kind])
			return false;
		if (f->max[kind] && min[kind] > f->max[kind])
			return false;
	}
	return true;
}

#endif
