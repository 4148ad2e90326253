/* SPDX-License-Identifier: Apache-2.0 */
/* entry_payload: builds the payloads of normal entries. A request arrives encoded, and goes into
 * the log unchanged inside a wrapper. It is copied once, and never encoded again. */
#ifndef SERVER_ETCDSERVER_ENTRY_PAYLOAD_H
#define SERVER_ETCDSERVER_ENTRY_PAYLOAD_H

#include "raft/raft.h"
#include "server/auth/auth.h"

/* entry_payload builds an InternalRaftRequest. Its header holds the id and the user. Its field
 * number `field` holds the request, which is encoded already. */
struct raft_buf *entry_payload(unsigned field, const uint8_t *request, size_t len, uint64_t id,
	const struct auth_info *who);

/* entry_payload_v2 builds a bare etcdserverpb.Request, which writes to etcd's v2 store. */
struct raft_buf *entry_payload_v2(uint64_t id, const char *path, const char *val);

#endif
