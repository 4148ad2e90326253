/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Watching keys, as etcd's client does it. Any number of watches share a stream. If it breaks, they
 * all resume on a new stream from the revisions that they had reached.
 */
#ifndef CLIENT_WATCHER_H
#define CLIENT_WATCHER_H

#include "client/rpc.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

struct watcher;
struct watch_history;

/* The error of watches that can't resume (watch_history.h). */
#define WATCHER_RESTORED                                                                           \
	"the cluster was restored from a backup or replaced, so the watch could miss changes"

/* A key or range that is to be watched. */
struct watch_spec {
	ProtobufCBinaryData key;
	ProtobufCBinaryData end; /* empty: key alone */
	int64_t rev;             /* 0: from now on */
	bool prev_kv;
	bool progress_notify; /* the server reports its revision from time to time */
	void *owner;          /* returned with each event */
};

/* An event of a watch. */
struct watcher_event {
	void *owner;
	const Etcdserverpb__WatchResponse *response;
	const char *error; /* why the watch has ended, or NULL */
	size_t watches;    /* how many it concerns: 1; or all, including owner */
};

/* watcher_open makes a watcher without watches. Don't use r for anything else.
 * Ownership: the caller ends it with watcher_close(), before rpc_close(). */
struct watcher *watcher_open(struct rpc *r);

/* watcher_open_after is like watcher_open, for a caller that has already read keys. The watches end
 * if the cluster loses what `seen` has noted.
 * Ownership: the watcher takes the contents of *seen, which becomes all zeros. */
struct watcher *watcher_open_after(struct rpc *r, struct watch_history *seen);

/* watcher_close ends all watches. NULL is allowed. */
void watcher_close(struct watcher *w);

/* watcher_add starts a watch; keys are copied. Any thread may call it. */
void watcher_add(struct watcher *w, const struct watch_spec *spec);

/* watcher_progress asks the server for its current revision. Any thread may call it. */
void watcher_progress(struct watcher *w);

/* watcher_next waits for the next event, without a time limit.
 * Requires:  there is a watch, or another thread will add one.
 * Ownership: the event lives in p.
 * Returns:   false if all watches have ended, or after rpc_interrupt(). */
bool watcher_next(struct watcher *w, struct pool *p, struct watcher_event *e);

/* watcher_next_within is like watcher_next. But if the stream is silent for timeout nanoseconds, it
 * returns an event that is all zeros. */
bool watcher_next_within(
	struct watcher *w, struct pool *p, int64_t timeout, struct watcher_event *e);

#endif
