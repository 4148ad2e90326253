/* SPDX-License-Identifier: Apache-2.0 */
#include "server/wal/record.h"

#include <endian.h>
#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "server/base/crc32c.h"

uint64_t wal_frame_length(uint64_t len)
{
	uint64_t pad = -len & 7;

	return pad ? len | (0x80 | pad) << 56 : len;
}

bool wal_frame_parse(uint64_t field, uint64_t *len, unsigned *pad)
{
	*len = field & ~((uint64_t)0xff << 56);
	*pad = field >> 56 & 7;
	return *len && field == wal_frame_length(*len);
}

bool wal_record_parse(const unsigned char *p, size_t len, struct wal_record *rec)
{
	struct pb_reader r = pb_read_from(p, len);
	struct pb_field f;
	unsigned seen = 0;

	*rec = (struct wal_record){0};
	while (r.p < r.end) {
		if (!pb_read_next(&r, &f))
			return false;
		if (f.tag == PB_VARINT(1)) {
			rec->type = (int64_t)f.v;
		} else if (f.tag == PB_VARINT(2) && f.v <= UINT32_MAX) {
			rec->crc = (uint32_t)f.v;
		} else if (f.tag == PB_BYTES(3)) {
			rec->data = f.data;
			rec->len = f.v;
		} else {
			return false;
		}
		seen |= 1u << pb_number(&f);
	}
	return (seen & 6) == 6; /* a type and a CRC */
}

bool wal_record_plausible(const unsigned char *p, size_t avail, uint64_t len)
{
	struct pb_reader r = {.p = p, .end = p + avail};
	uint64_t tag, value;

	/* Field by field, until the head ends or turns into zeros that were
	 * never overwritten: these cannot contradict. */
	while (r.p < r.end && (uint64_t)(r.p - p) < len) {
		if (*r.p == 0)
			return true;
		if (!pb_read_varint(&r, &tag) || !pb_read_varint(&r, &value))
			return r.end - r.p < PB_MAX_VARINT;
		if (tag == PB_BYTES(3))
			/* a number that ends in a zero byte was cut off inside */
			return r.p[-1] == 0 || (uint64_t)(r.p - p) + value == len;
		if (tag != PB_VARINT(1) && tag != PB_VARINT(2))
			return false;
	}
	return (uint64_t)(r.p - p) == len || r.p == r.end;
}

/* Appends the record of type type whose data is a and b joined: an entry is a
 * few fields of its own and a payload that is copied only once this way. */
static void encode(struct strbuf *out, uint32_t *crc, enum wal_record_type type, const void *a,
	size_t a_len, const void *b, size_t b_len)
{
	unsigned char *start, *p;
	uint64_t field, size;

	*crc = crc32c(crc32c(*crc, a, a_len), b, b_len);
	start = (unsigned char *)strbuf_reserve(out, a_len + b_len + 64);
	p = start + WAL_LENGTH_BYTES;
	p = pb_put_uint(p, 1, type);
	p = pb_put_uint(p, 2, *crc);
	if (type != WAL_RECORD_CRC) {
		p = pb_put_header(p, 3, a_len + b_len);
		memcpy(p, a, a_len);
		p += a_len;
		if (b_len)
			memcpy(p, b, b_len);
		p += b_len;
	}
	size = (uint64_t)(p - start) - WAL_LENGTH_BYTES;
	field = htole64(wal_frame_length(size));
	memcpy(start, &field, sizeof(field));
	while (size++ % 8)
		*p++ = 0;
	out->len += (size_t)(p - start);
}

void wal_encode_crc(struct strbuf *out, uint32_t crc)
{
	encode(out, &crc, WAL_RECORD_CRC, NULL, 0, NULL, 0);
}

/* The messages below are proto2 with fields that are always present: a zero is
 * written, too. */

static void encode_numbers(
	struct strbuf *out, uint32_t *crc, enum wal_record_type type, const uint64_t *v, unsigned n)
{
	unsigned char buf[48], *p = buf;

	for (unsigned i = 0; i < n; i++)
		p = pb_put_uint(p, i + 1, v[i]);
	encode(out, crc, type, buf, (size_t)(p - buf), NULL, 0);
}

