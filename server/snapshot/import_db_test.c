/* SPDX-License-Identifier: Apache-2.0 */
#include "server/snapshot/import_db.h"

#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"

/* Returns: whether the data was refused. */
static bool expect_good_advice(uint64_t quota, uint64_t before, uint64_t after)
{
	char *refusal = import_db_check_quota(quota, before, after);

	if (!refusal)
		return false;
	uint64_t advised = strtoull(strrchr(refusal, '=') + 1, NULL, 10);
	EXPECT_STR_EQ(NULL, import_db_check_quota(advised, before, after));
	EXPECT_STR_EQ(NULL, import_db_check_quota(advised, before, after + after / 50));
	free(refusal);
	return true;
}

TEST(import_db_accepts_the_quota_that_it_advises)
{
	int refusals = 0;

	for (uint64_t quota = 4 << 20; quota <= 8ull << 30; quota *= 2)
		for (uint64_t used_percent = 50; used_percent < 100; used_percent++)
			for (uint64_t grown_percent = 101; grown_percent < 150;
				grown_percent += 4) {
				uint64_t before = quota / 100 * used_percent;
				refusals += expect_good_advice(
					quota, before, before / 100 * grown_percent);
			}
	EXPECT(refusals > 0);
}
