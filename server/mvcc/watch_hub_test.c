/* SPDX-License-Identifier: Apache-2.0 */
/* etcd's watchable_store_test.go and watcher_test.go in meaning, and more. */
#include "server/mvcc/watch_hub.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/mvcc/revision.h"
#include "server/mvcc/watch_internal.h"
#include "server/test/testdir.h"
#include "server/base/util.h"

struct env {
	char *root, *path;
	struct backend *b;
	struct kvstore *kv;
	struct watch_hub *hub;
};

static void env_open(struct env *e)
{
	char *error;

	if (!backend_open(e->path, 0, &e->b, &error) || !kvstore_open(e->b, &e->kv, &error))
		FAIL("%s", error);
	e->hub = watch_hub_start(e->kv);
}

static struct env env_make(void)
{
	struct env e = {.root = testdir_make()};

	e.path = xasprintf("%s/db", e.root);
	env_open(&e);
	return e;
}

static void env_close(struct env *e)
{
	watch_hub_stop(e->hub);
	kvstore_close(e->kv);
	EXPECT(backend_close(e->b));
}

static void env_free(struct env *e)
{
	env_close(e);
	testdir_remove(e->root);
	free(e->path);
}

/* --- writing ------------------------------------------------------------------- */

/* One transaction: words "key=value", or "-key" or "-key..end" to delete. */
static void write_txn(struct env *e, const char *ops)
{
	char *copy = xstrdup(ops), *save, *word, *sep;
	struct kvstore_write tw;

	kvstore_lock(e->kv);
	kvstore_write_begin(e->kv, &tw);
	for (word = strtok_r(copy, " ", &save); word; word = strtok_r(NULL, " ", &save)) {
		if (*word == '-') {
			sep = strstr(word, "..");
			const char *end = sep ? sep + 2 : "";
			kvstore_delete_range(&tw, word + 1,
				sep ? (size_t)(sep - word) - 1 : strlen(word + 1), end,
				strlen(end));
		} else {
			sep = strchr(word, '=');
			kvstore_put(&tw, word, (size_t)(sep - word), sep + 1, strlen(sep + 1), 0);
		}
	}
	kvstore_write_end(&tw);
	kvstore_unlock(e->kv);
	free(copy);
}

static void compact(struct env *e, int64_t rev)
{
	kvstore_lock(e->kv);
	EXPECT_EQ(MVCC_OK, kvstore_compact(e->kv, rev));
	kvstore_compact_finish(e->kv);
	kvstore_unlock(e->kv);
}

/* --- watching ------------------------------------------------------------------- */

/* What a watcher was told, as text: of each batch "[revision: event event]"; an event
 * is "key=value", "-key", and "(before)" behind it. */
struct told {
	pthread_mutex_t lock;
	struct strbuf text;
	struct watcher *w; /* the hub's thread's */
	struct watch_task begin, end;
	struct watch_request req;
	char *range;
	atomic_bool full; /* says that there is no room */
	atomic_int refused, ended;
};

static void print_event(struct strbuf *text, const struct watch_event *ev)
{
	const struct mvcc_kv *kv = &ev->kv;

	if (ev->deleted)
		strbuf_printf(text, " -%.*s", (int)kv->key_len, (const char *)kv->key);
	else
		strbuf_printf(text, " %.*s=%.*s", (int)kv->key_len, (const char *)kv->key,
			(int)kv->value_len, (const char *)kv->value);
	if (ev->prev)
		strbuf_printf(
			text, "(%.*s)", (int)ev->prev->value_len, (const char *)ev->prev->value);
}

static bool on_events(struct watcher *w, const struct watch_batch *batch)
{
	struct told *t = watcher_arg(w);

	if (atomic_load(&t->full)) {
		atomic_fetch_add(&t->refused, 1);
		return false;
	}
	pthread_mutex_lock(&t->lock);
	strbuf_printf(&t->text, "[%lld:", (long long)batch->revision);
	for (size_t i = 0; i < batch->n; i++)
		print_event(&t->text, batch->events[i]);
	strbuf_puts(&t->text, "]");
	pthread_mutex_unlock(&t->lock);
	return true;
}

