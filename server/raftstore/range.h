/* SPDX-License-Identifier: Apache-2.0 */
/* range: a part of the keys, and the table that finds the range of a key. */
#ifndef SERVER_RAFTSTORE_RANGE_H
#define SERVER_RAFTSTORE_RANGE_H

#include <protobuf-c/protobuf-c.h>

#include "server/base/bytes.h"
#include "server/base/util.h"

/* A key, which may contain any bytes. As the end of a range, an empty key means no end. */
typedef ProtobufCBinaryData range_key;

/* The keys [start, end). */
struct range {
	uint64_t id;
	uint64_t version; /* grows with each split */
	range_key start, end;
};

static inline int range_key_compare(range_key a, range_key b)
{
	return bytes_compare(a.data, a.len, b.data, b.len);
}

/* range_key_copy returns a copy that the caller frees (.data). */
static inline range_key range_key_copy(range_key k)
{
	return (range_key){k.len, k.len ? xmemdup(k.data, k.len) : NULL};
}

/* range_before_end reports whether key sorts before end. */
static inline bool range_before_end(range_key key, range_key end)
{
	return end.len == 0 || range_key_compare(key, end) < 0;
}

/* range_has reports whether a key is in r. */
static inline bool range_has(const struct range *r, range_key key)
{
	return range_key_compare(key, r->start) >= 0 && range_before_end(key, r->end);
}

/* range_overlaps reports whether a and b have keys in common. */
static inline bool range_overlaps(const struct range *a, const struct range *b)
{
	return range_before_end(a->start, b->end) && range_before_end(b->start, a->end);
}

/* Ranges that do not overlap, in key order. Each range is embedded in another struct. */
struct range_map {
	struct range **v;
	size_t n, cap;
};

/* range_map_find returns the range that contains key, or NULL. */
struct range *range_map_find(const struct range_map *m, range_key key);

/* range_map_overlapping returns the first range other than `except` that overlaps r, or NULL. */
struct range *range_map_overlapping(
	const struct range_map *m, const struct range *r, const struct range *except);

/* range_map_has_gap reports whether there are keys that no range has. */
bool range_map_has_gap(const struct range_map *m);

/* range_map_add adds r. Requires: r overlaps no range of the map. */
void range_map_add(struct range_map *m, struct range *r);

/* range_map_remove removes r, if it is in the map. */
void range_map_remove(struct range_map *m, const struct range *r);

#endif
