/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_BACKEND_SUMS_H
#define SERVER_MVCC_BACKEND_SUMS_H

/*
 * LMDB has no checksums. So each commit stores, for each bucket, the sum of the CRCs of its pairs.
 * A commit updates a sum by the pairs that it adds and removes, and never computes it afresh. So
 * damage can't get a good checksum.
 *
 * The sums are one record of LMDB's main database, beside the names of the buckets. No snapshot or
 * hash includes that record. It names its transaction: if a program that knows no sums has
 * committed since, the sums are ignored.
 */

#include <lmdb.h>

#include "server/mvcc/backend.h"

/* LMDB's own databases: the lists of free pages, and the names of the buckets. */
enum { BACKEND_FREE_DBI, BACKEND_MAIN_DBI };

struct pair_crc {
	uint32_t key;  /* of the key */
	uint32_t pair; /* of the key and the value */
};

struct bucket_sum {
	uint64_t plain;
	/* Each pair's CRC times that of its key. If one value is damaged, the errors of the two sums
	 * identify its key. */
	uint64_t weighted;
};

struct backend_sums {
	struct bucket_sum of[BACKEND_N_BUCKETS];
	uint64_t unclosed; /* see backend_record_crashes: 1 from a commit until backend_close */
};

struct pair_crc pair_crc_of(struct backend_value key, struct backend_value value);

static inline void bucket_sum_add(struct bucket_sum *sum, struct pair_crc crc)
{
	sum->plain += crc.pair;
	sum->weighted += (uint64_t)crc.pair * crc.key;
}

static inline void bucket_sum_remove(struct bucket_sum *sum, struct pair_crc crc)
{
	sum->plain -= crc.pair;
	sum->weighted -= (uint64_t)crc.pair * crc.key;
}

static inline bool bucket_sum_equals(struct bucket_sum a, struct bucket_sum b)
{
	return a.plain == b.plain && a.weighted == b.weighted;
}

/* backend_sums_get reads the sums of the state that transaction `id` has committed.
 * Returns: 0; MDB_NOTFOUND if there are none; or another error. Only 0 changes *sums. */
int backend_sums_get(MDB_txn *txn, size_t id, struct backend_sums *sums);

/* backend_sums_commit stores the sums, and commits txn. Ownership: txn is freed, also on error. */
[[nodiscard]] int backend_sums_commit(MDB_txn *txn, const struct backend_sums *sums);

#endif
