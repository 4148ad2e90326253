/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/backup.h"

#include <assert.h>
#include <endian.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/crc32c.h"
#include "server/base/log.h"
#include "server/base/version.h"
#include "server/raftstore/keys.h"
#include "server/raftstore/msg_batch.h"

#define KIND "raftstore backup "
#define FIRST_LINE KIND "1\n"

enum { RECORD_MAX = 1 << 30, READ_AT_ONCE = 1 << 20 };

/* --- writing -------------------------------------------------------------------------- */

/* `pairs` is the encoded field BackupRecord.pairs. It is appended to the encoding of `record`. */
static void write_record(struct backup *b, Raftstore__BackupRecord *record, struct strbuf pairs)
{
	size_t start = b->out.len;
	uint32_t number =
		htole32((uint32_t)(raftstore__backup_record__get_packed_size(record) + pairs.len));

	strbuf_append(&b->out, &number, sizeof number);
	pb_append(&b->out, &record->base);
	strbuf_append(&b->out, pairs.data, pairs.len);
	b->crc = crc32c(b->crc, b->out.data + start, b->out.len - start);
	number = htole32(b->crc);
	strbuf_append(&b->out, &number, sizeof number);
}

static void write_range_record(struct scan *scan, const struct subrequest *range)
{
	Raftstore__BackupRecord record = RAFTSTORE__BACKUP_RECORD__INIT;

	assert(scan->phase == SCAN_READING && scan->read.ranges > 0);
	/* A request for all keys begins at "\0", but the first range has no start. */
	if (scan->read.ranges > 1)
		record.start = range->key;
	record.end = range->end;
	record.revision = range->revision;
	write_record((struct backup *)scan, &record, range->response);
}

static void write_summary(struct backup *b)
{
	Raftstore__BackupRecord record = RAFTSTORE__BACKUP_RECORD__INIT;
	Raftstore__BackupSummary summary = RAFTSTORE__BACKUP_SUMMARY__INIT;

	assert(b->scan.read.ranges > 0 && !b->scan.more); /* the file has all ranges */
	summary.ranges = b->scan.read.ranges;
	summary.keys = (uint64_t)b->scan.count;
	summary.point_in_time = b->scan.point_in_time;
	summary.began_ns = b->began_ns;
	summary.ended_ns = util_real_ns();
	record.summary = &summary;
	write_record(b, &record, (struct strbuf){0});
}

static void complete_piece(struct scan *scan)
{
	struct backup *b = (struct backup *)scan;

	if (scan->phase == SCAN_ENDED && scan->error == RPC_OK)
		write_summary(b);
	if (scan->error != RPC_OK)
		log_warn("a backup has failed, because a range cannot be read",
			LOG_STR("error", rpc_error_text(scan->error)));
	b->paused(b);
}

void backup_begin(struct backup *b, void (*paused)(struct backup *b))
{
	static uint8_t nul[1];
	static const Etcdserverpb__RangeRequest all_keys = {
		PROTOBUF_C_MESSAGE_INIT(&etcdserverpb__range_request__descriptor), .key = {1, nul},
		.range_end = {1, nul}};

	*b = (struct backup){
		.scan = {.asked = &all_keys, .take = write_range_record, .paused = complete_piece},
		.began_ns = util_real_ns(),
		.paused = paused};
	strbuf_puts(&b->out, FIRST_LINE);
}

void backup_free(struct backup *b)
{
	scan_free(&b->scan);
	strbuf_free(&b->out);
}

/* --- reading -------------------------------------------------------------------------- */

struct reader {
	FILE *f;
	struct backup_summary *summary; /* counts what has been read */
	struct strbuf bytes;            /* the current record, after its length */
	struct arena arena;             /* the same, decoded */
	range_key end;                  /* of the last range */
};

static char *damaged(const struct reader *rd, const char *how)
{
	if (ferror(rd->f))
		return xasprintf("it cannot be read: %m");
	return xasprintf("it is damaged after %" PRIu64
			 " good ranges: %s. Use another copy, or take "
			 "the backup again",
		rd->summary->ranges, how);
}

