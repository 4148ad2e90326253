/* SPDX-License-Identifier: Apache-2.0 */
/* A writer, and watchers that come, go and have no room for a while, all at once:
 * each must be told exactly what a model of the history says. To be run with the
 * thread sanitizer, too. */
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/mvcc/watch_hub.h"
#include "server/mvcc/watch_internal.h"
#include "server/test/testdb.h"
#include "server/base/util.h"

enum {
	KEYS = 24,
	REVISIONS = 8000,
	MAX_CHANGES = 4,
	WATCHERS = 120,
};

struct model_change {
	int key;
	bool deleted;
};

/* What each revision changed. Written under the store's lock. */
static struct {
	struct model_change changes[MAX_CHANGES];
	int n;
} model[REVISIONS + 8];

struct seen {
	int64_t rev;
	int key;
	bool deleted;
};

struct client {
	struct watch_hub *hub;
	struct watcher *w;
	int from, to; /* keys; to == from: the one */
	unsigned filters;
	int64_t start, upto, compacted; /* told everything up to; told that it is compacted */
	unsigned chance;                /* of having no room, of 100 */
	unsigned seed;
	struct seen *seen;
	size_t n, cap;
	const char *wrong;
	struct watch_timer refill;
	bool stalled;
	atomic_bool done, ended;
	struct watch_task go, stop;
};

static struct backend *backend;
static struct kvstore *kv;
static atomic_bool writing_done;
static int64_t last_rev;

/* --- the clients, in the hub's thread ---------------------------------------------- */

static void see(struct client *c, const struct watch_event *ev)
{
	const char *key = ev->kv.key;

	if (c->n == c->cap) {
		c->cap = c->cap ? 2 * c->cap : 64;
		c->seen = xreallocarray(c->seen, c->cap, sizeof c->seen[0]);
	}
	c->seen[c->n++] = (struct seen){.rev = ev->kv.mod_revision,
		.key = (key[1] - '0') * 10 + key[2] - '0',
		.deleted = ev->deleted};
}

static bool on_events(struct watcher *w, const struct watch_batch *batch)
{
	struct client *c = watcher_arg(w);

	if (c->stalled)
		c->wrong = "told while it had no room";
	if ((unsigned)rand_r(&c->seed) % 100 < c->chance && !atomic_load(&writing_done)) {
		c->stalled = true;
		c->refill.due_ns = util_mono_ns() + (uint64_t)(rand_r(&c->seed) % 3000000) + 1;
		watch_timer_add(c->hub, &c->refill);
		return false;
	}
	for (size_t i = 0; i < batch->n; i++) {
		size_t len;

		see(c, batch->events[i]);
		watch_event_wire(batch, batch->events[i], true, &len);
	}
	if (batch->revision < c->upto)
		c->wrong = "a revision before the last";
	if (c->n && batch->revision < c->seen[c->n - 1].rev)
		c->wrong = "the batch's revision is before its events";
	c->upto = batch->revision;
	return true;
}

static void on_refill(struct watch_hub *hub, struct watch_timer *timer)
{
	struct client *c = container_of(timer, struct client, refill);

	watch_timer_remove(hub, timer);
	c->stalled = false;
	watcher_resume(c->w);
}

static void on_compacted(struct watcher *w, int64_t rev)
{
	struct client *c = watcher_arg(w);

	c->compacted = rev;
}

static void on_ended(struct watcher *w)
{
	struct client *c = watcher_arg(w);

	if (c->stalled)
		watch_timer_remove(c->hub, &c->refill);
	c->w = NULL;
	atomic_store(&c->ended, true);
}

static const struct watch_handler handler = {on_events, on_compacted, on_ended};

static void run_go(struct watch_hub *hub, struct watch_task *task)
{
	struct client *c = container_of(task, struct client, go);
	int64_t now = watch_hub_revision(hub);
	char key[8], end[8];
	struct watch_request req = {.key = key,
		.end = end,
		.filters = c->filters,
		.prev_kv = c->seed % 3 == 0,
		.handler = &handler,
		.arg = c};

	c->hub = hub;
	c->refill.fn = on_refill;
	c->start = rand_r(&c->seed) % 3 ? now + 1 : now - rand_r(&c->seed) % (now + 1);
	req.start_revision = c->start = c->start > 0 ? c->start : 1;
	req.key_len = (size_t)snprintf(key, sizeof key, "k%02d", c->from);
	if (c->to > c->from)
		req.end_len = (size_t)snprintf(end, sizeof end, "k%02d", c->to);
	c->w = watcher_new(hub, &req, now);
}

static void run_stop(struct watch_hub *hub, struct watch_task *task)
{
	struct client *c = container_of(task, struct client, stop);

	(void)hub;
	if (c->w)
		watcher_cancel(c->w);
	atomic_store(&c->done, true);
}

/* --- the writer ------------------------------------------------------------------------ */

static void write_one(struct kvstore_write *tw, unsigned *seed)
{
	int64_t rev = tw->begin_rev + 1;
	bool used[KEYS] = {0};
	char key[8];

	for (int i = 0, n = 1 + rand_r(seed) % MAX_CHANGES; i < n; i++) {
		struct model_change c = {rand_r(seed) % KEYS, rand_r(seed) % 3 == 0};

		if (used[c.key])
			continue;
		used[c.key] = true;
		snprintf(key, sizeof key, "k%02d", c.key);
		if (!c.deleted)
			kvstore_put(tw, key, 3, "value", 5, 0);
		else if (!kvstore_delete_range(tw, key, 3, NULL, 0))
			continue;
		model[rev].changes[model[rev].n++] = c;
	}
}

