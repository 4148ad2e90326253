/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/wait.h"

#include "raft/test/runner.h"

static struct rpc_call waiting(uint64_t id, uint64_t deadline_ns)
{
	return (struct rpc_call){.id = id, .deadline_ns = deadline_ns};
}

/* Each call expires at its own deadline, in any order of arrival. */
TEST(wait_each_until_its_own_deadline)
{
	struct rpc_call patient = waiting(1, 7000), hurried = waiting(2, 1000),
			other = waiting(2 + WAIT_BUCKETS, 3000); /* in the same bucket */
	struct wait w;

	wait_init(&w);
	EXPECT_EQ(UINT64_MAX, wait_next_ns(&w));
	wait_register(&w, &patient);
	wait_register(&w, &hurried);
	wait_register(&w, &other);
	EXPECT_EQ(1000, wait_next_ns(&w));
	EXPECT(!wait_take_expired(&w, 999));
	EXPECT(wait_take_expired(&w, 5000) == &hurried);
	EXPECT(wait_take_expired(&w, 5000) == &other);
	EXPECT(!wait_take_expired(&w, 5000));
	EXPECT_EQ(7000, wait_next_ns(&w));
	EXPECT(!wait_take(&w, 2));
	EXPECT(wait_take(&w, 1) == &patient);
	EXPECT_EQ(UINT64_MAX, wait_next_ns(&w));
	wait_destroy(&w);
}

/* A call may be registered after its deadline. */
TEST(wait_for_who_comes_late)
{
	struct rpc_call patient = waiting(1, 7000), late = waiting(2, 1000);
	struct wait w;

	wait_init(&w);
	wait_register(&w, &patient);
	EXPECT(!wait_take_expired(&w, 5000));
	wait_register(&w, &late);
	EXPECT(wait_take_expired(&w, 5000) == &late);
	EXPECT(wait_take_expired(&w, UINT64_MAX) == &patient);
	EXPECT(!wait_take_expired(&w, UINT64_MAX));
	wait_destroy(&w);
}
