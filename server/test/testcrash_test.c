/* SPDX-License-Identifier: Apache-2.0 */
#include "server/test/testcrash.h"

#include <dirent.h>
#include <endian.h>
#include <fnmatch.h>
#include <pthread.h>
#include <sys/stat.h>

#include "raft/test/runner.h"
#include "server/base/dirs.h"
#include "server/test/testdir.h"
#include "server/test/testdisk.h"

enum { HEAD_BYTES = 8 };

static pthread_mutex_t lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;

static struct {
	const char *dir, *scratch;
	const struct testcrash_log *log;
	void (*before_sync)(void);
	unsigned images;
} recording;

/* --- files ---------------------------------------------------------------------------- */

/* Returns: the path of the copy that has a file's synced contents. It follows a renamed file. */
static char *synced_path(const char *path)
{
	struct stat st = {0};

	stat(path, &st);
	return xasprintf("%s/inode-%llu", recording.scratch, (unsigned long long)st.st_ino);
}

static void note_synced(const char *path, const char *unused)
{
	char *synced = synced_path(path);

	(void)unused;
	testdir_copy_file(path, synced);
	free(synced);
}

static void copy_synced(const char *from, const char *to)
{
	char *synced = synced_path(from);

	testdir_copy_file(synced, to);
	free(synced);
}

/* --- the log -------------------------------------------------------------------------- */

size_t testcrash_wal_record_size(const uint8_t *head)
{
	uint64_t field;

	memcpy(&field, head, sizeof field);
	field = le64toh(field);
	size_t len = field << 8 >> 8;
	size_t padding = field >> 56 & 7;
	return field ? HEAD_BYTES + len + padding : 0;
}

static char *last_log_file(const char *dir, const struct testcrash_log *log)
{
	char *folder = xasprintf("%s/%s", dir, log->folder), *last = NULL;
	struct dirent **names;
	int n = scandir(folder, &names, NULL, alphasort);

	for (int i = 0; i < n; i++) {
		if (fnmatch(log->files, names[i]->d_name, 0) == 0) {
			free(last);
			last = xasprintf("%s/%s", folder, names[i]->d_name);
		}
		free(names[i]);
	}
	EXPECT(last);
	free(names);
	free(folder);
	return last;
}

/* Returns: the end of up to n records from the offset `at` on. */
static size_t skip_records(const char *path, const struct testcrash_log *log, size_t at, size_t n)
{
	size_t len;
	char *data = testdir_read(path, &len);

	for (; n > 0 && at + HEAD_BYTES <= len; n--) {
		size_t size = log->record_size((const uint8_t *)data + at);
		if (!size || size > len - at)
			break;
		at += size;
	}
	free(data);
	return at;
}

/* Shortens the file `synced` to the bytes that have not been overwritten in the file `written`. */
static void keep_common_prefix(const char *synced, const char *written)
{
	size_t old_len, new_len, same = 0;
	char *old = testdir_read(synced, &old_len), *new = testdir_read(written, &new_len);

	while (same < old_len && same < new_len && old[same] == new[same])
		same++;
	EXPECT_EQ(0, truncate(synced, (off_t)same));
	free(old);
	free(new);
}

/* --- recording ------------------------------------------------------------------------ */

static bool is_same_file(const char *a, const char *b)
{
	struct stat x, y;

	return stat(a, &x) == 0 && stat(b, &y) == 0 && x.st_ino == y.st_ino;
}

static bool is_in_log_folder(const char *link)
{
	char *folder = xasprintf("%s/%s", recording.dir, recording.log->folder);
	char *path = realpath(link, NULL);
	char *parent = path ? dirs_parent(path) : NULL;
	bool is_in = path && (is_same_file(path, folder) || is_same_file(parent, folder));

	free(parent);
	free(path);
	free(folder);
	return is_in;
}

static void record_sync(int fd)
{
	char *link = xasprintf("/proc/self/fd/%d", fd);
	struct stat st;

	if (is_in_log_folder(link))
		recording.before_sync();
	testcrash_lock();
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode))
		note_synced(link, NULL);
	testcrash_unlock();
	free(link);
}

void testcrash_begin(const char *dir, const char *scratch, const struct testcrash_log *log,
	void (*before_sync)(void))
{
	char *folders = xasprintf("%s/folders", scratch);

	recording.dir = dir;
	recording.scratch = scratch;
	recording.log = log;
	recording.before_sync = before_sync;
	testdir_copy(dir, folders, note_synced);
	testdisk_before_syncs(record_sync);
	free(folders);
}

void testcrash_end(void)
{
	testdisk_before_syncs(NULL);
}

void testcrash_lock(void)
{
	pthread_mutex_lock(&lock);
}

void testcrash_unlock(void)
{
	pthread_mutex_unlock(&lock);
}

/* --- images --------------------------------------------------------------------------- */

struct testcrash_image testcrash_take(void)
{
	struct testcrash_image image;

	testcrash_lock();
	image.dir = xasprintf("%s/image-%u", recording.scratch, recording.images++);
	testdir_copy(recording.dir, image.dir, copy_synced);

	char *written = last_log_file(recording.dir, recording.log);
	char *copy = last_log_file(image.dir, recording.log);
	keep_common_prefix(copy, written);
	image.synced = skip_records(copy, recording.log, 0, SIZE_MAX);
	testdir_copy_file(written, copy);
	image.written = skip_records(copy, recording.log, image.synced, SIZE_MAX);
	testcrash_unlock();
	free(copy);
	free(written);
	return image;
}

bool testcrash_restore(const struct testcrash_image *image, const struct testcrash_log *log,
	size_t cut, const char *dir)
{
	char *path = last_log_file(image->dir, log);
	bool exists = cut == 0 || skip_records(path, log, image->synced, cut - 1) < image->written;
	size_t end = skip_records(path, log, image->synced, cut);
	size_t next_end = skip_records(path, log, end, 1);
	struct stat st;

	free(path);
	if (!exists)
		return false;
	dirs_remove(dir);
	testdir_copy(image->dir, dir, testdir_copy_file);
	path = last_log_file(dir, log);
	EXPECT_EQ(0, stat(path, &st));
	EXPECT_EQ(0, truncate(path, (off_t)(end + next_end) / 2));
	if (log->is_preallocated)
		EXPECT_EQ(0, truncate(path, st.st_size));
	free(path);
	return true;
}
