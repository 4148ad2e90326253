/* SPDX-License-Identifier: Apache-2.0 */
/* The database with concurrent readers: on a disk that fails writes, loses unsynced data or is
 * full, and with too little address space. */
#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/base/util.h"
#include "server/mvcc/backend.h"
#include "server/test/testdir.h"
#include "server/test/testdisk.h"

enum { KEYS = 300, VALUE = 1500 };
#define PAGE ((off_t)backend_page_bytes())

static char *root, *path;
/* The owner's lock against readers. It prefers the writer. */
static pthread_rwlock_t lock = PTHREAD_RWLOCK_WRITER_NONRECURSIVE_INITIALIZER_NP;

static struct backend *open_it(size_t map_size)
{
	struct backend *b;
	char *error;

	if (!backend_open(path, map_size, &b, &error))
		FAIL("%s", error);
	return b;
}

static struct backend *setup(size_t map_size)
{
	root = testdir_make();
	path = xasprintf("%s/db", root);
	return open_it(map_size);
}

static void teardown(struct backend *b)
{
	EXPECT(backend_close(b));
	testdir_remove(root);
	free(path);
}

/* Makes mmap() of files fail from now on, by seccomp, as on some shared folders. */
static void map_no_files(void)
{
	struct sock_filter f[] = {
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
		BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mmap, 0, 3),
		BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args[3])),
		BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, MAP_SHARED, 0, 1),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EINVAL),
		BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
	};
	const struct sock_fprog all = {sizeof f / sizeof *f, f};

	EXPECT(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0);
	EXPECT(prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &all) == 0);
}

/* The length varies, so that each round uses different pages. */
static size_t length_of(int n)
{
	return 500 + (size_t)(n * 271) % 1000;
}

/* Sets all keys to the value n, and commits. */
static void put_all(struct backend *b, int n)
{
	char key[16], value[VALUE] = "";

	memcpy(value, &n, sizeof n);
	pthread_rwlock_wrlock(&lock);
	for (int i = 0; i < KEYS; i++)
		backend_put(
			b, BACKEND_META, key, (size_t)sprintf(key, "%d", i), value, length_of(n));
	EXPECT(backend_commit(b));
	pthread_rwlock_unlock(&lock);
}

/* Expects that all keys have the same value, and returns it. */
static int read_all(struct backend *b)
{
	struct backend_read r = {.b = b};
	struct backend_value v;
	int first = 0, n;
	char key[16];

	pthread_rwlock_rdlock(&lock);
	for (int i = 0; i < KEYS; i++) {
		size_t len = (size_t)sprintf(key, "%d", i);

		EXPECT(backend_read_get(&r, BACKEND_META, key, len, &v));
		memcpy(&n, v.data, sizeof n);
		EXPECT_EQ(length_of(n), v.len);
		first = i ? first : n;
		EXPECT_EQ(first, n);
	}
	pthread_rwlock_unlock(&lock);
	backend_read_end(&r);
	return first;
}

/* --- failed syncs ------------------------------------------------------------------------- */

/* Runs fn in a child process, which exits without closing the database. */
static void run_and_kill(void (*fn)(struct backend *b, int n), int n)
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		fn(open_it(0), n);
		_exit(0);
	}
	EXPECT_EQ(child, waitpid(child, &status, 0));
	EXPECT_EQ(0, status);
}

/* A sync fails, and the kernel marks the unwritten pages as clean. */
static void write_and_fail(struct backend *b, int n)
{
	testdisk_break(path);
	put_all(b, n);
	EXPECT(!backend_wait(b));
	testdisk_break(NULL);
}

static void write_some(struct backend *b, int n)
{
	for (int i = 1; i <= 10; i++) {
		write_and_fail(b, n + i);
		EXPECT(backend_retry(b));
	}
}

static void write_one(struct backend *b, int n)
{
	put_all(b, n);
	EXPECT(backend_wait(b));
	write_and_fail(b, 0);
}