/* Memory grows only as bytes arrive, because a damaged length may be far too large. */
static bool read_bytes(struct reader *rd, size_t len)
{
	while (len) {
		size_t n = len < READ_AT_ONCE ? len : READ_AT_ONCE;
		if (fread(strbuf_reserve(&rd->bytes, n), 1, n, rd->f) != n)
			return false;
		rd->bytes.len += n;
		len -= n;
	}
	return true;
}

static char *read_first_line(struct reader *rd)
{
	if (!read_bytes(rd, strlen(FIRST_LINE)) || memcmp(rd->bytes.data, KIND, strlen(KIND)) != 0)
		return ferror(rd->f) ? xasprintf("it cannot be read: %m")
				     : xstrdup("it is not a backup of raftstore. To take one, "
					       "download /backup from a node's client URL");
	if (memcmp(rd->bytes.data, FIRST_LINE, strlen(FIRST_LINE)) != 0)
		return xasprintf("it was written by a later release than RaftLab %s", version_text);
	return NULL;
}

static char *read_record(struct reader *rd, const Raftstore__BackupRecord **record)
{
	uint32_t len, crc;

	strbuf_clear(&rd->bytes);
	arena_reset(&rd->arena);
	if (fread(&len, sizeof len, 1, rd->f) != 1 || le32toh(len) > RECORD_MAX ||
		!read_bytes(rd, le32toh(len)) || fread(&crc, sizeof crc, 1, rd->f) != 1)
		return damaged(rd, "the file ends too early");
	rd->summary->crc = crc32c(rd->summary->crc, &len, sizeof len);
	rd->summary->crc = crc32c(rd->summary->crc, rd->bytes.data, rd->bytes.len);
	if (rd->summary->crc != le32toh(crc))
		return damaged(rd, "a checksum is wrong");
	*record = raftstore__backup_record__unpack(
		&rd->arena.protobuf, rd->bytes.len, (const uint8_t *)rd->bytes.data);
	return *record ? NULL : damaged(rd, "a record is malformed");
}

static bool has_all_ranges(const struct reader *rd)
{
	return rd->summary->ranges > 0 && rd->end.len == 0;
}

/* Reports whether r begins where the last range ended, and has only its own keys, in order. */
static bool follows(const struct reader *rd, const Raftstore__BackupRecord *r)
{
	const struct range range = {.start = r->start, .end = r->end};
	range_key last = {0};

	if (has_all_ranges(rd) || range_key_compare(r->start, rd->end) != 0 ||
		!range_has(&range, r->start) || r->end.len > KEYS_MAX_LEN)
		return false;
	for (size_t i = 0; i < r->n_pairs; i++) {
		range_key key = r->pairs[i]->key;
		if (range_key_compare(last, key) >= 0 || key.len > KEYS_MAX_LEN ||
			!range_has(&range, key))
			return false;
		last = key;
	}
	return true;
}

static char *read_summary(struct reader *rd, const Raftstore__BackupSummary *s)
{
	if (!has_all_ranges(rd) || s->ranges != rd->summary->ranges || s->keys != rd->summary->keys)
		return damaged(rd, "ranges or keys are missing");
	if (fgetc(rd->f) != EOF)
		return damaged(rd, "more bytes follow its end");
	rd->summary->began_ns = s->began_ns;
	rd->summary->ended_ns = s->ended_ns;
	rd->summary->point_in_time = s->point_in_time;
	return NULL;
}

static char *read_records(struct reader *rd, backup_range_fn *take, void *arg)
{
	for (;;) {
		const Raftstore__BackupRecord *r = NULL;
		char *error = read_record(rd, &r);
		if (error)
			return error;
		if (r->summary)
			return read_summary(rd, r->summary);
		if (!follows(rd, r))
			return damaged(rd, "its keys are out of order");
		rd->summary->ranges++;
		rd->summary->keys += r->n_pairs;
		free(rd->end.data);
		rd->end = range_key_copy(r->end);
		if ((error = take(arg, r)))
			return error;
	}
}

char *backup_read(FILE *f, backup_range_fn *take, void *arg, struct backup_summary *summary)
{
	struct reader rd = {.f = f, .summary = summary};

	*summary = (struct backup_summary){0};
	arena_init(&rd.arena);
	char *error = read_first_line(&rd);
	if (!error)
		error = read_records(&rd, take, arg);
	arena_free(&rd.arena);
	strbuf_free(&rd.bytes);
	free(rd.end.data);
	return error;
}
