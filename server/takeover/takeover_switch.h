/* SPDX-License-Identifier: Apache-2.0 */
/* takeover_switch: replaces etcd's files with the new member's files. etcd's files are kept under
 * another name:
 *
 *     1. DATA/member      -> DATA/member.etcd
 *     2. WAL              -> WAL.etcd           if the WAL has a place of its own,
 *     3. WAL.new          -> WAL                that is --wal-dir
 *     4. DATA/member.new  -> DATA/member
 *
 * Before step 1, the directory is still etcd's, and an interrupted takeover starts again from the
 * beginning. After step 1 there is no DATA/member. That tells the next start to continue with the
 * remaining steps. */
#ifndef SERVER_TAKEOVER_TAKEOVER_SWITCH_H
#define SERVER_TAKEOVER_TAKEOVER_SWITCH_H

#include "server/base/data_paths.h"

struct takeover_places {
	struct data_paths old;  /* etcd's files */
	struct data_paths made; /* the new files */
	bool separate_wal;
};

/* takeover_places_of computes the paths. wal_dir is NULL or empty unless the WAL has its own
 * directory. Ownership: free the result with takeover_places_free. */
struct takeover_places takeover_places_of(const char *data_dir, const char *wal_dir);
void takeover_places_free(struct takeover_places *p);

/* takeover_switch_pending tells whether the first step has been made, and not the last. */
bool takeover_switch_pending(const struct takeover_places *p);

/* takeover_switch makes the remaining steps.
 * Requires: the new files are complete and durable.
 * Returns:  NULL and *way_back, the commands that undo the switch. Or an error message; then
 *           nothing has changed. The caller frees both texts. If the first rename has failed,
 *           errno has the reason. */
char *takeover_switch(const struct takeover_places *p, char **way_back);

#endif
