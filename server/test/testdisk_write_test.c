/* SPDX-License-Identifier: Apache-2.0 */
/* testdisk's write path: injects write errors, and simulates the disk below the page cache. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"
#include "server/test/testdisk.h"

enum { PAGE = 4096, PAGES = 1 << 16, FILES = 4 };

static ino_t inode_of(int fd)
{
	struct stat st = {0};

	fstat(fd, &st);
	return st.st_ino;
}

/* --- write errors ---------------------------------------------------------------------- */

static struct {
	_Atomic ino_t ino; /* 0: nothing */
	_Atomic off_t from, to;
	atomic_int err;
} refused;

static atomic_bool interrupting;
static _Thread_local uint32_t rng = 1;

void testdisk_refuse(const char *path, off_t from, off_t to, int err)
{
	struct stat st = {0};

	if (path && stat(path, &st) != 0)
		FAIL("no file %s", path);
	refused.from = from;
	refused.to = to;
	refused.err = err;
	refused.ino = st.st_ino;
}

void testdisk_interrupt(bool on)
{
	interrupting = on;
}

bool testdisk_interrupted(void)
{
	if (!interrupting)
		return false;
	rng = rng * 1103515245 + 12345;
	errno = EINTR;
	return rng >> 30 & 1;
}

/* Shortens *len to the bytes that the disk accepts. Returns: false, with errno, if it accepts
 * none. */
static bool taken(int fd, off_t off, size_t *len)
{
	if (testdisk_interrupted())
		return false;
	if (!refused.ino || off >= refused.to || off + (off_t)*len <= refused.from ||
		inode_of(fd) != refused.ino)
		return true;
	errno = refused.err;
	if (off >= refused.from)
		return false;
	*len = (size_t)(refused.from - off);
	return true;
}

/* --- the simulated disk ----------------------------------------------------------------- */

/* Shared with the processes that are forked from this one. */
static struct kept {
	ino_t ino;
	char path[PATH_MAX], disk[PATH_MAX];
	unsigned char dirty[PAGES], had[PAGES], stale[PAGES]; /* had: the disk has a block for it */
} *kept;

static struct kept *kept_of(int fd)
{
	ino_t ino = kept ? inode_of(fd) : 0;

	for (struct kept *k = kept; ino && k < kept + FILES; k++)
		if (k->ino == ino)
			return k;
	return NULL;
}

static void copy_page(int from, int to, off_t off)
{
	char page[PAGE];
	ssize_t n = (ssize_t)syscall(SYS_pread64, from, page, PAGE, off);

	if (n > 0)
		EXPECT_EQ(n, syscall(SYS_pwrite64, to, page, n, off));
}

