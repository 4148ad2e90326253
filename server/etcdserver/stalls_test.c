/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/stalls.h"

#include "raft/test/runner.h"

TEST(backlog_has_the_age_of_its_oldest_work)
{
	struct backlog b = {0};

	EXPECT_EQ(0, backlog_age(&b, 5, 5, 100));
	EXPECT_EQ(0, backlog_age(&b, 7, 5, 200));
	EXPECT_EQ(100, backlog_age(&b, 9, 6, 300));
	EXPECT_EQ(100, backlog_age(&b, 9, 7, 400));
	EXPECT_EQ(200, backlog_age(&b, 9, 8, 500));
	EXPECT_EQ(0, backlog_age(&b, 9, 9, 600));
}

TEST(backlog_never_underestimates_with_a_full_ring)
{
	const uint64_t lag = 3 * BACKLOG_MARKS;
	struct backlog b = {0};

	for (uint64_t now = 1; now <= lag; now++)
		EXPECT_EQ(now - 1, backlog_age(&b, now, 0, now));
	for (uint64_t now = lag + 1; now < 10 * lag; now++) {
		uint64_t age = backlog_age(&b, now, now - lag, now);
		EXPECT(age >= lag - 1 && age < 2 * lag);
	}
}
