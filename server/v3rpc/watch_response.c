/* SPDX-License-Identifier: Apache-2.0 */
#include "server/v3rpc/watch_response.h"

#include <stdlib.h>

#include "raft/raftpb/pb_wire.h"
#include "server/base/log.h"
#include "server/base/util.h"

enum {
	/* gRPC's default limit for a message, in all languages but Go. */
	USUAL_LIMIT = 4 << 20,
	/* So many revisions are remembered as named in the log. */
	NAMED = 256,
};

/* Fields of WatchResponse. */
enum {
	HEADER = 1,
	WATCH_ID = 2,
	FRAGMENT = 7,
	EVENTS = 11,
};

static size_t head_size(const struct watch_response_events *how, bool fragment)
{
	size_t header = etcdserverpb__response_header__get_packed_size(&how->header);
	size_t id = how->watch_id ? pb_uint_size((uint64_t)how->watch_id) : 0;

	return pb_bytes_size(header) + id + (fragment ? 2 : 0);
}

static size_t event_size(
	const struct watch_response_events *how, const struct watch_batch *batch, size_t i)
{
	size_t len;

	watch_event_wire(batch, batch->events[i], how->with_prev, &len);
	return pb_bytes_size(len);
}

/* Some events of a batch. */
struct part {
	size_t from, end;
	size_t bytes; /* that the events take */
	int64_t revision;
	bool fragment; /* another one follows, and belongs to it */
};

static int64_t revision_of(const struct watch_batch *batch, size_t i)
{
	return batch->events[i]->kv.mod_revision;
}

/* Tells the log of a revision that most clients cannot take; once, though each of them will
 * ask for it again and again. */
static void name_revision(const struct watch_response_events *how, const struct watch_batch *batch,
	const struct part *part)
{
	/* Of this member: all its watches are told in one thread. */
	static _Thread_local int64_t named[NAMED];
	int64_t revision = revision_of(batch, part->from), *slot = &named[revision % NAMED];
	size_t largest = part->from;

	if (*slot == revision)
		return;
	*slot = revision;
	for (size_t i = part->from; i < part->end; i++)
		if (event_size(how, batch, i) > event_size(how, batch, largest))
			largest = i;
	const struct mvcc_kv *kv = &batch->events[largest]->kv;
	char *key = xmemdup(kv->key, kv->key_len);
	log_warn("a revision is too large for the watches of clients that accept at most 4 MB "
		 "(gRPC's default): raise their limit, or ask for fragments",
		LOG_I64("revision", revision), LOG_U64("bytes", part->bytes),
		LOG_U64("events", part->end - part->from), LOG_STR("largest-key", key));
	free(key);
}

static void send_part(struct rpc_stream *st, const struct watch_response_events *how,
	const struct watch_batch *batch, const struct part *part)
{
	Etcdserverpb__ResponseHeader header = how->header;

	header.revision = part->revision;
	size_t header_len = etcdserverpb__response_header__get_packed_size(&header);
	size_t most = head_size(how, part->fragment) + part->bytes;
	if (most > USUAL_LIMIT)
		name_revision(how, batch, part);
	uint8_t *data = xmalloc(most), *p = data;
	p = pb_put_header(p, HEADER, header_len);
	p += etcdserverpb__response_header__pack(&header, p);
	if (how->watch_id)
		p = pb_put_uint(p, WATCH_ID, (uint64_t)how->watch_id);
	if (part->fragment)
		p = pb_put_uint(p, FRAGMENT, 1);
	for (size_t i = part->from; i < part->end; i++) {
		size_t len;
		const uint8_t *wire =
			watch_event_wire(batch, batch->events[i], how->with_prev, &len);
		p = pb_put_bytes(p, EVENTS, wire, len);
	}
	rpc_stream_send(st, data, (size_t)(p - data));
}

/* --- fragments ----------------------------------------------------------------------- */

static void send_fragments(struct rpc_stream *st, const struct watch_response_events *how,
	const struct watch_batch *batch)
{
	struct part part = {.revision = how->header.revision};
	size_t head = head_size(how, true);

	for (; part.from < batch->n; part.from = part.end) {
		part.bytes = event_size(how, batch, part.from);
		for (part.end = part.from + 1; part.end < batch->n; part.end++) {
			size_t more = event_size(how, batch, part.end);
			if (head + part.bytes + more >= how->fragment_bytes)
				break;
			part.bytes += more;
		}
		part.fragment = part.end < batch->n;
		send_part(st, how, batch, &part);
	}
}

/* --- whole revisions ------------------------------------------------------------------- */

/* Adds the next revision to a part, if that does not get too large then, or is empty. */
static bool add_revision(const struct watch_response_events *how, const struct watch_batch *batch,
	size_t most, struct part *part)
{
	size_t end = part->end, bytes = 0;

	if (end == batch->n)
		return false;
	do
		bytes += event_size(how, batch, end++);
	while (end < batch->n && revision_of(batch, end) == revision_of(batch, part->end));
	if (part->end > part->from && part->bytes + bytes > most)
		return false;
	part->end = end;
	part->bytes += bytes;
	return true;
}

void watch_response_send_events(struct rpc_stream *st, const struct watch_response_events *how,
	const struct watch_batch *batch)
{
	size_t head = head_size(how, false), bytes = 0;

	for (size_t i = 0; how->fragment && i < batch->n; i++)
		bytes += event_size(how, batch, i);
	if (how->fragment && batch->n > 1 && head + bytes >= how->fragment_bytes) {
		send_fragments(st, how, batch);
		return;
	}
	for (struct part part = {0}; part.end < batch->n; part.from = part.end) {
		part.bytes = 0;
		while (add_revision(how, batch, WATCH_RESPONSE_BYTES - head, &part))
			;
		/* It has been told everything up to here. */
		part.revision = part.end < batch->n ? revision_of(batch, part.end - 1)
						    : how->header.revision;
		send_part(st, how, batch, &part);
	}
}