/* LMDB reuses the pages of an older state once it assumes that the newer meta page is on disk. So
 * the meta pages must be rewritten after a failed sync, and at startup. */
TEST_SLOW(backend_after_failed_syncs, 0)
{
	struct backend *b = setup(0);

	put_all(b, 1);
	EXPECT(backend_close(b));
	testdisk_keep(path);
	for (int round = 1; round < 5; round++) {
		if (round % 2)
			run_and_kill(write_some, 10 * round);
		else
			for (int i = 1; i <= 10; i++)
				run_and_kill(write_one, 10 * round + i);
		testdisk_lose_power();
		b = open_it(0);
		EXPECT(read_all(b) >= 10 * round + 9); /* the last commit may be undone */
		EXPECT(backend_close(b));
	}
	teardown(open_it(0));
}

/* --- failed writes --------------------------------------------------------------------------- */

enum { READERS = 3 };

/* Readers that overlap, so that a read is always open. */
static struct {
	pthread_t threads[READERS];
	pthread_mutex_t lock;
	pthread_cond_t begun;
	int times;
	bool stop;
} readers = {.lock = PTHREAD_MUTEX_INITIALIZER, .begun = PTHREAD_COND_INITIALIZER};

/* Returns: false if it is time to stop. */
static bool wait_for_the_next(void)
{
	pthread_mutex_lock(&readers.lock);
	int mine = ++readers.times;
	pthread_cond_broadcast(&readers.begun);
	while (readers.times == mine && !readers.stop)
		pthread_cond_wait(&readers.begun, &readers.lock);
	bool stop = readers.stop;
	pthread_mutex_unlock(&readers.lock);
	return !stop;
}

static void *read_on(void *b)
{
	struct backend_read r = {.b = b};
	struct backend_value v;
	bool more = true;

	for (int last = 0; more;) {
		pthread_rwlock_rdlock(&lock);
		EXPECT(backend_read_get(&r, BACKEND_META, "0", 1, &v));
		pthread_rwlock_unlock(&lock);
		more = wait_for_the_next();
		int n = read_all(b); /* a nested read, as watchers make */
		EXPECT(n >= last);
		EXPECT(backend_size(b) > 0);
		last = n;
		backend_read_end(&r);
	}
	return NULL;
}

static void start_readers(struct backend *b)
{
	for (int i = 0; i < READERS; i++)
		pthread_create(&readers.threads[i], NULL, read_on, b);
}

static void stop_readers(void)
{
	pthread_mutex_lock(&readers.lock);
	readers.stop = true;
	pthread_cond_broadcast(&readers.begun);
	pthread_mutex_unlock(&readers.lock);
	for (int i = 0; i < READERS; i++)
		pthread_join(readers.threads[i], NULL);
}

/* After a failed write of a meta page, LMDB refuses to use the environment. */
TEST(backend_first_pages_refused)
{
	struct backend *b = setup(0);
	char reason[1024];

	put_all(b, 1);
	EXPECT(backend_sync(b));
	start_readers(b);
	for (int n = 2; n < 12; n++) {
		testdisk_refuse(path, 0, 2 * PAGE, EIO);
		put_all(b, n);
		EXPECT(!backend_wait(b));
		EXPECT(backend_failing(b, reason, sizeof reason) && !backend_full(b));
		EXPECT_EQ(n, read_all(b));
		testdisk_refuse(NULL, 0, 0, 0);
		EXPECT(backend_retry(b));
	}
	stop_readers();
	EXPECT(backend_close(b));
	b = open_it(0);
	EXPECT_EQ(11, read_all(b));
	teardown(b);
}