static void *writer(void *arg)
{
	bool compacting = *(bool *)arg;
	unsigned seed = 7;
	struct kvstore_write tw;

	while (kvstore_rev(kv) < REVISIONS) {
		kvstore_lock(kv);
		for (int n = 1 + rand_r(&seed) % 8; n > 0 && kvstore_rev(kv) < REVISIONS; n--) {
			kvstore_write_begin(kv, &tw);
			write_one(&tw, &seed);
			kvstore_write_end(&tw);
		}
		if (compacting && rand_r(&seed) % 40 == 0 && kvstore_rev(kv) > 100)
			kvstore_compact(kv, kvstore_rev(kv) - rand_r(&seed) % 100);
		kvstore_tick(kv, util_mono_ns());
		if (rand_r(&seed) % 20 == 0)
			backend_commit(backend);
		kvstore_unlock(kv);
		usleep(rand_r(&seed) % 300);
	}
	last_rev = kvstore_rev(kv);
	atomic_store(&writing_done, true);
	return NULL;
}

/* --- the check --------------------------------------------------------------------------- */

static bool wants(const struct client *c, const struct model_change *m)
{
	if (c->filters & (m->deleted ? WATCH_NO_DELETE : WATCH_NO_PUT))
		return false;
	return m->key == c->from || (m->key > c->from && m->key < c->to);
}

/* Events up to where it was cancelled or compacted; everything if it was not. */
static void check(const struct client *c, bool whole)
{
	size_t i = 0;

	if (c->wrong)
		FAIL("%s", c->wrong);
	for (int64_t rev = c->start; rev <= last_rev; rev++)
		for (int k = 0; k < model[rev].n; k++) {
			const struct model_change *m = &model[rev].changes[k];

			if (!wants(c, m))
				continue;
			if (i == c->n && !whole)
				return;
			if (i == c->n)
				FAIL("lost revision %lld", (long long)rev);
			EXPECT_EQ(rev, c->seen[i].rev);
			EXPECT_EQ(m->key, c->seen[i].key);
			EXPECT_EQ(m->deleted, c->seen[i].deleted);
			i++;
		}
	EXPECT_EQ(c->n, i);
}

static struct client *client_start(struct watch_hub *hub, unsigned i)
{
	struct client *c = xcalloc(1, sizeof *c);

	c->seed = i;
	c->from = rand_r(&c->seed) % KEYS;
	c->to = rand_r(&c->seed) % 2 ? c->from : c->from + rand_r(&c->seed) % KEYS;
	c->filters = rand_r(&c->seed) % 4 ? 0 : (unsigned)rand_r(&c->seed) % 4;
	c->chance = rand_r(&c->seed) % 2 ? 0 : (unsigned)rand_r(&c->seed) % 60;
	c->go.run = run_go;
	c->stop.run = run_stop;
	watch_hub_run(hub, &c->go);
	return c;
}

static void client_stop(struct watch_hub *hub, struct client *c)
{
	watch_hub_run(hub, &c->stop);
	while (!atomic_load(&c->done))
		usleep(50);
}

static void client_free(struct client *c)
{
	free(c->seen);
	free(c);
}

struct settle {
	struct watch_task task;
	struct watch_timer poll;
	atomic_bool done;
};

static void is_settled(struct watch_hub *hub, struct watch_timer *timer)
{
	struct settle *s = container_of(timer, struct settle, poll);

	if (atomic_load(&hub->n_slow) || (!LIST_EMPTY(&hub->watchers) && hub->told < last_rev))
		return;
	watch_timer_remove(hub, timer);
	atomic_store(&s->done, true);
}

static void run_settle(struct watch_hub *hub, struct watch_task *task)
{
	watch_timer_add(hub, &container_of(task, struct settle, task)->poll);
}

static void stress(bool compacting)
{
	struct testdb db = testdb_make(0);
	char *error;
	struct client *clients[WATCHERS];
	struct settle s = {.task.run = run_settle, .poll.fn = is_settled};
	pthread_t thread;
	unsigned seed = 3;

	backend = db.b;
	if (!kvstore_open(backend, &kv, &error))
		FAIL("%s", error);
	struct watch_hub *hub = watch_hub_start(kv);
	for (unsigned i = 0; i < WATCHERS; i++)
		clients[i] = client_start(hub, i);
	pthread_create(&thread, NULL, writer, &compacting);
	for (unsigned n = WATCHERS; !atomic_load(&writing_done); n++) {
		struct client **c = &clients[rand_r(&seed) % WATCHERS];

		client_stop(hub, *c);
		/* the model is complete only at the end: check the order alone */
		if ((*c)->wrong)
			FAIL("%s", (*c)->wrong);
		client_free(*c);
		*c = client_start(hub, n);
		usleep(500);
	}
	pthread_join(thread, NULL);
	watch_hub_run(hub, &s.task);
	while (!atomic_load(&s.done))
		usleep(100);
	for (unsigned i = 0; i < WATCHERS; i++) {
		client_stop(hub, clients[i]);
		EXPECT(compacting || !clients[i]->compacted);
		check(clients[i], !clients[i]->compacted);
		client_free(clients[i]);
	}
	EXPECT_EQ(0, watch_hub_watchers(hub));
	watch_hub_stop(hub);
	kvstore_close(kv);
	testdb_free(&db);
}

TEST_TIMEOUT(watch_hub_stress, 120)
{
	stress(false);
}

TEST_SLOW(watch_hub_stress_compacting, 120)
{
	stress(true);
}
