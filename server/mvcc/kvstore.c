/* SPDX-License-Identifier: Apache-2.0 */
#include <assert.h>
#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "server/metrics/metrics.h"
#include "server/mvcc/kvstore_internal.h"
#include "server/mvcc/watch_feed.h"

enum {
	/* How soon a compaction that is ahead of the disk looks again. */
	COMPACT_WAIT_MS = 5,
};

int64_t kvstore_meta_rev(struct kvstore *s, const char *name)
{
	struct backend_read r = {.b = s->b};
	struct backend_value v = {0};

	backend_read_get(&r, BACKEND_META, name, strlen(name), &v);
	int64_t rev = revision_main(v.data, v.len);
	backend_read_end(&r);
	return rev;
}

void kvstore_put_meta_rev(struct backend *b, const char *name, int64_t main)
{
	unsigned char bytes[REVISION_MARKED_BYTES];
	size_t len = revision_encode((struct revision){.main = main}, false, bytes);

	backend_put(b, BACKEND_META, name, strlen(name), bytes, len);
}

void kvstore_set_last_entry(struct kvstore *s, struct kvstore_last_entry e)
{
	assert(e.index <= s->consistent_index);
	s->last_entry = e;
}

void kvstore_put_last_entry(struct backend *b, struct kvstore_last_entry e)
{
	const uint64_t be[] = {
		htobe64(e.cluster_id), htobe64(e.member_id), htobe64(e.index), htobe64(e.crc)};

	backend_put(b, BACKEND_META, KVSTORE_LAST_ENTRY, strlen(KVSTORE_LAST_ENTRY), be, sizeof be);
}

struct kvstore_last_entry kvstore_decode_last_entry(struct backend_value v)
{
	uint64_t be[4] = {0};

	if (v.len == sizeof be)
		memcpy(be, v.data, sizeof be);
	return (struct kvstore_last_entry){
		be64toh(be[0]), be64toh(be[1]), be64toh(be[2]), be64toh(be[3])};
}

void kvstore_save_index(struct kvstore *s)
{
	if (!s->index_changed)
		return;
	backend_put_number(s->b, BACKEND_META, KVSTORE_CONSISTENT_INDEX, s->consistent_index);
	backend_put_number(s->b, BACKEND_META, KVSTORE_TERM, s->consistent_term);
	if (s->last_entry.index)
		kvstore_put_last_entry(s->b, s->last_entry);
	s->index_changed = false;
}

static void on_commit(void *arg)
{
	struct kvstore *s = arg;

	kvstore_save_index(s);
	s->compact_unwritten = 0;
}

/* --- the lock ------------------------------------------------------------- */

static void init_lock(struct kvstore *s)
{
	pthread_rwlockattr_t attr;

	pthread_rwlockattr_init(&attr);
	/* glibc's own choice lets readers starve the writer. */
	pthread_rwlockattr_setkind_np(&attr, PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP);
	pthread_rwlock_init(&s->lock, &attr);
	pthread_rwlockattr_destroy(&attr);
}

void kvstore_lock(struct kvstore *s)
{
	pthread_rwlock_wrlock(&s->lock);
}

void kvstore_read_lock(struct kvstore *s)
{
	pthread_rwlock_rdlock(&s->lock);
}

void kvstore_unlock(struct kvstore *s)
{
	if (s->feed)
		watch_feed_send(s->feed);
	pthread_rwlock_unlock(&s->lock);
}

void kvstore_read_unlock(struct kvstore *s)
{
	pthread_rwlock_unlock(&s->lock);
}

/* --- beginning and end ----------------------------------------------------- */

static void destroy(struct kvstore *s)
{
	index_free(&s->index);
	strbuf_free(&s->compact_next);
	revision_sorter_free(&s->compact_list);
	page_counts_free(&s->pages);
	pthread_mutex_destroy(&s->querying);
	pthread_rwlock_destroy(&s->lock);
	free(s);
}

bool kvstore_open(struct backend *b, struct kvstore **out, char **error)
{
	return kvstore_open_leased(b, NULL, NULL, out, error);
}

