/* SPDX-License-Identifier: Apache-2.0 */
/* A start after a crash that interrupted the installation of a received snapshot. */
#include "server/etcdserver/members/received_db.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "raft/test/runner.h"
#include "server/test/testdir.h"
#include "server/wal/wal.h"

/* A member has received a snapshot of index 7. Its WAL continues after the index in_wal. */
static void expect_after_restart(raft_index in_wal, const char *database)
{
	char *root = testdir_make();
	struct data_paths p = data_paths_of(root, NULL);
	char *received = received_db_path(p.snap, 7);
	struct wal_fault fault;
	struct wal *w;
	size_t len;

	EXPECT(mkdir(p.member, 0700) == 0 && mkdir(p.snap, 0700) == 0);
	testdir_write(p.db, "old", 3);
	testdir_write(received, "new", 3);
	EXPECT_EQ(WAL_OK, wal_create(p.wal, &(struct wal_metadata){1, 2}, &w, &fault));
	EXPECT_EQ(WAL_OK, wal_begin_behind(w, (struct wal_snapshot){in_wal, 1}, &fault));
	EXPECT_EQ(WAL_OK, wal_close(w, &fault));

	received_db_finish(&p);
	char *found = testdir_read(p.db, &len);
	EXPECT(len == 3 && memcmp(found, database, len) == 0);
	EXPECT_EQ(-1, access(received, F_OK));
	free(found);
	free(received);
	data_paths_free(&p);
	testdir_remove(root);
}

TEST(received_db_is_installed_if_the_wal_continues_after_it)
{
	expect_after_restart(7, "new");
}

TEST(received_db_is_removed_if_the_wal_does_not_name_it)
{
	expect_after_restart(3, "old");
}
