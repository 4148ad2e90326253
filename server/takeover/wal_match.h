/* SPDX-License-Identifier: Apache-2.0 */
/* wal_match: detects a database and a WAL that come from different members, clusters or histories.
 *
 * IDs are not enough, because clusters that start with the same flags have the same IDs. So our
 * database records a checksum of an entry that it has applied (kvstore_last_entry). A database
 * without that record, such as etcd's, is compared by its members, its terms and its newest
 * pair. These can be equal in the files of two members, of two restores, or of two clusters with
 * the same IDs. Such a mix may go unnoticed.
 *
 * Only a contradiction counts. Facts that a file lacks are not compared. */
#ifndef SERVER_TAKEOVER_WAL_MATCH_H
#define SERVER_TAKEOVER_WAL_MATCH_H

#include "server/snapshot/stored_db.h"
#include "server/wal/wal_probe.h"

/* wal_match_check compares db, which is open at db_path, with the WAL. It changes nothing. db is
 * NULL if the file is missing. *log gets the WAL's facts, or zeros if the WAL can't be read.
 * Returns: NULL, or a message that names both files, which the caller frees. Damage is left to the
 *          code that opens the files. */
char *wal_match_check(
	struct stored_db *db, const char *db_path, const char *wal_dir, struct wal_probe *log);

#endif
