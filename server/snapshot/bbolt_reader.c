/* SPDX-License-Identifier: Apache-2.0 */
#include "server/snapshot/bbolt_reader.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <openssl/evp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "server/base/bytes.h"
#include "server/base/util.h"

enum {
	MAX_DEPTH = 20,
	HASH_CHUNK = 1 << 20,
};

struct bbolt {
	const unsigned char *data;
	size_t len;
	void *mapped;
	size_t mapped_len;
	uint64_t page_size, root, pages;
	unsigned char *seen; /* a bit per page, while it is checked */
	uint64_t used;       /* pages that can be reached */
	char *error;
};

/* One pass over a tree: to check it (seen pages are marked), and to tell of its
 * pairs. */
struct walk {
	const struct bbolt *b;
	bool root; /* of the database: its values are buckets */
	bool any;
	struct bbolt_bytes last; /* key */
	backend_pair_fn *pair;
	bool (*bucket)(void *arg, struct bbolt_bytes name, const struct bbolt_bucket *bucket);
	void *arg;
};

static bool bad(const struct bbolt *b, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

static bool bad(const struct bbolt *b, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (b->error)
		vsnprintf(b->error, BBOLT_ERROR_SIZE, fmt, ap);
	va_end(ap);
	return false;
}

/* --- pages ----------------------------------------------------------------------- */

/* Marks n pages. Returns: false if one of them was. */
static bool mark(const struct bbolt *b, uint64_t id, uint64_t n)
{
	assert(id + n <= b->pages); /* find_page has looked */
	if (!b->seen)
		return true;
	for (; n; n--, id++) {
		if (b->seen[id / 8] >> (id % 8) & 1)
			return false;
		b->seen[id / 8] |= (unsigned char)(1 << (id % 8));
	}
	return true;
}

/* Finds a page of a tree, with its overflow. */
static bool find_page(const struct bbolt *b, uint64_t id, struct bbolt_bytes *page)
{
	if (id < 2 || id >= b->pages)
		return bad(b, "page %" PRIu64 ": out of bounds: %" PRIu64, id, b->pages);
	const unsigned char *p = b->data + id * b->page_size;
	uint64_t overflow = bbolt_load32(p + 12);
	if (bbolt_load64(p) != id)
		return bad(b, "page %" PRIu64 ": says it is page %" PRIu64, id, bbolt_load64(p));
	if (overflow >= b->pages - id)
		return bad(b, "page %" PRIu64 ": overflow out of bounds: %" PRIu64, id, overflow);
	if (!mark(b, id, overflow + 1))
		return bad(b, "page %" PRIu64 ": multiple references", id);
	*page = (struct bbolt_bytes){p, (overflow + 1) * b->page_size};
	return true;
}

/* An element's key and, of a leaf, value. */
static bool find_element(const struct bbolt_bytes *page, size_t i, bool leaf,
	struct bbolt_bytes *key, struct bbolt_bytes *value)
{
	uint64_t at = BBOLT_PAGE_HEADER + (uint64_t)i * BBOLT_ELEMENT;
	const unsigned char *e = page->data + at;
	uint64_t pos = bbolt_load32(leaf ? e + 4 : e);
	uint64_t key_len = bbolt_load32(leaf ? e + 8 : e + 4);
	uint64_t value_len = leaf ? bbolt_load32(e + 12) : 0;

	if (at + pos + key_len + value_len > page->len)
		return false;
	*key = (struct bbolt_bytes){e + pos, key_len};
	*value = (struct bbolt_bytes){e + pos + key_len, value_len};
	return true;
}

/* --- trees ----------------------------------------------------------------------- */

static bool walk_page(struct walk *w, uint64_t id, int depth);
static bool walk_leaf(struct walk *w, const struct bbolt_bytes *page, uint64_t id);

/* A value of the root bucket. */
static bool parse_bucket(const struct bbolt *b, struct bbolt_bytes name, struct bbolt_bytes v,
	struct bbolt_bucket *bucket)
{
	*bucket = (struct bbolt_bucket){0};
	if (v.len < BBOLT_BUCKET)
		return bad(b, "bucket %.*s: its header is cut off",
			(int)(name.len < 64 ? name.len : 64), (const char *)name.data);
	bucket->root = bbolt_load64(v.data);
	if (bucket->root)
		return true;
	bucket->inline_ = (struct bbolt_bytes){v.data + BBOLT_BUCKET, v.len - BBOLT_BUCKET};
	if (bucket->inline_.len < BBOLT_PAGE_HEADER ||
		bbolt_load16(bucket->inline_.data + 8) != BBOLT_LEAF)
		return bad(b, "bucket %.*s: its page makes no sense",
			(int)(name.len < 64 ? name.len : 64), (const char *)name.data);
	return true;
}

static bool walk_bucket(struct walk *w, const struct bbolt_bucket *bucket)
{
	if (bucket->root)
		return walk_page(w, bucket->root, 0);
	return walk_leaf(w, &bucket->inline_, 0);
}

static bool walk_pair(
	struct walk *w, uint64_t id, uint32_t flags, struct bbolt_bytes key, struct bbolt_bytes v)
{
	struct bbolt_bucket bucket;

	if (key.len == 0 ||
		(w->any && bytes_compare(w->last.data, w->last.len, key.data, key.len) >= 0))
		return bad(w->b, "page %" PRIu64 ": keys are out of order", id);
	w->last = key;
	w->any = true;
	if (w->root != (flags == BBOLT_IS_BUCKET))
		return bad(w->b,
			w->root ? "page %" PRIu64 ": a pair beside the buckets"
				: "page %" PRIu64 ": a bucket in a bucket",
			id);
	if (!w->root)
		return !w->pair || w->pair(w->arg, (struct backend_value){key.data, key.len},
					   (struct backend_value){v.data, v.len});
	if (!parse_bucket(w->b, key, v, &bucket))
		return false;
	if (w->b->seen) {
		struct walk inner = {.b = w->b};
		if (!walk_bucket(&inner, &bucket))
			return false;
	}
	return !w->bucket || w->bucket(w->arg, key, &bucket);
}

static bool walk_leaf(struct walk *w, const struct bbolt_bytes *page, uint64_t id)
{
	size_t count = bbolt_load16(page->data + 10);
	struct bbolt_bytes key, value;

	if (BBOLT_PAGE_HEADER + count * BBOLT_ELEMENT > page->len)
		return bad(w->b, "page %" PRIu64 ": has no room for %zu elements", id, count);
	for (size_t i = 0; i < count; i++) {
		uint32_t flags = bbolt_load32(page->data + BBOLT_PAGE_HEADER + i * BBOLT_ELEMENT);
		if (!find_element(page, i, true, &key, &value))
			return bad(w->b, "page %" PRIu64 ": element %zu is cut off", id, i);
		if (!walk_pair(w, id, flags, key, value))
			return false;
	}
	return true;
}

static bool walk_branch(struct walk *w, const struct bbolt_bytes *page, uint64_t id, int depth)
{
	size_t count = bbolt_load16(page->data + 10);
	struct bbolt_bytes key, none;

	if (count == 0 || BBOLT_PAGE_HEADER + count * BBOLT_ELEMENT > page->len)
		return bad(w->b, "page %" PRIu64 ": %zu elements make no sense", id, count);
	for (size_t i = 0; i < count; i++) {
		if (!find_element(page, i, false, &key, &none))
			return bad(w->b, "page %" PRIu64 ": element %zu is cut off", id, i);
		uint64_t child =
			bbolt_load64(page->data + BBOLT_PAGE_HEADER + i * BBOLT_ELEMENT + 8);
		if (!walk_page(w, child, depth + 1))
			return false;
	}
	return true;
}

static bool walk_page(struct walk *w, uint64_t id, int depth)
{
	struct bbolt_bytes page = {0};

	if (depth > MAX_DEPTH)
		return bad(w->b, "page %" PRIu64 ": the tree is too deep", id);
	if (!find_page(w->b, id, &page))
		return false;
	switch (bbolt_load16(page.data + 8)) {
	case BBOLT_LEAF:
		return walk_leaf(w, &page, id);
	case BBOLT_BRANCH:
		return walk_branch(w, &page, id, depth);
	default:
		return bad(w->b, "page %" PRIu64 ": invalid type", id);
	}
}

bool bbolt_for_each_bucket(const struct bbolt *b,
	bool (*fn)(void *arg, struct bbolt_bytes name, const struct bbolt_bucket *bucket),
	void *arg)
{
	struct walk w = {.b = b, .root = true, .bucket = fn, .arg = arg};

	return walk_page(&w, b->root, 0);
}

bool bbolt_for_each(
	const struct bbolt *b, const struct bbolt_bucket *bucket, backend_pair_fn *fn, void *arg)
{
	struct walk w = {.b = b, .pair = fn, .arg = arg};

	return walk_bucket(&w, bucket);
}

/* --- opening --------------------------------------------------------------------- */

/* Looks at the meta page at an offset. Returns: false if it is none. */
static bool read_meta(const struct bbolt *b, uint64_t at, const unsigned char **meta)
{
	const unsigned char *p = b->data + at;

	if (at + BBOLT_META_END > b->len)
		return false;
	uint64_t page_size = bbolt_load32(p + BBOLT_META_PAGE_SIZE);
	uint64_t checksum = bbolt_load64(p + BBOLT_META_CHECKSUM);
	*meta = p;
	return bbolt_load32(p + BBOLT_META_MAGIC) == BBOLT_MAGIC &&
	       bbolt_load32(p + BBOLT_META_VERSION) == BBOLT_VERSION &&
	       (checksum == 0 || checksum == bbolt_meta_checksum(p)) &&
	       page_size >= BBOLT_MIN_PAGE_SIZE && page_size <= BBOLT_MAX_PAGE_SIZE &&
	       (page_size & (page_size - 1)) == 0;
}

/* The newer of the two metas that are valid. */
static const unsigned char *choose_meta(const struct bbolt *b)
{
	const unsigned char *first, *second;

	if (read_meta(b, 0, &first)) {
		uint64_t page_size = bbolt_load32(first + BBOLT_META_PAGE_SIZE);
		if (read_meta(b, page_size, &second) &&
			bbolt_load32(second + BBOLT_META_PAGE_SIZE) == page_size &&
			bbolt_load64(second + BBOLT_META_TXID) >
				bbolt_load64(first + BBOLT_META_TXID))
			return second;
		return first;
	}
	for (uint64_t at = BBOLT_MIN_PAGE_SIZE; at <= BBOLT_MAX_PAGE_SIZE; at *= 2)
		if (read_meta(b, at, &second) && bbolt_load32(second + BBOLT_META_PAGE_SIZE) == at)
			return second;
	return NULL;
}

/* Checks everything that can be reached. */
static bool check(struct bbolt *b)
{
	const unsigned char *meta = choose_meta(b);

	/* in bbolt's words */
	if (!meta)
		return bad(b, b->len >= BBOLT_PAGE_SIZE && b->len < 2 * BBOLT_PAGE_SIZE
				      ? "file size too small"
				      : "invalid database");
	b->page_size = bbolt_load32(meta + BBOLT_META_PAGE_SIZE);
	b->root = bbolt_load64(meta + BBOLT_META_ROOT);
	b->pages = bbolt_load64(meta + BBOLT_META_PAGES);
	if (b->pages > b->len / b->page_size)
		return bad(b,
			"the file is cut off: it should have %" PRIu64 " pages of %" PRIu64
			" bytes, and has %zu bytes",
			b->pages, b->page_size, b->len);
	b->seen = xcalloc(1, b->pages / 8 + 1);
	bool ok = bbolt_for_each_bucket(b, NULL, NULL);
	for (uint64_t i = 0; i <= b->pages / 8; i++)
		b->used += (uint64_t)__builtin_popcount(b->seen[i]);
	assert(b->used <= b->pages);
	free(b->seen);
	b->seen = NULL;
	return ok;
}

bool bbolt_open_bytes(
	const void *data, size_t len, struct bbolt **out, char error[BBOLT_ERROR_SIZE])
{
	struct bbolt *b = xcalloc(1, sizeof *b);

	*out = NULL;
	b->data = data;
	b->len = bbolt_size_has_hash(len) ? len - BBOLT_HASH_BYTES : len;
	b->error = error;
	if (!check(b)) {
		bbolt_close(b);
		return false;
	}
	b->error = NULL;
	*out = b;
	return true;
}

static bool open_failed(int fd, char *error, const char *what, const char *path)
{
	snprintf(error, BBOLT_ERROR_SIZE, "%s %s: %s", what, path, strerror(errno));
	if (fd >= 0)
		close(fd);
	return false;
}

bool bbolt_open(const char *path, struct bbolt **out, char error[BBOLT_ERROR_SIZE])
{
	struct stat st;
	int fd = TEMP_FAILURE_RETRY(open(path, O_RDONLY | O_CLOEXEC));

	*out = NULL;
	if (fd < 0 || fstat(fd, &st) != 0)
		return open_failed(fd, error, "open", path);
	if (!S_ISREG(st.st_mode) || st.st_size == 0) {
		close(fd);
		snprintf(error, BBOLT_ERROR_SIZE, "invalid database");
		return false;
	}
	size_t len = (size_t)st.st_size;
	void *p = mmap(NULL, len, PROT_READ, MAP_PRIVATE, fd, 0);
	if (p == MAP_FAILED)
		return open_failed(fd, error, "map", path);
	close(fd);
	if (!bbolt_open_bytes(p, len, out, error)) {
		munmap(p, len);
		return false;
	}
	(*out)->mapped = p;
	(*out)->mapped_len = len;
	return true;
}

void bbolt_close(struct bbolt *b)
{
	if (!b)
		return;
	if (b->mapped)
		munmap(b->mapped, b->mapped_len);
	free(b);
}

uint64_t bbolt_size(const struct bbolt *b)
{
	return b->pages * b->page_size;
}

uint64_t bbolt_size_in_use(const struct bbolt *b)
{
	return b->used * b->page_size;
}

/* --- the hash -------------------------------------------------------------------- */

bool bbolt_size_has_hash(uint64_t size)
{
	return size % BBOLT_MIN_PAGE_SIZE == BBOLT_HASH_BYTES;
}

static bool hash_file(int fd, uint64_t len, EVP_MD_CTX *md, unsigned char *buf)
{
	while (len) {
		ssize_t n = read(fd, buf, len < HASH_CHUNK ? len : HASH_CHUNK);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0) {
			errno = n ? errno : EIO;
			return false;
		}
		EVP_DigestUpdate(md, buf, (size_t)n);
		len -= (uint64_t)n;
	}
	return true;
}

bool bbolt_hash(const char *path, uint64_t len, unsigned char got[BBOLT_HASH_BYTES],
	unsigned char stored[BBOLT_HASH_BYTES])
{
	int fd = TEMP_FAILURE_RETRY(open(path, O_RDONLY | O_CLOEXEC));

	if (fd < 0)
		return false;
	unsigned char *buf = xmalloc(HASH_CHUNK);
	EVP_MD_CTX *md = EVP_MD_CTX_new();
	EVP_DigestInit_ex(md, EVP_sha256(), NULL);
	bool ok = hash_file(fd, len, md, buf) &&
		  TEMP_FAILURE_RETRY(pread(fd, stored, BBOLT_HASH_BYTES, (off_t)len)) ==
			  BBOLT_HASH_BYTES;
	EVP_DigestFinal_ex(md, got, NULL);
	EVP_MD_CTX_free(md);
	free(buf);
	close(fd);
	return ok;
}