/* Takes up what the backend has. */
static bool load(struct kvstore *s, char **error)
{
	s->rev = 1;
	s->compact_rev = s->whole_from = -1;
	s->consistent_index = backend_get_number(s->b, BACKEND_META, KVSTORE_CONSISTENT_INDEX);
	s->consistent_term = backend_get_number(s->b, BACKEND_META, KVSTORE_TERM);
	s->last_entry = (struct kvstore_last_entry){0};
	s->index_changed = false;
	if (!kvstore_restore(s, error))
		return false;
	metrics_gauge_set(METRICS_COMPACT_REVISION, s->compact_rev);
	s->live = index_count_live(&s->index);
	metrics_gauge_set(METRICS_KEYS, (int64_t)s->live);
	return true;
}

bool kvstore_open_leased(struct backend *b, kvstore_lease_fn *on_lease, void *arg,
	struct kvstore **out, char **error)
{
	struct kvstore *s = xcalloc(1, sizeof(*s));

	*out = NULL;
	init_lock(s);
	page_counts_init(&s->pages);
	pthread_mutex_init(&s->querying, NULL);
	s->b = b;
	s->on_lease = on_lease;
	s->on_lease_arg = arg;
	s->compact_batch = KVSTORE_COMPACT_BATCH;
	backend_record_crashes(b);
	if (!load(s, error)) {
		destroy(s);
		return false;
	}
	backend_on_commit(b, on_commit, s);
	*out = s;
	return true;
}

bool kvstore_reload(struct kvstore *s, char **error)
{
	index_free(&s->index);
	strbuf_clear(&s->compact_next);
	s->compact_place = (struct key_place){0};
	revision_sorter_free(&s->compact_list);
	s->compact_walked = s->compact_deleting = false;
	s->compact_unwritten = 0;
	page_counts_forget(&s->pages);
	if (s->feed)
		watch_feed_cut(s->feed);
	return load(s, error);
}

void kvstore_close(struct kvstore *s)
{
	kvstore_save_index(s);
	backend_commit(s->b);
	backend_on_commit(s->b, NULL, NULL);
	destroy(s);
}

int64_t kvstore_rev(const struct kvstore *s)
{
	return s->rev;
}

int64_t kvstore_compact_rev(const struct kvstore *s)
{
	return s->compact_rev;
}

int64_t kvstore_origin(struct kvstore *s)
{
	return (int64_t)backend_get_number(s->b, BACKEND_META, KVSTORE_ORIGIN);
}

void kvstore_put_origin(struct backend *b, int64_t rev)
{
	backend_put_number(b, BACKEND_META, KVSTORE_ORIGIN, (uint64_t)rev);
}

uint64_t kvstore_forced_start(struct kvstore *s)
{
	return backend_get_number(s->b, BACKEND_META, KVSTORE_FORCED_START);
}

void kvstore_put_forced_start(struct backend *b, uint64_t id)
{
	backend_put_number(b, BACKEND_META, KVSTORE_FORCED_START, id);
}

void kvstore_set_consistent_index(struct kvstore *s, uint64_t index, uint64_t term)
{
	assert(index >= s->consistent_index); /* what is applied stays so */
	s->consistent_index = index;
	s->consistent_term = term;
	s->index_changed = true;
}

uint64_t kvstore_consistent_index(const struct kvstore *s, uint64_t *term)
{
	if (term)
		*term = s->consistent_term;
	return s->consistent_index;
}

int kvstore_due_ms(const struct kvstore *s, uint64_t now_ns)
{
	if (!s->compacting)
		return backend_commit_due(s->b, now_ns);
	return kvstore_compact_waits(s) ? COMPACT_WAIT_MS : 0;
}

void kvstore_tick(struct kvstore *s, uint64_t now_ns)
{
	if (s->compacting && !kvstore_compact_waits(s))
		kvstore_compact_slice(s);
	if (kvstore_compact_waits(s) || backend_commit_due(s->b, now_ns) == 0)
		backend_commit(s->b);
}

bool kvstore_when_durable(struct kvstore *s, void (*fn)(void *arg), void *arg)
{
	kvstore_save_index(s);
	return backend_when_durable(s->b, fn, arg);
}

bool kvstore_sync(struct kvstore *s)
{
	bool handed_over;

	do {
		kvstore_lock(s);
		kvstore_save_index(s);
		handed_over = backend_commit(s->b);
		kvstore_unlock(s);
		if (!backend_wait(s->b))
			return false;
	} while (!handed_over);
	return backend_sync(s->b);
}
