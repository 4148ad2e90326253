/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/disk.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/fiemap.h>
#include <linux/fs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/util.h"

enum { SMALL_RESERVATION = 1 << 20, EXTENTS = 256, PROBE_BYTES = 4096 };

bool disk_full(int err)
{
	return err == ENOSPC || err == EDQUOT || err == EFBIG;
}

/* Finds the mount point of path: its highest ancestor on the same device.
 * Returns: false if neither path nor its directory exists. */
static bool find_mount(const char *path, char mount[PATH_MAX])
{
	char *dir = dirs_parent(path);
	bool found = realpath(path, mount) || realpath(dir, mount);
	struct stat here, above;

	free(dir);
	if (!found || stat(mount, &here) != 0)
		return false;
	while (strcmp(mount, "/") != 0) {
		dir = dirs_parent(mount);
		found = stat(dir, &above) == 0 && above.st_dev == here.st_dev;
		if (found)
			strcpy(mount, dir); /* shorter than it was */
		free(dir);
		if (!found)
			break;
	}
	return true;
}

static void explain_space(const char *path, char *text, size_t size)
{
	char mount[PATH_MAX];
	struct statvfs st;

	if (!find_mount(path, mount) || TEMP_FAILURE_RETRY(statvfs(mount, &st)) != 0)
		return;
	if (st.f_files && !st.f_favail)
		snprintf(text, size, ": the file system at %s has no inode left", mount);
	else
		snprintf(text, size, ": the file system at %s has %llu of %llu bytes left", mount,
			(unsigned long long)st.f_bavail * st.f_frsize,
			(unsigned long long)st.f_blocks * st.f_frsize);
}

static void explain_quota(const char *path, char *text, size_t size)
{
	char mount[PATH_MAX];

	if (find_mount(path, mount))
		snprintf(text, size, ": the quota of user %u on the file system at %s is used up",
			(unsigned)geteuid(), mount);
}

static void explain_limit(char *text, size_t size)
{
	struct rlimit most;

	if (getrlimit(RLIMIT_FSIZE, &most) == 0 && most.rlim_cur != RLIM_INFINITY)
		snprintf(text, size, ": files are limited to %llu bytes (ulimit -f)",
			(unsigned long long)most.rlim_cur);
}

/* Tests whether files in dir allow a shared, writable mmap(), which LMDB needs. Network file
 * systems and the shared folders of virtual machines often don't. */
static bool can_map(const char *dir)
{
	char *file = xasprintf("%s/map-XXXXXX", dir);
	int fd = mkstemp(file);
	bool can = true; /* also if the test can't be made */

	if (fd >= 0 && ftruncate(fd, PROBE_BYTES) == 0) {
		void *p = mmap(NULL, PROBE_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
		can = p != MAP_FAILED;
		if (can)
			munmap(p, PROBE_BYTES);
	}
	if (fd >= 0) {
		unlink(file);
		close(fd);
	}
	free(file);
	return can;
}

static void explain_mapping(const char *path, char *text, size_t size)
{
	char *dir = dirs_parent(path);

	if (!can_map(dir))
		snprintf(text, size,
			": the file system of %s cannot map files into memory, which the database "
			"needs: use a local disk, not a shared folder",
			dir);
	free(dir);
}

const char *disk_error(const char *path, int err, char text[DISK_ERROR_SIZE])
{
	size_t len = (size_t)snprintf(text, DISK_ERROR_SIZE, "%s", strerror(err));

	if (err == ENOSPC)
		explain_space(path, text + len, DISK_ERROR_SIZE - len);
	else if (err == EDQUOT)
		explain_quota(path, text + len, DISK_ERROR_SIZE - len);
	else if (err == EFBIG)
		explain_limit(text + len, DISK_ERROR_SIZE - len);
	else if (err == EINVAL || err == ENODEV)
		explain_mapping(path, text + len, DISK_ERROR_SIZE - len);
	return text;
}

const char *disk_read(const char *path, size_t max, struct strbuf *text)
{
	char part[4096];
	ssize_t n = 1;

	strbuf_puts(text, "");
	int fd = TEMP_FAILURE_RETRY(open(path, O_RDONLY | O_CLOEXEC));
	if (fd < 0)
		return "open";
	for (size_t left = max + 1; left && n > 0; left -= (size_t)n) {
		n = TEMP_FAILURE_RETRY(read(fd, part, left < sizeof part ? left : sizeof part));
		strbuf_append(text, part, n > 0 ? (size_t)n : 0);
	}
	close(fd); /* a successful close() keeps errno */
	return n < 0 ? "read" : NULL;
}

int disk_allocate(int fd, off_t from, off_t end)
{
	off_t piece = end - from;

	while (from < end) {
		if (piece > end - from)
			piece = end - from;
		if (fallocate(fd, 0, from, piece) == 0)
			from += piece;
		else if (errno != EINTR)
			return errno;
		else if (piece > SMALL_RESERVATION) /* an interrupted fallocate() may roll back */
			piece /= 2;
	}
	return 0;
}

/* Reallocates an extent that is marked as unwritten, by FALLOC_FL_ZERO_RANGE. */
static int renew(int fd, const struct fiemap_extent *e)
{
	const int how = FALLOC_FL_ZERO_RANGE | FALLOC_FL_KEEP_SIZE;

	if (!(e->fe_flags & FIEMAP_EXTENT_UNWRITTEN))
		return 0;
	if (TEMP_FAILURE_RETRY(fallocate(fd, how, (off_t)e->fe_logical, (off_t)e->fe_length)) == 0)
		return 0;
	return errno == EOPNOTSUPP ? 0 : errno;
}

int disk_forget_failures(int fd)
{
	struct fiemap *map = xcalloc(1, sizeof(*map) + EXTENTS * sizeof(map->fm_extents[0]));
	bool last = false;
	int rc = 0;

	while (!rc && !last) {
		map->fm_length = FIEMAP_MAX_OFFSET - map->fm_start;
		map->fm_extent_count = EXTENTS;
		/* Without FIEMAP, we assume that the file system has no unwritten extents. */
		if (TEMP_FAILURE_RETRY(ioctl(fd, FS_IOC_FIEMAP, map)) != 0 ||
			map->fm_mapped_extents == 0)
			break;
		for (unsigned i = 0; !rc && i < map->fm_mapped_extents; i++) {
			const struct fiemap_extent *e = &map->fm_extents[i];

			rc = renew(fd, e);
			map->fm_start = e->fe_logical + e->fe_length;
			last = e->fe_flags & FIEMAP_EXTENT_LAST;
		}
	}
	free(map);
	return rc;
}
