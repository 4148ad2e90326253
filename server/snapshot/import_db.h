/* SPDX-License-Identifier: Apache-2.0 */
/* import_db: copies another database into one of this server's. It copies pairs with their history,
 * leases, users and roles, alarms, and the compaction revision. The members, the cluster version
 * and the position in the log are left to the new owner. */
#ifndef SERVER_SNAPSHOT_IMPORT_DB_H
#define SERVER_SNAPSHOT_IMPORT_DB_H

#include <openssl/types.h>

#include "server/snapshot/stored_db.h"

struct import_db {
	struct stored_db *from;
	struct backend *to; /* NULL: only check that everything can be imported */
	EVP_MD_CTX *digest; /* hashes all imported data; may be NULL */
	/* Called regularly with the bytes done and the total; may be NULL. */
	void (*progress)(void *arg, uint64_t done, uint64_t total);
	void *arg;
	bool version; /* same cluster: also import its version */
	bool members; /* same cluster: also import its members, and the ids of removed ones */
};

/* import_db_run runs the import. The writes are not durable yet.
 * Returns: NULL, or an error message, which the caller frees. */
[[nodiscard]] char *import_db_run(const struct import_db *i);

/* import_db_check_quota checks data that took `before` bytes in etcd's format, and takes `after`
 * bytes in ours. It must leave 5% of the quota free, or half of what was free before.
 * Returns: NULL if it does, or if the data was beyond the quota already. Otherwise a message with
 *          the quota that is needed, which the caller frees. */
char *import_db_check_quota(uint64_t quota, uint64_t before, uint64_t after);

/* import_db_put_bump marks a bumped revision as etcd does: with an empty pair, which hashes count. */
void import_db_put_bump(struct backend *b, int64_t revision);

/* import_db_put_index records the last log entry that the database has applied. */
void import_db_put_index(struct backend *b, uint64_t index, uint64_t term);

#endif
