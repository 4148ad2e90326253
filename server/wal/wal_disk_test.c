/* SPDX-License-Identifier: Apache-2.0 */
/* The durability of the WAL under failed syncs, kills and power loss. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"
#include "server/test/testdisk.h"
#include "server/wal/wal_internal.h"

static char *root, *dir, *first; /* first: path of the first segment */
static struct wal_fault fault;
static raft_index saved; /* entries in the WAL that is open */

#define EXPECT_WAL_OK(call)                                                                        \
	do {                                                                                       \
		if (call)                                                                          \
			FAIL("%s: %s", #call, fault.text);                                         \
	} while (0)

static struct wal *setup(void)
{
	struct wal_metadata md = {.node_id = 1, .cluster_id = 2};
	struct wal *w;

	root = testdir_make();
	dir = xasprintf("%s/wal", root);
	first = wal_segment_path(dir, 0, 0);
	EXPECT_WAL_OK(wal_create(dir, &md, &w, &fault));
	testdisk_keep(first);
	return w;
}

static void teardown(struct wal *w)
{
	EXPECT_WAL_OK(wal_close(w, &fault));
	testdir_remove(root);
	free(dir);
	free(first);
}

/* Saves an entry larger than a page, so that the next save does not rewrite all of its pages. */
static enum wal_error save(struct wal *w, bool sync)
{
	static const char data[5000] = "x";
	struct raft_entry e = {.term = 1, .index = ++saved, .data = data, .len = sizeof data};
	struct raft_hard_state hs = {.term = 1, .vote = 1, .commit = saved};

	return wal_save(w, &hs, &e, 1, sync, &fault);
}

static struct wal *open_with(raft_index entries)
{
	struct wal_contents c;
	struct wal *w;

	EXPECT_WAL_OK(wal_open(dir, (struct wal_snapshot){0}, &w, &c, &fault));
	EXPECT_EQ(entries, c.last_index);
	saved = c.last_index;
	wal_contents_free(&c);
	return w;
}

/* After a failed sync, the next save rewrites the data, which the kernel has marked as clean. */
TEST(wal_after_a_failed_sync)
{
	struct wal *w = setup();

	EXPECT_WAL_OK(save(w, true));
	testdisk_break(first);
	EXPECT_EQ(WAL_ERR_IO, save(w, true));
	EXPECT(strstr(fault.text, "cannot sync"));
	EXPECT_EQ(WAL_ERR_IO, save(w, true));
	testdisk_break(NULL);
	EXPECT_WAL_OK(wal_flush(w, true, &fault));
	EXPECT_WAL_OK(save(w, true));
	testdisk_lose_power();
	EXPECT_WAL_OK(wal_close(w, &fault));
	teardown(open_with(4));
}

/* Saves in a child process that then exits, with a failed sync or without a sync. */
static void save_and_die(bool sync)
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		struct wal *w = open_with(saved);

		EXPECT_WAL_OK(save(w, true));
		testdisk_break(first);
		EXPECT_EQ(sync ? WAL_ERR_IO : WAL_OK, save(w, sync));
		_exit(0);
	}
	EXPECT_EQ(child, waitpid(child, &status, 0));
	EXPECT_EQ(0, status);
	saved += 2;
}

/* A restart reads from the page cache. That data may not be on disk, and after a failed sync the
 * kernel never writes it. */
TEST(wal_restart_after_a_failed_sync)
{
	struct wal *w = setup();

	for (int sync = 0; sync < 2; sync++) {
		EXPECT_WAL_OK(wal_close(w, &fault));
		save_and_die(sync);
		w = open_with(saved);
		testdisk_lose_power(); /* the server may have acted on the entries that it read */
		EXPECT_WAL_OK(wal_close(w, &fault));
		w = open_with(saved);
		EXPECT_WAL_OK(save(w, true));
		testdisk_lose_power();
		EXPECT_WAL_OK(wal_close(w, &fault));
		w = open_with(3 * ((raft_index)sync + 1));
	}
	teardown(w);
}

/* If the directory sync for a new segment fails, no entry in that segment counts as saved. */
TEST(wal_cut_without_a_name)
{
	struct wal *w = setup();

	EXPECT_WAL_OK(save(w, true));
	testdisk_break(dir);
	EXPECT_EQ(WAL_ERR_IO, wal_cut(w, &fault));
	EXPECT_EQ(WAL_ERR_IO, save(w, true));
	testdisk_break(NULL);
	EXPECT_WAL_OK(wal_flush(w, true, &fault));
	EXPECT(testdisk_has(dir));
	EXPECT_WAL_OK(wal_close(w, &fault));
	teardown(open_with(2));
}

/* A new segment is unlocked while it gets its name. The WAL writes to it only with the lock. */
TEST(wal_cut_waits_for_the_lock_of_its_segment)
{
	struct wal *w = setup();
	struct wal_segments taken;

	EXPECT_WAL_OK(save(w, true));
	testdisk_break(dir);
	EXPECT_EQ(WAL_ERR_IO, wal_cut(w, &fault));
	testdisk_break(NULL);
	EXPECT_WAL_OK(wal_segments_find(dir, 2, true, &taken, &fault));
	EXPECT_EQ(WAL_ERR_LOCKED, save(w, true));
	EXPECT_EQ(WAL_ERR_LOCKED, wal_flush(w, true, &fault));
	wal_segments_drop(&taken, taken.n);
	EXPECT_WAL_OK(wal_flush(w, true, &fault));
	EXPECT_WAL_OK(wal_close(w, &fault));
	teardown(open_with(2));
}

