/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/entry_payload.h"

#include <assert.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raft/json.h"
#include "raft/raftpb/pb_wire.h"
#include "server/api/raft_request.h"
#include "server/api/etcdserverpb/etcdserver.pb-c.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/base/util.h"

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

/* --- strings --------------------------------------------------------------------------------- */

static bool is_utf8(const char *text, size_t len)
{
	for (size_t at = 0, n; at < len; at += n) {
		n = json_utf8_len(text + at, len - at);
		if (!n)
			return false;
	}
	return true;
}

static bool has_only_utf8(const ProtobufCMessageDescriptor *type, struct pb_reader r, int depth)
{
	struct pb_field f;
	bool ok = true;

	while (ok && r.p < r.end && pb_read_next(&r, &f)) {
		const ProtobufCFieldDescriptor *field =
			protobuf_c_message_descriptor_get_field(type, (unsigned)pb_number(&f));
		if (!field || !f.data)
			continue;
		if (field->type == PROTOBUF_C_TYPE_STRING)
			ok = is_utf8((const char *)f.data, f.v);
		else if (field->type == PROTOBUF_C_TYPE_MESSAGE && depth > 0)
			ok = has_only_utf8(field->descriptor, pb_read_sub(&f), depth - 1);
	}
	return ok;
}

bool entry_payload_is_utf8(const struct raft_buf *payload)
{
	enum { DEPTH = 1 }; /* only the header and the request itself have strings */

	return has_only_utf8(&etcdserverpb__internal_raft_request__descriptor,
		pb_read_from(payload->data, payload->len), DEPTH);
}

/* --- a member's own requests ----------------------------------------------------------------- */

static struct raft_buf *v3_request(uint64_t id, unsigned field, const ProtobufCMessage *m)
{
	const struct auth_info nobody = {0};
	uint8_t *packed = xmalloc(protobuf_c_message_get_packed_size(m));
	size_t len = protobuf_c_message_pack(m, packed);
	struct raft_buf *buf = entry_payload(field, packed, len, id, &nobody);

	free(packed);
	return buf;
}

static struct raft_buf *v2_request(uint64_t id, const char *path, const char *val)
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

struct raft_buf *entry_payload_version(enum entry_form form, uint64_t id, const char *version)
{
	Etcdserverpb__ClusterVersionSetRequest r = ETCDSERVERPB__CLUSTER_VERSION_SET_REQUEST__INIT;

	if (form == ENTRY_FORM_V2)
		return v2_request(id, "/0/version", version);
	r.ver = (char *)(uintptr_t)version;
	return v3_request(id, RAFT_REQUEST_CLUSTER_VERSION_SET, &r.base);
}

static char *text_of(const json_t *string)
{
	assert(json_is_string(string));
	return (char *)(uintptr_t)json_string_value(string);
}

/* The texts come from the JSON, where they are valid UTF-8. Other bytes crash etcd 3.7. */
static struct raft_buf *v3_attributes(uint64_t id, raft_id member, const char *json)
{
	Etcdserverpb__Attributes attributes = ETCDSERVERPB__ATTRIBUTES__INIT;
	Etcdserverpb__ClusterMemberAttrSetRequest r =
		ETCDSERVERPB__CLUSTER_MEMBER_ATTR_SET_REQUEST__INIT;
	json_t *object = json_loads(json, 0, NULL);
	const json_t *urls = json_object_get(object, "clientURLs");

	attributes.name = text_of(json_object_get(object, "name"));
	attributes.n_client_urls = json_array_size(urls);
	attributes.client_urls = xcalloc(attributes.n_client_urls + 1, sizeof(char *));
	for (size_t i = 0; i < attributes.n_client_urls; i++)
		attributes.client_urls[i] = text_of(json_array_get(urls, i));
	r.member_id = member;
	r.member_attributes = &attributes;
	struct raft_buf *buf = v3_request(id, RAFT_REQUEST_CLUSTER_MEMBER_ATTR_SET, &r.base);
	free(attributes.client_urls);
	json_decref(object);
	return buf;
}

struct raft_buf *entry_payload_attributes(
	enum entry_form form, uint64_t id, raft_id member, const char *json)
{
	char path[64];

	if (form == ENTRY_FORM_V3)
		return v3_attributes(id, member, json);
	snprintf(path, sizeof path, "/0/members/%llx/attributes", member);
	return v2_request(id, path, json);
}
