/* SPDX-License-Identifier: Apache-2.0 */
/* The hash of the pairs in a file, and the number of its keys: both need the histories of all
 * keys. */
#include <string.h>

#include "server/base/util.h"
#include "server/mvcc/kv_codec.h"
#include "server/mvcc/kvstore_hash.h"
#include "server/mvcc/kvstore_internal.h"
#include "server/snapshot/offline.h"
#include "server/snapshot/offline_source.h"

struct histories {
	struct offline_source source;
	struct index index;
	int64_t last; /* the last revision */
	bool bad;
};

/* add_change adds one pair to the index; pairs arrive in revision order. An empty value marks a
 * revision (etcdutl's --bump-revision), and counts as the history of an empty key. */
static bool add_change(void *arg, struct backend_value key, struct backend_value value)
{
	struct histories *h = arg;
	struct revision rev;
	struct mvcc_kv kv;
	bool tombstone;

	h->bad = !revision_decode(key.data, key.len, &rev, &tombstone) || rev.main < h->last ||
		 !kv_decode(value.data, value.len, &kv);
	if (h->bad)
		return false;
	h->last = rev.main;
	key_index_restore(index_upsert(&h->index, kv.key, kv.key_len), rev, tombstone,
		kv.create_revision, kv.version);
	return true;
}

/* Ownership: call histories_close(h), even after an error. Returns: NULL, or an error, to be
 * freed. */
static char *histories_open(const char *file, struct histories *h)
{
	*h = (struct histories){0};
	char *error = offline_source_open(file, true, &h->source);
	if (error || stored_db_for_each(h->source.db, BACKEND_KEY, add_change, h))
		return error;
	return xstrdup(h->bad ? "a pair makes no sense" : stored_db_damage(h->source.db));
}

static void histories_close(struct histories *h)
{
	index_free(&h->index);
	offline_source_close(&h->source);
}

/* --- the hash ---------------------------------------------------------------------- */

static char *hash_histories(
	struct stored_db *db, const struct histories *all, int64_t rev, struct offline_hash *out)
{
	int64_t compacted = -1, last = all->last > 1 ? all->last : 1;
	struct kvstore_hasher h;

	stored_db_for_each(db, BACKEND_META, kvstore_find_compaction, &compacted);
	last = last > compacted ? last : compacted;
	if (rev > 0 && rev < compacted)
		return xstrdup("mvcc: required revision has been compacted");
	if (rev > last)
		return xstrdup("mvcc: required revision is a future revision");
	kvstore_hasher_init(&h, &all->index, rev > 0 ? rev : last, compacted);
	stored_db_for_each(db, BACKEND_KEY, kvstore_hasher_add, &h);
	*out = (struct offline_hash){h.crc, h.rev, compacted};
	kvstore_hasher_free(&h);
	return NULL;
}

char *offline_hash_kv(const char *file, int64_t rev, struct offline_hash *h)
{
	struct histories all;
	char *error = histories_open(file, &all);

	if (!error)
		error = hash_histories(all.source.db, &all, rev, h);
	histories_close(&all);
	return error;
}

/* --- the key count and the version --------------------------------------------------- */

static void read_version(struct stored_db *db, struct offline_content *c)
{
	struct backend_value value;

	if (!stored_db_get(db, BACKEND_META, "storageVersion", &value) ||
		value.len >= sizeof c->version)
		return;
	for (size_t i = 0; i < value.len; i++)
		if (!strchr("0123456789.", ((const char *)value.data)[i]))
			return;
	memcpy(c->version, value.data, value.len);
}

char *offline_content(const char *file, struct offline_content *c)
{
	struct histories all;
	char *error = histories_open(file, &all);

	*c = (struct offline_content){0};
	if (!error) {
		c->keys = index_count_live(&all.index);
		read_version(all.source.db, c);
	}
	histories_close(&all);
	return error;
}