static void on_compacted(struct watcher *w, int64_t rev)
{
	struct told *t = watcher_arg(w);

	pthread_mutex_lock(&t->lock);
	strbuf_printf(&t->text, "[compacted %lld]", (long long)rev);
	pthread_mutex_unlock(&t->lock);
}

static void on_ended(struct watcher *w)
{
	struct told *t = watcher_arg(w);

	atomic_fetch_add(&t->ended, 1);
}

static const struct watch_handler handler = {on_events, on_compacted, on_ended};

static void begin_watch(struct watch_hub *hub, struct watch_task *task)
{
	struct told *t = container_of(task, struct told, begin);

	t->w = watcher_new(hub, &t->req, watch_hub_revision(hub));
}

static void end_watch(struct watch_hub *hub, struct watch_task *task)
{
	(void)hub;
	watcher_cancel(container_of(task, struct told, end)->w);
}

/* range: "key" or "key..end"; "key.." is all from key on. */
static struct told *watch_as(
	struct env *e, const char *range, int64_t start, unsigned filters, bool prev_kv)
{
	struct told *t = xcalloc(1, sizeof *t);
	const char *dots = strstr(t->range = xstrdup(range), "..");

	t->req = (struct watch_request){
		.key = t->range,
		.key_len = dots ? (size_t)(dots - t->range) : strlen(range),
		.end = dots ? dots + 2 : "",
		.end_len = !dots     ? 0
			   : dots[2] ? strlen(dots + 2)
				     : 1,
		.start_revision = start,
		.filters = filters,
		.prev_kv = prev_kv,
		.handler = &handler,
		.arg = t,
	};

	pthread_mutex_init(&t->lock, NULL);
	t->begin.run = begin_watch;
	t->end.run = end_watch;
	watch_hub_run(e->hub, &t->begin);
	return t;
}

static struct told *watch(struct env *e, const char *range, int64_t start)
{
	return watch_as(e, range, start, 0, false);
}

static void told_free(struct told *t)
{
	strbuf_free(&t->text);
	free(t->range);
	pthread_mutex_destroy(&t->lock);
	free(t);
}

/* --- waiting until all is told ----------------------------------------------------- */

struct settle {
	struct watch_task task;
	struct watch_timer poll;
	int64_t rev;
	atomic_bool done;
};

static void is_settled(struct watch_hub *hub, struct watch_timer *timer)
{
	struct settle *s = container_of(timer, struct settle, poll);

	if (!TAILQ_EMPTY(&hub->unsynced) || (!LIST_EMPTY(&hub->watchers) && hub->told < s->rev))
		return;
	watch_timer_remove(hub, timer);
	atomic_store(&s->done, true);
}

static void run_settle(struct watch_hub *hub, struct watch_task *task)
{
	struct settle *s = container_of(task, struct settle, task);

	watch_timer_add(hub, &s->poll);
}

static void settle(struct env *e)
{
	struct settle s = {.task.run = run_settle, .poll.fn = is_settled};

	s.rev = kvstore_rev(e->kv);
	watch_hub_run(e->hub, &s.task);
	while (!atomic_load(&s.done))
		usleep(100);
}

static void expect_told(struct env *e, struct told *t, const char *want)
{
	settle(e);
	pthread_mutex_lock(&t->lock);
	EXPECT_STR_EQ(want, t->text.data ? t->text.data : "");
	strbuf_clear(&t->text);
	pthread_mutex_unlock(&t->lock);
}

struct resume {
	struct watch_task task;
	struct told *told;
	bool stalls_again;
	size_t expected; /* the result of watcher_resume */
	atomic_bool done;
};

static void run_resume(struct watch_hub *hub, struct watch_task *task)
{
	struct resume *r = container_of(task, struct resume, task);

	(void)hub;
	r->expected = watcher_resume(r->told->w);
	if (r->stalls_again)
		watcher_stall_again(r->told->w);
	atomic_store(&r->done, true);
}

