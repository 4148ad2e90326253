/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Building the index anew from the pairs in the backend, at start.
 *
 * They come in the order of revisions, so the keys are all over the index and
 * each would meet cold memory. So they are taken a good number at a time and
 * put in roughly in the order of keys: sorted by eight bytes of the key, which
 * is only for speed, and stably, which is needed: the changes of one key stay
 * in their order.
 *
 * A thread of its own reads them, so that the next ones come from the file while
 * these find their places.
 */
#include <endian.h>
#include <inttypes.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <string.h>

#include "server/mvcc/kv_codec.h"
#include "server/mvcc/kvstore_internal.h"

enum {
	CHUNK = 128 << 10,
	RADIX = 256,
	PREFETCH = 8,
};

/* A pair as far as the index wants to know. */
struct change {
	const unsigned char *key; /* in the backend */
	size_t key_len;
	struct revision rev;
	int64_t created;
	int64_t version;
	bool tombstone;
};

struct order {
	uint64_t head; /* eight bytes of the key */
	uint32_t i;    /* into changes */
};

struct chunk {
	struct change *changes;
	struct order *order, *spare;
	size_t n;      /* the last one has less than CHUNK */
	size_t shared; /* the prefix that all keys share */
};

struct restore {
	struct kvstore *s;
	struct chunk chunks[2]; /* one is read while the other is put into the index */
	sem_t full, empty;      /* how many are */

	/* The reader's. */
	struct backend_read read;
	struct chunk *chunk;
	struct revision last; /* of the pair before */
	bool compacted_there; /* there is a pair of the compacted revision */
	char *error;
};

/* One pass of a radix sort: by the byte of head that is shift bits up.
 * Returns: false if it is the same in all. */
static bool sort_by_byte(const struct order *from, struct order *to, size_t n, int shift)
{
	size_t count[RADIX] = {0}, sum = 0;

	for (size_t i = 0; i < n; i++)
		count[from[i].head >> shift & 0xff]++;
	if (count[from[0].head >> shift & 0xff] == n)
		return false;
	for (int byte = 0; byte < RADIX; byte++) {
		size_t here = count[byte];

		count[byte] = sum;
		sum += here;
	}
	for (size_t i = 0; i < n; i++)
		to[count[from[i].head >> shift & 0xff]++] = from[i];
	return true;
}

static void sort_chunk(struct chunk *k)
{
	for (size_t i = 0; i < k->n; i++) {
		const struct change *c = &k->changes[i];
		size_t len = c->key_len - k->shared;
		uint64_t head = 0;

		memcpy(&head, c->key + k->shared, len < 8 ? len : 8);
		k->order[i] = (struct order){.head = be64toh(head), .i = (uint32_t)i};
	}
	for (int shift = 0; k->n && shift < 64; shift += 8) {
		if (sort_by_byte(k->order, k->spare, k->n, shift)) {
			struct order *sorted = k->spare;

			k->spare = k->order;
			k->order = sorted;
		}
	}
}

static void put_chunk_in_index(struct restore *r, const struct chunk *k)
{
	for (size_t i = 0; i < k->n; i++) {
		/* In this order they are all over memory: ask for them early. */
		if (i + 2 * PREFETCH < k->n) {
			__builtin_prefetch(&k->changes[k->order[i + 2 * PREFETCH].i]);
			__builtin_prefetch(k->changes[k->order[i + PREFETCH].i].key);
		}
		const struct change *c = &k->changes[k->order[i].i];
		key_index_restore(index_upsert(&r->s->index, c->key, c->key_len), c->rev,
			c->tombstone, c->created, c->version);
	}
}

/* --- reading ----------------------------------------------------------------------- */

static struct chunk *other(struct restore *r, const struct chunk *k)
{
	return &r->chunks[k == r->chunks];
}

static void wait_for(sem_t *chunk)
{
	while (sem_wait(chunk))
		;
}

static void hand_over(struct restore *r)
{
	sort_chunk(r->chunk);
	sem_post(&r->full);
}

static bool bad_pair(struct restore *r, struct revision rev, const char *what)
{
	r->error = xasprintf("mvcc: the pair of revision %" PRId64 ".%" PRId64
			     " %s; " DATABASE_DAMAGED,
		rev.main, rev.sub, what);
	return false;
}