/* The WAL opens on a full disk, although it can neither copy a torn write nor preallocate. */
TEST(wal_open_on_a_full_disk)
{
	struct wal_contents c;
	struct wal *w = setup();
	struct stat st;

	EXPECT_WAL_OK(save(w, true));
	EXPECT_WAL_OK(save(w, true));
	uint64_t end = w->offset;
	EXPECT_WAL_OK(wal_close(w, &fault));
	EXPECT_EQ(0, truncate(first, (off_t)end - 20));
	char *copy = xasprintf("%s.broken", first);
	testdir_write(copy, "", 0);
	testdisk_refuse(copy, 0, INT64_MAX, ENOSPC);
	EXPECT_WAL_OK(wal_open(dir, (struct wal_snapshot){0}, &w, &c, &fault));
	EXPECT(strstr(c.repair, "no copy of the file was kept"));
	EXPECT_EQ(-1, access(copy, F_OK));
	wal_contents_free(&c);
	EXPECT_WAL_OK(wal_close(w, &fault));

	EXPECT_EQ(0, truncate(first, (off_t)end));
	testdisk_refuse(first, (off_t)end, INT64_MAX, EDQUOT);
	w = open_with(2);
	EXPECT_EQ(0, stat(first, &st));
	EXPECT_EQ(wal_segment_size, st.st_size);
	EXPECT_EQ(WAL_ERR_IO, save(w, true));
	EXPECT_EQ(EDQUOT, fault.os_error);
	testdisk_refuse(NULL, 0, 0, 0);
	EXPECT_WAL_OK(wal_flush(w, true, &fault));
	EXPECT_WAL_OK(wal_close(w, &fault));
	teardown(open_with(3));
	free(copy);
}

/* Signals stop neither a start nor a write. */
TEST(wal_among_signals)
{
	testdisk_interrupt(true);
	struct wal *w = setup();

	for (int i = 0; i < 3; i++) {
		EXPECT_WAL_OK(save(w, true));
		EXPECT_WAL_OK(wal_cut(w, &fault));
		EXPECT_WAL_OK(wal_close(w, &fault));
		w = open_with((raft_index)i + 1);
	}
	teardown(w);
	testdisk_interrupt(false);
}

/* Opens a WAL that must be refused, and checks that its first segment has not changed. */
static void expect_refused(enum wal_error expected, const char *message)
{
	size_t len, len_after;
	char *before = testdir_read(first, &len);
	struct wal_contents c;
	struct wal *w;

	EXPECT_EQ(expected, wal_open(dir, (struct wal_snapshot){0}, &w, &c, &fault));
	if (!strstr(fault.text, message))
		FAIL("%s", fault.text);
	char *after = testdir_read(first, &len_after);
	EXPECT(len == len_after && memcmp(before, after, len) == 0);
	free(before);
	free(after);
}

/* In the last segment, the same damage would be a torn write. Here it hits acknowledged entries. */
TEST(wal_damage_before_the_last_segment_is_no_torn_write)
{
	struct wal *w = setup();
	size_t len;

	EXPECT_WAL_OK(save(w, true));
	size_t second = w->offset;
	EXPECT_WAL_OK(save(w, true));
	EXPECT_WAL_OK(wal_cut(w, &fault));
	EXPECT_WAL_OK(wal_close(w, &fault));
	char *whole = testdir_read(first, &len), *wiped = testdir_read(first, &len);

	memset(wiped + second, 0, WAL_SECTOR_BYTES - second % WAL_SECTOR_BYTES);
	testdir_write(first, wiped, len);
	expect_refused(WAL_ERR_CORRUPT, "a sector was wiped out");
	testdir_write(first, whole, second + 3);
	expect_refused(WAL_ERR_CORRUPT, "ends inside a length field");
	testdir_write(first, whole, len);
	teardown(open_with(2));
	free(whole);
	free(wiped);
}

/* The entries may be only in the page cache, so nobody may act on them. */
TEST(wal_does_not_open_without_a_sync)
{
	struct wal *w = setup();

	EXPECT_WAL_OK(save(w, false));
	EXPECT_WAL_OK(wal_close(w, &fault));
	testdisk_break(first);
	expect_refused(WAL_ERR_IO, "cannot sync");
	testdisk_break(NULL);
	teardown(open_with(1));
}

TEST(wal_repair_cuts_nothing_before_its_copy_is_durable)
{
	struct wal *w = setup();
	char *copy = xasprintf("%s.broken", first);

	EXPECT_WAL_OK(save(w, true));
	EXPECT_WAL_OK(save(w, true));
	uint64_t end = w->offset;
	EXPECT_WAL_OK(wal_close(w, &fault));
	EXPECT_EQ(0, truncate(first, (off_t)end - 20));
	testdir_write(copy, "", 0);
	testdisk_break(copy);
	expect_refused(WAL_ERR_IO, "cannot sync the copy");
	testdisk_break(NULL);
	teardown(open_with(2));
	free(copy);
}

/* A leader's snapshot ends at an index that the log has, with another term. */
TEST(wal_conflicting_snapshot_discards_the_entries)
{
	struct wal *w = setup();
	struct wal_contents c;

	for (int i = 0; i < 3; i++)
		EXPECT_WAL_OK(save(w, true));
	EXPECT_WAL_OK(wal_begin_behind(w, (struct wal_snapshot){.index = 2, .term = 2}, &fault));
	EXPECT_WAL_OK(wal_close(w, &fault));
	EXPECT_WAL_OK(wal_open(dir, (struct wal_snapshot){0}, &w, &c, &fault));
	EXPECT_EQ(2, c.last_index);
	EXPECT_EQ(0, c.entries.len);
	wal_contents_free(&c);
	teardown(w);
}
