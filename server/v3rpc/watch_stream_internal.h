/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by watch_stream.c (the stream, and sending), watch_request.c (the client's requests) and
 * watch_refusal.c. */
#ifndef SERVER_V3RPC_WATCH_STREAM_INTERNAL_H
#define SERVER_V3RPC_WATCH_STREAM_INTERNAL_H

#include <sys/queue.h>

#include "server/v3rpc/watch_stream.h"

enum { WATCH_INVALID_ID = -1 };

/* All of this belongs to the hub's thread, but what is atomic. */
struct watch {
	int64_t id;
	int64_t start;           /* the revision that it was to begin with; 0: any */
	struct watcher *watcher; /* NULL: it has ended, by compaction */
	struct watch_stream *stream;
	bool progress, progress_due, prev_kv, fragment, stalled;
	bool refused; /* the client knows; soon it is gone */
	LIST_ENTRY(watch) link, stalled_link;
};

struct watch_stream {
	struct rpc_stream *st;
	struct watch_service service;
	LIST_HEAD(, watch) watches; /* all, */
	void *by_id;                /* and in a tree of <search.h> */
	int64_t next_id;
	struct watch_timer ticker;
	struct watch_task start, drained, ended;

	/* Watches that had no room. The front's thread posts `drained` once at a
	 * time, and only if there are some. */
	LIST_HEAD(, watch) stalled;
	atomic_bool has_stalled, drained_posted;

	atomic_llong pending; /* events that are not all on their way, for /metrics */

	/* Progress that was asked for, to be told when all watches have come as
	 * far as the store was then. */
	uint64_t n_asked;
	int64_t asked_at;
	struct watch_timer asked;

	struct watch_timer refusing; /* fn NULL: there are no refused watches */
};

/* The hub's callbacks for a watch. */
extern const struct watch_handler watch_stream_handler;

/* watch_stream_send sends resp with a header of this revision. */
void watch_stream_send(struct watch_stream *ws, int64_t rev, Etcdserverpb__WatchResponse *resp);

/* watch_stream_send_progress says that everything up to rev has been told. */
void watch_stream_send_progress(struct watch_stream *ws, int64_t watch_id, int64_t rev);

/* watch_may_progress tells whether w may be told that everything up to rev has been told: a
 * client goes on from there, so not before the watch begins. */
bool watch_may_progress(const struct watch *w, int64_t rev);

/* watch_stream_find finds a watch; NULL: there is none of this id. */
struct watch *watch_stream_find(const struct watch_stream *ws, int64_t id);

/* watch_stream_insert puts one in. Requires: its id is free. */
void watch_stream_insert(struct watch_stream *ws, struct watch *w);

/* watch_stream_remove ends a watch, and frees it. */
void watch_stream_remove(struct watch_stream *ws, struct watch *w);

/* watch_refusal_text is what a client is told that may not watch what it wants to. */
const char *watch_refusal_text(enum rpc_error permission);

/* watch_refusal_of tells whether the client of w may no longer have it. Then w is
 * cancelled, with a header of revision rev, and removed soon. */
bool watch_refusal_of(struct watch *w, const struct watcher *watcher, int64_t rev);

/* watch_refusal_end forgets that there are some to be removed. */
void watch_refusal_end(struct watch_hub *hub, struct watch_stream *ws);

/* watch_stream_answer_progress is ws->asked.fn. */
void watch_stream_answer_progress(struct watch_hub *hub, struct watch_timer *timer);

#endif
