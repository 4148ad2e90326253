/* SPDX-License-Identifier: Apache-2.0 */
/* kvstore_hash: hashes that tell whether two members hold the same: those of etcd,
 * bit by bit (CRC-32C; mvcc/kvstore.go HashByRev, mvcc/backend Hash). They are
 * reckoned over a view, in any thread. */
#ifndef SERVER_MVCC_KVSTORE_HASH_H
#define SERVER_MVCC_KVSTORE_HASH_H

#include "server/mvcc/index.h"
#include "server/mvcc/kvstore.h"

struct kvstore_hash {
	uint32_t hash;
	int64_t rev;         /* the store's, in the view */
	int64_t compact_rev; /* -1: never compacted */
};

/* kvstore_hash_all is the hash of all that the view has, but for the index of the
 * last entry. between(arg) is called now and then.
 * Returns: false if it returned false. */
bool kvstore_hash_all(
	struct backend_view *v, bool (*between)(void *arg), void *arg, struct kvstore_hash *h);

/* kvstore_hash_rev is the hash of the pairs as they are at revision rev, 0: now, and
 * of their history since the last compaction.
 *
 * Returns:    MVCC_OK; MVCC_ERR_COMPACTED or MVCC_ERR_FUTURE_REV as for a range;
 *             *stopped: between has returned false. h->rev and compact_rev are set
 *             in any case. */
enum mvcc_error kvstore_hash_rev(struct kvstore *s, struct backend_view *v, int64_t rev,
	bool (*between)(void *arg), void *arg, struct kvstore_hash *h, bool *stopped);

/* kvstore_hash_compaction is the hash by which members compare what a compaction at rev has met:
 * as that of rev before it. `before` is the compaction before it, -1: none.
 * Requires:   that one has ended, and this one is held (kvstore_compact_hold): the view and the
 *             index have all that it deletes.
 *
 * Returns:    false if between has, or a later compaction has come. */
bool kvstore_hash_compaction(struct kvstore *s, struct backend_view *v, int64_t rev, int64_t before,
	bool (*between)(void *arg), void *arg, uint32_t *hash);

/* What the hash of one revision is made of, for those that have the pairs from elsewhere. */
struct kvstore_hasher {
	uint32_t crc;
	int64_t rev, compact_rev;
	/* Of the revisions that are not after compact_rev only these count, or all but these: */
	struct revision *listed; /* in order */
	size_t n_listed, at;
	bool listed_count;
	bool skip; /* false: all of them do, whatever is listed */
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