/* There is room again. */
static void resume(struct env *e, struct told *t)
{
	struct resume r = {.task.run = run_resume, .told = t};

	atomic_store(&t->full, false);
	watch_hub_run(e->hub, &r.task);
	while (!atomic_load(&r.done))
		usleep(100);
}

/* Resumes a watcher, and stalls it again. Returns: the estimate of its next batch. */
static size_t expected_events(struct env *e, struct told *t)
{
	struct resume r = {.task.run = run_resume, .told = t, .stalls_again = true};

	settle(e);
	watch_hub_run(e->hub, &r.task);
	while (!atomic_load(&r.done))
		usleep(100);
	return r.expected;
}

static void cancel(struct env *e, struct told *t)
{
	watch_hub_run(e->hub, &t->end);
	settle(e);
	EXPECT_EQ(1, atomic_load(&t->ended));
	told_free(t);
}

/* --- tests -------------------------------------------------------------------------- */

TEST(watch_hub_synced)
{
	struct env e = env_make();
	struct told *key = watch(&e, "b", 0), *range = watch(&e, "a..c", 0),
		    *all = watch(&e, "b..", 0);

	settle(&e);
	write_txn(&e, "b=1");
	write_txn(&e, "a=1 b=2 c=1");
	write_txn(&e, "-a..c");
	write_txn(&e, "-a");
	expect_told(&e, key, "[2: b=1][3: b=2][4: -b]");
	expect_told(&e, range, "[2: b=1][3: a=1 b=2][4: -a -b]");
	expect_told(&e, all, "[2: b=1][3: b=2 c=1][4: -b]");
	cancel(&e, key);
	write_txn(&e, "b=3");
	expect_told(&e, range, "[5: b=3]");
	cancel(&e, range);
	cancel(&e, all);
	EXPECT_EQ(0, watch_hub_watchers(e.hub));
	EXPECT_EQ(0, watch_hub_slow(e.hub));
	env_free(&e);
}

TEST(watch_hub_unsynced)
{
	struct env e = env_make();

	write_txn(&e, "a=1 b=1");
	write_txn(&e, "a=2");
	write_txn(&e, "-a..c");
	struct told *all = watch(&e, "a..z", 1), *late = watch(&e, "a..z", 3),
		    *now = watch(&e, "a..z", 0), *future = watch(&e, "a..z", 6);
	expect_told(&e, all, "[4: a=1 b=1 a=2 -a -b]");
	expect_told(&e, late, "[4: a=2 -a -b]");
	expect_told(&e, now, "");
	write_txn(&e, "a=3");
	write_txn(&e, "a=4");
	expect_told(&e, all, "[5: a=3][6: a=4]");
	expect_told(&e, now, "[5: a=3][6: a=4]");
	expect_told(&e, future, "[6: a=4]");
	cancel(&e, all);
	cancel(&e, late);
	cancel(&e, now);
	cancel(&e, future);
	env_free(&e);
}

TEST(watch_hub_after_restart)
{
	struct env e = env_make();

	write_txn(&e, "a=1");
	write_txn(&e, "-a");
	env_close(&e);
	env_open(&e);
	struct told *t = watch(&e, "a", 1);
	expect_told(&e, t, "[3: a=1 -a]");
	write_txn(&e, "a=2");
	expect_told(&e, t, "[4: a=2]");
	cancel(&e, t);
	env_free(&e);
}

/* A long history comes in slices of whole revisions. */
TEST(watch_hub_slices)
{
	struct env e = env_make();
	struct strbuf txn = {0}, want = {0};
	struct told *t;

	for (int i = 0; i < 700; i++)
		strbuf_printf(&txn, "k%03d=v ", i);
	for (int i = 0; i < 5; i++)
		write_txn(&e, txn.data);
	t = watch(&e, "k", 1);
	expect_told(&e, t, "");
	cancel(&e, t);
	t = watch(&e, "k001", 1);
	/* 1000 changes are enough: two revisions */
	expect_told(&e, t, "[3: k001=v k001=v][5: k001=v k001=v][6: k001=v]");
	cancel(&e, t);
	strbuf_free(&txn);
	strbuf_free(&want);
	env_free(&e);
}