void wal_encode_metadata(struct strbuf *out, uint32_t *crc, const struct wal_metadata *md)
{
	encode_numbers(
		out, crc, WAL_RECORD_METADATA, (const uint64_t[]){md->node_id, md->cluster_id}, 2);
}

void wal_encode_state(struct strbuf *out, uint32_t *crc, const struct raft_hard_state *hs)
{
	encode_numbers(
		out, crc, WAL_RECORD_STATE, (const uint64_t[]){hs->term, hs->vote, hs->commit}, 3);
}

void wal_encode_snapshot(struct strbuf *out, uint32_t *crc, struct wal_snapshot snap)
{
	encode_numbers(out, crc, WAL_RECORD_SNAPSHOT, (const uint64_t[]){snap.index, snap.term}, 2);
}

void wal_encode_entry(struct strbuf *out, uint32_t *crc, const struct raft_entry *e)
{
	unsigned char head[64], *p = head;
	size_t len = e->data ? e->len : 0;

	/* raftpb.Entry { 1: type, 2: term, 3: index, 4: data } */
	p = pb_put_uint(p, 1, e->type);
	p = pb_put_uint(p, 2, e->term);
	p = pb_put_uint(p, 3, e->index);
	if (e->data)
		p = pb_put_header(p, 4, len);
	encode(out, crc, WAL_RECORD_ENTRY, head, (size_t)(p - head), e->data, len);
}

/* Reads a message whose fields 1..n are integers into v[1..n], which the
 * caller has zeroed, and keeps the bytes of field n + 1 if bytes is not NULL. */
static bool decode_fields(
	const struct wal_record *rec, uint64_t *v, unsigned n, struct pb_field *bytes)
{
	struct pb_reader r = pb_read_from(rec->data, rec->len);
	struct pb_field f;

	if (rec->len == 0)
		return false;
	while (r.p < r.end) {
		if (!pb_read_next(&r, &f))
			return false;
		if (f.tag <= PB_VARINT(n) && f.tag == PB_VARINT(pb_number(&f)))
			v[pb_number(&f)] = f.v;
		else if (f.tag == PB_BYTES(n + 1) && bytes)
			*bytes = f;
		else
			return false;
	}
	return true;
}

bool wal_decode_metadata(const struct wal_record *rec, struct wal_metadata *md)
{
	uint64_t v[3] = {0};

	if (!decode_fields(rec, v, 2, NULL))
		return false;
	*md = (struct wal_metadata){.node_id = v[1], .cluster_id = v[2]};
	return true;
}

bool wal_decode_entry(const struct wal_record *rec, raft_index skip, struct raft_entry *e)
{
	uint64_t v[4] = {0};
	struct pb_field data = {0};

	if (!decode_fields(rec, v, 3, &data))
		return false;
	if (v[1] > RAFT_ENTRY_CONF_CHANGE_V2 || v[2] == 0 || v[3] == 0)
		return false;
	/* Only leaving a joint configuration is said without a payload. */
	if (v[1] == RAFT_ENTRY_CONF_CHANGE && !data.data)
		return false;
	*e = (struct raft_entry){.type = (enum raft_entry_type)v[1], .term = v[2], .index = v[3]};
	if (data.v && (e->index > skip || e->type != RAFT_ENTRY_NORMAL)) {
		e->buf = raft_buf_new(data.v);
		memcpy(e->buf->data, data.data, data.v);
		e->data = e->buf->data;
		e->len = (uint32_t)data.v;
	}
	return true;
}

bool wal_decode_state(const struct wal_record *rec, struct raft_hard_state *hs)
{
	uint64_t v[4] = {0};

	if (!decode_fields(rec, v, 3, NULL) || v[1] == 0)
		return false;
	*hs = (struct raft_hard_state){.term = v[1], .vote = v[2], .commit = v[3]};
	return true;
}

bool wal_decode_snapshot(const struct wal_record *rec, struct wal_snapshot *snap)
{
	uint64_t v[3] = {0};
	struct pb_field conf_state; /* etcd has one there since 3.5 */

	if (!decode_fields(rec, v, 2, &conf_state))
		return false;
	*snap = (struct wal_snapshot){.index = v[1], .term = v[2]};
	return true;
}
