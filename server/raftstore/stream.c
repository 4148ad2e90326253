/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/stream.h"

#include <assert.h>
#include <stdlib.h>

#include "server/raftstore/scan.h"

enum { RESPONSE_BYTES = 1 << 20, NO_COMMON_REVISION = -1 };

struct store_handle *stream_store;

struct stream {
	struct store_job job; /* first */
	struct scan scan;
	Etcdserverpb__RangeRequest *asked;
	Etcdserverpb__ResponseHeader header;
	struct rpc_stream *st;
	bool ended; /* the call ended with the job in flight, so the job's end frees the stream */
};

static void reply(struct rpc_stream *st, Etcdserverpb__RangeResponse *part)
{
	Etcdserverpb__RangeStreamResponse r = ETCDSERVERPB__RANGE_STREAM_RESPONSE__INIT;

	r.range_response = part;
	rpc_stream_reply(st, &r.base);
}

/* --- in the store's thread ------------------------------------------------------------ */

static void send_range(struct scan *scan, const struct subrequest *range)
{
	struct stream *stream = container_of(scan, struct stream, scan);
	Etcdserverpb__RangeResponse *all = etcdserverpb__range_response__unpack(
		NULL, range->response.len, (const uint8_t *)range->response.data);
	Etcdserverpb__RangeResponse part = ETCDSERVERPB__RANGE_RESPONSE__INIT;

	for (size_t i = 0; all && i < all->n_kvs;) {
		part.kvs = &all->kvs[i];
		part.n_kvs = 0;
		for (size_t bytes = 0; i < all->n_kvs; i++, part.n_kvs++) {
			bytes += mvccpb__key_value__get_packed_size(all->kvs[i]);
			if (bytes > RESPONSE_BYTES && part.n_kvs > 0)
				break;
		}
		reply(stream->st, &part);
	}
	etcdserverpb__range_response__free_unpacked(all, NULL);
}

static void read_piece(struct store_task *task, struct store *s)
{
	struct stream *stream = (struct stream *)task;

	if (s) {
		stream->header.cluster_id = store_cluster(s);
		stream->header.member_id = store_self(s);
	}
	scan_continue(s, &stream->scan);
}

static void complete_stream_job(struct scan *scan)
{
	store_job_complete(&container_of(scan, struct stream, scan)->job);
}

/* --- in net's thread ------------------------------------------------------------------ */

static void stream_free(struct stream *stream)
{
	assert(!stream->job.in_flight);
	scan_free(&stream->scan);
	etcdserverpb__range_request__free_unpacked(stream->asked, NULL);
	rpc_stream_unref(stream->st);
	free(stream);
}

static void finish(struct stream *stream)
{
	const struct scan *scan = &stream->scan;
	Etcdserverpb__RangeResponse last = ETCDSERVERPB__RANGE_RESPONSE__INIT;

	assert(scan->phase == SCAN_ENDED && !stream->ended);
	if (scan->error != RPC_OK) {
		rpc_stream_fail(stream->st, scan->error);
		return;
	}
	stream->header.revision = scan->point_in_time ? scan->revision : NO_COMMON_REVISION;
	last.header = &stream->header;
	last.count = scan->count;
	last.more = stream->asked->limit > 0 && scan->count > stream->asked->limit &&
		    !stream->asked->count_only;
	reply(stream->st, &last);
	rpc_stream_finish(stream->st, RPC_CODE_OK, NULL);
}

/* Backpressure: reads the next piece only when the client has received the last one. */
static void on_stream_drained(struct rpc_stream *st)
{
	struct stream *stream = st->state;

	if (!stream || stream->job.in_flight || stream->scan.phase == SCAN_ENDED ||
		rpc_stream_queued(st))
		return;
	store_job_submit(&stream->job);
}

static void on_stream_job_done(struct store_job *job)
{
	struct stream *stream = (struct stream *)job;

	if (stream->ended)
		stream_free(stream);
	else if (stream->scan.phase == SCAN_ENDED)
		finish(stream);
	else
		on_stream_drained(stream->st);
}

static void on_message(struct rpc_stream *st, const uint8_t *data, size_t len)
{
	Etcdserverpb__RangeRequest *asked = (Etcdserverpb__RangeRequest *)requests_unpack(
		&etcdserverpb__range_request__descriptor, data, len);

	assert(stream_store);
	if (!asked) {
		rpc_stream_fail(st, RPC_MALFORMED);
		return;
	}
	struct stream *stream = xmalloc(sizeof *stream);
	*stream = (struct stream){
		.job = {.task.run = read_piece, .done = on_stream_job_done, .handle = stream_store},
		.scan = {.asked = asked, .take = send_range, .paused = complete_stream_job},
		.asked = asked,
		.header = ETCDSERVERPB__RESPONSE_HEADER__INIT,
		.st = st};
	rpc_stream_ref(st);
	st->state = stream;
	on_stream_drained(st);
}

static void on_stream_ended(struct rpc_stream *st)
{
	struct stream *stream = st->state;

	if (stream && stream->job.in_flight)
		stream->ended = true;
	else if (stream)
		stream_free(stream);
}

const struct rpc_stream_handler stream_handler = {
	.message = on_message, .drained = on_stream_drained, .ended = on_stream_ended};
