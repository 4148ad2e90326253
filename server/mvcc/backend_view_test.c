/* SPDX-License-Identifier: Apache-2.0 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "server/test/testdb.h"

static void put_n(struct backend *b, int i, size_t value_len)
{
	char key[16];
	int len = snprintf(key, sizeof key, "%08d", i);

	memset(backend_reserve(b, BACKEND_KEY, key, (size_t)len, value_len), 'x', value_len);
}

/* --- views ------------------------------------------------------------------------ */

struct waiting {
	struct backend_view view;
	pthread_mutex_t lock;
	pthread_cond_t cond;
	bool ready;
	size_t pairs, slices;
};

static void on_ready(struct backend_view *v)
{
	struct waiting *w = (struct waiting *)(void *)v;

	pthread_mutex_lock(&w->lock);
	w->ready = true;
	pthread_cond_signal(&w->cond);
	pthread_mutex_unlock(&w->lock);
}

static void take(struct backend *b, struct waiting *w)
{
	*w = (struct waiting){.view.ready = on_ready};
	pthread_mutex_init(&w->lock, NULL);
	pthread_cond_init(&w->cond, NULL);
	backend_view_take(b, &w->view);
}

static void wait_ready(struct backend *b, struct waiting *w)
{
	while (backend_commit_due(b, util_mono_ns()) >= 0 && !backend_commit(b))
		;
	pthread_mutex_lock(&w->lock);
	while (!w->ready)
		pthread_cond_wait(&w->cond, &w->lock);
	pthread_mutex_unlock(&w->lock);
	EXPECT(w->view.ok);
}

static bool count(void *arg, struct backend_value key, struct backend_value value)
{
	struct waiting *w = arg;

	(void)key;
	(void)value;
	w->pairs++;
	return true;
}

static bool between(void *arg)
{
	((struct waiting *)arg)->slices++;
	return true;
}

static size_t pairs_of(struct waiting *w)
{
	w->pairs = w->slices = 0;
	EXPECT(backend_view_for_each(&w->view, BACKEND_KEY, count, between, w));
	return w->pairs;
}

TEST(backend_view_sees_its_moment)
{
	struct testdb e = testdb_make(0);
	struct waiting first, second, third;
	unsigned char last[BACKEND_MAX_KEY];

	take(e.b, &first); /* nothing to wait for */
	EXPECT(first.ready);
	for (int i = 0; i < 100; i++)
		put_n(e.b, i, 10);
	take(e.b, &second);
	EXPECT_EQ(0, backend_commit_due(e.b, util_mono_ns()));
	wait_ready(e.b, &second);
	for (int i = 0; i < 50; i++)
		put_n(e.b, 100 + i, 10);
	backend_commit(e.b);
	take(e.b, &third); /* what is being committed belongs to it */
	put_n(e.b, 200, 10);
	wait_ready(e.b, &third);
	EXPECT_EQ(0, pairs_of(&first));
	EXPECT_EQ(0, backend_view_last(&first.view, BACKEND_KEY, last));
	EXPECT_EQ(100, pairs_of(&second));
	EXPECT_EQ(8, backend_view_last(&second.view, BACKEND_KEY, last));
	EXPECT_MEM_EQ("00000099", last, 8);
	EXPECT(pairs_of(&third) >= 150);
	backend_view_release(&first.view);
	backend_view_release(&second.view);
	backend_view_release(&third.view);
	testdb_free(&e);
}

/* The same keys are written again and again, so the data does not grow. */
TEST(backend_view_is_evicted_before_it_fills_the_file)
{
	enum { ROOM = 1 << 20, VALUE = 50000 };
	struct testdb e = testdb_make(0);

	for (int stall = 0; stall < 20; stall++) { /* evicted views must not add up */
		struct waiting w;

		put_n(e.b, 0, VALUE);
		take(e.b, &w);
		wait_ready(e.b, &w);
		w.view.max_pinned_bytes = ROOM;
		w.view.max_file_bytes = backend_size_in_use(e.b) + ROOM;
		for (int i = 0; i < 2 * ROOM / VALUE; i++) {
			put_n(e.b, 0, VALUE);
			EXPECT(backend_sync(e.b));
			if (i == ROOM / VALUE / 4)
				EXPECT_EQ(1, pairs_of(&w));
		}
		EXPECT(!backend_view_for_each(&w.view, BACKEND_KEY, count, NULL, &w));
		EXPECT(w.view.lost && w.view.evicted);
		backend_view_release(&w.view);
	}
	EXPECT(backend_size(e.b) < ROOM * 3 / 2);
	testdb_free(&e);
}

static bool count_and_grow(void *arg)
{
	struct waiting *w = arg;
	struct backend *b = w->view.b;

	for (int i = 0; i < 20; i++)
		put_n(b, (int)(1000000 + 20 * w->slices + (size_t)i), 60000);
	EXPECT(backend_sync(b));
	w->slices++;
	return true;
}

/* The file outgrows its address space between the slices of a view's walk, and is opened
 * anew: that does not wait for the view, which is told. */
