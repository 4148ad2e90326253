/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/signals.h"

#include "raft/test/runner.h"

static const struct timespec no_time = {0};

static sigset_t block_two(void)
{
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	pthread_sigmask(SIG_BLOCK, &set, NULL);
	return set;
}

TEST(signals_wait_returns_each_pending_signal_once)
{
	sigset_t set = block_two();

	signal(SIGINT, SIG_IGN); /* as in a shell's background job */
	EXPECT_EQ(0, signals_wait(&set, &no_time));
	raise(SIGINT);
	raise(SIGTERM);
	int first = signals_wait(&set, &no_time);
	EXPECT(first == SIGINT || first == SIGTERM);
	EXPECT_EQ(first == SIGINT ? SIGTERM : SIGINT, signals_wait(&set, &no_time));
	EXPECT_EQ(0, signals_wait(&set, &no_time));
}

TEST(signals_wait_leaves_the_default_action)
{
	sigset_t set = block_two();

	raise(SIGTERM);
	EXPECT_EQ(SIGTERM, signals_wait(&set, NULL));
	EXPECT(signal(SIGTERM, SIG_DFL) == SIG_DFL);
}
