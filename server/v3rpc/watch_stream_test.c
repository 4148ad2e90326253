/* SPDX-License-Identifier: Apache-2.0 */
/* Streams of watches before a front that is none: a queue, which a thread empties at
 * its own pace. */
#include "server/v3rpc/watch_stream.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/mvcc/watch_internal.h"
#include "server/test/testdir.h"
#include "server/base/util.h"

enum {
	CLIENTS = 4,
	WATCHES = 6, /* of each */
	PUTS = 1500,
	VALUE_BYTES = 4000,
};

struct answer {
	struct answer *next;
	uint8_t *data;
	size_t len;
};

struct client {
	struct rpc_stream st; /* first */
	pthread_mutex_t lock;
	struct answer *first, **tail;
	size_t queued, most_queued;
	atomic_size_t looks; /* at `queued` */
	unsigned pause_us, seed;
	pthread_t thread;
	atomic_bool stop;
	atomic_int refs;

	/* What has come. */
	size_t created, events[WATCHES];
	int64_t last[WATCHES];
	atomic_int complete; /* watches that have seen the last put */
	const char *wrong;
};

static atomic_int_least64_t last_rev;

/* --- the front ------------------------------------------------------------------------ */

static void front_send(struct rpc_stream *st, uint8_t *data, size_t len)
{
	struct client *c = (struct client *)st;
	struct answer *a = xmalloc(sizeof *a);

	*a = (struct answer){NULL, data, len};
	pthread_mutex_lock(&c->lock);
	*c->tail = a;
	c->tail = &a->next;
	c->queued += len;
	if (c->queued > c->most_queued)
		c->most_queued = c->queued;
	pthread_mutex_unlock(&c->lock);
}

static size_t front_queued(struct rpc_stream *st)
{
	struct client *c = (struct client *)st;

	pthread_mutex_lock(&c->lock);
	size_t n = c->queued;
	c->looks++;
	pthread_mutex_unlock(&c->lock);
	return n;
}

static void front_finish(struct rpc_stream *st, enum rpc_code code, const char *text)
{
	(void)st;
	(void)code;
	(void)text;
}

static void front_ref(struct rpc_stream *st)
{
	atomic_fetch_add(&((struct client *)st)->refs, 1);
}

static void front_unref(struct rpc_stream *st)
{
	atomic_fetch_sub(&((struct client *)st)->refs, 1);
}

static const struct rpc_stream_front front = {
	front_send, front_queued, front_finish, front_ref, front_unref};

static struct answer *take(struct client *c)
{
	pthread_mutex_lock(&c->lock);
	struct answer *a = c->first;
	if (a) {
		c->first = a->next;
		if (!c->first)
			c->tail = &c->first;
		c->queued -= a->len;
	}
	pthread_mutex_unlock(&c->lock);
	return a;
}

/* --- the client ------------------------------------------------------------------------ */

static void see_events(struct client *c, const Etcdserverpb__WatchResponse *r)
{
	int64_t id = r->watch_id;

	for (size_t i = 0; i < r->n_events; i++) {
		const Mvccpb__KeyValue *kv = r->events[i]->kv;

		/* every put is a revision of its own, and each watch sees all */
		if (kv->mod_revision != c->last[id] + 1)
			c->wrong = "an event is missing, or out of order";
		c->last[id] = kv->mod_revision;
		c->events[id]++;
	}
	if (r->n_events && r->header->revision < c->last[id])
		c->wrong = "the header is older than the events";
	if (r->n_events && c->last[id] == atomic_load(&last_rev))
		atomic_fetch_add(&c->complete, 1);
}

static void see(struct client *c, const struct answer *a)
{
	Etcdserverpb__WatchResponse *r =
		etcdserverpb__watch_response__unpack(NULL, a->len, a->data);

	if (!r)
		c->wrong = "an answer cannot be read";
	else if (r->created)
		c->created++;
	else
		see_events(c, r);
	if (r)
		etcdserverpb__watch_response__free_unpacked(r, NULL);
}

static void *receive(void *arg)
{
	struct client *c = arg;

	while (!atomic_load(&c->stop)) {
		struct answer *a = take(c);

		if (!a) {
			usleep(200);
			continue;
		}
		see(c, a);
		free(a->data);
		free(a);
		if (front_queued(&c->st) == 0)
			watch_stream_drained(&c->st);
		if (c->pause_us && atomic_load(&last_rev) == 0)
			usleep((unsigned)rand_r(&c->seed) % c->pause_us);
	}
	return NULL;
}

static uint64_t term(struct etcdserver *s)
{
	(void)s;
	return 2;
}

