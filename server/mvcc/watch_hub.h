/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_WATCH_HUB_H
#define SERVER_MVCC_WATCH_HUB_H

/*
 * Watching the store: who is told of which changes. In place of etcd's
 * mvcc/watchable_store.go, watcher_group.go.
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
 * All watchers belong to the hub's thread, and their handlers run in it: no
 * lock, and all that a watcher is told comes in one order. The apply thread
 * only appends its changes to the feed, and only while there are watchers; it
 * waits for nobody. If the hub falls far behind, the feed is cut, and the
 * watchers catch up from the backend instead: so memory is bounded.
 *
 * A watcher whose handler has no room stalls: it gets nothing until
 * watcher_resume, and then catches up from the backend, from the revision that
 * it had no room for. So a slow one loses nothing and holds nobody up. If what
 * it needs has been compacted away by then, it is told that, and ends.
 */

#include "server/base/mailbox.h"
#include "server/mvcc/kvstore.h"

struct watch_hub;
struct watcher;

/* One change of one key. */
struct watch_event {
	bool deleted;
	/* After the change; of a deletion only key and mod_revision are there. */
	struct mvcc_kv kv;
	/* Before the change, at mod_revision - 1; NULL if there was none, or if
	 * it is compacted. Only for watchers with prev_kv. */
	const struct mvcc_kv *prev;

	/* The hub's own: kv as stored, if no deletion, and the encoded event. */
	const uint8_t *stored;
	size_t stored_len;
	struct {
		const uint8_t *data;
		size_t len;
	} wire[2];
	bool prev_known;
	struct mvcc_kv prev_kv;
};

/* Events that a watcher is told at once: all it watches of one revision or of several
 * whole ones, in order. */
struct watch_batch {
	struct watch_hub *hub;
	struct watch_event *const *events; /* valid during the call */
	size_t n;
	/* The watcher has been told everything up to here; >= the last event's.
	 * For the header of the answer. */
	int64_t revision;
};

/* Functions called for a watcher, in the hub's thread. They must not wait. */
struct watch_handler {
	/* Returns: false if there is no room: the watcher stalls, and the same
	 * events come again after watcher_resume. */
	bool (*events)(struct watcher *w, const struct watch_batch *batch);
	/* The next change it should see is compacted away, but nothing from compact_revision on:
	 * nothing follows but `ended`. */
	void (*compacted)(struct watcher *w, int64_t compact_revision);
	/* The last of all calls: after watcher_cancel, after `compacted`, or when
	 * the hub stops. w is freed behind it. */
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

/* watch_hub_stop does what was asked for before, ends all watchers and the
 * thread, and frees the hub.
 * Requires: nobody writes to the store any more, and nobody else uses the hub. */
void watch_hub_stop(struct watch_hub *hub);

/* --- from any thread, the hub's included ---------------------------------------- */

/* Something to be done in the hub's thread, in the order of sending; embedded in
 * what it is about. */
struct watch_task {
	struct mail mail; /* the hub's */
	void (*run)(struct watch_hub *hub, struct watch_task *task);
};

/* watch_hub_run has task->run called in the hub's thread.
 * Ownership: the task is the hub's until run is called; then it is run's. */
void watch_hub_run(struct watch_hub *hub, struct watch_task *task);

/* --- in the hub's thread only ----------------------------------------------------- */

/* watcher_new makes a watcher. It is told of changes from start_revision on; 0 means now + 1.
 * now: the store's revision as watch_hub_revision has just told it.
 *
 * Requires:   key_len > 0; key < end where end is neither empty nor "\0";
 *             start_revision >= 0.
 * Ownership:  *req is copied, with its key and end. The result lives until its
 *             handler's `ended` has returned. */
struct watcher *watcher_new(struct watch_hub *hub, const struct watch_request *req, int64_t now);

/* watcher_cancel ends a watcher at once: `ended` is called before it returns. In a
 * task or a timer, not from within a handler: the list of who is told is in use. */
void watcher_cancel(struct watcher *w);

/* watcher_resume says that there is room again; only a stalled watcher cares. */
void watcher_resume(struct watcher *w);

void *watcher_arg(const struct watcher *w);
/* watcher_request is what w watches; it is valid as long as w. */
const struct watch_request *watcher_request(const struct watcher *w);

/* watcher_synced tells whether w has been told everything up to
 * watch_hub_told(). */
bool watcher_synced(const struct watcher *w);

/* watch_hub_told is the revision up to which synced watchers know everything. */
int64_t watch_hub_told(const struct watch_hub *hub);

/* watch_hub_revision is the store's revision now. Takes kvstore_read_lock. */
int64_t watch_hub_revision(struct watch_hub *hub);

/* watch_event_wire gives the event as an encoded mvccpb.Event; it is encoded once
 * for all watchers. Valid as long as the event. */
const uint8_t *watch_event_wire(
	const struct watch_batch *batch, struct watch_event *ev, bool with_prev, size_t *len);

/* A thing that waits for the time, or for progress of the hub; in the hub's thread. */
struct watch_timer {
	struct watch_timer *next, *prev; /* the hub's; first, as insque(3) wants them */
	/* Of util_mono_ns(); 0: after each round of work. */
	uint64_t due_ns;
	/* May set due_ns anew, or remove any timer. */
	void (*fn)(struct watch_hub *hub, struct watch_timer *timer);
};

/* watch_timer_add has fn called when the timer is due, until it is removed. */
void watch_timer_add(struct watch_hub *hub, struct watch_timer *timer);
void watch_timer_remove(struct watch_hub *hub, struct watch_timer *timer);

/* watch_hub_watchers, watch_hub_slow: how many watchers there are, and how many
 * of them are not synced; watch_hub_events: how many events they were given. Any
 * thread. */
size_t watch_hub_watchers(struct watch_hub *hub);
size_t watch_hub_slow(struct watch_hub *hub);
uint64_t watch_hub_events(struct watch_hub *hub);

#endif
