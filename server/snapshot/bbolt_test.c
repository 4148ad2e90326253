/* SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/snapshot/bbolt_format.h"
#include "server/snapshot/bbolt_reader.h"
#include "server/snapshot/bbolt_writer.h"
#include "server/base/util.h"

/* A made-up bucket: n pairs whose lengths are drawn from a seed. */
struct recipe {
	const char *name;
	uint64_t seed;
	size_t n, max_key, max_value;
};

static uint64_t draw(uint64_t *seed)
{
	*seed ^= *seed << 13;
	*seed ^= *seed >> 7;
	*seed ^= *seed << 17;
	return *seed;
}

/* Appends random bytes, until the text has len of them. */
static void fill(struct strbuf *text, size_t len, uint64_t *seed)
{
	while (text->len < len) {
		uint64_t bytes = draw(seed);
		size_t missing = len - text->len;

		strbuf_append(text, (char *)&bytes, missing < sizeof(bytes) ? missing : sizeof(bytes));
	}
}

/* The i-th pair: keys begin with eight bytes that ascend. */
static void make_pair(const struct recipe *r, size_t i, struct strbuf *key, struct strbuf *value)
{
	uint64_t seed = r->seed * 1000003 + i * 2654435761u + 1;
	size_t key_len = 8 + draw(&seed) % (r->max_key - 7);
	size_t value_len = draw(&seed) % (r->max_value + 1);

	strbuf_clear(key);
	strbuf_clear(value);
	for (int shift = 56; shift >= 0; shift -= 8)
		strbuf_putc(key, (char)((uint64_t)i >> shift));
	fill(key, key_len, &seed);
	fill(value, value_len, &seed);
}

static void write_buckets(struct bbolt_writer *w, const struct recipe *r, size_t n)
{
	struct strbuf key = {0}, value = {0};

	for (size_t b = 0; b < n; b++) {
		bbolt_writer_bucket(w, r[b].name);
		for (size_t i = 0; i < r[b].n; i++) {
			make_pair(&r[b], i, &key, &value);
			bbolt_writer_add(w, key.data, key.len, value.data, value.len);
		}
	}
	strbuf_free(&key);
	strbuf_free(&value);
}

static bool collect(void *arg, const void *data, size_t len)
{
	strbuf_append(arg, data, len);
	return true;
}

/* Writes a database into memory, in two passes. */
static struct strbuf write_db(const struct recipe *r, size_t n)
{
	struct bbolt_layout layout, again;
	struct strbuf out = {0};
	struct bbolt_writer *w = bbolt_writer_new(NULL, NULL, NULL);

	write_buckets(w, r, n);
	EXPECT(bbolt_writer_end(w, &layout));
	w = bbolt_writer_new(&layout, collect, &out);
	write_buckets(w, r, n);
	EXPECT(bbolt_writer_end(w, &again));
	EXPECT_EQ(layout.pages * BBOLT_PAGE_SIZE, out.len);
	return out;
}

/* --- reading it again ------------------------------------------------------------ */

struct compare {
	const struct bbolt *b;
	const struct recipe *r;
	size_t bucket, i;
	struct strbuf key, value;
};

static bool compare_pair(void *arg, struct backend_value key, struct backend_value value)
{
	struct compare *c = arg;

	EXPECT(c->i < c->r[c->bucket].n);
	make_pair(&c->r[c->bucket], c->i++, &c->key, &c->value);
	EXPECT_EQ(c->key.len, key.len);
	EXPECT_MEM_EQ(c->key.data, key.data, key.len);
	EXPECT_EQ(c->value.len, value.len);
	if (value.len)
		EXPECT_MEM_EQ(c->value.data, value.data, value.len);
	return true;
}

static bool compare_bucket(void *arg, struct bbolt_bytes name, const struct bbolt_bucket *bucket)
{
	struct compare *c = arg;

	EXPECT_EQ(strlen(c->r[c->bucket].name), name.len);
	EXPECT_MEM_EQ(c->r[c->bucket].name, name.data, name.len);
	c->i = 0;
	EXPECT(bbolt_for_each(c->b, bucket, compare_pair, c));
	EXPECT_EQ(c->r[c->bucket].n, c->i);
	c->bucket++;
	return true;
}