/* Where no new lock file can be made, the database can still be read. */
TEST(backend_refused_for_good)
{
	struct backend *b = setup(0);
	char *in_the_way = xasprintf("%s-lock.next/x", path),
	     *dir = xasprintf("%s-lock.next", path);

	put_all(b, 1);
	EXPECT(backend_sync(b));
	EXPECT(mkdir(dir, 0700) == 0 && mkdir(in_the_way, 0700) == 0);
	testdisk_refuse(path, 0, 2 * PAGE, ENOSPC);
	put_all(b, 2);
	EXPECT(!backend_wait(b));
	EXPECT(backend_failing(b, NULL, 0)); /* the error depends on the number of retries */
	testdisk_refuse(NULL, 0, 0, 0);
	EXPECT(!backend_retry(b));
	EXPECT_EQ(2, read_all(b));
	EXPECT(rmdir(in_the_way) == 0 && rmdir(dir) == 0);
	EXPECT(backend_retry(b));
	EXPECT(backend_close(b));
	b = open_it(0);
	EXPECT_EQ(2, read_all(b));
	free(in_the_way);
	free(dir);
	teardown(b);
}

/* LMDB reports a short write on a full disk as EIO, not as ENOSPC. */
TEST(backend_says_what_is_full)
{
	struct backend *b = setup(0);
	char reason[1024], *error;
	struct stat st;

	put_all(b, 1);
	EXPECT(backend_sync(b));
	EXPECT_EQ(0, stat(path, &st));
	for (int i = 0; i < 2; i++) {
		testdisk_refuse(path, st.st_size + PAGE, INT64_MAX, i ? EDQUOT : ENOSPC);
		for (int n = 2; !backend_failing(b, reason, sizeof reason); n++) {
			put_all(b, n);
			backend_wait(b);
		}
		EXPECT(backend_full(b));
		EXPECT(strstr(reason, path) && strstr(reason, "the file system at /"));
		EXPECT(strstr(reason, i ? "quota" : "bytes left"));
		if (i)
			EXPECT(backend_defragment(b, &error));
		testdisk_refuse(NULL, 0, 0, 0);
		EXPECT(backend_retry(b) && !backend_full(b));
		EXPECT_EQ(0, stat(path, &st));
	}
	teardown(b);
}

/* --- too little address space -------------------------------------------------------------- */

/* The file outgrows its map again and again, while a read is always open. */
TEST(backend_grows_beside_readers)
{
	enum { VALUE = 1 << 20 };
	struct backend *b = setup(1 << 20);
	char *value = xcalloc(VALUE, 1);
	char key[16];

	put_all(b, 1);
	start_readers(b);
	for (int n = 2; n < 40; n++) {
		pthread_rwlock_wrlock(&lock);
		backend_put(b, BACKEND_KEY, key, (size_t)sprintf(key, "%d", n), value, VALUE);
		pthread_rwlock_unlock(&lock);
		EXPECT(backend_wait(b));
		put_all(b, n);
	}
	EXPECT(backend_sync(b));
	stop_readers();
	EXPECT(backend_size(b) > 37 << 20);
	EXPECT_EQ(39, read_all(b));
	teardown(b);
	free(value);
}

/* --- signals ---------------------------------------------------------------------------------- */

TEST(backend_among_signals)
{
	testdisk_interrupt(true);
	struct backend *b = setup(0);
	char *error;

	for (int n = 1; n < 4; n++) {
		put_all(b, n);
		EXPECT(backend_sync(b));
		EXPECT(backend_defragment(b, &error));
		EXPECT(backend_close(b));
		b = open_it(0);
		EXPECT_EQ(n, read_all(b));
	}
	teardown(b);
	testdisk_interrupt(false);
}

TEST(backend_says_that_files_cannot_be_mapped)
{
	struct backend *b;
	char *error;

	root = testdir_make();
	path = xasprintf("%s/db", root);
	map_no_files();
	EXPECT(!backend_open(path, 0, &b, &error));
	if (!strstr(error, "Invalid argument: the file system of ") ||
		!strstr(error, " cannot map files into memory"))
		FAIL("%s", error);
	free(error);
	testdir_remove(root);
	free(path);
}
