/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/network.h"
#include "raft/test/runner.h"

#include <stdlib.h>

#include <stdio.h>
#include <string.h>

static struct raft_clock clock_of_net;
static struct raft_network net;
static char heard[128]; /* each letter with its time; "!" marks a lost one */

static void arrive(void *payload, bool lost)
{
	size_t len = strlen(heard);

	snprintf(heard + len, sizeof(heard) - len, "%s%s@%u ", lost ? "!" : "",
		(const char *)payload, (unsigned)clock_of_net.now);
}

static void on_timer(void *what)
{
	arrive(what, false);
}

static void begin(void)
{
	clock_of_net = (struct raft_clock){0};
	heard[0] = '\0';
	raft_network_init(&net, &clock_of_net, 3);
	for (unsigned id = 1; id <= 3; id++)
		raft_network_start(&net, id);
}

TEST(simulation_packets_arrive_by_time_and_then_in_order)
{
	begin();
	raft_network_send(&net, 1, 5, arrive, "a");
	raft_network_send(&net, 2, 2, arrive, "b");
	raft_network_send(&net, 1, 2, arrive, "c");
	EXPECT(!raft_clock_run(&clock_of_net, 1));
	EXPECT(raft_clock_run(&clock_of_net, 4));
	EXPECT_STR_EQ("b@2 c@2 ", heard);
	raft_network_free(&net);
	EXPECT_STR_EQ("b@2 c@2 !a@5 ", heard);
}

TEST(simulation_next_incarnation_gets_nothing_of_the_last)
{
	begin();
	raft_network_send(&net, 1, 1, arrive, "old");
	raft_network_stop(&net, 1);
	raft_network_send(&net, 1, 1, arrive, "down");
	raft_network_start(&net, 1);
	raft_network_send(&net, 1, 1, arrive, "new");
	raft_clock_run(&clock_of_net, 1);
	EXPECT_STR_EQ("!old@1 !down@1 new@1 ", heard);
	raft_network_free(&net);
}

TEST(simulation_routes_name_the_first_obstacle)
{
	begin();
	net.cut[1][2] = net.unplugged[3] = true;
	EXPECT_EQ(RAFT_ROUTE_CUT, raft_network_route(&net, 1, 2));
	EXPECT_EQ(RAFT_ROUTE_OPEN, raft_network_route(&net, 2, 1));
	EXPECT_EQ(RAFT_ROUTE_CUT, raft_network_route(&net, 3, 1));
	EXPECT_EQ(RAFT_ROUTE_UNPLUGGED, raft_network_route(&net, 1, 3));
	EXPECT_EQ(RAFT_ROUTE_DOWN, raft_network_route(&net, 1, 0));
	EXPECT_EQ(RAFT_ROUTE_DOWN, raft_network_route(&net, 1, (1ULL << 63) + 1));
	EXPECT_EQ(RAFT_ROUTE_DOWN, raft_network_route(&net, 4, 1));
	raft_network_stop(&net, 2);
	EXPECT_EQ(RAFT_ROUTE_DOWN, raft_network_route(&net, 1, 2));
	raft_network_free(&net);
}

TEST(simulation_paused_host_queues_packets_but_no_timers)
{
	begin();
	net.host[1].rx_paused = true;
	raft_network_send(&net, 1, 1, arrive, "a");
	raft_network_send(&net, 1, 1, arrive, "b");
	raft_network_send(&net, 1, 1, arrive, "c");
	raft_clock_schedule(&clock_of_net, 2, on_timer, "timer");
	raft_clock_run(&clock_of_net, 3);
	raft_network_resend(&net, 1, 4);
	EXPECT(raft_network_flush_rx(&net, 1));
	EXPECT(!raft_network_flush_rx(&net, 1));
	net.host[1].rx_paused = false;
	raft_clock_run(&clock_of_net, 9);
	EXPECT_STR_EQ("timer@2 a@3 b@3 c@7 ", heard);
	raft_network_free(&net);
}

static void expect_in_order(void *arg)
{
	static const uint64_t *previous;
	const uint64_t *at = arg;

	if (previous)
		EXPECT(*previous < *at || (*previous == *at && previous < at));
	previous = at;
}

TEST(clock_runs_calls_by_time_and_then_as_scheduled)
{
	static uint64_t at[] = {2, 2, 1, 5, 2, 5, 3, 7, 5, 0, 7};
	struct raft_clock c = {0};

	for (size_t i = 0; i < sizeof(at) / sizeof(at[0]); i++)
		raft_clock_schedule(&c, at[i], expect_in_order, &at[i]);
	for (uint64_t now = 0; now <= 7; now++)
		EXPECT_EQ(now != 4 && now != 6, raft_clock_run(&c, now));
	free(c.events.v);
}
