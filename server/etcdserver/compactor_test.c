/* SPDX-License-Identifier: Apache-2.0 */
/* The compactor's schedule, with a fake clock. */
#include "server/etcdserver/compactor.h"

#include "raft/test/runner.h"

#define MINUTE (60 * 1000000000ull)
#define HOUR (60 * MINUTE)

static struct compactor c;
static uint64_t now = 123456789;

TEST(compactor_periodic_hourly)
{
	compactor_init(&c, COMPACTOR_PERIODIC, HOUR, now, 1);
	/* ten samples in the first hour, at 6, 12, ... minutes */
	for (int i = 1; i < 10; i++) {
		EXPECT_EQ(now + 6 * MINUTE, compactor_due_ns(&c));
		now += 6 * MINUTE;
		EXPECT_EQ(0, compactor_tick(&c, now, 1 + i, true));
		EXPECT_EQ(0, compactor_tick(&c, now, 1 + i, true)); /* not due */
	}
	/* at the end of the hour, at the revision that there was an hour ago */
	now += 6 * MINUTE;
	EXPECT_EQ(1, compactor_tick(&c, now, 11, true));
	compactor_done(&c, now, true);
	for (int i = 1; i < 10; i++) {
		now += 6 * MINUTE;
		EXPECT_EQ(0, compactor_tick(&c, now, 11 + i, true));
	}
	now += 6 * MINUTE;
	/* later compactions use one sample earlier, as in etcd */
	EXPECT_EQ(10, compactor_tick(&c, now, 21, true));
	compactor_free(&c);
}

TEST(compactor_periodic_of_many_hours_compacts_each_hour)
{
	int64_t at = 0;

	compactor_init(&c, COMPACTOR_PERIODIC, 10 * HOUR, now, 1);
	/* etcd's TestPeriodicHourly: nothing for ten hours, then each hour */
	for (int i = 1; i <= 130; i++) {
		now += 6 * MINUTE;
		at = compactor_tick(&c, now, 1 + i, true);
		EXPECT_EQ(i == 100 ? 1 : i > 100 && i % 10 == 0 ? i - 100 : 0, at);
		if (at)
			compactor_done(&c, now, true);
	}
	compactor_free(&c);
}

TEST(compactor_periodic_waits_while_another_leads_and_tries_again)
{
	compactor_init(&c, COMPACTOR_PERIODIC, 10 * MINUTE, now, 1);
	for (int i = 1; i <= 30; i++) {
		now += MINUTE;
		EXPECT_EQ(0, compactor_tick(&c, now, 1 + i, false));
	}
	now += MINUTE;
	EXPECT_EQ(21, compactor_tick(&c, now, 32, true));
	now += MINUTE;
	EXPECT_EQ(0, compactor_tick(&c, now, 33, true)); /* one is under way */
	compactor_done(&c, now, false);
	now += MINUTE;
	EXPECT_EQ(23, compactor_tick(&c, now, 34, true));
	compactor_free(&c);
}

TEST(compactor_revision)
{
	compactor_init(&c, COMPACTOR_REVISION, 10, now, 1);
	EXPECT_EQ(now + 5 * MINUTE, compactor_due_ns(&c));
	now += 5 * MINUTE;
	EXPECT_EQ(0, compactor_tick(&c, now, 10, true));
	now += 5 * MINUTE;
	EXPECT_EQ(90, compactor_tick(&c, now, 100, true));
	compactor_done(&c, now, true);
	now += 5 * MINUTE;
	EXPECT_EQ(0, compactor_tick(&c, now, 100, true)); /* nothing new */
	now += 5 * MINUTE;
	EXPECT_EQ(0, compactor_tick(&c, now, 150, false));
	now += 5 * MINUTE;
	EXPECT_EQ(140, compactor_tick(&c, now, 150, true));
	compactor_done(&c, now, false);
	now += 5 * MINUTE;
	EXPECT_EQ(140, compactor_tick(&c, now, 150, true));
	compactor_free(&c);
}

TEST(compactor_off_and_tiny)
{
	compactor_init(&c, COMPACTOR_PERIODIC, 0, now, 1);
	EXPECT_EQ(UINT64_MAX, compactor_due_ns(&c));
	EXPECT_EQ(0, compactor_tick(&c, now + HOUR, 5, true));
	compactor_free(&c);
	compactor_init(&c, COMPACTOR_PERIODIC, 1, now, 1);
	EXPECT_EQ(now + 1000000, compactor_due_ns(&c));
	EXPECT_EQ(1, compactor_tick(&c, now + 1000000, 5, true));
	compactor_free(&c);
}