/* What bbolt's deletions rely on: no branch with one child. */
static void expect_branches(const struct strbuf *db)
{
	const unsigned char *p = (const unsigned char *)db->data;

	for (size_t id = 2; id < db->len / BBOLT_PAGE_SIZE;) {
		const unsigned char *page = p + id * BBOLT_PAGE_SIZE;
		EXPECT_EQ(id, bbolt_load64(page));
		if (bbolt_load16(page + 8) == BBOLT_BRANCH)
			EXPECT(bbolt_load16(page + 10) >= 2);
		id += 1 + bbolt_load32(page + 12);
	}
}

static void round_trip(const struct recipe *r, size_t n)
{
	struct strbuf db = write_db(r, n);
	struct compare c = {.r = r};
	char error[BBOLT_ERROR_SIZE] = "";
	struct bbolt *b;

	EXPECT(bbolt_open_bytes(db.data, db.len, &b, error));
	EXPECT_EQ(db.len, bbolt_size(b));
	c.b = b;
	EXPECT(bbolt_for_each_bucket(b, compare_bucket, &c));
	EXPECT_EQ(n, c.bucket);
	expect_branches(&db);
	bbolt_close(b);
	strbuf_free(&db);
	strbuf_free(&c.key);
	strbuf_free(&c.value);
}

TEST(bbolt_empty)
{
	struct recipe r = {"key", 1, 0, 17, 0};

	round_trip(NULL, 0);
	round_trip(&r, 1);
}

TEST_SLOW(bbolt_sizes, 60)
{
	/* around the number of children of one branch, and of two levels of them */
	for (size_t n = 1; n < 700; n += n < 250 ? 1 : 3) {
		struct recipe r = {"key", n, n, 600, 500};
		round_trip(&r, 1);
	}
	for (size_t n = 1; n < 40; n++) {
		struct recipe r = {"key", n, n, 17, 3000};
		round_trip(&r, 1);
	}
}

TEST(bbolt_many_levels)
{
	struct recipe r[] = {{"a", 1, 20000, 17, 300}, {"b", 2, 3, 9, 10}, {"c", 3, 30000, 20, 0},
		{"d", 4, 3000, 511, 700}};

	round_trip(r, 4);
}

TEST(bbolt_wide_keys)
{
	/* one, two or three keys fill a branch */
	for (size_t n = 1; n < 60; n++) {
		struct recipe r = {"key", n, n, 8000, 10};
		round_trip(&r, 1);
	}
	struct recipe huge = {"key", 7, 30, BBOLT_MAX_KEY, 10};
	round_trip(&huge, 1);
}

TEST_SLOW(bbolt_big_values, 0)
{
	struct recipe r[] = {{"key", 5, 20, 17, 1 << 20}, {"small", 1, 2, 17, 100}};

	round_trip(r, 2);
}

TEST(bbolt_many_buckets)
{
	struct recipe r[64];
	char names[64][8];

	for (size_t i = 0; i < 64; i++) {
		snprintf(names[i], sizeof names[i], "b%02zu", i);
		r[i] = (struct recipe){names[i], i + 1, i, 40, 40};
	}
	round_trip(r, 64);
}

static bool refuse(void *arg, const void *data, size_t len)
{
	(void)data;
	(void)len;
	return ++*(int *)arg < 5;
}

TEST(bbolt_writer_stops)
{
	struct recipe r = {"key", 1, 1000, 17, 200};
	struct bbolt_layout layout;
	int pages = 0;
	struct bbolt_writer *w = bbolt_writer_new(NULL, NULL, NULL);

	write_buckets(w, &r, 1);
	EXPECT(bbolt_writer_end(w, &layout));
	w = bbolt_writer_new(&layout, refuse, &pages);
	write_buckets(w, &r, 1);
	EXPECT(bbolt_writer_failed(w));
	EXPECT(!bbolt_writer_end(w, &layout));
	EXPECT_EQ(5, pages);
}

TEST(bbolt_passes_differ)
{
	struct recipe r = {"key", 1, 1000, 17, 200};
	struct bbolt_layout layout;
	struct strbuf out = {0};
	struct bbolt_writer *w = bbolt_writer_new(NULL, NULL, NULL);

	write_buckets(w, &r, 1);
	EXPECT(bbolt_writer_end(w, &layout));
	w = bbolt_writer_new(&layout, collect, &out);
	r.n -= 100;
	write_buckets(w, &r, 1);
	EXPECT(!bbolt_writer_end(w, &layout));
	strbuf_free(&out);
}

/* --- damage ---------------------------------------------------------------------- */

