/* SPDX-License-Identifier: Apache-2.0 */
/* The disks of the hosts. Files are real, since LMDB maps them: they are the page cache. A sync only
 * takes simulated time. Before each change, a journal records how to undo it, and power_cut.py
 * later undoes changes that no sync has covered. The journal also has the new data, and short
 * messages to other hosts. So a test can tell what was durable when a message was sent.
 *
 * All regular files of a process are on its disk, except its standard output and error. */
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <libgen.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

enum { SYNC_MIN_NS = 200000, SYNC_MAX_NS = 2000000, BLOCK_BYTES = 4096, BLOCKS = 1 << 22 };
enum { HUNG_POLL_NS = 100000000 };
enum { SHORT_MESSAGE_BYTES = 1024 };

/* power_cut.py describes the kinds. */
enum kind {
	WRITE,
	CUT_OFF,
	RESIZE,
	SYNC,
	FAILED_SYNC,
	CREATE,
	MOVE,
	REMOVE_DIRECTORY,
	DATA,
	SEND,
	START,
	NOTE
};

struct record {
	uint64_t kind, inode, offset, len, size, payload_len, now_ns;
};

static const char *journal_folder; /* NULL: no power cut will come, so nothing is recorded */
static int journal;

static int fail(int error)
{
	errno = error;
	return -1;
}

static bool is_member(void)
{
	return self && self->host != DRIVER;
}

static bool is_on_disk(int fd, struct stat *st)
{
	return is_member() && fd > STDERR_FILENO && fstat(fd, st) == 0 && S_ISREG(st->st_mode);
}

static bool refuses_all_changes(void)
{
	return is_member() && own_faults()->disk_full && own_faults()->copy_on_write;
}

/* --- aimed power cuts ------------------------------------------------------------------------- */

static bool awaits_match(void)
{
	return is_member() && own_faults()->aim_pattern[0];
}

/* Each sync, rename and unlink calls this at its start and at its end. */
static void pass_step(void)
{
	if (!is_member() || awaits_match() || !own_faults()->aim_steps)
		return;
	own_faults()->aim_steps--;
	if (own_faults()->aim_steps)
		return;
	own_faults()->powered_off = !own_faults()->aim_fails;
	REAL(kill)(getpid(), SIGKILL);
}

/* Removes the first pattern of the aim if it matches. */
static bool match_next_pattern(const char *text)
{
	char *patterns = own_faults()->aim_pattern;
	char first[sizeof own_faults()->aim_pattern] = "";
	size_t len = strcspn(patterns, ";");

	memcpy(first, patterns, len);
	if (fnmatch(first, text, 0) != 0)
		return false;

	const char *rest = patterns[len] ? patterns + len + 1 : "";
	memmove(patterns, rest, strlen(rest) + 1);
	return true;
}

/* Returns: whether the operation matches the last pattern of the aim. */
static bool begin_operation(const char *verb, const char *path)
{
	bool matches = false;

	if (awaits_match()) {
		char text[2 * PATH_MAX];

		snprintf(text, sizeof text, "%s %s", verb, path);
		matches = match_next_pattern(text) && !awaits_match();
	}
	pass_step();
	return matches;
}

static bool begin_sync(int fd, const struct stat *st)
{
	char path[PATH_MAX] = "";

	if (awaits_match()) {
		char link[32];

		snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
		ssize_t len = readlink(link, path, sizeof path - 2);
		if (len > 0 && S_ISDIR(st->st_mode))
			path[len] = '/';
	}
	return begin_operation("sync", path);
}

/* --- the journal ------------------------------------------------------------------------------ */

static void append(struct record r, const void *payload)
{
	const struct iovec parts[] = {{&r, sizeof r}, {(void *)(uintptr_t)payload, r.payload_len}};

	if (!journal_folder)
		return;
	r.now_ns = sim->now_ns;
	if (REAL(writev)(journal, parts, 2) != (ssize_t)(sizeof r + r.payload_len))
		process_fatal("the journal of a disk cannot be written");
}

void disk_open_journal(const char *folder)
{
	char path[PATH_MAX];

	snprintf(path, sizeof path, "%s/journal", folder);
	journal = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	if (journal < 0)
		process_fatal("the journal of a disk cannot be opened");
	journal_folder = folder;
	append((struct record){.kind = START}, NULL);
}

static uint64_t journal_position(void)
{
	return journal_folder ? (uint64_t)lseek(journal, 0, SEEK_END) : 0;
}

void disk_note_sent(const void *data, size_t len)
{
	if (len <= SHORT_MESSAGE_BYTES)
		append((struct record){SEND, .payload_len = len}, data);
}

/* A program may add notes of its own to the journal. */
EXPORT void simulation_note(const void *data, size_t len)
{
	append((struct record){NOTE, .payload_len = len}, data);
}

