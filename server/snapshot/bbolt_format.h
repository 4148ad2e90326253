/* SPDX-License-Identifier: Apache-2.0 */
/* bbolt_format: the layout of a bbolt database, which is the format of etcd's snapshots.
 *
 *     [page 0: meta][page 1: meta][page 2 ...][SHA-256 of all before: 32 bytes]
 *
 * Everything is little-endian. If the content of a page does not fit, it overflows into the
 * following pages, which have no headers. */
#ifndef SERVER_BBOLT_FORMAT_H
#define SERVER_BBOLT_FORMAT_H

#include <endian.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

enum {
	BBOLT_PAGE_SIZE = 4096, /* for writing; other sizes can be read */
	BBOLT_MIN_PAGE_SIZE = 512,
	BBOLT_MAX_PAGE_SIZE = 65536,
	BBOLT_HASH_BYTES = 32,
	BBOLT_MAX_KEY = 32768,

	/* A page: id (8), flags (2), count (2), overflow (4). */
	BBOLT_PAGE_HEADER = 16,
	BBOLT_BRANCH = 1,
	BBOLT_LEAF = 2,
	BBOLT_META = 4,

	/* An element of a leaf: flags, pos, key length, value length, 4 bytes each; of a
	 * branch: pos, key length, and 8 bytes of page id. pos counts from the
	 * element's own first byte. */
	BBOLT_ELEMENT = 16,
	BBOLT_IS_BUCKET = 1,

	/* A bucket: root page (8), sequence (8). Root 0: a leaf page follows. */
	BBOLT_BUCKET = 16,

	/* Offsets inside a meta page; the checksum covers all between. */
	BBOLT_META_MAGIC = 16,
	BBOLT_META_VERSION = 20,
	BBOLT_META_PAGE_SIZE = 24,
	BBOLT_META_ROOT = 32,
	BBOLT_META_FREELIST = 48,
	BBOLT_META_PAGES = 56,
	BBOLT_META_TXID = 64,
	BBOLT_META_CHECKSUM = 72,
	BBOLT_META_END = 80,
};

#define BBOLT_MAGIC 0xED0CDAEDu
#define BBOLT_VERSION 2u

static inline uint16_t bbolt_load16(const unsigned char *p)
{
	uint16_t v;

	memcpy(&v, p, sizeof v);
	return le16toh(v);
}

static inline uint32_t bbolt_load32(const unsigned char *p)
{
	uint32_t v;

	memcpy(&v, p, sizeof v);
	return le32toh(v);
}

static inline uint64_t bbolt_load64(const unsigned char *p)
{
	uint64_t v;

	memcpy(&v, p, sizeof v);
	return le64toh(v);
}

static inline void bbolt_store16(unsigned char *p, uint16_t v)
{
	v = htole16(v);
	memcpy(p, &v, sizeof v);
}

static inline void bbolt_store32(unsigned char *p, uint32_t v)
{
	v = htole32(v);
	memcpy(p, &v, sizeof v);
}

static inline void bbolt_store64(unsigned char *p, uint64_t v)
{
	v = htole64(v);
	memcpy(p, &v, sizeof v);
}

/* bbolt_meta_checksum is FNV-1a of a meta page, 64 bits. */
static inline uint64_t bbolt_meta_checksum(const unsigned char *page)
{
	uint64_t h = 0xcbf29ce484222325u;

	for (int i = BBOLT_META_MAGIC; i < BBOLT_META_CHECKSUM; i++)
		h = (h ^ page[i]) * 0x100000001b3u;
	return h;
}

#endif
