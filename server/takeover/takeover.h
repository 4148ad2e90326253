/* SPDX-License-Identifier: Apache-2.0 */
/* takeover: a server that is started on etcd's data directory continues where etcd stopped.
 *
 * etcd's files are only read. The files of this server are built next to them:
 *
 *     member/snap/db    bbolt ───────────► LMDB            all pairs, leases, users, ...
 *     member/snap, member/wal ───────────► its members     (etcd_snap.h)
 *     member/wal        the entries after
 *                       the database ────► a new WAL       (wal_scan.h, etcd_request.h)
 *
 * The new member has the same ids, term, vote and position in the log. At startup it applies the
 * entries that the database lacks, as etcd would. So a member of a larger cluster continues in that
 * cluster. When all new files are on disk, they replace etcd's files, which are kept under other
 * names (takeover_switch.h). */
#ifndef SERVER_TAKEOVER_TAKEOVER_H
#define SERVER_TAKEOVER_TAKEOVER_H

#include "server/config/config.h"

/* takeover_run takes over etcd's data in cfg->data_dir, if there is any, and completes an
 * interrupted takeover. SIGINT and SIGTERM end the process meanwhile; the next start begins again.
 * It refuses data that no longer fits quota_bytes after the conversion (UINT64_MAX: no quota).
 *
 * Requires: the caller holds the lock of the data directory.
 * Returns:  NULL, or why no server can start there; then etcd's files are unchanged. The caller
 *           frees the text. */
char *takeover_run(const struct config *cfg, uint64_t quota_bytes);

#endif