static void create(struct client *c, int64_t start, bool prev_kv)
{
	Etcdserverpb__WatchRequest *req = xcalloc(1, sizeof *req);

	etcdserverpb__watch_request__init(req);
	req->request_union_case = ETCDSERVERPB__WATCH_REQUEST__REQUEST_UNION_CREATE_REQUEST;
	req->create_request = xcalloc(1, sizeof *req->create_request);
	etcdserverpb__watch_create_request__init(req->create_request);
	req->create_request->key.data = xmemdup("k", 1);
	req->create_request->key.len = 1;
	req->create_request->start_revision = start;
	req->create_request->prev_kv = prev_kv;
	watch_stream_request(c->st.state, req, RPC_OK);
}

static struct client *client_start(const struct watch_service *service, unsigned i)
{
	struct client *c = xcalloc(1, sizeof *c);

	c->st.front = &front;
	c->tail = &c->first;
	c->seed = i;
	c->pause_us = i * 100;
	c->refs = 1;
	pthread_mutex_init(&c->lock, NULL);
	watch_stream_open(&c->st, service);
	for (int w = 0; w < WATCHES; w++) {
		c->last[w] = 1;
		create(c, 2, w % 2);
	}
	pthread_create(&c->thread, NULL, receive, c);
	return c;
}

static void client_stop(struct client *c)
{
	atomic_store(&c->stop, true);
	pthread_join(c->thread, NULL);
	watch_stream_ended(&c->st);
	while (atomic_load(&c->refs) > 1)
		usleep(100);
	for (struct answer *a; (a = take(c));) {
		free(a->data);
		free(a);
	}
	pthread_mutex_destroy(&c->lock);
	free(c);
}

static void put(struct kvstore *kv, const char *value, size_t len)
{
	struct kvstore_write tw;

	kvstore_lock(kv);
	kvstore_write_begin(kv, &tw);
	kvstore_put(&tw, "k", 1, value, len, 0);
	kvstore_write_end(&tw);
	kvstore_tick(kv, util_mono_ns());
	kvstore_unlock(kv);
}

/* Clients of all paces get everything, and what waits for the slow ones is bounded. */
TEST_TIMEOUT(watch_stream_slow_clients, 120)
{
	char *root = testdir_make(), *path = xasprintf("%s/db", root), *error;
	char *value = xcalloc(1, VALUE_BYTES);
	struct client *clients[CLIENTS];
	struct backend *b;
	struct kvstore *kv;

	if (!backend_open(path, 0, &b, &error) || !kvstore_open(b, &kv, &error))
		FAIL("%s", error);
	struct watch_hub *hub = watch_hub_start(kv);
	struct watch_service service = {
		.hub = hub, .term = term, .fragment_bytes = 2 << 20, .progress_ns = 1000000000};
	for (unsigned i = 0; i < CLIENTS; i++)
		clients[i] = client_start(&service, i);
	/* the fewer they are, the more of the history is each given at once */
	while (watch_hub_watchers(hub) < CLIENTS * WATCHES)
		usleep(100);
	for (int i = 1; i < PUTS; i++)
		put(kv, value, VALUE_BYTES);
	kvstore_read_lock(kv);
	atomic_store(&last_rev, kvstore_rev(kv) + 1);
	kvstore_read_unlock(kv);
	put(kv, value, VALUE_BYTES);
	for (unsigned i = 0; i < CLIENTS; i++) {
		struct client *c = clients[i];

		while (atomic_load(&c->complete) < WATCHES && !c->wrong)
			usleep(1000);
		if (c->wrong)
			FAIL("%s", c->wrong);
		EXPECT_EQ(WATCHES, c->created);
		/* the bound, and a slice of the history with what was before each put */
		EXPECT(c->most_queued < (256 << 10) + (3 << 20));
	}
	/* only now: the fewer are left, the more is each of them given */
	for (unsigned i = 0; i < CLIENTS; i++)
		client_stop(clients[i]);
	EXPECT_EQ(0, watch_hub_watchers(hub));
	watch_hub_stop(hub);
	kvstore_close(kv);
	EXPECT(backend_close(b));
	testdir_remove(root);
	free(path);
	free(value);
}

/* Reads n answers. The queue counts as drained only when it is empty. */
static void skip_answers(struct client *c, unsigned n)
{
	while (n > 0) {
		struct answer *a = take(c);

		if (!a) {
			usleep(100);
			continue;
		}
		n--;
		free(a->data);
		free(a);
		if (front_queued(&c->st) == 0)
			watch_stream_drained(&c->st);
	}
}