TEST(backend_view_while_the_file_grows)
{
	struct testdb e = testdb_make(4 << 20);
	unsigned char last[BACKEND_MAX_KEY];
	struct waiting w;

	for (int i = 0; i < 3000; i++)
		put_n(e.b, i, 1000);
	take(e.b, &w);
	wait_ready(e.b, &w);
	EXPECT(!backend_view_for_each(&w.view, BACKEND_KEY, count, count_and_grow, &w));
	EXPECT(w.view.lost && w.pairs < 3000);
	EXPECT_EQ(0, backend_view_last(&w.view, BACKEND_KEY, last));
	backend_view_release(&w.view);
	take(e.b, &w);
	EXPECT(w.ready && !w.view.lost);
	EXPECT(backend_view_for_each(&w.view, BACKEND_KEY, count, between, &w));
	EXPECT(w.pairs > 3000);
	backend_view_release(&w.view);
	testdb_free(&e);
}

/* --- defragmenting ----------------------------------------------------------------- */

static void delete_n(struct backend *b, int i)
{
	char key[16];

	backend_delete(b, BACKEND_KEY, key, (size_t)snprintf(key, sizeof key, "%08d", i));
}

static void defragment(struct backend *b)
{
	char *error = NULL;

	if (!backend_defragment(b, &error))
		FAIL("%s", error);
}

TEST(backend_defragment_shrinks)
{
	struct testdb e = testdb_make(0);
	struct waiting w;
	struct stat before, after;

	for (int i = 0; i < 20000; i++)
		put_n(e.b, i, 200);
	EXPECT(backend_sync(e.b));
	for (int i = 0; i < 20000; i++)
		if (i % 10)
			delete_n(e.b, i);
	EXPECT(backend_sync(e.b));
	EXPECT_EQ(0, stat(e.path, &before));
	uint64_t size = backend_size(e.b);
	defragment(e.b);
	EXPECT_EQ(0, stat(e.path, &after));
	EXPECT(after.st_size < before.st_size / 5);
	EXPECT(backend_size(e.b) < size / 5);
	take(e.b, &w);
	EXPECT_EQ(2000, pairs_of(&w));
	backend_view_release(&w.view);
	put_n(e.b, 30000, 10);
	EXPECT(backend_close(e.b));
	char *error;
	EXPECT(backend_open(e.path, 0, &e.b, &error));
	take(e.b, &w);
	EXPECT_EQ(2001, pairs_of(&w));
	backend_view_release(&w.view);
	testdb_free(&e);
}

/* Who has begun to read before goes on reading. */
TEST(backend_defragment_beside_readers)
{
	struct testdb e = testdb_make(0);
	struct backend_read r = {.b = e.b};
	struct backend_value v;
	struct waiting w;

	for (int i = 0; i < 5000; i++)
		put_n(e.b, i, 200);
	EXPECT(backend_sync(e.b));
	EXPECT(backend_read_get(&r, BACKEND_KEY, "00000007", 8, &v));
	take(e.b, &w);
	put_n(e.b, 6000, 10); /* pending */
	defragment(e.b);
	defragment(e.b);
	EXPECT_EQ('x', *(const char *)v.data);
	EXPECT(backend_read_get(&r, BACKEND_KEY, "00000008", 8, &v));
	EXPECT_EQ(5000, pairs_of(&w));
	backend_read_end(&r);
	EXPECT(backend_read_get(&r, BACKEND_KEY, "00006000", 8, &v));
	backend_read_end(&r);
	EXPECT_EQ(5000, pairs_of(&w));
	backend_view_release(&w.view);
	take(e.b, &w);
	wait_ready(e.b, &w);
	EXPECT_EQ(5001, pairs_of(&w));
	backend_view_release(&w.view);
	testdb_free(&e);
}

static void *defragment_often(void *arg)
{
	for (int i = 0; i < 10; i++)
		defragment(arg);
	return NULL;
}

TEST(backend_defragment_beside_writers)
{
	struct testdb e = testdb_make(0);
	pthread_t threads[2];
	struct waiting w;
	int n = 0;

	for (int i = 0; i < 2; i++)
		pthread_create(&threads[i], NULL, defragment_often, e.b);
	for (int round = 0; round < 50; round++) {
		for (int i = 0; i < 100; i++)
			put_n(e.b, n++, 100);
		backend_commit(e.b);
		take(e.b, &w);
		wait_ready(e.b, &w);
		EXPECT_EQ(n, pairs_of(&w));
		EXPECT(backend_size_in_use(e.b) > 0);
		backend_view_release(&w.view);
	}
	for (int i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
	testdb_free(&e);
}

/* Where the new file cannot be made, all is as before. */
TEST(backend_defragment_fails)
{
	struct testdb e = testdb_make(0);
	char *path = xasprintf("%s.defrag/in-the-way", e.path), *error = NULL;
	struct waiting w;

	put_n(e.b, 1, 10);
	path[strlen(e.path) + 7] = 0;
	EXPECT_EQ(0, mkdir(path, 0700));
	EXPECT(!backend_defragment(e.b, &error));
	EXPECT(strstr(error, "cannot defragment"));
	free(error);
	take(e.b, &w);
	wait_ready(e.b, &w);
	EXPECT_EQ(1, pairs_of(&w));
	backend_view_release(&w.view);
	free(path);
	testdb_free(&e);
}
