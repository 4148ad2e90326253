/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_WATCH_HUB_H
#define SERVER_MVCC_WATCH_HUB_H

/*
 * The hub delivers the changes of the store to watchers. It replaces etcd's mvcc/watchable_store.go
 * and watcher_group.go.
 *
 *     apply thread                        the hub's thread
 *   ┌──────────────┐  feed: blocks of   ┌────────────────────────────────┐
 *   │ transactions │ ─────────────────► │ synced watchers: each change    │
 *   └──────┬───────┘  changes           │ as it comes                     │──► handler
 *          ▼                            │ unsynced watchers: slices of    │
 *       backend ──────────────────────► │ the history, until they are     │
 *                 the past              │ where the feed is               │
 *                                       └────────────────────────────────┘
 *
 * All watchers belong to the hub's thread, and their handlers run in it. So they need no lock, and
 * each watcher gets its calls in one order. The apply thread only appends its changes to the feed,
 * and only while there are watchers. It never waits. If the hub falls far behind, the feed is cut
 * and the watchers catch up from the backend, so memory use is bounded.
 *
 * A watcher stalls if its handler has no room. It gets nothing until watcher_resume, and then
 * catches up from the backend, starting at the revision that did not fit. So a slow watcher loses
 * no events and delays no other watcher. If that revision has been compacted by then, the handler
 * is notified and the watcher ends.
 */

#include "server/base/mailbox.h"
#include "server/mvcc/kvstore.h"

struct watch_hub;
struct watcher;

/* One change of one key. */
struct watch_event {
	bool deleted;
	/* The pair after the change. For a deletion, only key and mod_revision are set. */
	struct mvcc_kv kv;
	/* Before the change, at mod_revision - 1; NULL if there was none, or if
	 * it is compacted. Only for watchers with prev_kv. */
	const struct mvcc_kv *prev;

	/* Private to the hub: kv as stored (except for a deletion), and the encoded event. */
	const uint8_t *stored;
	size_t stored_len;
	struct {
		const uint8_t *data;
		size_t len;
	} wire[2];
	bool prev_known;
	struct mvcc_kv prev_kv;
};

/* The events that a watcher receives in one call, in order. They are all its events of one or more
 * whole revisions. */
struct watch_batch {
	struct watch_hub *hub;
	struct watch_event *const *events; /* valid during the call */
	size_t n;
	/* The watcher has received everything up to this revision, which is >= that of the last
	 * event. For the header of the answer. */
	int64_t revision;
};

/* Functions called for a watcher, in the hub's thread. They must not wait. */
struct watch_handler {
	/* Returns: false if there is no room: the watcher stalls, and the same
	 * events come again after watcher_resume. */
	bool (*events)(struct watcher *w, const struct watch_batch *batch);
	/* The watcher's next change has been compacted. Changes from compact_revision on still
	 * exist. Only `ended` follows this call. */
	void (*compacted)(struct watcher *w, int64_t compact_revision);
	/* The last call: after watcher_cancel, after `compacted`, or when the hub stops. w is freed
	 * afterwards. */
	void (*ended)(struct watcher *w);
};

enum {
	WATCH_NO_PUT = 1,
	WATCH_NO_DELETE = 2,
};

/* The keys and changes to watch. */
struct watch_request {
	/* As on the wire: end empty: the one key; "\0": all keys >= key. */
	const void *key, *end;
	size_t key_len, end_len;
	int64_t start_revision; /* 0: from now on */
	unsigned filters;       /* WATCH_NO_... */
	bool prev_kv;
	const struct watch_handler *handler;
	void *arg; /* the handler's; see watcher_arg */
};

/* watch_hub_start makes the hub of a store and starts its thread.
 * Requires:   no other thread uses the store yet; it outlives the hub.
 * Ownership:  watch_hub_stop. */
struct watch_hub *watch_hub_start(struct kvstore *kv);

/* watch_hub_stop finishes the queued tasks, ends all watchers and the thread, and frees the hub.
 * Requires: no thread writes to the store or uses the hub any more. */
void watch_hub_stop(struct watch_hub *hub);

/* --- from any thread, the hub's included ---------------------------------------- */

/* A task for the hub's thread. Tasks run in the order of sending. Embed it in your own struct. */
struct watch_task {
	struct mail mail; /* the hub's */
	void (*run)(struct watch_hub *hub, struct watch_task *task);
};

/* watch_hub_run calls task->run in the hub's thread.
 * Ownership: the hub owns the task until it calls run, which then owns it. */
void watch_hub_run(struct watch_hub *hub, struct watch_task *task);

/* --- in the hub's thread only ----------------------------------------------------- */

/* watcher_new makes a watcher that receives the changes from start_revision on; 0 means now + 1.
 * `now` is the revision that watch_hub_revision has just returned.
 *
 * Requires:   key_len > 0; key < end unless end is empty or "\0"; start_revision >= 0.
 * Ownership:  *req is copied, with its key and end. The result lives until its handler's `ended`
 *             has returned. */
struct watcher *watcher_new(struct watch_hub *hub, const struct watch_request *req, int64_t now);

/* watcher_cancel ends a watcher at once: it calls `ended` before it returns. Call it in a task or a
 * timer, but not in a handler, because the list of watchers is in use then. */
void watcher_cancel(struct watcher *w);

/* watcher_resume reports that the handler has room again. It affects only a stalled watcher.
 * Returns: an estimate of the events in its next batch, at least 1; 0 if it was not stalled. */
size_t watcher_resume(struct watcher *w);

/* watcher_stall_again undoes watcher_resume, so that the hub reads no history in vain. Call it in a
 * task or a timer.
 * Requires: the handler has accepted no events since the watcher stalled. */
void watcher_stall_again(struct watcher *w);

void *watcher_arg(const struct watcher *w);
/* watcher_request is what w watches; it is valid as long as w. */
const struct watch_request *watcher_request(const struct watcher *w);

/* watcher_synced reports whether w has received everything up to watch_hub_told(). */
bool watcher_synced(const struct watcher *w);

/* watch_hub_told returns the revision up to which synced watchers have received everything. */
int64_t watch_hub_told(const struct watch_hub *hub);

/* watch_hub_revision is the store's revision now. Takes kvstore_read_lock. */
int64_t watch_hub_revision(struct watch_hub *hub);

/* watch_event_wire gives the event as an encoded mvccpb.Event; it is encoded once
 * for all watchers. Valid as long as the event. */
const uint8_t *watch_event_wire(
	const struct watch_batch *batch, struct watch_event *ev, bool with_prev, size_t *len);

/* A timer, which runs in the hub's thread at a given time, or whenever the hub has made
 * progress. */
struct watch_timer {
	struct watch_timer *next, *prev; /* the hub's; first, as insque(3) wants them */
	/* Of util_mono_ns(); 0: after each round of work. */
	uint64_t due_ns;
	/* May change due_ns, or remove any timer. */
	void (*fn)(struct watch_hub *hub, struct watch_timer *timer);
};

/* watch_timer_add calls fn whenever the timer is due, until the timer is removed. */
void watch_timer_add(struct watch_hub *hub, struct watch_timer *timer);
void watch_timer_remove(struct watch_hub *hub, struct watch_timer *timer);

/* These return the number of watchers, of watchers that are not synced, and of events delivered.
 * Any thread. */
size_t watch_hub_watchers(struct watch_hub *hub);
size_t watch_hub_slow(struct watch_hub *hub);
uint64_t watch_hub_events(struct watch_hub *hub);

#endif
