/* SPDX-License-Identifier: Apache-2.0 */
/* The requests of a client in a stream of watches: to watch, to watch no more, to be told how far
 * it is. */
#include <stdlib.h>

#include "server/base/bytes.h"
#include "server/base/util.h"
#include "server/v3rpc/watch_stream_internal.h"

struct request {
	struct watch_task task;
	struct watch_stream *stream;
	Etcdserverpb__WatchRequest *req;
	enum rpc_error permission;
};

/* reason NULL: it is created. */
static void send_created(struct watch_stream *ws, int64_t watch_id, int64_t rev, const char *reason)
{
	Etcdserverpb__WatchResponse resp = ETCDSERVERPB__WATCH_RESPONSE__INIT;

	resp.watch_id = watch_id;
	resp.created = true;
	if (reason) {
		resp.canceled = true;
		resp.cancel_reason = (char *)(uintptr_t)reason;
	}
	watch_stream_send(ws, rev, &resp);
}

static unsigned filters_of(const Etcdserverpb__WatchCreateRequest *req)
{
	unsigned filters = 0;

	for (size_t i = 0; i < req->n_filters; i++)
		if (req->filters[i] == ETCDSERVERPB__WATCH_CREATE_REQUEST__FILTER_TYPE__NOPUT)
			filters |= WATCH_NO_PUT;
		else if (req->filters[i] ==
			 ETCDSERVERPB__WATCH_CREATE_REQUEST__FILTER_TYPE__NODELETE)
			filters |= WATCH_NO_DELETE;
	return filters;
}

/* No key: all keys are >= "\0". */
static struct watch_request watch_request_of(const Etcdserverpb__WatchCreateRequest *req)
{
	return (struct watch_request){
		.key = req->key.len ? req->key.data : (const uint8_t *)"",
		.key_len = req->key.len ? req->key.len : 1,
		.end = req->range_end.data,
		.end_len = req->range_end.len,
		.start_revision = req->start_revision,
		.filters = filters_of(req),
		.prev_kv = req->prev_kv,
		.handler = &watch_stream_handler,
	};
}

static bool is_empty(const struct watch_request *r)
{
	const uint8_t *end = r->end;

	if (r->end_len == 0 || (r->end_len == 1 && *end == 0))
		return false;
	return bytes_compare(r->key, r->key_len, end, r->end_len) >= 0;
}

/* 0 asks for any. Returns: NULL and *id, or what is wrong. */
static const char *choose_id(struct watch_stream *ws, int64_t *id)
{
	if (*id)
		return watch_stream_find(ws, *id)
			       ? "mvcc: duplicate watch ID provided on the WatchStream"
			       : NULL;
	while (watch_stream_find(ws, ws->next_id))
		ws->next_id++;
	*id = ws->next_id++;
	return NULL;
}

static void create(struct watch_stream *ws, const Etcdserverpb__WatchCreateRequest *req,
	enum rpc_error permission)
{
	struct watch_request r = watch_request_of(req);
	int64_t now = watch_hub_revision(ws->service.hub), id = req->watch_id;
	const char *wrong = NULL;

	if (req->start_revision < 0) /* etcd calls it so, too */
		wrong = rpc_error_text(RPC_COMPACTED);
	else if (permission != RPC_OK)
		wrong = watch_refusal_text(permission);
	else if (is_empty(&r))
		wrong = "mvcc: watcher range is empty";
	else
		wrong = choose_id(ws, &id);
	if (wrong) {
		send_created(ws, WATCH_INVALID_ID, now, wrong);
		return;
	}
	struct watch *w = xcalloc(1, sizeof *w);
	*w = (struct watch){
		.id = id,
		.start = req->start_revision,
		.stream = ws,
		.progress = req->progress_notify,
		.progress_due = true,
		.prev_kv = req->prev_kv,
		.fragment = req->fragment,
	};
	r.arg = w;
	watch_stream_insert(ws, w);
	send_created(ws, id, now, NULL);
	w->watcher = watcher_new(ws->service.hub, &r, now);
}