static void copy_file(const char *from, const char *to)
{
	int in = open(from, O_RDONLY | O_CLOEXEC);
	int out = open(to, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	struct stat st;

	EXPECT(in >= 0 && out >= 0 && fstat(in, &st) == 0 && st.st_size <= (off_t)PAGE * PAGES);
	EXPECT(syscall(SYS_ftruncate, out, 0L) == 0 &&
		syscall(SYS_ftruncate, out, st.st_size) == 0);
	for (off_t off = 0; (off = lseek(in, off, SEEK_DATA)) >= 0; off += PAGE)
		copy_page(in, out, off - off % PAGE);
	close(in);
	close(out);
}

void testdisk_keep(const char *path)
{
	struct kept *k;
	struct stat st;

	if (!kept)
		kept = mmap(NULL, FILES * sizeof(*kept), PROT_READ | PROT_WRITE,
			MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	EXPECT(kept != MAP_FAILED && stat(path, &st) == 0);
	for (k = kept; k->ino; k++)
		EXPECT(k < kept + FILES - 1);
	snprintf(k->path, sizeof k->path, "%s", path);
	snprintf(k->disk, sizeof k->disk, "%s.disk", path);
	copy_file(path, k->disk);
	int fd = open(k->disk, O_RDONLY | O_CLOEXEC);
	for (off_t off = 0; (off = lseek(fd, off, SEEK_DATA)) >= 0; off += PAGE)
		k->had[off / PAGE] = 1;
	close(fd);
	k->ino = st.st_ino;
}

void testdisk_lose_power(void)
{
	for (struct kept *k = kept; k < kept + FILES && k->ino; k++) {
		copy_file(k->disk, k->path);
		memset(k->dirty, 0, sizeof k->dirty);
		memset(k->stale, 0, sizeof k->stale);
	}
}

/* Clears the stale mark that a failed write has left on these pages. */
static void renewed(int fd, off_t from, off_t to)
{
	struct kept *k = kept_of(fd);

	for (off_t page = (from + PAGE - 1) / PAGE; k && page < PAGES && page * PAGE < to; page++)
		k->stale[page] = 0;
}

static void written(int fd, off_t off, ssize_t len)
{
	struct kept *k = len > 0 ? kept_of(fd) : NULL;

	for (off_t page = off / PAGE; k && page <= (off + len - 1) / PAGE; page++)
		k->dirty[page] = 1;
}

void testdisk_synced(int fd, bool ok)
{
	struct kept *k = kept_of(fd);
	int err = errno, disk = k && ok ? open(k->disk, O_RDWR | O_CLOEXEC) : -1;

	for (off_t page = 0; k && page < PAGES; page++) {
		if (k->dirty[page] && ok && !k->stale[page]) {
			copy_page(fd, disk, page * PAGE);
			k->had[page] = 1;
		}
		if (k->dirty[page] && !ok && !k->had[page])
			k->stale[page] = 1;
		k->dirty[page] = 0;
	}
	if (disk >= 0)
		close(disk);
	errno = err;
}

/* --- interposed libc functions ------------------------------------------------------------- */

__attribute__((visibility("default"))) ssize_t pwrite(
	int fd, const void *data, size_t len, off_t off)
{
	if (!taken(fd, off, &len))
		return -1;
	ssize_t n = (ssize_t)syscall(SYS_pwrite64, fd, data, len, off);
	written(fd, off, n);
	return n;
}

__attribute__((visibility("default"))) ssize_t writev(int fd, const struct iovec *v, int n)
{
	off_t off = refused.ino || kept ? lseek(fd, 0, SEEK_CUR) : -1;
	size_t len = 0, all;

	for (int i = 0; i < n; i++)
		len += v[i].iov_len;
	all = len;
	if (off >= 0 && !taken(fd, off, &len))
		return -1;
	if (len < all) /* LMDB treats a short write as an error */
		return (ssize_t)len;
	ssize_t done = (ssize_t)syscall(SYS_writev, fd, v, n);
	if (off >= 0)
		written(fd, off, done);
	return done;
}

__attribute__((visibility("default"))) int fallocate(int fd, int mode, off_t off, off_t len)
{
	size_t accepted = (size_t)len;

	if (!taken(fd, off, &accepted))
		return -1;
	if (mode & FALLOC_FL_ZERO_RANGE)
		renewed(fd, off, off + len);
	if (accepted == (size_t)len)
		return (int)syscall(SYS_fallocate, fd, mode, off, len);
	errno = refused.err;
	return -1;
}

__attribute__((visibility("default"))) int ftruncate(int fd, off_t len)
{
	if (testdisk_interrupted())
		return -1;
	renewed(fd, len, INT64_MAX);
	return (int)syscall(SYS_ftruncate, fd, len);
}

__attribute__((visibility("default"))) int posix_fadvise(int fd, off_t off, off_t len, int advice)
{
	if (advice == POSIX_FADV_DONTNEED)
		renewed(fd, off, len ? off + len : INT64_MAX);
	return syscall(SYS_fadvise64, fd, off, len, advice) == 0 ? 0 : errno;
}

/* Reports the next stale page as an unwritten extent, as ext4 does. */
static int next_extent(const struct kept *k, struct fiemap *map)
{
	off_t page = (off_t)(map->fm_start / PAGE);

	while (page < PAGES && !k->stale[page])
		page++;
	map->fm_mapped_extents = page < PAGES;
	map->fm_extents[0] = (struct fiemap_extent){.fe_logical = (uint64_t)page * PAGE,
		.fe_length = PAGE,
		.fe_flags = FIEMAP_EXTENT_UNWRITTEN};
	return 0;
}

__attribute__((visibility("default"))) int ioctl(int fd, unsigned long request, ...)
{
	va_list ap;

	va_start(ap, request);
	void *arg = va_arg(ap, void *);
	va_end(ap);
	const struct kept *k = request == FS_IOC_FIEMAP ? kept_of(fd) : NULL;
	return k ? next_extent(k, arg) : (int)syscall(SYS_ioctl, fd, request, arg);
}

__attribute__((visibility("default"))) int flock(int fd, int operation)
{
	return testdisk_interrupted() ? -1 : (int)syscall(SYS_flock, fd, operation);
}

/* --- tests ------------------------------------------------------------------------------- */

TEST(testdisk_writes)
{
	char *dir = testdir_make(), *path = xasprintf("%s/file", dir), byte[2] = "";
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	testdisk_refuse(path, 4, 6, ENOSPC);
	EXPECT_EQ(4, pwrite(fd, "abcdef", 6, 0));
	EXPECT_EQ(-1, pwrite(fd, "ef", 2, 4));
	EXPECT_EQ(ENOSPC, errno);
	EXPECT_EQ(-1, fallocate(fd, 0, 0, 100));
	EXPECT_EQ(1, pwrite(fd, "g", 1, 6));
	testdisk_refuse(NULL, 0, 0, 0);
	EXPECT_EQ(2, pwrite(fd, "ef", 2, 4));

	testdisk_keep(path);
	EXPECT_EQ(1, pwrite(fd, "A", 1, 0));
	testdisk_break(path);
	EXPECT_EQ(-1, fdatasync(fd));
	testdisk_break(NULL);
	EXPECT_EQ(1, pwrite(fd, "X", 1, 3 * PAGE));
	EXPECT_EQ(0, fdatasync(fd)); /* the first page counts as clean */
	EXPECT_EQ(1, pwrite(fd, "Y", 1, 3 * PAGE));
	testdisk_lose_power();
	EXPECT_EQ(1, pread(fd, byte, 1, 0));
	EXPECT_STR_EQ("a", byte);
	EXPECT_EQ(1, pread(fd, byte, 1, 3 * PAGE));
	EXPECT_STR_EQ("X", byte);

	for (int i = 0; i < 3; i++) { /* a page that is new when its first sync fails */
		EXPECT_EQ(1, pwrite(fd, "Z", 1, 5 * PAGE));
		testdisk_break(i ? NULL : path);
		EXPECT_EQ(i ? 0 : -1, fdatasync(fd));
		if (i == 1)
			EXPECT_EQ(0, ftruncate(fd, 5 * PAGE));
	}
	testdisk_lose_power();
	EXPECT_EQ(1, pread(fd, byte, 1, 5 * PAGE));
	EXPECT_STR_EQ("Z", byte);

	testdisk_interrupt(true);
	while (ftruncate(fd, 0) == 0)
		;
	EXPECT_EQ(EINTR, errno);
	while (ftruncate(fd, 0) != 0)
		;
	testdisk_interrupt(false);
	close(fd);
	free(path);
	testdir_remove(dir);
}