TEST(watch_hub_filters)
{
	struct env e = env_make();

	write_txn(&e, "a=1");
	struct told *puts = watch_as(&e, "a..c", 1, WATCH_NO_DELETE, false),
		    *deletes = watch_as(&e, "a..c", 1, WATCH_NO_PUT, false),
		    *none = watch_as(&e, "a..c", 1, WATCH_NO_PUT | WATCH_NO_DELETE, false);
	settle(&e);
	write_txn(&e, "-a b=2");
	expect_told(&e, puts, "[2: a=1][3: b=2]");
	expect_told(&e, deletes, "[3: -a]");
	expect_told(&e, none, "");
	cancel(&e, puts);
	cancel(&e, deletes);
	cancel(&e, none);
	env_free(&e);
}

TEST(watch_hub_prev_kv)
{
	struct env e = env_make();

	write_txn(&e, "a=1");
	write_txn(&e, "a=2");
	write_txn(&e, "-a");
	struct told *past = watch_as(&e, "a..c", 1, 0, true), *plain = watch(&e, "a..c", 0);
	expect_told(&e, past, "[4: a=1 a=2(1) -a(2)]");
	write_txn(&e, "a=3 b=1");
	write_txn(&e, "a=4 -b");
	settle(&e);
	compact(&e, 6);
	write_txn(&e, "a=5");
	expect_told(&e, past, "[5: a=3 b=1][6: a=4(3) -b(1)][7: a=5(4)]");
	expect_told(&e, plain, "[5: a=3 b=1][6: a=4 -b][7: a=5]");
	cancel(&e, past);
	cancel(&e, plain);
	/* what was before is compacted away; etcd leaves it out, too */
	past = watch_as(&e, "a", 6, 0, true);
	expect_told(&e, past, "[7: a=4 a=5(4)]");
	cancel(&e, past);
	env_free(&e);
}

TEST(watch_hub_compacted)
{
	struct env e = env_make();

	for (int i = 0; i < 5; i++)
		write_txn(&e, "a=1");
	compact(&e, 4);
	struct told *before = watch(&e, "a", 3), *at = watch(&e, "a", 4);
	expect_told(&e, before, "[compacted 4]");
	EXPECT_EQ(1, atomic_load(&before->ended));
	expect_told(&e, at, "[6: a=1 a=1 a=1]");
	compact(&e, 6);
	write_txn(&e, "a=2");
	expect_told(&e, at, "[7: a=2]");
	cancel(&e, at);
	told_free(before);
	env_free(&e);
}

/* Who listed at 3 and watches from 4 on learns what was deleted then, also when 4 is
 * compacted; at once, while that is under way, and after a restart. */
TEST(watch_hub_compacted_deletion)
{
	struct env e = env_make();

	write_txn(&e, "a=1 b=1 c=1");
	write_txn(&e, "a=2");
	write_txn(&e, "-a..c c=2");
	kvstore_lock(e.kv);
	EXPECT_EQ(MVCC_OK, kvstore_compact(e.kv, 4));
	kvstore_unlock(e.kv);
	for (int i = 0; i < 3; i++) {
		struct told *t = watch(&e, "a..d", 4);
		expect_told(&e, t, "[4: -a -b c=2]");
		cancel(&e, t);
		if (i == 0) {
			kvstore_lock(e.kv);
			kvstore_compact_finish(e.kv);
			kvstore_unlock(e.kv);
		} else {
			env_close(&e);
			env_open(&e);
		}
	}
	/* until the next one */
	write_txn(&e, "c=3");
	compact(&e, 5);
	struct told *t = watch(&e, "a..d", 5);
	expect_told(&e, t, "[5: c=3]");
	cancel(&e, t);
	env_free(&e);
}

/* A database that an earlier release has compacted at a deletion lacks it: who watches from
 * there on is told, and where to begin. */
