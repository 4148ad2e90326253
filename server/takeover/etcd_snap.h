/* SPDX-License-Identifier: Apache-2.0 */
/* etcd_snap: etcd's files member/snap/<term>-<index>.snap, each a raftpb.Snapshot with a
 * checksum. What they hold is etcd's v2 store as JSON: the members of the cluster, which
 * all releases up to 3.7 keep there, and what users of the v2 API have stored. */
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

/* etcd_snap_newest reads the newest file in dir that is whole and that one of the WAL's
 * n records knows, as etcd chooses it.
 * Ownership: etcd_snap_free(snap). Returns: false if there is none: *snap is empty. */
bool etcd_snap_newest(
	const char *dir, const struct wal_snapshot *records, size_t n, struct etcd_snap *snap);
void etcd_snap_free(struct etcd_snap *snap);

/* etcd_snap_read reads that JSON itself: leaders send it with their snapshots, too.
 * Ownership and return value as above. */
bool etcd_snap_read(const void *json, size_t len, struct etcd_snap *snap);

/* etcd_snap_load_members puts the members into m and b, and takes those that have left out of b. */
void etcd_snap_load_members(const struct etcd_snap *snap, struct membership *m, struct backend *b);

/* etcd_snap_write appends that JSON, with the members and the cluster's version that a view of the
 * database has. A snapshot for an etcd 3.4 or 3.5 has to carry it beside the database: these
 * releases take both from it. Returns: false if the view was stopped. */
bool etcd_snap_write(struct backend_view *view, struct strbuf *out);

#endif
