/* SPDX-License-Identifier: Apache-2.0 */
/* etcd_request: translates the requests in etcd's log for this server.
 *
 * Most requests keep their bytes. The exceptions are:
 * - Passwords. etcd 3.4 logs them as typed, and 3.5 logs a hash in a separate field. This server
 *   puts the hash in the password field.
 * - The attributes of members, and the cluster version. This server publishes them again when it
 *   starts.
 * - Requests of the v2 API, which this server does not have.
 * The last two kinds become entries without a request, so all other entries keep their index. */
#ifndef SERVER_TAKEOVER_ETCD_REQUEST_H
#define SERVER_TAKEOVER_ETCD_REQUEST_H

#include "raft/raft.h"

enum etcd_request {
	ETCD_REQUEST_TAKEN,
	ETCD_REQUEST_UNKNOWN, /* from a newer etcd; the entry is unchanged */
};

/* etcd_request_translate translates a normal entry in place. cost is that of bcrypt. */
enum etcd_request etcd_request_translate(struct raft_entry *e, unsigned cost);

/* etcd_request_version returns the cluster version that an entry of etcd 3.6 or a newer one sets,
 * or NULL for any other entry. Ownership: the caller frees it. */
char *etcd_request_version(const struct raft_entry *e);

/* etcd_request_writes_v2_key reports whether e creates or changes a key of the v2 API. */
bool etcd_request_writes_v2_key(const struct raft_entry *e);

#endif
