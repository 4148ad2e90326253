/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_WAL_RECORD_H
#define SERVER_WAL_RECORD_H

/*
 * One record of the WAL, as bytes:
 *
 *     8 bytes   length field, little-endian: the record's length in the low
 *               56 bits; if it is padded, 0x80 | padding in the top byte
 *     n bytes   walpb.Record { 1: type, 2: crc, 3: data }
 *     0-7 zero bytes, so that the next length field is 8-byte aligned and
 *               never torn
 *
 * crc is the CRC-32C of the data of all records so far, this one included; a
 * record of type crc has no data and repeats the chain's value at the head of
 * a segment.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/base/util.h"
#include "server/wal/wal.h"

enum wal_record_type {
	WAL_RECORD_METADATA = 1,
	WAL_RECORD_ENTRY = 2,
	WAL_RECORD_STATE = 3,
	WAL_RECORD_CRC = 4,
	WAL_RECORD_SNAPSHOT = 5,
};

enum {
	WAL_LENGTH_BYTES = 8,
	/* A disk writes a sector completely or not at all. */
	WAL_SECTOR_BYTES = 512,
};

/* A record as read; data is a view into the reader's buffer. */
struct wal_record {
	int64_t type;
	uint32_t crc;
	const unsigned char *data;
	size_t len;
};

/* wal_frame_length makes the length field for a record of len bytes. */
uint64_t wal_frame_length(uint64_t len);

/* wal_frame_parse decodes a length field. Returns: false if the field is invalid. */
bool wal_frame_parse(uint64_t field, uint64_t *len, unsigned *pad);

/* wal_record_parse reads a walpb.Record. Returns: false if it is malformed. */
bool wal_record_parse(const unsigned char *p, size_t len, struct wal_record *rec);

/* wal_record_plausible checks the beginning of a record, of which avail bytes are at p, against the
 * length len from its length field. The fields inside must add up to len, as far as they were
 * written. A torn record passes the check. A record with a damaged length field does not. */
bool wal_record_plausible(const unsigned char *p, size_t avail, uint64_t len);

/* wal_encode_* append one record to out, and update the CRC chain *crc. */
void wal_encode_crc(struct strbuf *out, uint32_t crc);
void wal_encode_metadata(struct strbuf *out, uint32_t *crc, const struct wal_metadata *md);
void wal_encode_entry(struct strbuf *out, uint32_t *crc, const struct raft_entry *e);
void wal_encode_state(struct strbuf *out, uint32_t *crc, const struct raft_hard_state *hs);
void wal_encode_snapshot(struct strbuf *out, uint32_t *crc, struct wal_snapshot snap);

/* wal_decode_* decode the data of a record. The CRC covers the data but not the type, so these
 * functions are strict. They refuse data that is not a valid message, entry or state of that type.
 *
 * Returns:   false if the data is malformed.
 * Ownership: the payload of *e is a copy, and the caller holds its one reference. */
bool wal_decode_metadata(const struct wal_record *rec, struct wal_metadata *md);
/* Normal entries with an index up to `skip` get no payload. */
bool wal_decode_entry(const struct wal_record *rec, raft_index skip, struct raft_entry *e);
bool wal_decode_state(const struct wal_record *rec, struct raft_hard_state *hs);
bool wal_decode_snapshot(const struct wal_record *rec, struct wal_snapshot *snap);

#endif
