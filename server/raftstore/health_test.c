/* SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <string.h>

#include "server/raftstore/cluster_testing.h"

enum { LATE = 2, LONG_TICKS = 70 };

static bool is_good(const struct cluster *c, int node)
{
	return health_is_good(&c->nodes[node].s->counts);
}

static bool is_ready(const struct cluster *c, int node)
{
	return health_is_ready(&c->nodes[node].s->counts);
}

static bool all_ready(const struct cluster *c)
{
	return is_ready(c, 0) && is_ready(c, 1) && is_ready(c, 2);
}

static void put_kilobyte(struct cluster *c, int number)
{
	char key[16];
	char value[1000] = {0};

	snprintf(key, sizeof key, "%03d", number);
	memset(value, 'v', sizeof value - 1);
	EXPECT_EQ(RPC_OK, cluster_put(c, 0, key, value));
}

/* The late node gets only heartbeats for these ranges, as behind a slow link. */
static uint64_t first_starved_range;

static void starve(struct raft_message *batch)
{
	for (uint32_t i = 0; batch->to == LATE + 1 && i < batch->entries.len; i++) {
		struct raft_entry *item = &batch->entries.v[i];
		struct raft_message m;
		if (item_kind(item) != ITEM_RAFT || item_range(item) < first_starved_range)
			continue;
		EXPECT(item_decode_raft(item, &m));
		if (m.type == MSG_SNAP || m.type == MSG_APP)
			item->len = 0;
		raft_message_free(&m);
	}
}

TEST(store_health_stays_during_splits)
{
	struct cluster *c =
		cluster_make(&(struct cluster_options){.ranges = 1, .range_bytes = 8192});

	EXPECT(!is_good(c, 0));
	cluster_until(c, all_ready);
	for (int i = 0; i < 20; i++) {
		put_kilobyte(c, i);
		cluster_tick(c, 1);
		EXPECT(all_ready(c));
	}
	EXPECT(c->nodes[0].s->counts.splits >= 2);

	c->nodes[1].paused = true;
	c->nodes[2].paused = true;
	cluster_tick(c, ELECTION_TICKS + 1);
	EXPECT(!is_ready(c, 0));
	cluster_tick(c, ELECTION_TICKS);
	EXPECT(!is_good(c, 0));
	cluster_free(c);
}

/* Returns: whether the late node has lacked whole ranges. */
static bool return_late(uint64_t range_bytes)
{
	const struct cluster_options o = {
		.ranges = 1, .range_bytes = range_bytes, .log_bytes = 4000};
	struct cluster *c = cluster_make(&o);

	cluster_until(c, all_ready);
	cluster_kill(c, LATE);
	cluster_until(c, cluster_led);
	for (int i = 0; i < 30; i++) {
		put_kilobyte(c, i % 15);
		cluster_tick(c, 1);
	}

	c->intercept = starve;
	cluster_start(c, LATE);
	for (int i = 0; i < LONG_TICKS; i++) {
		cluster_tick(c, 1);
		EXPECT(!is_ready(c, LATE));
		EXPECT(is_good(c, LATE) || i < ELECTION_TICKS);
		EXPECT(is_ready(c, 0) && is_ready(c, 1));
	}
	bool lacked_ranges = c->nodes[LATE].s->counts.keys_missing;

	c->intercept = NULL;
	cluster_until(c, all_ready);
	cluster_expect_same(c);
	cluster_free(c);
	return lacked_ranges;
}

TEST(store_health_of_a_node_that_needs_a_snapshot)
{
	EXPECT(!return_late(0));
}

TEST(store_health_of_a_node_that_has_missed_splits)
{
	first_starved_range = 2;
	EXPECT(return_late(8192));
}

static void keep_awake(struct cluster *c)
{
	char *value;

	for (int i = 0; i < LONG_TICKS; i++) {
		EXPECT_EQ(RPC_OK, cluster_get(c, 0, "none", &value));
		cluster_tick(c, 1);
		EXPECT(!cluster_asleep(c));
	}
}

TEST(store_health_in_a_range_that_never_sleeps)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 1});

	cluster_until(c, all_ready);
	cluster_kill(c, LATE);
	cluster_until(c, cluster_led);
	put_kilobyte(c, 0);
	cluster_start(c, LATE);
	keep_awake(c);
	EXPECT(all_ready(c));

	c->intercept = starve;
	put_kilobyte(c, 1);
	keep_awake(c);
	EXPECT(!is_ready(c, LATE));
	cluster_free(c);
}

static bool node_3_is_ready(const struct cluster *c)
{
	return is_ready(c, 3);
}

/* Each range counts as so large that a node sends only one snapshot at a time. */
TEST(store_health_returns_beside_a_stuck_receiver)
{
	const struct cluster_options o = {.nodes = 5, .ranges = 10, .log_bytes = 4000};
	struct cluster *c = cluster_make(&o);

	cluster_until(c, cluster_asleep);
	cluster_kill(c, LATE);
	cluster_kill(c, 3);
	cluster_until(c, cluster_led);
	for (int i = 0; i < 20; i++)
		put_kilobyte(c, i % 10 * 100);
	for (int i = 0; i < o.nodes; i++)
		for (size_t j = 0; c->nodes[i].s && j < o.ranges; j++)
			c->nodes[i].s->replicas[j]->size += 32 << 20;

	c->intercept = starve;
	cluster_start(c, LATE);
	cluster_tick(c, ELECTION_TICKS);
	c->nodes[LATE].paused = true;
	cluster_start(c, 3);
	EXPECT(cluster_until(c, node_3_is_ready) < 200);
	EXPECT_EQ(o.ranges, c->nodes[3].s->counts.snapshots_installed);
	cluster_free(c);
}
