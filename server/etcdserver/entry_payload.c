/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/entry_payload.h"

#include <assert.h>
#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "server/api/raft_request.h"
#include "server/api/etcdserverpb/etcdserver.pb-c.h"

/* RequestHeader: ID, username, auth_revision. */
static size_t put_header(unsigned char *p, uint64_t id, const struct auth_info *who)
{
	unsigned char *start = p;

	assert(!who->user || strlen(who->user) <= AUTH_NAME_MAX); /* auth_identify ensures it */
	p = pb_put_uint(p, 1, id);
	if (who->user && *who->user)
		p = pb_put_bytes(p, 2, who->user, strlen(who->user));
	if (who->revision)
		p = pb_put_uint(p, 3, who->revision);
	return (size_t)(p - start);
}

struct raft_buf *entry_payload(unsigned field, const uint8_t *request, size_t len, uint64_t id,
	const struct auth_info *who)
{
	unsigned char head[16], header[AUTH_NAME_MAX + 32], tail[sizeof header + 16], *p;

	p = pb_put_varint(head, PB_BYTES(field));
	size_t head_len = (size_t)(pb_put_varint(p, len) - head);
	size_t header_len = put_header(header, id, who);
	p = pb_put_varint(tail, PB_BYTES(RAFT_REQUEST_HEADER));
	p = pb_put_varint(p, header_len);
	memcpy(p, header, header_len);
	size_t tail_len = (size_t)(p - tail) + header_len;

	struct raft_buf *buf = raft_buf_new(head_len + len + tail_len);
	memcpy(buf->data, head, head_len);
	if (len)
		memcpy(buf->data + head_len, request, len);
	memcpy(buf->data + head_len + len, tail, tail_len);
	return buf;
}

struct raft_buf *entry_payload_v2(uint64_t id, const char *path, const char *val)
{
	Etcdserverpb__Request r = ETCDSERVERPB__REQUEST__INIT;

	r.id = id;
	r.method = (char *)(uintptr_t)"PUT";
	r.path = (char *)(uintptr_t)path;
	r.val = (char *)(uintptr_t)val;
	struct raft_buf *buf = raft_buf_new(etcdserverpb__request__get_packed_size(&r));
	etcdserverpb__request__pack(&r, buf->data);
	return buf;
}
