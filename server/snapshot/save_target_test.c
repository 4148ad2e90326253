/* SPDX-License-Identifier: Apache-2.0 */
#include "server/snapshot/save_target.h"

#include "raft/test/runner.h"
#include "server/base/util.h"
#include "server/test/testdir.h"
#include "server/test/testdisk.h"

/* A power cut could still take the backup away. */
TEST(save_target_reports_a_failed_sync_of_its_directory)
{
	char *dir = testdir_make();
	char *file = xasprintf("%s/backup", dir);
	struct save_target target;

	EXPECT_STR_EQ(NULL, save_target_open(&target, file));
	testdisk_break(dir);
	char *error = save_target_finish(&target);
	testdisk_break(NULL);
	EXPECT(error && strstr(error, file));
	save_target_close(&target);
	free(error);
	free(file);
	testdir_remove(dir);
}
