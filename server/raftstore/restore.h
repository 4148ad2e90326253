/* SPDX-License-Identifier: Apache-2.0 */
/* restore: turns a backup into the directory of one node of a new cluster. Each node restores the
 * same file, so all begin with the same ranges, as if they had made them together. The file's
 * checksum is part of the cluster's id, so nodes that have restored different files don't talk to
 * each other. */
#ifndef SERVER_RAFTSTORE_RESTORE_H
#define SERVER_RAFTSTORE_RESTORE_H

#include "server/raftstore/backup.h"
#include "server/raftstore/store.h"

/* restore fills o->dir, which must be empty, for the node o->name of the nodes o->names.
 * Returns: NULL when all is durable. Otherwise an error message, which the caller frees; the
 *          directory is then as empty as it was, or has a mark that makes a store refuse it. */
[[nodiscard]] char *restore(
	const struct store_options *o, FILE *backup, struct backup_summary *summary);

#endif
