/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/etcd_request.h"

#include <stdlib.h>
#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "server/api/etcdserverpb/etcdserver.pb-c.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/api/raft_request.h"
#include "server/auth/password.h"
#include "server/base/util.h"

struct parsed {
	struct pb_field header, request;
};

/* An InternalRaftRequest has a header and one request; a v2 request has neither. */
static bool parse_request(const struct raft_entry *e, struct parsed *p)
{
	struct pb_reader r = pb_read_from(e->data, e->len);
	struct pb_field f;

	*p = (struct parsed){0};
	while (r.p < r.end) {
		if (!pb_read_next(&r, &f))
			return false;
		if (f.tag == PB_BYTES(RAFT_REQUEST_HEADER))
			p->header = f;
		else if (pb_number(&f) >= RAFT_REQUEST_RANGE && f.data)
			p->request = f;
		else if (pb_number(&f) != 1)
			return false;
	}
	return p->header.data != NULL;
}

char *etcd_request_version(const struct raft_entry *e)
{
	struct parsed p;
	struct pb_field version;

	if (e->type != RAFT_ENTRY_NORMAL || !e->len || !parse_request(e, &p))
		return NULL;
	if (pb_number(&p.request) != RAFT_REQUEST_CLUSTER_VERSION_SET)
		return NULL;
	struct pb_reader r = pb_read_sub(&p.request);
	return pb_find(&r, PB_BYTES(1), &version) ? xmemdup(version.data, version.v) : NULL;
}

static bool same_in_ours(uint64_t number)
{
	return number <= UINT32_MAX &&
	       protobuf_c_message_descriptor_get_field(
		       &etcdserverpb__internal_raft_request__descriptor, (unsigned)number);
}

static bool means_nothing_here(uint64_t number)
{
	return number == RAFT_REQUEST_AUTH_STATUS ||
	       number == RAFT_REQUEST_DOWNGRADE_VERSION_TEST ||
	       (number >= RAFT_REQUEST_CLUSTER_VERSION_SET &&
		       number <= RAFT_REQUEST_DOWNGRADE_INFO_SET);
}

static void replace(struct raft_entry *e, const void *data, size_t len)
{
	struct raft_buf *buf = len ? raft_buf_new(len) : NULL;

	if (len)
		memcpy(buf->data, data, len);
	raft_buf_unref(e->buf);
	e->buf = buf;
	e->data = buf ? buf->data : NULL;
	e->len = (uint32_t)len;
}

/* --- passwords --------------------------------------------------------------------- */

static void put_bytes(struct strbuf *out, uint64_t number, const void *data, size_t len)
{
	unsigned char head[2 * PB_MAX_VARINT], *p = head;

	p = pb_put_varint(p, PB_BYTES(number));
	p = pb_put_varint(p, len);
	strbuf_append(out, head, (size_t)(p - head));
	strbuf_append(out, data, len);
}

/* Returns the bcrypt hash: decoded from the base64 that 3.5 logs, or computed from the plaintext
 * that 3.4 logs. */
static char *hash_of(const struct pb_field *typed, const struct pb_field *hashed, unsigned cost)
{
	char *hash = password_hash_unpack((const char *)hashed->data, hashed->v);

	if (hash)
		return hash;
	char *password = xmemdup(typed->data, typed->v);
	hash = password_hash(password, cost);
	explicit_bzero(password, typed->v);
	free(password);
	return hash;
}

/* AuthUserAddRequest {1: name, 2: password, 3: options, 4: hashedPassword},
 * AuthUserChangePasswordRequest {1: name, 2: password, 3: hashedPassword}. */
static void put_hash(struct raft_entry *e, const struct parsed *p, unsigned cost)
{
	unsigned hashed_number = pb_number(&p->request) == RAFT_REQUEST_AUTH_USER_ADD ? 4 : 3;
	struct pb_reader r = pb_read_sub(&p->request);
	struct pb_field f, typed = {0}, hashed = {0};
	struct strbuf request = {0}, all = {0};

	while (r.p < r.end && pb_read_next(&r, &f)) {
		if (f.tag == PB_BYTES(2))
			typed = f;
		else if (f.tag == PB_BYTES(hashed_number))
			hashed = f;
		else if (f.data)
			put_bytes(&request, pb_number(&f), f.data, f.v);
	}
	if (typed.v || hashed.v) { /* a user may have no password */
		char *hash = hash_of(&typed, &hashed, cost);
		put_bytes(&request, 2, hash, strlen(hash));
		free(hash);
	}
	put_bytes(&all, pb_number(&p->request), request.data, request.len);
	put_bytes(&all, RAFT_REQUEST_HEADER, p->header.data, p->header.v);
	replace(e, all.data, all.len);
	strbuf_free(&request);
	strbuf_free(&all);
}

/* --- v2 ---------------------------------------------------------------------------- */

/* The v2 store keeps users' keys below /1. */
bool etcd_request_writes_v2_key(const struct raft_entry *e)
{
	struct parsed p;

	if (e->type != RAFT_ENTRY_NORMAL || !e->len || parse_request(e, &p))
		return false;
	Etcdserverpb__Request *r = etcdserverpb__request__unpack(NULL, e->len, e->data);
	bool is_user_key = r && strlen(r->path) > 2 && strncmp(r->path, "/1", 2) == 0;
	bool writes =
		is_user_key && (strcmp(r->method, "PUT") == 0 || strcmp(r->method, "POST") == 0);

	etcdserverpb__request__free_unpacked(r, NULL);
	return writes;
}

enum etcd_request etcd_request_translate(struct raft_entry *e, unsigned cost)
{
	struct parsed p;
	uint64_t number;

	if (e->len == 0)
		return ETCD_REQUEST_TAKEN;
	if (!parse_request(e, &p)) {
		replace(e, NULL, 0);
		return ETCD_REQUEST_TAKEN;
	}
	number = pb_number(&p.request);
	if (means_nothing_here(number))
		replace(e, NULL, 0);
	else if (!same_in_ours(number))
		return ETCD_REQUEST_UNKNOWN;
	else if (number == RAFT_REQUEST_AUTH_USER_ADD ||
		 number == RAFT_REQUEST_AUTH_USER_CHANGE_PASSWORD)
		put_hash(e, &p, cost);
	return ETCD_REQUEST_TAKEN;
}
