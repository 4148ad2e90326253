/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/kvstore_hash.h"

#include <stdlib.h>
#include <string.h>

#include "server/mvcc/kvstore_internal.h"
#include "server/base/crc32c.h"

enum { SLICE_KEYS = 4096 };

/* --- what the view knows of itself --------------------------------------------------- */

bool kvstore_find_compaction(void *arg, struct backend_value key, struct backend_value value)
{
	int64_t *compacted = arg;

	if (backend_value_is(key, KVSTORE_SCHEDULED_COMPACT) ||
		backend_value_is(key, KVSTORE_FINISHED_COMPACT)) {
		int64_t rev = revision_main(value.data, value.len);
		*compacted = rev > *compacted ? rev : *compacted;
	}
	return true;
}

/* Revisions of the store, as kvstore_restore would have them. */
static void view_revisions(struct backend_view *v, struct kvstore_hash *h)
{
	unsigned char key[BACKEND_MAX_KEY];
	int64_t last = revision_main(key, backend_view_last(v, BACKEND_KEY, key));

	h->compact_rev = -1;
	backend_view_for_each(v, BACKEND_META, kvstore_find_compaction, NULL, &h->compact_rev);
	last = last < 0 ? 1 : last;
	h->rev = last > h->compact_rev ? last : h->compact_rev;
}

/* --- everything ------------------------------------------------------------------------ */

struct hashing {
	struct kvstore_hasher one; /* of one revision; first, for kvstore_hasher_add */
	uint32_t crc;
	enum backend_bucket bucket;
	bool (*between)(void *arg);
	void *arg;
	bool stopped;
};

static bool call_between(void *arg)
{
	struct hashing *h = arg;

	h->stopped = !h->between(h->arg);
	return !h->stopped;
}

static void add_pair(uint32_t *crc, struct backend_value key, struct backend_value value)
{
	*crc = crc32c(*crc, key.data, key.len);
	*crc = crc32c(*crc, value.data, value.len);
}

static bool hash_pair(void *arg, struct backend_value key, struct backend_value value)
{
	struct hashing *h = arg;

	if (h->bucket != BACKEND_META ||
		(!backend_value_is(key, KVSTORE_CONSISTENT_INDEX) && !kvstore_is_local(key)))
		add_pair(&h->crc, key, value);
	return true;
}

bool kvstore_hash_all(
	struct backend_view *v, bool (*between)(void *arg), void *arg, struct kvstore_hash *out)
{
	struct hashing h = {.between = between, .arg = arg};

	view_revisions(v, out);
	for (size_t i = 0; i < BACKEND_N_BUCKETS; i++) {
		const char *name = backend_bucket_name(backend_by_name[i]);

		h.bucket = backend_by_name[i];
		h.crc = crc32c(h.crc, name, strlen(name));
		if (!backend_view_for_each(v, h.bucket, hash_pair, call_between, &h))
			return false;
	}
	out->hash = h.crc;
	return true;
}

/* --- one revision ------------------------------------------------------------------------ */

/* Which of the revisions count that are as old as the last compaction: those that a read at rev
 * finds. */
struct kept {
	struct strbuf revs; /* of struct revision */
	struct strbuf next; /* the key to go on with */
	int64_t rev;        /* what is asked for */
	int64_t compact_rev;
	bool deletes; /* a compaction at rev asks: revs are those that it will delete */
	bool any;     /* something counts */
	bool done;
};

/* Does a life of the key end at rev? */
static bool ends_at(const struct key_index *ki, int64_t rev)
{
	for (uint32_t i = ki->n_older; i > 0; i--) {
		const struct key_generation *g = &ki->older[i - 1];
		int64_t end = g->n == 1 ? g->main : g->revs[g->n - 1].main;
		if (end <= rev)
			return end == rev;
	}
	return false;
}

static void keep_found(struct kept *k, const struct key_index *ki)
{
	struct revision at;

	if (!key_index_get(ki, k->rev, &at, NULL, NULL))
		return;
	k->any = true;
	if (at.main <= k->compact_rev)
		strbuf_append(&k->revs, &at, sizeof(at));
}

static void list_deleted(void *arg, struct revision rev, bool tombstone)
{
	struct kept *k = arg;

	(void)tombstone;
	if (rev.main <= k->compact_rev)
		strbuf_append(&k->revs, &rev, sizeof(rev));
}

/* Between two compactions few of many keys change: so those that go are listed, not those that
 * stay. The last compaction has left one revision of a key at most, its first. */
static void keep_others(struct kept *k, const struct key_index *ki)
{
	struct key_place first = {0};
	struct revision at;

	k->any = k->any || key_index_get(ki, k->rev, &at, NULL, NULL) || ends_at(ki, k->rev);
	key_index_outdated(ki, k->rev, &first, 1, list_deleted, k);
}

