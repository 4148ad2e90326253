/* SPDX-License-Identifier: Apache-2.0 */
/* bbolt_reader: reads a bbolt database, above all etcd's snapshots and its
 * member/snap/db, without trusting a byte of it.
 *
 * bbolt_open walks the whole tree once: every page within the file, of the right
 * kind, used once; every element within its page; keys in order. What is not
 * reached from the root is not looked at. The file is mapped, so memory does not
 * grow with it; it must not be cut while it is open. */
#ifndef SERVER_BBOLT_READER_H
#define SERVER_BBOLT_READER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/mvcc/backend.h"
#include "server/snapshot/bbolt_format.h"

struct bbolt;

struct bbolt_bytes {
	const unsigned char *data;
	size_t len;
};

/* Where a bucket's pairs are; from bbolt_for_each_bucket. */
struct bbolt_bucket {
	uint64_t root;              /* a page, or */
	struct bbolt_bytes inline_; /* the image of one */
};

enum { BBOLT_ERROR_SIZE = 256 };

/* bbolt_open opens a database file, with or without a hash behind it.
 * Ownership:  bbolt_close(*b).
 * Returns:    true, or false and what is wrong in error. */
bool bbolt_open(const char *path, struct bbolt **b, char error[BBOLT_ERROR_SIZE]);

/* bbolt_open_bytes is the same for one that is in memory, which must outlive *b. */
bool bbolt_open_bytes(const void *data, size_t len, struct bbolt **b, char error[BBOLT_ERROR_SIZE]);

void bbolt_close(struct bbolt *b);

/* bbolt_size is what all pages take, in bytes, without the hash; bbolt_size_in_use is it
 * without those that are free. */
uint64_t bbolt_size(const struct bbolt *b);
uint64_t bbolt_size_in_use(const struct bbolt *b);

/* bbolt_size_has_hash tells by its size whether a file has a hash at its end, as
 * etcd does: sectors and 32 bytes. */
bool bbolt_size_has_hash(uint64_t size);

/* bbolt_hash reckons the SHA-256 of the first len bytes of the file at path, and
 * reads the 32 bytes behind them. For files too damaged to be opened, too.
 * Returns: false and errno if it cannot be read. */
bool bbolt_hash(const char *path, uint64_t len, unsigned char got[BBOLT_HASH_BYTES],
	unsigned char stored[BBOLT_HASH_BYTES]);

/* bbolt_for_each_bucket calls fn for all buckets in the order of names, until it
 * returns false. Returns: false if fn did. */
bool bbolt_for_each_bucket(const struct bbolt *b,
	bool (*fn)(void *arg, struct bbolt_bytes name, const struct bbolt_bucket *bucket),
	void *arg);

/* bbolt_for_each calls fn for all pairs of a bucket in the order of keys, until it
 * returns false. The bytes are valid until bbolt_close. Returns: false if fn did. */
bool bbolt_for_each(
	const struct bbolt *b, const struct bbolt_bucket *bucket, backend_pair_fn *fn, void *arg);

#endif
