/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/scan.h"

#include <assert.h>
#include <stdlib.h>

#include "server/raftstore/msg_batch.h"
#include "server/v3rpc/service.h"

void scan_take(struct scan *scan, const struct subrequest *range)
{
	struct range_tally *tally = scan->phase == SCAN_READING ? &scan->read : &scan->checked;

	assert(scan->phase != SCAN_ENDED && range->answered);
	tally->ranges++;
	tally->revisions += (uint64_t)range->revision;
	if (scan->phase != SCAN_READING)
		return;
	scan->count += range->count;
	scan->revision = range->revision > scan->revision ? range->revision : scan->revision;
	scan->more = range->next != NULL;
	free(scan->next.data);
	scan->next = range_key_copy(range->end);
	scan->take(scan, range);
}

static void end_piece(struct rpc_call *call)
{
	struct scan *scan = (struct scan *)call;

	assert(scan->phase != SCAN_ENDED);
	free(call->response);
	if (scan->phase == SCAN_CHECKING) {
		/* If the check has failed, the keys are still good. */
		scan->point_in_time = call->error == RPC_OK &&
				      scan->checked.ranges == scan->read.ranges &&
				      scan->checked.revisions == scan->read.revisions;
		scan->phase = SCAN_ENDED;
	} else if (call->error != RPC_OK) {
		scan->error = call->error;
		scan->phase = SCAN_ENDED;
	} else if (!scan->more) {
		scan->point_in_time = scan->read.ranges <= 1;
		scan->phase = scan->point_in_time ? SCAN_ENDED : SCAN_CHECKING;
	}
	scan->paused(scan);
}

void scan_continue(struct store *s, struct scan *scan)
{
	static const struct rpc_method get = {
		RPC_METHOD("Range", etcdserverpb__range, ACCESS_ANYBODY, NULL), .reads = true};
	Etcdserverpb__RangeRequest r = *scan->asked;
	bool enough = r.limit > 0 && scan->count >= r.limit;

	assert(scan->phase != SCAN_ENDED);
	if (scan->phase == SCAN_READING && scan->next.len)
		r.key = scan->next;
	r.count_only = r.count_only || enough || scan->phase == SCAN_CHECKING;
	r.limit = r.limit > 0 && !enough ? r.limit - scan->count : 0;
	strbuf_clear(&scan->request);
	pb_append(&scan->request, &r.base);
	scan->call = (struct rpc_call){.request = (const uint8_t *)scan->request.data,
		.request_len = scan->request.len,
		.method = &get,
		.done = end_piece};
	if (s)
		requests_begin(s, &scan->call, scan);
	else
		rpc_call_fail(&scan->call, RPC_STOPPED);
}

void scan_free(struct scan *scan)
{
	free(scan->next.data);
	strbuf_free(&scan->request);
}