/* More watches stall than resume in one round. */
TEST_TIMEOUT(watch_stream_resumes_all_stalled_watches, 60)
{
	enum { MANY = 2500 };
	char *root = testdir_make(), *path = xasprintf("%s/db", root), *error;
	struct client c = {.st.front = &front, .lock = PTHREAD_MUTEX_INITIALIZER, .tail = &c.first};
	struct backend *b;
	struct kvstore *kv;

	if (!backend_open(path, 0, &b, &error) || !kvstore_open(b, &kv, &error))
		FAIL("%s", error);
	struct watch_hub *hub = watch_hub_start(kv);
	struct watch_service service = {
		.hub = hub, .term = term, .fragment_bytes = 2 << 20, .progress_ns = 1000000000};
	watch_stream_open(&c.st, &service);
	for (int i = 0; i < MANY; i++)
		create(&c, 0, false);
	skip_answers(&c, MANY);
	front_send(&c.st, xmalloc(1 << 20), 1 << 20); /* fills the queue */
	put(kv, "v", 1);
	while (watch_hub_slow(hub) < MANY)
		usleep(100);
	skip_answers(&c, 1 + MANY);
	watch_stream_ended(&c.st);
	watch_hub_stop(hub);
	EXPECT(!take(&c));
	kvstore_close(kv);
	EXPECT(backend_close(b));
	testdir_remove(root);
	free(path);
}

struct idle {
	struct watch_task task;
	struct watch_timer poll;
	int64_t rev;
	atomic_bool done;
};

/* The hub calls this after the stream's timer, which was added earlier. */
static void look_if_idle(struct watch_hub *hub, struct watch_timer *timer)
{
	struct idle *idle = container_of(timer, struct idle, poll);

	if (hub->told < idle->rev || !TAILQ_EMPTY(&hub->unsynced))
		return;
	watch_timer_remove(hub, timer);
	atomic_store(&idle->done, true);
}

static void begin_to_look(struct watch_hub *hub, struct watch_task *task)
{
	watch_timer_add(hub, &container_of(task, struct idle, task)->poll);
}

/* Waits until the hub has dispatched revision rev, and no watcher reads the history. */
static void wait_until_idle(struct watch_hub *hub, int64_t rev)
{
	struct idle idle = {.task.run = begin_to_look, .poll.fn = look_if_idle, .rev = rev};

	watch_hub_run(hub, &idle.task);
	while (!atomic_load(&idle.done))
		usleep(100);
}

/* Empties the queue, in which one response must wait. Returns: its watch. */
static int64_t take_only_response(struct client *c)
{
	struct answer *a = take(c);

	EXPECT(a && !take(c));
	Etcdserverpb__WatchResponse *r =
		etcdserverpb__watch_response__unpack(NULL, a->len, a->data);
	int64_t id = r->watch_id;

	etcdserverpb__watch_response__free_unpacked(r, NULL);
	free(a->data);
	free(a);
	return id;
}

/* Each watch lags by more than a slice, and one slice fills the queue. */
TEST_TIMEOUT(watch_stream_lagging_watches_take_turns, 60)
{
	enum { LAGGING = 41, LOOKS_PER_TURN = 20 };
	static const char value[300];
	char *root = testdir_make(), *path = xasprintf("%s/db", root), *error;
	struct client c = {.st.front = &front, .lock = PTHREAD_MUTEX_INITIALIZER, .tail = &c.first};
	bool has_had_turn[LAGGING] = {0};
	struct backend *b;
	struct kvstore *kv;

	if (!backend_open(path, 0, &b, &error) || !kvstore_open(b, &kv, &error))
		FAIL("%s", error);
	struct watch_hub *hub = watch_hub_start(kv);
	struct watch_service service = {
		.hub = hub, .term = term, .fragment_bytes = 2 << 20, .progress_ns = 1000000000};
	watch_stream_open(&c.st, &service);
	for (int i = 0; i < LAGGING; i++)
		create(&c, 0, false);
	skip_answers(&c, LAGGING);
	front_send(&c.st, xmalloc(1 << 20), 1 << 20); /* fills the queue */
	for (int i = 0; i < 2 * WATCH_SLICE_CHANGES; i++)
		put(kv, value, sizeof value);
	int64_t rev = kvstore_rev(kv);
	wait_until_idle(hub, rev);

	c.looks = 0;
	skip_answers(&c, 1);
	for (int turn = 0; turn < LAGGING; turn++) {
		if (turn > 0)
			watch_stream_drained(&c.st);
		wait_until_idle(hub, rev);
		int64_t id = take_only_response(&c);
		EXPECT(!has_had_turn[id]);
		has_had_turn[id] = true;
	}
	/* The stream looks at its queue twice for each batch that it refuses. */
	EXPECT(c.looks < LAGGING * LOOKS_PER_TURN);

	watch_stream_ended(&c.st);
	watch_hub_stop(hub);
	kvstore_close(kv);
	EXPECT(backend_close(b));
	testdir_remove(root);
	free(path);
}
