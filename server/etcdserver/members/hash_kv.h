/* SPDX-License-Identifier: Apache-2.0 */
/* hash_kv: the hash of this member's keys at a revision, which other members compare with theirs
 * (mvcc/kvstore_hash.h).
 *
 * Each compaction keeps the hash of the data that it has visited (etcd's hashStorage). So a request
 * for that revision gets the same hash before and after the compaction. All members compact at the
 * same revisions, so they have hashes to compare even under constant writes (corrupt.h). */
#ifndef SERVER_ETCDSERVER_HASH_KV_H
#define SERVER_ETCDSERVER_HASH_KV_H

#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#include "server/api/rpctypes.h"

struct etcdserver;

struct hash_kv {
	uint32_t hash;
	int64_t rev;         /* the revision that is hashed */
	int64_t compact_rev; /* the last compaction before that; -1: none */
	int64_t store_rev;   /* the store's current revision */
};

enum { HASHES_KEPT = 10 };

struct hashes {
	pthread_mutex_t lock;
	struct hash_kv v[HASHES_KEPT]; /* of compactions, the newest first */
	size_t n;                      /* at most HASHES_KEPT */
};

void hashes_init(struct hashes *h);
void hashes_destroy(struct hashes *h);

/* hashes_clear forgets all hashes. Call it when the data is replaced. */
void hashes_clear(struct hashes *h);

/* hashes_add stores a hash, and drops the oldest if there are too many. hashes_list copies the
 * hashes, and returns their number. Any thread. */
void hashes_add(struct hashes *h, struct hash_kv one);
size_t hashes_list(struct hashes *h, struct hash_kv list[HASHES_KEPT]);

/* hash_kv_at computes the hash of revision rev, or of the current revision if rev is 0. It takes as
 * long as reading the database.
 * Requires: the caller is a job (jobs.h). For hash_kv_at_startup, the server's threads do not run
 * yet.
 * Returns:  RPC_OK, RPC_COMPACTED, RPC_FUTURE_REV, RPC_STOPPED or RPC_BACKEND_FAILED. */
enum rpc_error hash_kv_at(struct etcdserver *s, int64_t rev, struct hash_kv *h);
enum rpc_error hash_kv_at_startup(struct etcdserver *s, struct hash_kv *h);

/* hash_kv_compacting starts to hash the data that the compaction just started will visit. `before`
 * is the revision of the previous compaction, or -1. Apply thread. */
void hash_kv_compacting(struct etcdserver *s, int64_t before);

#endif