static bool count_pair(void *arg, struct backend_value key, struct backend_value value)
{
	*(size_t *)arg += 1 + (key.len ? ((const unsigned char *)key.data)[0] : 0) +
			  (value.len ? ((const unsigned char *)value.data)[0] : 0);
	return true;
}

struct counting {
	const struct bbolt *b;
	size_t sum;
};

static bool count_bucket(void *arg, struct bbolt_bytes name, const struct bbolt_bucket *bucket)
{
	struct counting *c = arg;

	(void)name;
	return bbolt_for_each(c->b, bucket, count_pair, &c->sum);
}

/* Whatever the bytes: an answer. Returns: whether it was taken. */
static bool try(const void *data, size_t len)
{
	char error[BBOLT_ERROR_SIZE] = "";
	struct counting c = {0};
	struct bbolt *b;

	if (!bbolt_open_bytes(data, len, &b, error)) {
		EXPECT(*error);
		return false;
	}
	c.b = b;
	EXPECT(bbolt_for_each_bucket(b, count_bucket, &c));
	bbolt_close(b);
	return true;
}

TEST(bbolt_cut_off)
{
	struct recipe r[] = {{"key", 1, 400, 17, 100}, {"z", 2, 3, 17, 10}};
	struct strbuf db = write_db(r, 2);

	for (size_t len = 0; len < db.len; len += len < 200 ? 1 : 97) {
		void *copy = xmemdup(db.data, len); /* exactly as long: ASan looks on */
		EXPECT(!try(copy, len));
		free(copy);
	}
	EXPECT(try(db.data, db.len));
	strbuf_free(&db);
}

TEST(bbolt_bytes_changed)
{
	struct recipe r[] = {{"key", 1, 300, 17, 60}, {"z", 2, 3, 17, 10}};
	struct strbuf db = write_db(r, 2);
	static const unsigned char values[] = {0, 1, 0x7f, 0xff};

	/* every byte of the heads of pages and of their first elements */
	for (size_t page = 0; page < db.len; page += BBOLT_PAGE_SIZE)
		for (size_t i = page; i < page + 80; i++)
			for (size_t v = 0; v < sizeof values; v++) {
				char old = db.data[i];
				db.data[i] = (char)values[v];
				try(db.data, db.len);
				db.data[i] = old;
			}
	EXPECT(try(db.data, db.len));
	strbuf_free(&db);
}

TEST(bbolt_damaged_meta)
{
	struct recipe r = {"key", 1, 300, 17, 60};
	struct strbuf db = write_db(&r, 1);

	db.data[BBOLT_META_ROOT]++; /* the checksum is wrong: the other one serves */
	EXPECT(try(db.data, db.len));
	db.data[BBOLT_PAGE_SIZE + BBOLT_META_ROOT]++;
	EXPECT(!try(db.data, db.len));
	strbuf_free(&db);
}

TEST(bbolt_cycle)
{
	struct recipe r = {"key", 1, 2000, 17, 60};
	struct strbuf db = write_db(&r, 1);
	unsigned char *p = (unsigned char *)db.data;
	char error[BBOLT_ERROR_SIZE];
	struct bbolt *b;

	for (size_t id = 2; id < db.len / BBOLT_PAGE_SIZE; id++) {
		unsigned char *page = p + id * BBOLT_PAGE_SIZE;
		if (bbolt_load16(page + 8) == BBOLT_BRANCH)
			bbolt_store64(page + BBOLT_PAGE_HEADER + 8, id);
	}
	EXPECT(!bbolt_open_bytes(db.data, db.len, &b, error));
	EXPECT(strstr(error, "multiple references"));
	strbuf_free(&db);
}

TEST(bbolt_one_key_twice)
{
	struct strbuf db = {0};
	struct bbolt_layout layout = {0};
	char error[BBOLT_ERROR_SIZE];
	struct bbolt *b;

	for (int pass = 0; pass < 2; pass++) {
		struct bbolt_writer *w = bbolt_writer_new(
			pass ? &layout : NULL, pass ? collect : NULL, pass ? &db : NULL);

		bbolt_writer_bucket(w, "key");
		bbolt_writer_add(w, "a", 1, "1", 1);
		bbolt_writer_add(w, "a", 1, "2", 1);
		EXPECT(bbolt_writer_end(w, &layout));
	}
	EXPECT(!bbolt_open_bytes(db.data, db.len, &b, error));
	EXPECT(strstr(error, "keys are out of order"));
	strbuf_free(&db);
}
