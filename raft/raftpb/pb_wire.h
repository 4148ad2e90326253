/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The protobuf wire format, without a library. A library would copy each bytes field, but a payload
 * must be a view into the received block. It would also cost an allocation and 60-80 ns per entry,
 * and a busy server reads and writes messages of 64 entries all the time.
 *
 * A tag identifies a field: PB_VARINT(2) is field 2 as a varint, and PB_BYTES(4) is field 4 as a
 * length and that many bytes. All our field numbers are below 16, so each tag is one byte.
 */
#ifndef RAFT_RAFTPB_PB_WIRE_H
#define RAFT_RAFTPB_PB_WIRE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define PB_VARINT(number) ((number) << 3)
#define PB_BYTES(number) ((number) << 3 | 2)

enum { PB_MAX_VARINT = 10 }; /* bytes */

/* ---- Writing ------------------------------------------------------------ */

/* pb_varint_size is the number of bytes of v: seven bits to a byte. For the 64
 * possible numbers of bits, (9 * bits + 64) / 64 is bits / 7, rounded up, without
 * a division. */
static inline size_t pb_varint_size(uint64_t v)
{
	unsigned bits = 64 - (unsigned)__builtin_clzll(v | 1);
	return (9 * bits + 64) / 64;
}

/* pb_uint_size and pb_bytes_size are the sizes of whole fields. */
static inline size_t pb_uint_size(uint64_t v)
{
	return 1 + pb_varint_size(v);
}

static inline size_t pb_bytes_size(size_t len)
{
	return 1 + pb_varint_size(len) + len;
}

static inline unsigned char *pb_put_varint(unsigned char *p, uint64_t v)
{
	while (v >= 0x80) {
		*p++ = (unsigned char)(v | 0x80);
		v >>= 7;
	}
	*p++ = (unsigned char)v;
	return p;
}

static inline unsigned char *pb_put_uint(unsigned char *p, unsigned number, uint64_t v)
{
	*p++ = (unsigned char)PB_VARINT(number);
	return pb_put_varint(p, v);
}

/* pb_put_header begins a field of len bytes, which are to follow. */
static inline unsigned char *pb_put_header(unsigned char *p, unsigned number, size_t len)
{
	*p++ = (unsigned char)PB_BYTES(number);
	return pb_put_varint(p, len);
}

static inline unsigned char *pb_put_bytes(
	unsigned char *p, unsigned number, const void *data, size_t len)
{
	p = pb_put_header(p, number, len);
	if (len)
		memcpy(p, data, len);
	return p + len;
}

/* ---- Reading ------------------------------------------------------------ */

/* The unread input. Invariant: p <= end; nothing at or after end is touched. */
struct pb_reader {
	const unsigned char *p, *end;
};

struct pb_field {
	uint64_t tag;
	uint64_t v;                /* a varint's value, or the number of bytes */
	const unsigned char *data; /* v bytes in the reader's block, if it is such a field */
};

/* pb_read_long_varint is the slow path: a varint of several bytes, or the end of the input. */
static inline bool pb_read_long_varint(struct pb_reader *r, uint64_t *v)
{
	const unsigned char *p = r->p;
	uint64_t value = 0;
	/* A varint has at most ten bytes. Bits beyond 64 are dropped, as in other
	 * implementations. */
	for (unsigned shift = 0; shift < 70; shift += 7) {
		if (p == r->end)
			return false;
		value |= (uint64_t)(*p & 0x7f) << shift;
		if (*p++ < 0x80) {
			r->p = p;
			*v = value;
			return true;
		}
	}
	return false;
}

static inline bool pb_read_varint(struct pb_reader *r, uint64_t *v)
{
	if (r->p < r->end && *r->p < 0x80) {
		*v = *r->p++;
		return true;
	}
	return pb_read_long_varint(r, v);
}

/* pb_skip skips n bytes. Returns: false if fewer are left. */
static inline bool pb_skip(struct pb_reader *r, uint64_t n)
{
	if (n > (uint64_t)(r->end - r->p))
		return false;
	r->p += n;
	return true;
}

/* pb_next_is skips the next tag if it equals `tag`. */
static inline bool pb_next_is(struct pb_reader *r, uint32_t tag)
{
	if (r->p == r->end || *r->p != tag)
		return false;
	r->p++;
	return true;
}

/* pb_read_short reads a tag or a length, whose varint must not be longer than the limit. */
static inline bool pb_read_short(struct pb_reader *r, uint64_t *v, int most)
{
	const unsigned char *begin = r->p;
	return pb_read_varint(r, v) && r->p - begin <= most;
}

/* pb_read_limited reads one field, with a limit on the bytes of its tag and its length. It rejects
 * groups, a deprecated wire type of proto2. */
static inline bool pb_read_limited(struct pb_reader *r, struct pb_field *f, int most)
{
	*f = (struct pb_field){0};
	if (!pb_read_short(r, &f->tag, most))
		return false;
	switch (f->tag & 7) {
	case 0:
		return pb_read_varint(r, &f->v);
	case 1:
		return pb_skip(r, 8);
	case 2:
		if (!pb_read_short(r, &f->v, most))
			return false;
		f->data = r->p;
		return pb_skip(r, f->v);
	case 5:
		return pb_skip(r, 4);
	default:
		return false;
	}
}

/* pb_read_field reads one field of a message between members. Members write a tag or a length in at
 * most five bytes.
 *
 * Returns: false if the field is malformed. */
static inline bool pb_read_field(struct pb_reader *r, struct pb_field *f)
{
	return pb_read_limited(r, f, 5) && f->tag >= PB_VARINT(1) && f->tag <= UINT32_MAX;
}

/* pb_read_any and pb_read_next are for files and for input from clients, where a tag or a length
 * may have more bytes than it needs. pb_read_any also accepts the invalid field number 0. */
static inline bool pb_read_any(struct pb_reader *r, struct pb_field *f)
{
	return pb_read_limited(r, f, PB_MAX_VARINT);
}

static inline bool pb_read_next(struct pb_reader *r, struct pb_field *f)
{
	return pb_read_any(r, f) && f->tag >= PB_VARINT(1);
}

/* pb_find reads up to the next field with this tag. Returns: false if the message ends, or is
 * malformed, before such a field. */
static inline bool pb_find(struct pb_reader *r, uint64_t tag, struct pb_field *f)
{
	while (r->p < r->end && pb_read_next(r, f))
		if (f->tag == tag)
			return true;
	return false;
}

/* pb_read_from makes a reader of len bytes at data. data may be NULL if len is 0. */
static inline struct pb_reader pb_read_from(const void *data, size_t len)
{
	const unsigned char *p = len ? data : "";
	return (struct pb_reader){.p = p, .end = p + len};
}

/* pb_read_sub makes a reader of the bytes of field f. */
static inline struct pb_reader pb_read_sub(const struct pb_field *f)
{
	return (struct pb_reader){.p = f->data, .end = f->data + f->v};
}

static inline uint64_t pb_number(const struct pb_field *f)
{
	return f->tag >> 3;
}

/* pb_is_unknown tells whether an unrecognised field may be skipped: its number is above the last
 * one that we know. A known number with another wire type is an error, as in etcd. */
static inline bool pb_is_unknown(const struct pb_field *f, unsigned last_number)
{
	return pb_number(f) > last_number;
}

#endif
