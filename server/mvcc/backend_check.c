/* SPDX-License-Identifier: Apache-2.0 */
/* We know only one thing about LMDB's pages: each begins with its number. */
#include "server/mvcc/backend_check.h"

#include <stdlib.h>

#include "server/base/bytes.h"
#include "server/base/util.h"
#include "server/mvcc/backend_internal.h"

enum { META_PAGES = 2 };

struct checking {
	struct backend_check *check;
	MDB_txn *txn;
	struct backend_sums stored;
	bool has_sums;

	size_t page_bytes, n_pages;
	uintptr_t map; /* the address of page 0 */
	/* By page: it holds pairs, or is listed as free. NULL if the pages are larger than this
	 * machine's, and so may not be aligned in memory. */
	bool *taken;

	/* The walk that is running. */
	const char *name;
	MDB_dbi dbi;
	size_t n_pairs;
	struct backend_value last_key;
	struct bucket_sum sum;
};

/* Returns: false, to stop a walk. */
static bool fail(struct checking *c, const char *fault)
{
	if (!c->check->damage)
		c->check->damage = xasprintf("%s, in %s", fault, c->name);
	return false;
}

static void walk_bucket(struct checking *c, backend_pair_fn *fn, void *arg)
{
	int rc = backend_guard_walk(c->txn, c->dbi, MDB_NEXT, fn, arg);

	if (rc && rc != MDB_NOTFOUND)
		fail(c, "a page can't be read");
}

/* --- pages --------------------------------------------------------------------------- */

static const size_t *page_at(const struct checking *c, const void *p)
{
	return (const void *)((const char *)p - (uintptr_t)p % c->page_bytes);
}

static size_t page_number(const struct checking *c, const void *p)
{
	return ((uintptr_t)p - c->map) / c->page_bytes;
}

static bool find_map(void *arg, struct backend_value key, struct backend_value value)
{
	struct checking *c = arg;
	const size_t *page = page_at(c, key.data);

	(void)value;
	c->map = (uintptr_t)page - *page * c->page_bytes;
	return false;
}

/* LMDB believes the number on a page when it frees that page. */
static bool take_pages(struct checking *c, struct backend_value v)
{
	if (!v.len || !c->taken)
		return true;
	size_t first = page_number(c, v.data);
	size_t last = page_number(c, (const char *)v.data + v.len - 1);
	if (first > last || last >= c->n_pages || *page_at(c, v.data) != first)
		return fail(c, "a pair is not where it belongs");
	for (size_t page = first; page <= last; page++)
		c->taken[page] = true;
	return true;
}

static bool take_pair(void *arg, struct backend_value key, struct backend_value value)
{
	return take_pages(arg, key) && take_pages(arg, value);
}

/* A list of free pages begins with its length. */
static bool take_free_pages(void *arg, struct backend_value key, struct backend_value value)
{
	struct checking *c = arg;
	size_t n = 0;
	size_t page;

	(void)key;
	if (value.len >= sizeof n)
		memcpy(&n, value.data, sizeof n);
	if (n >= value.len / sizeof n)
		return fail(c, "a list is too short");
	for (size_t i = 1; i <= n; i++) {
		memcpy(&page, (const char *)value.data + i * sizeof page, sizeof page);
		if (page < META_PAGES || page >= c->n_pages || c->taken[page])
			return fail(c, "a page is not free");
		c->taken[page] = true;
	}
	return true;
}

static void check_free_pages(struct checking *c)
{
	c->name = "the list of free pages";
	c->dbi = BACKEND_FREE_DBI;
	walk_bucket(c, take_pair, c);
	if (!c->check->damage)
		walk_bucket(c, take_free_pages, c);
}

/* --- trees --------------------------------------------------------------------------- */

static bool can_be_found(struct checking *c, struct backend_value key)
{
	MDB_val k = backend_val_of(key);
	MDB_val value;

	return mdb_get(c->txn, c->dbi, &k, &value) == 0;
}

/* A walk does not read the keys of the tree's inner pages. Those keys are right if a search finds
 * the keys on both sides of each border between two leaves. */
static bool check_place(void *arg, struct backend_value key, struct backend_value value)
{
	struct checking *c = arg;
	struct backend_value last = c->last_key;

	if (!take_pair(c, key, value))
		return false;
	c->last_key = key;
	c->n_pairs++;
	if (!last.data)
		return true;
	if (bytes_compare(last.data, last.len, key.data, key.len) >= 0)
		return fail(c, "keys are out of order");
	bool is_border = page_at(c, last.data) != page_at(c, key.data);
	if (is_border && !(can_be_found(c, last) && can_be_found(c, key)))
		return fail(c, "a key can't be found");
	return true;
}

