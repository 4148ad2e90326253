/* SPDX-License-Identifier: Apache-2.0 */
/* A WAL whose files are deleted, moved or replaced: invariants 5 and 6 of wal.h. */
#include "server/wal/wal_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"

enum { SEGMENT_BYTES = 4096, ENTRY_BYTES = 1500 };

struct env {
	char *root, *dir, *other_dir;
	struct wal *w;
	raft_index last;
};

static struct wal *create(const char *dir)
{
	const struct wal_metadata md = {.node_id = 1, .cluster_id = 2};
	struct wal_fault fault;
	struct wal *w;

	EXPECT_EQ(WAL_OK, wal_create(dir, &md, &w, &fault));
	return w;
}

static struct env env_make(void)
{
	struct env e = {.root = testdir_make()};

	wal_segment_size = SEGMENT_BYTES;
	e.dir = xasprintf("%s/wal", e.root);
	e.other_dir = xasprintf("%s/other", e.root);
	e.w = create(e.dir);
	return e;
}

static void env_free(struct env *e)
{
	testdir_remove(e->root);
	free(e->dir);
	free(e->other_dir);
}

static void close_wal(struct wal *w)
{
	struct wal_fault fault;

	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
}

/* Every third entry fills a segment. */
static void save(struct env *e, unsigned entries)
{
	struct wal_fault fault;

	for (unsigned i = 0; i < entries; i++) {
		struct raft_entry entry = {.term = 1, .index = ++e->last, .len = ENTRY_BYTES};
		entry.buf = raft_buf_new(entry.len);
		entry.data = memset(entry.buf->data, 'x', entry.len);
		EXPECT_EQ(WAL_OK, wal_save(e->w, NULL, &entry, 1, true, &fault));
		raft_buf_unref(entry.buf);
	}
}

static struct wal_segments segments_of(const char *dir)
{
	struct wal_segments segs;
	struct wal_fault fault;

	EXPECT_EQ(WAL_OK, wal_segments_list(dir, &segs, &fault));
	return segs;
}

static size_t count_segments(const char *dir)
{
	struct wal_segments segs = segments_of(dir);
	size_t n = segs.n;

	wal_segments_drop(&segs, n);
	return n;
}

static void delete_newest(const char *dir)
{
	struct wal_segments segs = segments_of(dir);

	EXPECT_EQ(0, unlink(segs.v[segs.n - 1].path));
	wal_segments_drop(&segs, segs.n);
}

static void remove_first_seal(const char *dir)
{
	char *path = wal_segment_path(dir, 0, 0);
	struct stat st;

	EXPECT_EQ(0, stat(path, &st));
	EXPECT_EQ(0, truncate(path, st.st_size - WAL_SEAL_BYTES));
	free(path);
}

static void expect_wal(const char *dir, raft_index last, bool lacks_newest)
{
	struct wal_contents c;
	struct wal_fault fault;
	struct wal *w;

	EXPECT_EQ(WAL_OK, wal_open(dir, (struct wal_snapshot){0}, &w, &c, &fault));
	EXPECT_EQ(last, c.last_index);
	EXPECT_EQ(lacks_newest, c.lacks_newest);
	EXPECT(!c.repair);
	wal_contents_free(&c);
	close_wal(w);
}

TEST(wal_notices_that_its_newest_segment_is_gone)
{
	struct env e = env_make();

	save(&e, 7);
	close_wal(e.w);
	expect_wal(e.dir, 7, false);
	delete_newest(e.dir);
	expect_wal(e.dir, 6, true);
	expect_wal(e.dir, 6, true); /* opening does not remove the seal */
	delete_newest(e.dir);
	expect_wal(e.dir, 3, true);
	remove_first_seal(e.dir);
	expect_wal(e.dir, 3, false);
	env_free(&e);
}

TEST(wal_adds_a_missing_seal)
{
	struct env e = env_make();

	save(&e, 3);
	close_wal(e.w);
	remove_first_seal(e.dir); /* as after a crash behind the cut */
	expect_wal(e.dir, 3, false);
	delete_newest(e.dir);
	expect_wal(e.dir, 3, true);
	env_free(&e);
}

TEST(wal_goes_on_after_a_lost_segment)
{
	struct env e = env_make();
	struct wal_contents c;
	struct wal_fault fault;

	save(&e, 4);
	close_wal(e.w);
	delete_newest(e.dir);
	EXPECT_EQ(WAL_OK, wal_open(e.dir, (struct wal_snapshot){0}, &e.w, &c, &fault));
	e.last = c.last_index;
	wal_contents_free(&c);
	save(&e, 2);
	close_wal(e.w);
	expect_wal(e.dir, 5, false);
	env_free(&e);
}

TEST(wal_does_not_touch_its_replacement)
{
	struct env e = env_make();
	struct wal_fault fault;
	size_t removed = 0;

	save(&e, 7);
	EXPECT(wal_is_in_place(e.w));
	EXPECT_EQ(0, rename(e.dir, e.other_dir));
	EXPECT(!wal_is_in_place(e.w));
	close_wal(create(e.dir));
	EXPECT(!wal_is_in_place(e.w));

	save(&e, 6);
	wal_release_to(e.w, e.last);
	EXPECT_EQ(WAL_OK, wal_purge(e.w, 0, &removed, &fault));
	close_wal(e.w);
	EXPECT_EQ(1, count_segments(e.dir));
	expect_wal(e.dir, 0, false);
	expect_wal(e.other_dir, 13, false);
	env_free(&e);
}

TEST(wal_is_cut_again_when_it_is_back)
{
	struct env e = env_make();

	EXPECT_EQ(0, rename(e.dir, e.other_dir));
	save(&e, 4);
	EXPECT_EQ(1, count_segments(e.other_dir));
	EXPECT_EQ(0, rename(e.other_dir, e.dir));
	EXPECT(wal_is_in_place(e.w));
	save(&e, 1);
	EXPECT_EQ(2, count_segments(e.dir));
	close_wal(e.w);
	expect_wal(e.dir, 5, false);
	env_free(&e);
}
