/* SPDX-License-Identifier: Apache-2.0 */
/* bbolt_reader: reads a bbolt database, mainly etcd's snapshots and its member/snap/db. It trusts
 * no byte of the file.
 *
 * bbolt_open walks the whole tree once. It checks that every page is within the file, has the right
 * kind and is used once, that every element is within its page, and that keys are in order. Pages
 * that can't be reached from the root are not checked. The file is mapped, so memory use does not
 * grow with its size. It must not be truncated while it is open. */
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

/* The location of a bucket's pairs; from bbolt_for_each_bucket. */
struct bbolt_bucket {
	uint64_t root;              /* a page, or */
	struct bbolt_bytes inline_; /* an inline page */
};

enum { BBOLT_ERROR_SIZE = 256 };

/* bbolt_open opens a database file, with or without a hash at its end.
 * Ownership:  close *b with bbolt_close.
 * Returns:    true, or false and a message in error. */
bool bbolt_open(const char *path, struct bbolt **b, char error[BBOLT_ERROR_SIZE]);

/* bbolt_open_bytes does the same for a database in memory, which must outlive *b. */
bool bbolt_open_bytes(const void *data, size_t len, struct bbolt **b, char error[BBOLT_ERROR_SIZE]);

void bbolt_close(struct bbolt *b);

/* bbolt_size returns the size of all pages in bytes, without the hash. bbolt_size_in_use leaves out
 * the free pages. */
uint64_t bbolt_size(const struct bbolt *b);
uint64_t bbolt_size_in_use(const struct bbolt *b);

/* bbolt_size_has_hash reports whether a file of this size ends in a hash. As in etcd, it does if
 * the size is a whole number of sectors plus 32 bytes. */
bool bbolt_size_has_hash(uint64_t size);

/* bbolt_hash computes the SHA-256 of the first len bytes of the file at path, and reads the 32
 * bytes after them. It also works on files that are too damaged to open.
 * Returns: false and errno if the file cannot be read. */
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
