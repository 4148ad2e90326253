/* SPDX-License-Identifier: Apache-2.0 */
/* view_file: writes the contents of a database as a file in etcd's format. The database is read
 * twice; the first pass only computes the size of the file. */
#ifndef SERVER_SNAPSHOT_VIEW_FILE_H
#define SERVER_SNAPSHOT_VIEW_FILE_H

#include "server/mvcc/kvstore_internal.h"
#include "server/snapshot/stored_db.h"

/* snapshot_has reports whether a pair of this server's database belongs in a snapshot. */
static inline bool snapshot_has(enum backend_bucket bucket, struct backend_value key)
{
	return bucket != BACKEND_META || !kvstore_is_local(key);
}

struct view_file {
	struct backend_view *view; /* of a server's database, or */
	struct stored_db *db;      /* a database that no process writes to */
	void *arg;
	/* Called before the first byte; may be NULL. */
	void (*begin)(void *arg, uint64_t size);
	/* Takes the next bytes. Returns: false to stop. */
	bool (*emit)(void *arg, const void *data, size_t len);
	/* Called regularly for a view, with no lock held, so it may wait. Returns: false to
	 * stop. */
	bool (*between)(void *arg);
};

/* view_file_write writes the file. Returns: false if it was stopped, the view was lost, or the
 * database is damaged. */
[[nodiscard]] bool view_file_write(const struct view_file *f);

#endif