/* Opens the file again, because fd may be write-only, and its position must stay. */
static int open_for_reading(int fd)
{
	char path[32];

	snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
	return REAL(open)(path, O_RDONLY | O_CLOEXEC);
}

static void record_contents(enum kind kind, int fd, const struct stat *st, off_t offset, size_t len)
{
	if (!journal_folder)
		return;

	char *old = malloc(len + 1);
	int reader = open_for_reading(fd);
	ssize_t n = old ? pread(reader, old, len, offset) : -1;
	if (n < 0)
		process_fatal("a file cannot be read for the journal");
	append((struct record){kind, st->st_ino, (uint64_t)offset, len, (uint64_t)st->st_size,
		       .payload_len = (uint64_t)n},
		old);
	free(old);
	REAL(close)(reader);
}

static void record_resize(int fd, const struct stat *st, off_t size)
{
	if (!journal_folder)
		return;

	int reader = open_for_reading(fd);
	for (off_t data, hole = size; (data = lseek(reader, hole, SEEK_DATA)) >= 0;) {
		hole = lseek(reader, data, SEEK_HOLE); /* most of a WAL segment is a hole */
		record_contents(CUT_OFF, fd, st, data, (size_t)(hole - data));
	}
	REAL(close)(reader);
	append((struct record){RESIZE, st->st_ino, (uint64_t)size, .size = (uint64_t)st->st_size},
		NULL);
}

/* The payload has three paths, and the inode is that of the directory of the first one. The offset is
 * the inode that the first path has now. */
static void record_names(enum kind kind, const char *path, const char *from, const char *kept)
{
	char text[3 * PATH_MAX];
	struct stat parent = {0};
	struct stat named = {0};

	if (!journal_folder)
		return;
	snprintf(text, sizeof text, "%s", path);
	stat(dirname(text), &parent);
	stat(path, &named);

	int len = snprintf(text, sizeof text, "%s%c%s%c%s", path, 0, from, 0, kept);
	append((struct record){kind, parent.st_ino, named.st_ino, .size = S_ISDIR(named.st_mode),
		       .payload_len = (uint64_t)len},
		text);
}

/* --- contents --------------------------------------------------------------------------------- */

static bool before_write(int fd, off_t offset, const struct iovec *parts, int n)
{
	struct stat st;
	size_t len = 0;

	if (!is_on_disk(fd, &st))
		return true;
	for (int i = 0; i < n; i++)
		len += parts[i].iov_len;
	if (offset < 0)
		offset = fcntl(fd, F_GETFL) & O_APPEND ? st.st_size : lseek(fd, 0, SEEK_CUR);

	bool grows = offset + (off_t)len > st.st_size;
	bool no_space = grows ? own_faults()->disk_full : refuses_all_changes();
	if (no_space || percent_chance(own_faults()->disk_error_percent)) {
		errno = no_space ? ENOSPC : EIO;
		return false;
	}
	record_contents(WRITE, fd, &st, offset, len);
	for (int i = 0; i < n; i++) {
		struct record r = {
			DATA, st.st_ino, (uint64_t)offset, .payload_len = parts[i].iov_len};

		append(r, parts[i].iov_base);
		offset += (off_t)parts[i].iov_len;
	}
	return true;
}

bool disk_before_write(int fd, const void *data, size_t len, off_t offset)
{
	return before_write(fd, offset, &(struct iovec){(void *)(uintptr_t)data, len}, 1);
}

EXPORT ssize_t pwrite(int fd, const void *data, size_t len, off_t offset)
{
	return disk_before_write(fd, data, len, offset) ? REAL(pwrite)(fd, data, len, offset) : -1;
}

EXPORT ssize_t writev(int fd, const struct iovec *parts, int n)
{
	return before_write(fd, -1, parts, n) ? REAL(writev)(fd, parts, n) : -1;
}

EXPORT int ftruncate(int fd, off_t size)
{
	struct stat st;

	if (is_on_disk(fd, &st))
		record_resize(fd, &st, size);
	return REAL(ftruncate)(fd, size);
}

/* It makes a hole, which costs the real machine nothing. */
EXPORT int fallocate(int fd, int mode, off_t offset, off_t len)
{
	struct stat st;

	if (!is_on_disk(fd, &st))
		return REAL(fallocate)(fd, mode, offset, len);
	if (mode)
		return fail(EOPNOTSUPP);
	if (offset + len <= st.st_size)
		return 0;
	return own_faults()->disk_full ? fail(ENOSPC) : ftruncate(fd, offset + len);
}