/* Some keys more; with the store locked for reading. */
static void kept_slice(const struct index *idx, struct kept *k)
{
	struct key_index *ki = NULL;
	struct index_iter it;

	index_seek(idx, &it, k->next.data, k->next.len);
	for (int i = 0; i < SLICE_KEYS && (ki = index_next(&it)); i++)
		if (k->deletes)
			keep_others(k, ki);
		else
			keep_found(k, ki);
	if (ki)
		ki = index_next(&it);
	k->done = !ki;
	strbuf_clear(&k->next);
	if (ki)
		strbuf_append(&k->next, ki->key, ki->key_len);
}

static int compare_revisions(const void *a, const void *b)
{
	return revision_cmp(*(const struct revision *)a, *(const struct revision *)b);
}

/* Asks the index, which has gone on since the view. What a read at rev finds stays
 * the same, until a later compaction forgets it. Returns: false if one has. */
static bool find_kept(
	struct kvstore *s, struct kept *k, bool (*between)(void *arg), void *arg, bool *stopped)
{
	bool compacted = false;

	while (!k->done && !compacted && !*stopped) {
		kvstore_read_lock(s);
		compacted = kvstore_compact_rev(s) > k->rev;
		if (!compacted)
			kept_slice(&s->index, k);
		kvstore_read_unlock(s);
		*stopped = !between(arg);
	}
	return !compacted;
}

/* Ownership: k's revisions are h's then. */
static void hasher_begin(struct kvstore_hasher *h, struct kept *k)
{
	static const char bucket[] = "key";

	strbuf_free(&k->next);
	*h = (struct kvstore_hasher){.crc = crc32c(0, bucket, strlen(bucket)),
		.rev = k->rev,
		.compact_rev = k->compact_rev,
		.listed = (struct revision *)(void *)k->revs.data,
		.n_listed = k->revs.len / sizeof(struct revision),
		.listed_count = !k->deletes,
		/* If nothing is found at all, etcd leaves nothing out. */
		.skip = k->any};
	if (h->n_listed)
		qsort(h->listed, h->n_listed, sizeof(struct revision), compare_revisions);
}

void kvstore_hasher_init(
	struct kvstore_hasher *h, const struct index *idx, int64_t rev, int64_t compact_rev)
{
	struct kept k = {.rev = rev, .compact_rev = compact_rev};

	while (compact_rev > 0 && !k.done)
		kept_slice(idx, &k);
	hasher_begin(h, &k);
}

void kvstore_hasher_free(struct kvstore_hasher *h)
{
	free(h->listed);
}

bool kvstore_hasher_add(void *hasher, struct backend_value key, struct backend_value value)
{
	struct kvstore_hasher *h = hasher;
	struct revision rev;
	bool tombstone;

	if (!revision_decode(key.data, key.len, &rev, &tombstone))
		return true;
	if (rev.main > h->rev)
		return false;
	/* Releases before etcd 3.5.16 compact it away: with and without it, the hash is the
	 * same. */
	if (tombstone && rev.main == h->compact_rev)
		return true;
	if (h->skip && rev.main <= h->compact_rev) {
		while (h->at < h->n_listed && revision_cmp(h->listed[h->at], rev) < 0)
			h->at++;
		bool listed = h->at < h->n_listed && revision_cmp(h->listed[h->at], rev) == 0;
		if (listed != h->listed_count)
			return true;
	}
	add_pair(&h->crc, key, value);
	return true;
}

/* Hashes the pairs of a view that count. Returns: false if a later compaction has come. */
static bool hash_kept(struct kvstore *s, struct backend_view *v, struct kept *k,
	bool (*between)(void *arg), void *arg, uint32_t *hash, bool *stopped)
{
	struct hashing h = {.between = between, .arg = arg};
	/* Before everything (etcd takes negative revisions, too) there is nothing. */
	bool known = k->compact_rev <= 0 || k->rev < k->compact_rev ||
		     find_kept(s, k, between, arg, stopped);

	hasher_begin(&h.one, k);
	if (known && !*stopped) {
		backend_view_for_each(v, BACKEND_KEY, kvstore_hasher_add, call_between, &h);
		*stopped = h.stopped;
	}
	*hash = h.one.crc;
	kvstore_hasher_free(&h.one);
	return known;
}

enum mvcc_error kvstore_hash_rev(struct kvstore *s, struct backend_view *v, int64_t rev,
	bool (*between)(void *arg), void *arg, struct kvstore_hash *out, bool *stopped)
{
	*stopped = false;
	view_revisions(v, out);
	if (rev > 0 && rev < out->compact_rev)
		return MVCC_ERR_COMPACTED;
	if (rev > out->rev)
		return MVCC_ERR_FUTURE_REV;
	struct kept k = {.rev = rev ? rev : out->rev, .compact_rev = out->compact_rev};
	return hash_kept(s, v, &k, between, arg, &out->hash, stopped) ? MVCC_OK
								      : MVCC_ERR_COMPACTED;
}

bool kvstore_hash_compaction(struct kvstore *s, struct backend_view *v, int64_t rev, int64_t before,
	bool (*between)(void *arg), void *arg, uint32_t *hash)
{
	struct kept k = {.rev = rev, .compact_rev = before, .deletes = true};
	bool stopped = false;

	return hash_kept(s, v, &k, between, arg, hash, &stopped) && !stopped && !v->lost;
}