TEST(watch_hub_lost_deletion)
{
	unsigned char tombstone[REVISION_MARKED_BYTES];
	size_t len = revision_encode((struct revision){3, 0}, true, tombstone);
	struct env e = env_make();

	write_txn(&e, "a=1 b=1");
	write_txn(&e, "-a");
	compact(&e, 3);
	kvstore_lock(e.kv);
	backend_delete(e.b, BACKEND_KEY, tombstone, len);
	kvstore_unlock(e.kv);
	env_close(&e);
	env_open(&e);
	struct told *at = watch(&e, "a", 3), *behind = watch(&e, "a", 4);
	expect_told(&e, at, "[compacted 4]");
	told_free(at);
	write_txn(&e, "a=2");
	expect_told(&e, behind, "[4: a=2]");
	cancel(&e, behind);
	env_free(&e);
}

/* etcd's victims: who has no room gets everything later. */
TEST(watch_hub_stalled)
{
	struct env e = env_make();
	struct told *slow = watch(&e, "a..c", 0), *quick = watch(&e, "a..c", 0);

	settle(&e);
	write_txn(&e, "a=1");
	expect_told(&e, slow, "[2: a=1]");
	atomic_store(&slow->full, true);
	write_txn(&e, "a=2 b=2");
	write_txn(&e, "a=3");
	expect_told(&e, slow, "");
	EXPECT_EQ(1, atomic_load(&slow->refused)); /* it is not asked again */
	EXPECT_EQ(1, watch_hub_slow(e.hub));
	expect_told(&e, quick, "[2: a=1][3: a=2 b=2][4: a=3]");
	resume(&e, slow);
	expect_told(&e, slow, "[4: a=2 b=2 a=3]");
	write_txn(&e, "-a");
	expect_told(&e, slow, "[5: -a]");
	EXPECT_EQ(0, watch_hub_slow(e.hub));

	/* still no room when it catches up; cancelled in that state */
	atomic_store(&slow->full, true);
	write_txn(&e, "a=4");
	settle(&e);
	cancel(&e, slow);
	cancel(&e, quick);
	EXPECT_EQ(0, watch_hub_slow(e.hub));
	env_free(&e);
}

/* The second change that it misses is not in the same slice as the first. */
TEST(watch_hub_stalled_for_several_slices)
{
	struct env e = env_make();
	struct told *slow = watch(&e, "a..c", 0);

	settle(&e);
	atomic_store(&slow->full, true);
	write_txn(&e, "a=1");
	for (int i = 0; i < 999; i++)
		write_txn(&e, "x=1");
	write_txn(&e, "b=2");
	expect_told(&e, slow, "");
	resume(&e, slow);
	expect_told(&e, slow, "[1001: a=1][1002: b=2]");
	cancel(&e, slow);
	env_free(&e);
}

TEST(watch_hub_estimates_the_next_batch)
{
	struct env e = env_make();
	struct told *slow = watch_as(&e, "a..c", 0, WATCH_NO_DELETE, false);

	EXPECT_EQ(0, expected_events(&e, slow));
	atomic_store(&slow->full, true);
	write_txn(&e, "a=1 b=1");
	write_txn(&e, "-a b=2 x=1");
	EXPECT_EQ(3, expected_events(&e, slow));
	for (int i = 0; i < WATCH_SLICE_CHANGES; i++)
		write_txn(&e, "x=1");
	write_txn(&e, "b=3"); /* in the second slice */
	EXPECT_EQ(3, expected_events(&e, slow));
	settle(&e);
	EXPECT_EQ(1, atomic_load(&slow->refused)); /* it has stalled again without a batch */
	resume(&e, slow);
	expect_told(&e, slow, "[998: a=1 b=1 b=2][1004: b=3]");
	cancel(&e, slow);
	env_free(&e);
}

