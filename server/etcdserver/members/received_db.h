/* SPDX-License-Identifier: Apache-2.0 */
/* received_db: databases that were built from received snapshots, and wait to replace the current
 * database. Each is a file in the database's directory, named after the index of its snapshot. */
#ifndef SERVER_ETCDSERVER_RECEIVED_DB_H
#define SERVER_ETCDSERVER_RECEIVED_DB_H

#include "raft/raft.h"
#include "server/base/data_paths.h"

/* received_db_path returns the path of the file for this index. Ownership: free() it. */
char *received_db_path(const char *dir, raft_index index);

/* received_db_exists reports whether the file for this index exists and is not empty. An operator
 * who needs space may delete or empty it. */
bool received_db_exists(const char *dir, raft_index index);

/* received_db_keep renames the file at path to that name. If a file for this index exists, it may
 * be in use already, so the new file is removed instead. Returns: false and errno on failure. */
bool received_db_keep(const char *dir, const char *path, raft_index index);

/* received_db_drop removes the files that are obsolete once the entry `applied` is applied. */
void received_db_drop(const char *dir, raft_index applied);

/* received_db_finish runs at startup, before the database is opened. If the WAL continues after a
 * received snapshot, it finishes the installation of that snapshot. It removes all other
 * leftovers. */
void received_db_finish(const struct data_paths *p);

#endif
