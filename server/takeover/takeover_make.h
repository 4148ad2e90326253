/* SPDX-License-Identifier: Apache-2.0 */
/* takeover_make: builds this server's files from the files of a stopped etcd. */
#ifndef SERVER_TAKEOVER_TAKEOVER_MAKE_H
#define SERVER_TAKEOVER_TAKEOVER_MAKE_H

#include "server/config/config.h"
#include "server/snapshot/stored_db.h"
#include "server/takeover/takeover_switch.h"
#include "server/wal/wal_scan.h"

struct takeover_source {
	int lock_fd; /* holds the flock of the database; or -1 */
	struct stored_db *db;
	struct wal_scan log;  /* read for stored_db_applied(db) */
	uint64_t quota_bytes; /* UINT64_MAX: none */
};

/* takeover_make builds the member's files at places->made, and makes them durable.
 * Returns: NULL, or an error message, which the caller frees. After an error, nothing is left
 *          there. */
char *takeover_make(const struct config *cfg, const struct takeover_places *places,
	struct takeover_source *source);

/* takeover_discard removes the new files. Requires: etcd's files are in their places. */
void takeover_discard(const struct takeover_places *places);

#endif