TEST(watch_hub_stalled_compacted)
{
	struct env e = env_make();
	struct told *before = watch(&e, "a", 0), *at = watch(&e, "b", 0),
		    *after = watch(&e, "c", 0);

	settle(&e);
	write_txn(&e, "a=1 b=1 c=1");
	settle(&e);
	atomic_store(&before->full, true);
	atomic_store(&at->full, true);
	atomic_store(&after->full, true);
	write_txn(&e, "-a");
	write_txn(&e, "-b");
	write_txn(&e, "-c");
	settle(&e);
	compact(&e, 4);
	resume(&e, before);
	resume(&e, at);
	resume(&e, after);
	expect_told(&e, before, "[2: a=1][compacted 4]");
	expect_told(&e, at, "[2: b=1][5: -b]");
	expect_told(&e, after, "[2: c=1][5: -c]");
	told_free(before);
	cancel(&e, at);
	cancel(&e, after);
	env_free(&e);
}

/* A transaction that is too much for the feed is fetched from the backend. */
TEST_TIMEOUT(watch_hub_feed_cut, 60)
{
	struct env e = env_make();
	struct told *one = watch(&e, "big1", 0), *two = watch(&e, "a", 0);
	char *value = xmalloc(6 << 20), *txn;

	settle(&e);
	write_txn(&e, "a=1");
	memset(value, 'x', 6 << 20);
	value[(6 << 20) - 1] = 0;
	txn = xasprintf("a=2 big1=%s big2=%s big3=%s", value, value, value);
	write_txn(&e, txn);
	settle(&e);
	pthread_mutex_lock(&one->lock);
	EXPECT(one->text.len > 6 << 20);
	strbuf_clear(&one->text);
	pthread_mutex_unlock(&one->lock);
	write_txn(&e, "-big1 a=3");
	expect_told(&e, one, "[4: -big1]");
	expect_told(&e, two, "[2: a=1][3: a=2][4: a=3]");
	EXPECT_EQ(0, atomic_load(&e.hub->feed.bytes));
	free(txn);
	free(value);
	cancel(&e, one);
	cancel(&e, two);
	env_free(&e);
}

/* Nothing is fed when nobody watches. */
TEST(watch_hub_idle)
{
	struct env e = env_make();

	for (int i = 0; i < 3; i++) {
		write_txn(&e, "a=1");
		EXPECT(!e.hub->feed.open && !atomic_load(&e.hub->feed.on));
		struct told *t = watch(&e, "a", 0);
		settle(&e);
		EXPECT(atomic_load(&e.hub->feed.on));
		cancel(&e, t);
	}
	env_free(&e);
}

TEST(watch_hub_stop_ends_watchers)
{
	struct env e = env_make();
	struct told *t = watch(&e, "a", 0);

	env_free(&e);
	EXPECT_EQ(1, atomic_load(&t->ended));
	told_free(t);
}

static void count_down(struct watch_hub *hub, struct watch_timer *timer)
{
	struct settle *s = container_of(timer, struct settle, poll);

	timer->due_ns += 1000000;
	if (--s->rev)
		return;
	watch_timer_remove(hub, timer);
	atomic_store(&s->done, true);
}

TEST(watch_hub_timer)
{
	struct env e = env_make();
	struct settle s = {.task.run = run_settle, .poll.fn = count_down, .rev = 5};
	uint64_t start = util_mono_ns();

	s.poll.due_ns = start + 1000000;
	watch_hub_run(e.hub, &s.task);
	while (!atomic_load(&s.done))
		usleep(100);
	EXPECT(util_mono_ns() - start >= 5000000);
	env_free(&e);
}

/* Many watchers of keys and of ranges; each is told its own. */
TEST_TIMEOUT(watch_hub_many, 60)
{
	enum { N = 2000 };
	struct env e = env_make();
	struct told **t = xcalloc(2 * N, sizeof *t);
	char text[64];

	for (int i = 0; i < N; i++) {
		snprintf(text, sizeof text, "k%04d", i);
		t[i] = watch(&e, text, 0);
		snprintf(text, sizeof text, "k%04d..k%04d", i, i + 2);
		t[N + i] = watch(&e, text, 0);
	}
	settle(&e);
	EXPECT(watch_ranges_check(&e.hub->group.ranges));
	for (int i = 0; i < N; i += 100) {
		snprintf(text, sizeof text, "k%04d=x", i);
		write_txn(&e, text);
	}
	settle(&e);
	for (int i = 0; i < N; i++) {
		EXPECT_EQ(i % 100 == 0, t[i]->text.len != 0);
		EXPECT_EQ(i % 100 == 0 || (i % 100 == 99 && i < N - 1), t[N + i]->text.len != 0);
	}
	EXPECT_EQ(2 * N, watch_hub_watchers(e.hub));
	for (int i = 0; i < 2 * N; i++)
		watch_hub_run(e.hub, &t[i]->end);
	settle(&e);
	for (int i = 0; i < 2 * N; i++)
		told_free(t[i]);
	free(t);
	EXPECT_EQ(0, e.hub->group.keys.n);
	EXPECT(!e.hub->group.ranges.root);
	env_free(&e);
}

