/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_BACKEND_CHECK_H
#define SERVER_MVCC_BACKEND_CHECK_H

/* Checks a whole database file before anybody uses it, and rescues a damaged one. */

#include "server/mvcc/known_pairs.h"

struct backend_check {
	/* Set these before the check. */
	bool skips_keys;           /* leave the bucket KEY out, which is the only large one */
	struct known_pairs *known; /* gets all pairs; may be NULL */

	struct backend_sums sums; /* of the pairs that were found */
	char *damage;             /* NULL, or what is damaged; the caller frees it */
};

/* backend_check_run compares the pairs with the stored sums. Sums can't show a damaged inner page,
 * which hides keys from a search, or a damaged list of free pages, which lets LMDB overwrite pairs.
 * So it checks these, too. A file without sums gets only the checks of its structure.
 * Requires: txn is a read transaction. */
void backend_check_run(MDB_txn *txn, struct backend_check *check);

/* backend_rescue_is_asked reports whether the user has created the file that accepts damage. */
bool backend_rescue_is_asked(const char *path);

/* backend_rescue_is_possible reports whether the bucket META can be read. Without that bucket, a
 * server would take the database for a new one. */
bool backend_rescue_is_possible(MDB_txn *txn);

/* backend_refusal says what is damaged, and what the user can do. The caller frees the text. */
char *backend_refusal(const char *path, const char *damage, bool can_rescue);

/* backend_rescue_advice tells how to ask for a rescue. The caller frees the text. */
char *backend_rescue_advice(const char *path);

/* backend_rescue replaces the database at path with a new one that has all pairs that txn can read.
 * The old file stays as PATH.broken. The request for the rescue is removed, so it acts only once.
 * Returns: NULL, or an error message, which the caller frees. */
char *backend_rescue(const char *path, MDB_txn *txn);

#endif