static void cancel(struct watch_stream *ws, int64_t id)
{
	Etcdserverpb__WatchResponse resp = ETCDSERVERPB__WATCH_RESPONSE__INIT;
	struct watch *w = watch_stream_find(ws, id);

	if (!w)
		return;
	watch_stream_remove(ws, w);
	resp.watch_id = id;
	resp.canceled = true;
	watch_stream_send(ws, watch_hub_revision(ws->service.hub), &resp);
}

static bool has_come_to(const struct watch_stream *ws, int64_t rev)
{
	if (watch_hub_told(ws->service.hub) < rev && !LIST_EMPTY(&ws->watches))
		return false;
	for (const struct watch *w = LIST_FIRST(&ws->watches); w; w = LIST_NEXT(w, link))
		if (w->watcher && !watcher_synced(w->watcher))
			return false;
	return true;
}

/* One answer is for all watches of the stream. If some have not begun yet, which it must
 * not tell of progress, each of the others gets its own. */
static void send_progress(struct watch_stream *ws, int64_t rev)
{
	bool all = true;

	for (const struct watch *w = LIST_FIRST(&ws->watches); w; w = LIST_NEXT(w, link))
		all = all && (!w->watcher || watch_may_progress(w, rev));
	if (all)
		watch_stream_send_progress(ws, WATCH_INVALID_ID, rev);
	for (const struct watch *w = LIST_FIRST(&ws->watches); !all && w; w = LIST_NEXT(w, link))
		if (watch_may_progress(w, rev))
			watch_stream_send_progress(ws, w->id, rev);
}

/* etcd 3.4 answers at once, also if events of earlier revisions are still to come;
 * later releases wait, as this does, so that the answer means what it says. */
void watch_stream_answer_progress(struct watch_hub *hub, struct watch_timer *timer)
{
	struct watch_stream *ws = container_of(timer, struct watch_stream, asked);
	int64_t rev = ws->asked_at, told = watch_hub_told(hub);

	if (!has_come_to(ws, rev))
		return;
	if (!LIST_EMPTY(&ws->watches) && told > rev)
		rev = told;
	for (; ws->n_asked; ws->n_asked--)
		send_progress(ws, rev);
	watch_timer_remove(hub, timer);
}

static void ask_progress(struct watch_stream *ws)
{
	ws->asked_at = watch_hub_revision(ws->service.hub);
	if (ws->n_asked++ == 0)
		watch_timer_add(ws->service.hub, &ws->asked);
}

static void run_request(struct watch_hub *hub, struct watch_task *task)
{
	struct request *r = container_of(task, struct request, task);
	const Etcdserverpb__WatchRequest *req = r->req;

	(void)hub;
	switch (req->request_union_case) {
	case ETCDSERVERPB__WATCH_REQUEST__REQUEST_UNION_CREATE_REQUEST:
		create(r->stream, req->create_request, r->permission);
		break;
	case ETCDSERVERPB__WATCH_REQUEST__REQUEST_UNION_CANCEL_REQUEST:
		cancel(r->stream, req->cancel_request->watch_id);
		break;
	case ETCDSERVERPB__WATCH_REQUEST__REQUEST_UNION_PROGRESS_REQUEST:
		ask_progress(r->stream);
		break;
	default:
		break; /* of a later version; etcd takes no notice, either */
	}
	etcdserverpb__watch_request__free_unpacked(r->req, NULL);
	free(r);
}

void watch_stream_request(
	struct watch_stream *ws, Etcdserverpb__WatchRequest *req, enum rpc_error permission)
{
	struct request *r = xcalloc(1, sizeof *r);

	*r = (struct request){
		.task.run = run_request, .stream = ws, .req = req, .permission = permission};
	watch_hub_run(ws->service.hub, &r->task);
}
