/* SPDX-License-Identifier: Apache-2.0 */
/* kvstore_hash: hashes that show whether two members hold the same data. They equal etcd's bit for
 * bit (CRC-32C; mvcc/kvstore.go HashByRev, mvcc/backend Hash). They are computed from a view, in
 * any thread. */
#ifndef SERVER_MVCC_KVSTORE_HASH_H
#define SERVER_MVCC_KVSTORE_HASH_H

#include "server/mvcc/index.h"
#include "server/mvcc/kvstore.h"

struct kvstore_hash {
	uint32_t hash;
	int64_t rev;         /* the store's, in the view */
	int64_t compact_rev; /* -1: never compacted */
};

/* kvstore_hash_all hashes everything in the view, except the index of the last entry. It calls
 * between(arg) regularly.
 * Returns: false if between returned false. */
bool kvstore_hash_all(
	struct backend_view *v, bool (*between)(void *arg), void *arg, struct kvstore_hash *h);

/* kvstore_hash_rev hashes the pairs at revision rev (0: the current one), and their history since
 * the last compaction.
 *
 * Returns:    MVCC_OK, or MVCC_ERR_COMPACTED or MVCC_ERR_FUTURE_REV as for a range. *stopped is
 *             true if between returned false. h->rev and h->compact_rev are always set. */
enum mvcc_error kvstore_hash_rev(struct kvstore *s, struct backend_view *v, int64_t rev,
	bool (*between)(void *arg), void *arg, struct kvstore_hash *h, bool *stopped);

/* kvstore_hash_compaction computes the hash by which members compare a compaction at rev. It equals
 * the hash of rev before the compaction. `before` is the revision of the previous compaction, or
 * -1.
 *
 * Requires:   the previous compaction has ended, and this one is held (kvstore_compact_hold). So
 *             the view and the index still have everything that it deletes.
 * Returns:    false if between returned false, or a later compaction has started. */
bool kvstore_hash_compaction(struct kvstore *s, struct backend_view *v, int64_t rev, int64_t before,
	bool (*between)(void *arg), void *arg, uint32_t *hash);

/* Computes the hash of one revision, for callers that read the pairs from another source. */
struct kvstore_hasher {
	uint32_t crc;
	int64_t rev, compact_rev;
	/* Of the revisions up to compact_rev, only these count (listed_count), or all but these: */
	struct revision *listed; /* in order */
	size_t n_listed, at;
	bool listed_count;
	bool skip; /* false: all revisions count, whatever is listed */
};

/* kvstore_hasher_init begins the hash at revision rev of a store whose index is given and does
 * not change. Ownership: kvstore_hasher_free(h). */
void kvstore_hasher_init(
	struct kvstore_hasher *h, const struct index *idx, int64_t rev, int64_t compact_rev);
void kvstore_hasher_free(struct kvstore_hasher *h);

/* kvstore_hasher_add gives a struct kvstore_hasher the next pair of the bucket `key`, in the order
 * of revisions. Returns: false if no later one counts. */
backend_pair_fn kvstore_hasher_add;

#endif
