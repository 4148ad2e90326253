/* SPDX-License-Identifier: Apache-2.0 */
/* store_files: notices that the files of a node are not the ones that hold its acknowledged writes.
 * Each function that returns a text returns NULL, or an error message, which the caller frees. */
#ifndef SERVER_RAFTSTORE_STORE_FILES_H
#define SERVER_RAFTSTORE_STORE_FILES_H

#include "server/raftstore/shared_log.h"
#include "server/raftstore/store.h"

/* store_files_open_database opens s->b. It creates no database where the user has probably meant an
 * existing one. */
char *store_files_open_database(struct store *s);

/* store_files_open_log opens s->log, and calls saved(s, ...) for everything in it. It fails unless
 * the log and the database together have all acknowledged writes, or the user of a single node has
 * accepted the loss. Requires: the node table and the states of the ranges have been read. */
char *store_files_open_log(struct store *s, shared_log_saved *saved);

/* store_files_end_start withdraws that acceptance, so it holds for only one start. */
[[nodiscard]] char *store_files_end_start(struct store *s);

/* store_files_are_in_place reports whether the next start would find the open database and log. If
 * not, somebody has deleted, moved or replaced them, and the node must acknowledge no write. It still
 * serves reads and backups, because it may have the only copy. A change is logged.
 * The answer is cached until you clear s->place_is_checked. */
bool store_files_are_in_place(struct store *s);

#endif
