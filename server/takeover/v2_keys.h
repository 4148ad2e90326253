/* SPDX-License-Identifier: Apache-2.0 */
/* v2_keys: this server has no v2 API, so a takeover drops an etcd's v2 keys, but only if the
 * operator allows that. etcd keeps them outside its database: in its newest .snap file, and in the
 * WAL's entries after that. */
#ifndef SERVER_TAKEOVER_V2_KEYS_H
#define SERVER_TAKEOVER_V2_KEYS_H

#include "server/config/config.h"
#include "server/takeover/etcd_snap.h"
#include "server/wal/wal_scan.h"

/* v2_keys_check looks for such keys. snap is empty if etcd has no .snap file.
 * Returns: NULL if the takeover may go on; otherwise the reason, which the caller frees. */
char *v2_keys_check(
	const struct config *cfg, const struct etcd_snap *snap, const struct wal_scan *log);

#endif