/* A sync covers only what was written before it began. */
EXPORT int fdatasync(int fd)
{
	struct stat st;

	if (!is_member())
		return REAL(fdatasync)(fd);
	if (fstat(fd, &st) != 0)
		return -1;

	bool must_fail = begin_sync(fd, &st) && own_faults()->aim_fails;
	uint64_t began = journal_position(), delay_ns = (uint64_t)own_faults()->sync_delay_ns;
	uint64_t usual_ns = random_between(SYNC_MIN_NS, SYNC_MAX_NS);
	clock_sleep(usual_ns + random_between(delay_ns / 2, delay_ns));
	while (own_faults()->disk_hung)
		clock_sleep(HUNG_POLL_NS);

	bool no_space = refuses_all_changes();
	bool failed = must_fail || no_space || percent_chance(own_faults()->disk_error_percent);
	append((struct record){failed ? FAILED_SYNC : SYNC, st.st_ino, .offset = began}, NULL);
	pass_step();
	if (failed)
		return fail(no_space ? ENOSPC : EIO);
	return 0;
}

EXPORT int fsync(int fd)
{
	return is_member() ? fdatasync(fd) : REAL(fsync)(fd);
}

EXPORT int statvfs(const char *path, struct statvfs *st)
{
	if (!is_member())
		return REAL(statvfs)(path, st);

	fsblkcnt_t left = own_faults()->disk_full ? 0 : BLOCKS;
	*st = (struct statvfs){BLOCK_BYTES, BLOCK_BYTES, BLOCKS, left, left, .f_namemax = NAME_MAX};
	return 0;
}

/* --- names ------------------------------------------------------------------------------------ */

EXPORT int open(const char *path, int flags, ...)
{
	va_list list;

	va_start(list, flags);
	mode_t mode =
		flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(list, mode_t) : 0;
	va_end(list);
	if (!is_member() || !(flags & (O_CREAT | O_TRUNC)))
		return REAL(open)(path, flags, mode);

	bool is_new = access(path, F_OK) != 0;
	if (is_new && refuses_all_changes())
		return fail(ENOSPC);

	int fd = REAL(open)(path, flags & ~O_TRUNC, mode);
	if (fd >= 0 && is_new)
		record_names(CREATE, path, "", "");
	else if (fd >= 0 && flags & O_TRUNC)
		(void)!ftruncate(fd, 0); /* as open(), it ignores a file that is not regular */
	return fd;
}

EXPORT int mkdir(const char *path, mode_t mode)
{
	int rc = REAL(mkdir)(path, mode);

	if (rc == 0)
		record_names(CREATE, path, "", "");
	return rc;
}

/* Gives a file a second name in the journal's folder. `kept` stays empty if there is no file. */
static void keep(const char *path, char kept[PATH_MAX])
{
	*kept = 0;
	if (!journal_folder)
		return;
	snprintf(kept, PATH_MAX, "%s/%llu", journal_folder, (unsigned long long)journal_position());
	REAL(unlink)(kept); /* of a call that has failed */
	if (link(path, kept) != 0)
		*kept = 0;
}

EXPORT int rename(const char *from, const char *to)
{
	char kept[PATH_MAX];

	if (refuses_all_changes())
		return fail(ENOSPC);
	begin_operation("rename", from);
	keep(to, kept);
	int rc = REAL(rename)(from, to);
	if (rc == 0)
		record_names(MOVE, to, from, kept);
	pass_step();
	return rc;
}

EXPORT int unlink(const char *path)
{
	char kept[PATH_MAX];

	begin_operation("unlink", path);
	keep(path, kept);
	int rc = REAL(unlink)(path);
	if (rc == 0)
		record_names(MOVE, path, "", kept);
	pass_step();
	return rc;
}

EXPORT int rmdir(const char *path)
{
	int rc = REAL(rmdir)(path);

	if (rc == 0)
		record_names(REMOVE_DIRECTORY, path, "", "");
	return rc;
}

EXPORT int remove(const char *path)
{
	return unlink(path) == 0 ? 0 : errno == EISDIR ? rmdir(path) : -1;
}

EXPORT int unlinkat(int dir, const char *name, int flags)
{
	char link[32], folder[PATH_MAX], path[2 * PATH_MAX];

	snprintf(link, sizeof link, "/proc/self/fd/%d", dir);
	if (!journal_folder || !realpath(dir == AT_FDCWD ? "." : link, folder))
		return REAL(unlinkat)(dir, name, flags);
	snprintf(path, sizeof path, "%s/%s", *name == '/' ? "" : folder, name);
	return flags & AT_REMOVEDIR ? rmdir(path) : unlink(path);
}

/* Some builds of LMDB use these names. */
#ifdef __LP64__
EXPORT int open64(const char *path, int flags, ...) __attribute__((alias("open")));
EXPORT int ftruncate64(int fd, off_t size) __attribute__((alias("ftruncate")));
EXPORT ssize_t pwrite64(int fd, const void *data, size_t len, off_t offset)
	__attribute__((alias("pwrite")));
#endif