static bool check_pair(void *arg, struct backend_value key, struct backend_value value)
{
	struct checking *c = arg;

	if (!check_place(c, key, value))
		return false;
	struct pair_crc crc = pair_crc_of(key, value);
	bucket_sum_add(&c->sum, crc);
	if (c->check->known)
		known_pairs_load(c->check->known, crc);
	return true;
}

static void check_tree(struct checking *c, backend_pair_fn *fn)
{
	unsigned flags = 0;
	MDB_stat stat = {0};

	c->n_pairs = 0;
	c->last_key = (struct backend_value){0};
	c->sum = (struct bucket_sum){0};
	if (mdb_dbi_flags(c->txn, c->dbi, &flags) || flags || mdb_stat(c->txn, c->dbi, &stat))
		fail(c, "the tree has a wrong header");
	else
		walk_bucket(c, fn, c);
	if (c->n_pairs != stat.ms_entries)
		fail(c, "the number of pairs is wrong");
}

/* --- sums ---------------------------------------------------------------------------- */

struct culprit {
	struct bucket_sum error; /* the sum that was found, minus the stored one */
	size_t n;                /* pairs whose damage would explain that error */
	struct backend_value key, value;
};

static bool find_culprit(void *arg, struct backend_value key, struct backend_value value)
{
	struct culprit *culprit = arg;

	if (culprit->error.plain * pair_crc_of(key, value).key == culprit->error.weighted) {
		culprit->n++;
		culprit->key = key;
		culprit->value = value;
	}
	return true;
}

static void report_wrong_sum(struct checking *c, enum backend_bucket bucket)
{
	const struct bucket_sum stored = c->stored.of[bucket];
	struct culprit culprit = {
		.error = {c->sum.plain - stored.plain, c->sum.weighted - stored.weighted}};
	struct strbuf text = {0};

	walk_bucket(c, find_culprit, &culprit);
	strbuf_puts(&text, "a checksum is wrong");
	if (culprit.n == 1) {
		strbuf_puts(&text, " for ");
		if (bucket == BACKEND_KEY)
			backend_schema->describe(&text, culprit.key, culprit.value);
		else
			strbuf_quote(&text, culprit.key.data, culprit.key.len);
	}
	fail(c, text.data);
	strbuf_free(&text);
}

static void check_bucket(struct checking *c, enum backend_bucket bucket)
{
	char *name = xasprintf("the bucket `%s`", backend_bucket_name(bucket));

	c->name = name;
	if (backend_guard_bucket(c->txn, bucket, &c->dbi))
		fail(c, "the tree is missing");
	else
		check_tree(c, check_pair);
	c->check->sums.of[bucket] = c->sum;
	if (!c->check->damage && c->has_sums && !bucket_sum_equals(c->sum, c->stored.of[bucket]))
		report_wrong_sum(c, bucket);
	c->name = NULL;
	free(name);
}

static int read_sums(void *arg)
{
	struct checking *c = arg;

	return backend_sums_get(c->txn, mdb_txn_id(c->txn), &c->stored);
}

/* Returns: the number of its records. */
static size_t check_main_database(struct checking *c)
{
	c->name = "the list of buckets";
	mdb_dbi_open(c->txn, NULL, 0, &c->dbi); /* sets the order of its keys */
	if (c->taken)
		walk_bucket(c, find_map, c);
	check_tree(c, check_place);
	int rc = backend_guard(read_sums, c);
	if (rc && rc != MDB_NOTFOUND)
		fail(c, "the checksums can't be read");
	c->has_sums = rc == 0;
	c->check->sums.unclosed = c->stored.unclosed;
	return c->n_pairs;
}

void backend_check_run(MDB_txn *txn, struct backend_check *check)
{
	struct checking c = {.check = check, .txn = txn};
	MDB_envinfo info;
	MDB_stat stat;

	mdb_env_info(mdb_txn_env(txn), &info);
	mdb_env_stat(mdb_txn_env(txn), &stat);
	c.n_pages = info.me_last_pgno + 1;
	c.page_bytes = stat.ms_psize;
	if (c.page_bytes <= backend_page_bytes())
		c.taken = xcalloc(c.n_pages, sizeof *c.taken);

	bool is_new = check_main_database(&c) == 0; /* LMDB has made it of an empty file */
	for (int i = 0; !is_new && !check->damage && i < BACKEND_N_BUCKETS; i++)
		if (i != BACKEND_KEY || !check->skips_keys)
			check_bucket(&c, (enum backend_bucket)i);
	if (c.taken && !check->damage)
		check_free_pages(&c);
	if (check->known)
		known_pairs_end(check->known, KNOWN_PAIRS_COMMITTED);
	free(c.taken);
}
