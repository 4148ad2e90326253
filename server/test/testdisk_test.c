/* SPDX-License-Identifier: Apache-2.0 */
#include "server/test/testdisk.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"

static atomic_int hold;
static sem_t held, go;
static _Atomic ino_t broken; /* 0: none */

void testdisk_hold(int n)
{
	sem_init(&held, 0, 0);
	sem_init(&go, 0, 0);
	hold = n;
}

void testdisk_held(void)
{
	while (sem_wait(&held) != 0)
		;
}

void testdisk_go(void)
{
	sem_post(&go);
}

void testdisk_break(const char *path)
{
	struct stat st = {0};

	if (path && stat(path, &st) != 0)
		FAIL("no file %s", path);
	broken = st.st_ino;
}

static void (*_Atomic before_sync)(int fd);

void testdisk_before_syncs(void (*fn)(int fd))
{
	before_sync = fn;
}

static int sync_file(int fd, long call)
{
	void (*fn)(int fd) = before_sync;
	struct stat st;

	if (fn)
		fn(fd);
	if (testdisk_interrupted())
		return -1;
	bool fails = broken && fstat(fd, &st) == 0 && st.st_ino == broken;
	int rc = fails ? -1 : (int)syscall(call, fd);
	testdisk_synced(fd, rc == 0);
	if (fails)
		errno = EIO;
	return rc;
}

/* In place of libc's, for libraries, too. */
__attribute__((visibility("default"))) int fdatasync(int fd)
{
	if (hold > 0 && --hold == 0) {
		sem_post(&held);
		while (sem_wait(&go) != 0)
			;
	}
	return sync_file(fd, SYS_fdatasync);
}

/* The directories that were synced, and when each was changed last before. */
static struct {
	ino_t ino;
	struct timespec changed;
} dirs[64];
static size_t n_dirs;
static pthread_mutex_t dirs_lock = PTHREAD_MUTEX_INITIALIZER;

__attribute__((visibility("default"))) int fsync(int fd)
{
	struct stat st;

	if (fstat(fd, &st) == 0 && S_ISDIR(st.st_mode)) {
		pthread_mutex_lock(&dirs_lock);
		dirs[n_dirs % 64].ino = st.st_ino;
		dirs[n_dirs++ % 64].changed = st.st_mtim;
		pthread_mutex_unlock(&dirs_lock);
	}
	return sync_file(fd, SYS_fsync);
}

bool testdisk_has(const char *path)
{
	struct stat st;
	bool has = false;

	EXPECT_EQ(0, stat(path, &st));
	pthread_mutex_lock(&dirs_lock);
	for (size_t i = 0; i < n_dirs && i < 64; i++)
		has = has ||
		      (dirs[i].ino == st.st_ino && dirs[i].changed.tv_sec == st.st_mtim.tv_sec &&
			      dirs[i].changed.tv_nsec == st.st_mtim.tv_nsec);
	pthread_mutex_unlock(&dirs_lock);
	return has;
}

TEST(testdisk)
{
	char *dir = testdir_make(), *path = xasprintf("%s/file", dir);
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	EXPECT_EQ(0, fdatasync(fd));
	testdisk_break(path);
	EXPECT_EQ(-1, fdatasync(fd));
	EXPECT_EQ(EIO, errno);
	testdisk_break(NULL);
	EXPECT_EQ(0, fdatasync(fd));
	close(fd);
	free(path);
	testdir_remove(dir);
}
