/* SPDX-License-Identifier: Apache-2.0 */
/* etcd_snap: etcd's files member/snap/<term>-<index>.snap. Each is a raftpb.Snapshot with a
 * checksum, and holds etcd's v2 store as JSON. That store has the keys of the v2 API and, in all
 * releases up to 3.7, the members of the cluster. */
#ifndef SERVER_TAKEOVER_ETCD_SNAP_H
#define SERVER_TAKEOVER_ETCD_SNAP_H

#include <jansson.h>

#include "raft/strbuf.h"
#include "server/membership/membership.h"
#include "server/wal/wal.h"

struct etcd_snap {
	raft_index index;
	json_t *members, *removed; /* objects of nodes, by their ids in hexadecimal; or NULL */
	json_t *user_keys;         /* of the v2 API; or NULL */
	json_t *root;
};

/* etcd_snap_newest reads the newest undamaged file in dir that matches one of the WAL's n snapshot
 * records. etcd chooses the same file.
 * Ownership: free snap with etcd_snap_free.
 * Returns:   false if there is no such file; then *snap is empty. */
bool etcd_snap_newest(
	const char *dir, const struct wal_snapshot *records, size_t n, struct etcd_snap *snap);
void etcd_snap_free(struct etcd_snap *snap);

/* etcd_snap_read parses the JSON alone, which leaders also send with their snapshots.
 * Ownership and return value as above. */
bool etcd_snap_read(const void *json, size_t len, struct etcd_snap *snap);

/* etcd_snap_load_members adds the members to m and b, and deletes removed members from b. */
void etcd_snap_load_members(const struct etcd_snap *snap, struct membership *m, struct backend *b);

/* etcd_snap_write appends such JSON, with the members and the cluster version from a view of the
 * database. etcd 3.4 and 3.5 read both from this JSON, so a snapshot for them must carry it with
 * the database. Returns: false if the view was stopped. */
bool etcd_snap_write(struct backend_view *view, struct strbuf *out);

#endif