/* --- another file ------------------------------------------------------------------- */

/* As when a member gets a snapshot: the same history, but more of it. Nobody who watches misses
 * anything, or is told anything twice; who has begun to read reads on. */
TEST(watch_hub_goes_on_in_another_file)
{
	struct env e = env_make(), other = env_make();
	struct kvstore_range_options opts = {0};
	struct kvstore_range_result res;
	struct kvstore_read before;
	char *error;

	struct told *all = watch(&e, "a..", 0);
	settle(&e);
	write_txn(&e, "a=1");
	expect_told(&e, all, "[2: a=1]");
	write_txn(&e, "b=2");
	expect_told(&e, all, "[3: b=2]");
	write_txn(&other, "a=1");
	write_txn(&other, "b=2");
	write_txn(&other, "a=3");
	write_txn(&other, "c=4 -b");
	env_close(&other);

	kvstore_read_lock(e.kv);
	kvstore_read_begin(e.kv, &before);
	EXPECT_EQ(MVCC_OK, kvstore_range(&before, "a", 1, "", 0, &opts, &res));
	kvstore_read_unlock(e.kv);
	kvstore_lock(e.kv);
	EXPECT(backend_replace(e.b, other.path, &error));
	EXPECT(kvstore_reload(e.kv, &error));
	kvstore_unlock(e.kv);
	EXPECT_EQ(1, res.n);
	EXPECT(memcmp(res.kvs[0].value, "1", 1) == 0);
	kvstore_range_free(&res);
	kvstore_read_end(&before);

	EXPECT_EQ(5, kvstore_rev(e.kv));
	expect_told(&e, all, "[5: a=3 c=4 -b]");
	write_txn(&e, "d=5");
	expect_told(&e, all, "[6: d=5]");
	/* the file is the database now */
	env_close(&e);
	env_open(&e);
	EXPECT_EQ(6, kvstore_rev(e.kv));
	env_free(&e);
	told_free(all);
	testdir_remove(other.root);
	free(other.path);
}

/* LMDB would make a new database of such a file. */
TEST(backend_replace_refuses_an_empty_or_missing_file)
{
	struct env e = env_make();
	char *path = xasprintf("%s/lost", e.root);

	testdir_write(path, "", 0);
	for (int i = 0; i < 2; i++) {
		char *error = NULL;
		kvstore_lock(e.kv);
		EXPECT(!backend_replace(e.b, path, &error));
		kvstore_unlock(e.kv);
		EXPECT_EQ(-1, access(path, F_OK));
		free(error);
	}
	free(path);
	env_free(&e);
}

/* What is no database changes nothing. */
TEST(backend_replace_refuses_what_is_none)
{
	struct env e = env_make();
	char *path = xasprintf("%s/none", e.root), *error = NULL;
	FILE *f = fopen(path, "w");

	fputs("this is no database, however long it may be", f);
	fclose(f);
	write_txn(&e, "a=1");
	kvstore_lock(e.kv);
	EXPECT(!backend_replace(e.b, path, &error));
	kvstore_unlock(e.kv);
	EXPECT(error && strstr(error, path));
	write_txn(&e, "b=2");
	env_close(&e);
	env_open(&e);
	EXPECT_EQ(3, kvstore_rev(e.kv));
	free(error);
	free(path);
	env_free(&e);
}