static size_t shared_prefix(const struct change *a, const struct change *b, size_t max)
{
	size_t n = 0;

	while (n < max && n < b->key_len && a->key[n] == b->key[n])
		n++;
	return n;
}

/* One pair, in the order of revisions. */
static bool restore_pair(void *arg, struct backend_value key, struct backend_value value)
{
	struct restore *r = arg;
	struct chunk *k = r->chunk;
	struct change *c = &k->changes[k->n];
	struct mvcc_kv kv;

	if (!revision_decode(key.data, key.len, &c->rev, &c->tombstone))
		return bad_pair(r, r->last, "is followed by a key that is not a revision");
	/* as when one change both puts and deletes */
	if (revision_cmp(c->rev, r->last) <= 0)
		return bad_pair(r, c->rev, "does not come after the one before");
	r->last = c->rev;
	r->compacted_there |= c->rev.main == r->s->compact_rev;
	if (!kv_decode(value.data, value.len, &kv))
		return bad_pair(r, c->rev, "is malformed");
	c->key = kv.key;
	c->key_len = kv.key_len;
	c->created = kv.create_revision;
	c->version = kv.version;
	if (r->s->on_lease)
		r->s->on_lease(r->s->on_lease_arg, kv.key, kv.key_len, kv.lease);
	k->shared = shared_prefix(&k->changes[0], c, k->n ? k->shared : c->key_len);
	r->s->rev = c->rev.main;
	if (++k->n == CHUNK) {
		hand_over(r);
		wait_for(&r->empty);
		r->chunk = other(r, k);
		r->chunk->n = 0;
	}
	return true;
}

static void *read_pairs(void *arg)
{
	struct restore *r = arg;

	pthread_setname_np(pthread_self(), "restore");
	if (!backend_read_each(&r->read, BACKEND_KEY, restore_pair, r))
		r->error = xstrdup("mvcc: the backend cannot be written to");
	hand_over(r);
	return NULL;
}

/* --- both -------------------------------------------------------------------------- */

static void put_all_in_index(struct restore *r)
{
	bool last = false;

	for (struct chunk *k = r->chunks; !last; k = other(r, k)) {
		wait_for(&r->full);
		last = k->n < CHUNK;
		put_chunk_in_index(r, k);
		sem_post(&r->empty);
	}
}

static bool restore_index(struct restore *r)
{
	pthread_t reader;

	for (struct chunk *k = r->chunks; k < r->chunks + 2; k++) {
		k->changes = xmalloc(CHUNK * sizeof(k->changes[0]));
		k->order = xmalloc(CHUNK * sizeof(k->order[0]));
		k->spare = xmalloc(CHUNK * sizeof(k->spare[0]));
	}
	sem_init(&r->full, 0, 0);
	sem_init(&r->empty, 0, 1);
	r->chunk = r->chunks;
	if (pthread_create(&reader, NULL, read_pairs, r)) {
		r->error = xstrdup("mvcc: cannot start a thread");
	} else {
		put_all_in_index(r);
		pthread_join(reader, NULL);
		backend_read_end(&r->read);
	}
	for (struct chunk *k = r->chunks; k < r->chunks + 2; k++) {
		free(k->changes);
		free(k->order);
		free(k->spare);
	}
	return !r->error;
}

bool kvstore_restore(struct kvstore *s, char **error)
{
	struct restore r = {.s = s, .read = {.b = s->b}, .last = {.main = s->rev}};
	int64_t finished = kvstore_meta_rev(s, KVSTORE_FINISHED_COMPACT);
	int64_t scheduled = kvstore_meta_rev(s, KVSTORE_SCHEDULED_COMPACT);
	bool ok;

	s->compacting = scheduled > finished;
	s->compact_rev = s->compacting ? scheduled : finished;
	ok = restore_index(&r);
	*error = r.error;
	/* The newest pairs may be gone with a compaction, not their revision. */
	if (s->rev < s->compact_rev)
		s->rev = s->compact_rev;
	/* Earlier releases compacted the deletions of that very revision away, too. If it had
	 * nothing else, that shows: then who watches from there on is told. */
	s->whole_from = s->compact_rev;
	if (s->compact_rev > 1 && !r.compacted_there &&
		s->compact_rev != kvstore_meta_rev(s, KVSTORE_BUMPED))
		s->whole_from++;
	return ok;
}
