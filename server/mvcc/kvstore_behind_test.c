/* SPDX-License-Identifier: Apache-2.0 */
/* A store whose database is far behind, as after a burst of large values. */
#include <pthread.h>
#include <semaphore.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/util.h"
#include "server/mvcc/kvstore.h"
#include "server/test/testdb.h"

enum { VALUE = 3 << 19, MANY = 45 /* more than may be pending */ };

static void put_large(struct kvstore *s, int n)
{
	char *value = xcalloc(VALUE, 1);
	struct kvstore_write tw;

	kvstore_lock(s);
	for (int i = 0; i < n; i++) {
		kvstore_write_begin(s, &tw);
		kvstore_put(&tw, "k", 1, value, VALUE, 0);
		kvstore_write_end(&tw);
	}
	kvstore_unlock(s);
	free(value);
}

struct reader {
	struct kvstore *s;
	sem_t reads, go_on;
};

static void range(struct kvstore_read *tr)
{
	struct kvstore_range_options opts = {0};
	struct kvstore_range_result res;

	EXPECT_EQ(MVCC_OK, kvstore_range(tr, "k", 1, NULL, 0, &opts, &res));
	kvstore_range_free(&res);
}

/* As the watch hub does: it reads, lets others write, and reads on. */
static void *read_twice(void *arg)
{
	struct reader *r = arg;
	struct kvstore_read tr;

	kvstore_read_lock(r->s);
	kvstore_read_begin(r->s, &tr);
	range(&tr);
	kvstore_read_unlock(r->s);
	sem_post(&r->reads);
	sem_wait(&r->go_on);
	kvstore_read_lock(r->s);
	range(&tr);
	kvstore_read_unlock(r->s);
	kvstore_read_end(&tr);
	return NULL;
}

/* The file can grow only when nobody looks at it: who writes must not wait for that while
 * he holds the lock that the reader wants. */
TEST_SLOW(kvstore_behind_and_the_file_grows, 0)
{
	struct testdb db = testdb_make(1 << 20);
	struct backend *b = db.b;
	char *error;
	struct reader r;
	pthread_t thread;

	if (!kvstore_open(b, &r.s, &error))
		FAIL("%s", error);
	backend_set_batch(b, 0, 1); /* each is due at once */
	sem_init(&r.reads, 0, 0);
	sem_init(&r.go_on, 0, 0);
	put_large(r.s, 1);
	pthread_create(&thread, NULL, read_twice, &r);
	sem_wait(&r.reads);
	kvstore_tick(r.s, util_mono_ns());
	put_large(r.s, MANY);
	kvstore_lock(r.s);
	sem_post(&r.go_on);
	kvstore_tick(r.s, util_mono_ns());
	kvstore_unlock(r.s);
	EXPECT(backend_make_room(b));
	kvstore_tick(r.s, util_mono_ns());
	EXPECT_EQ(0, backend_pending(b));
	pthread_join(thread, NULL);
	kvstore_close(r.s);
	testdb_free(&db);
}
