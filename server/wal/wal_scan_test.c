/* SPDX-License-Identifier: Apache-2.0 */
#include "server/wal/wal_scan.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"

static char *dir;
static struct wal_fault fault;
static const unsigned char payload[100] = {1};

/* Entries 1 to 5, and a snapshot record at 2. */
static void make_wal(void)
{
	struct wal_metadata md = {7, 8};
	struct raft_hard_state hs = {.term = 3, .vote = 7, .commit = 4};
	struct raft_entry ents[5];
	struct wal *w;

	wal_segment_size = 1 << 20;
	char *top = testdir_make();
	dir = xasprintf("%s/wal", top);
	free(top);
	for (unsigned i = 0; i < 5; i++)
		ents[i] = (struct raft_entry){
			.term = 3, .index = i + 1, .len = sizeof payload, .data = payload};
	EXPECT_EQ(WAL_OK, wal_create(dir, &md, &w, &fault));
	EXPECT_EQ(WAL_OK, wal_save(w, &hs, ents, 5, true, &fault));
	EXPECT_EQ(WAL_OK, wal_save_snapshot(w, (struct wal_snapshot){2, 3}, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));
}

static void remove_wal(void)
{
	char *top = xstrdup(dir);

	*strrchr(top, '/') = 0;
	testdir_remove(top);
	free(dir);
}

TEST(wal_scan)
{
	struct wal_scan s;

	make_wal();
	EXPECT_EQ(WAL_OK, wal_scan_read(dir, 3, true, &s, &fault));
	EXPECT_EQ(7, s.metadata.node_id);
	EXPECT_EQ(4, s.hard_state.commit);
	EXPECT_EQ(5, s.last_index);
	EXPECT_EQ(3, s.applied_term);
	EXPECT_EQ(2, s.entries.len);
	EXPECT_EQ(4, s.entries.v[0].index);
	EXPECT_EQ(2, s.n_snapshots); /* with the one at the beginning */
	EXPECT_EQ(2, s.snapshots[1].index);

	struct wal_scan second;
	EXPECT_EQ(WAL_ERR_LOCKED, wal_scan_read(dir, 3, true, &second, &fault));
	wal_scan_free(&second);
	wal_scan_free(&s);
	remove_wal();
}

/* A torn write ends the log, and the scan does not repair it. */
TEST(wal_scan_of_a_torn_end)
{
	struct wal_scan s;
	size_t len, again, end;

	make_wal();
	char *path = wal_segment_path(dir, 0, 0), *bytes = testdir_read(path, &len);
	for (end = len; end && !bytes[end - 1]; end--)
		;
	testdir_write(path, bytes, end - 20);
	EXPECT_EQ(WAL_OK, wal_scan_read(dir, 3, true, &s, &fault));
	EXPECT(s.torn != NULL);
	EXPECT_EQ(5, s.last_index);
	wal_scan_free(&s);
	free(bytes);
	free(testdir_read(path, &again));
	EXPECT_EQ(end - 20, again);
	free(path);
	remove_wal();
}

/* Since 3.5 etcd's snapshot records have the configuration, too. */
TEST(wal_scan_snapshot_with_a_configuration)
{
	static const unsigned char bytes[] = {8, 5, 16, 2, 26, 4, 8, 1, 40, 0};
	struct wal_record rec = {.type = WAL_RECORD_SNAPSHOT, .data = bytes, .len = sizeof bytes};
	struct wal_snapshot snap;

	EXPECT(wal_decode_snapshot(&rec, &snap));
	EXPECT_EQ(5, snap.index);
	EXPECT_EQ(2, snap.term);
}
