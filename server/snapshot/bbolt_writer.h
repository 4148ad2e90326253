/* SPDX-License-Identifier: Apache-2.0 */
/* bbolt_writer: writes a bbolt database from sorted pairs, from front to back. Memory use does not
 * grow with the database.
 *
 * The first page refers to the last pages, so a streaming writer must know them before it begins.
 * So you make two passes over the same pairs. The first pass, with emit NULL, only computes the
 * layout, and its values may be NULL. The second pass gets that layout.
 *
 *     w = bbolt_writer_new(NULL, NULL, NULL);          w = bbolt_writer_new(&layout, emit, arg);
 *     bbolt_writer_bucket(w, "alarm");                  the same again; emit gets the bytes
 *     bbolt_writer_add(w, key, value) ...
 *     bbolt_writer_bucket(w, "auth"); ...
 *     bbolt_writer_end(w, &layout);
 *
 * Pages are numbered in the order in which they are written. Leaves and branches are written as
 * they fill up. A bucket's root is its last page, and the root of all buckets comes at the end.
 * bbolt's deletions rely on every branch having at least two children, so each level holds back its
 * last full page. */
#ifndef SERVER_BBOLT_WRITER_H
#define SERVER_BBOLT_WRITER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct bbolt_writer;

/* The result of a pass: the number of the root page, and the total number of pages. */
struct bbolt_layout {
	uint64_t root;
	uint64_t pages;
};

/* bbolt_emit takes the next bytes of the file. Returns: false to stop. */
typedef bool bbolt_emit(void *arg, const void *data, size_t len);

/* bbolt_writer_new begins a pass; with emit, it writes the first two pages.
 * Requires:   both of layout and emit, or none.
 * Ownership:  bbolt_writer_end releases it. */
struct bbolt_writer *bbolt_writer_new(
	const struct bbolt_layout *layout, bbolt_emit *emit, void *arg);

/* bbolt_writer_bucket begins a bucket.
 * Requires: names come in byte order, none is empty. */
void bbolt_writer_bucket(struct bbolt_writer *w, const char *name);

/* bbolt_writer_add adds a pair to the bucket.
 * Requires: keys come in byte order; 0 < key_len <= BBOLT_MAX_KEY. */
void bbolt_writer_add(struct bbolt_writer *w, const void *key, size_t key_len, const void *value,
	size_t value_len);

/* bbolt_writer_failed reports whether emit has returned false. */
bool bbolt_writer_failed(const struct bbolt_writer *w);

/* bbolt_writer_end writes the remaining pages, and frees w. The caller appends the hash.
 * Returns: false if emit returned false, or if the layout differs from that of the first pass.
 *          *layout is always set. */
[[nodiscard]] bool bbolt_writer_end(struct bbolt_writer *w, struct bbolt_layout *layout);

#endif
