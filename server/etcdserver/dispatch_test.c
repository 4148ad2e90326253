/* SPDX-License-Identifier: Apache-2.0 */
/* A long apply stops no other work. The store's lock makes the apply long. If a thread waits for it
 * wrongly, the test hangs until the runner ends it. */
#include <time.h>

#include "server/test/testclient.h"

static const char KEY[] = "\x0a\x01k"; /* a PutRequest */

static void pause_briefly(void)
{
	nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
}

/* Direct dispatch begins last. Otherwise the lock could stop the WAL thread in the first put's turn. */
static void block_applying(void)
{
	wait_until_published();
	ASK("{}", "Put", "{`key`:'a'}");
	pause_briefly(); /* usually, the threads sleep then */
	kvstore_read_lock(server->kv);
	etcdserver_opened(server);
}

static void commit_put(struct test_call *call)
{
	uint64_t before = server->committed;

	begin(call, "Put", KEY, strlen(KEY));
	while (server->committed == before)
		pause_briefly();
}

TEST(dispatch_leaves_raft_running_during_a_long_apply)
{
	struct test_call put;

	setup(NULL);
	block_applying();
	commit_put(&put);
	etcdserver_check_raft(server);

	kvstore_read_unlock(server->kv);
	EXPECT_EQ(RPC_OK, end(&put));
	teardown();
}

TEST(dispatch_leaves_the_wal_of_a_cluster_running_during_a_long_apply)
{
	struct test_call first, second;

	setup(NULL);
	add_learner();
	block_applying();
	commit_put(&first);
	commit_put(&second);

	kvstore_read_unlock(server->kv);
	EXPECT_EQ(RPC_OK, end(&first));
	EXPECT_EQ(RPC_OK, end(&second));
	teardown();
}
