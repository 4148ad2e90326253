/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/kv_codec.h"

#include "raft/raftpb/pb_wire.h"

enum {
	KEY = 1,
	CREATE_REVISION,
	MOD_REVISION,
	VERSION,
	VALUE,
	LEASE,
};

static size_t uint_size(int64_t v)
{
	return v ? pb_uint_size((uint64_t)v) : 0;
}

static size_t bytes_size(size_t len)
{
	return len ? pb_bytes_size(len) : 0;
}

size_t kv_encoded_size(const struct mvcc_kv *kv)
{
	return bytes_size(kv->key_len) + uint_size(kv->create_revision) +
	       uint_size(kv->mod_revision) + uint_size(kv->version) + bytes_size(kv->value_len) +
	       uint_size(kv->lease);
}

static unsigned char *put_uint(unsigned char *p, unsigned number, int64_t v)
{
	return v ? pb_put_uint(p, number, (uint64_t)v) : p;
}

static unsigned char *put_bytes(unsigned char *p, unsigned number, const void *data, size_t len)
{
	return len ? pb_put_bytes(p, number, data, len) : p;
}

void kv_encode(const struct mvcc_kv *kv, void *out)
{
	unsigned char *p = out;

	p = put_bytes(p, KEY, kv->key, kv->key_len);
	p = put_uint(p, CREATE_REVISION, kv->create_revision);
	p = put_uint(p, MOD_REVISION, kv->mod_revision);
	p = put_uint(p, VERSION, kv->version);
	p = put_bytes(p, VALUE, kv->value, kv->value_len);
	put_uint(p, LEASE, kv->lease);
}

static bool take_field(struct mvcc_kv *kv, const struct pb_field *f)
{
	switch (f->tag) {
	case PB_BYTES(KEY):
		kv->key = f->data;
		kv->key_len = f->v;
		return true;
	case PB_VARINT(CREATE_REVISION):
		kv->create_revision = (int64_t)f->v;
		return true;
	case PB_VARINT(MOD_REVISION):
		kv->mod_revision = (int64_t)f->v;
		return true;
	case PB_VARINT(VERSION):
		kv->version = (int64_t)f->v;
		return true;
	case PB_BYTES(VALUE):
		kv->value = f->data;
		kv->value_len = f->v;
		return true;
	case PB_VARINT(LEASE):
		kv->lease = (int64_t)f->v;
		return true;
	default:
		return pb_is_unknown(f, LEASE);
	}
}

bool kv_decode(const void *data, size_t len, struct mvcc_kv *kv)
{
	struct pb_reader r = pb_read_from(data, len);
	struct pb_field f;

	*kv = (struct mvcc_kv){.key = "", .value = ""};
	while (r.p < r.end)
		if (!pb_read_next(&r, &f) || !take_field(kv, &f))
			return false;
	return kv->key_len > 0 || len == 0;
}
