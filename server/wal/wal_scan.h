/* SPDX-License-Identifier: Apache-2.0 */
/* wal_scan: reads the whole WAL of a stopped member, from this server or from etcd. It changes
 * nothing, and does not repair a torn end. */
#ifndef SERVER_WAL_WAL_SCAN_H
#define SERVER_WAL_WAL_SCAN_H

#include "server/wal/wal_internal.h"

struct wal_scan {
	struct wal_metadata metadata;
	struct raft_hard_state hard_state; /* the last one */
	struct wal_snapshot *snapshots;    /* all snapshot records, oldest first */
	size_t n_snapshots;
	/* Entries that change members, wherever they are in the log. */
	struct raft_entries changes;
	raft_term applied_term;      /* of the entry `applied`; 0: that entry is missing */
	struct raft_entries entries; /* the entries after `applied` */
	raft_index last_index;
	const char *torn;  /* describes a torn last write; NULL: none */
	bool lacks_newest; /* the newest segment is gone */

	struct wal_segments segments; /* open, and locked if that was asked for */
};

/* wal_scan_read reads the WAL at dir, for a database that has applied all entries up to
 * `applied`. With `lock`, no other process may use the files until wal_scan_free.
 * Ownership: call wal_scan_free(s), even after an error.
 * Returns:   WAL_OK; WAL_ERR_NOT_FOUND if there is no WAL; WAL_ERR_LOCKED; WAL_ERR_CORRUPT. */
enum wal_error wal_scan_read(const char *dir, raft_index applied, bool lock, struct wal_scan *s,
	struct wal_fault *fault);
void wal_scan_free(struct wal_scan *s);

#endif
