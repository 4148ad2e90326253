/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_KNOWN_PAIRS_H
#define SERVER_MVCC_KNOWN_PAIRS_H

/*
 * The CRCs of the pairs of one database, as a multiset in memory. Linux may drop a page of the file
 * and read it again at any time, so each read looks its pair up here.
 *
 * Invariant: the set has each pair that any reader can see. So a pair is added before its commit.
 * A pair that has left the file is retired, and stays for the readers of older states. It is removed
 * when the second epoch after its commit begins.
 *
 * Threads: any thread may call known_pairs_has, _ref and _unref. One writer calls the rest.
 */

#include "server/mvcc/backend_sums.h"

/* known_pairs_new makes an empty set. The caller holds its only reference. */
struct known_pairs *known_pairs_new(void);
struct known_pairs *known_pairs_ref(struct known_pairs *k);
void known_pairs_unref(struct known_pairs *k); /* k may be NULL */

bool known_pairs_has(struct known_pairs *k, struct pair_crc crc);

/* known_pairs_add adds a pair. known_pairs_retire retires one. Requires: the set has that pair. */
void known_pairs_add(struct known_pairs *k, struct pair_crc crc);
void known_pairs_retire(struct known_pairs *k, struct pair_crc crc);

/* known_pairs_load is known_pairs_add for a pair that is in the file already. It is faster, because
 * the pair enters the set only at the next known_pairs_end. */
void known_pairs_load(struct known_pairs *k, struct pair_crc crc);

enum known_pairs_outcome {
	KNOWN_PAIRS_COMMITTED,
	KNOWN_PAIRS_ABORTED,
	KNOWN_PAIRS_UNSURE, /* the file has the old pairs or the new ones, so all stay */
};

/* known_pairs_end ends a transaction: all calls of the three functions above since the last end. */
void known_pairs_end(struct known_pairs *k, enum known_pairs_outcome outcome);

/* known_pairs_next_epoch begins an epoch.
 * Requires: all readers have begun in the epoch that ends now, or later. */
void known_pairs_next_epoch(struct known_pairs *k);

#endif
