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

/* entry_payload_is_utf8 checks the strings of such a request: the names of users and roles. */
bool entry_payload_is_utf8(const struct raft_buf *payload);

/* The cluster's version and a member's attributes have two forms in the log. */
enum entry_form {
	ENTRY_FORM_V2, /* a bare etcdserverpb.Request; it crashes etcd 3.7 */
	ENTRY_FORM_V3, /* an InternalRaftRequest; it crashes etcd 3.4 */
};

/* entry_payload_version builds the request that sets the cluster's version, such as "3.6.0". */
struct raft_buf *entry_payload_version(enum entry_form form, uint64_t id, const char *version);

/* entry_payload_attributes builds the request that publishes a member's name and client URLs.
 * Requires: json is from membership_attributes_json. */
struct raft_buf *entry_payload_attributes(
	enum entry_form form, uint64_t id, raft_id member, const char *json);

#endif
