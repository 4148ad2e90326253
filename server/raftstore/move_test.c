/* SPDX-License-Identifier: Apache-2.0 */
/* Nodes are replaced, and their ranges move. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/dirs.h"
#include "server/raftstore/cluster_testing.h"
#include "server/raftstore/report.h"

enum { A, B, C, D, E, RANGES = 10, SMALL = 64 << 10 };

/* A cluster with the keys "0" to "9", one in each range. */
static struct cluster *filled(uint64_t move_bytes)
{
	struct cluster *c =
		cluster_make(&(struct cluster_options){.ranges = RANGES, .move_bytes = move_bytes});

	for (char key[2] = "0"; key[0] <= '9'; key[0]++)
		EXPECT_EQ(RPC_OK, cluster_put(c, A, key, key));
	cluster_until(c, cluster_asleep);
	return c;
}

static void expect_keys(struct cluster *c, int node)
{
	for (char key[2] = "0", *value; key[0] <= '9'; key[0]++, free(value)) {
		EXPECT_EQ(RPC_OK, cluster_get(c, node, key, &value));
		EXPECT_STR_EQ(key, value);
	}
}

static void finish(struct cluster *c)
{
	cluster_until(c, cluster_moved);
	cluster_until(c, cluster_asleep);
	cluster_expect_same(c);
	expect_keys(c, c->n - 1);
}

static bool newest_is_admitted(const struct cluster *c)
{
	return c->nodes[c->n - 1].s->self;
}

static bool a_knows_four_nodes(const struct cluster *c)
{
	return c->nodes[A].s->table.n == 4;
}

static bool a_has_a_learner(const struct cluster *c)
{
	return c->nodes[A].s->replicas[0]->members.learner;
}

static bool newest_has_a_range(const struct cluster *c)
{
	return c->nodes[c->n - 1].s->map.n > 0;
}

/* Lets the ranges move. Returns: the members that node A's first range had, as /ranges has them. */
static char *steps_of_first_range(struct cluster *c)
{
	struct strbuf steps = {0};
	char last[16] = "", now[16];

	for (int i = 0; i < 200; i++) {
		struct strbuf text = {0};
		report_ranges(c->nodes[A].s, &text);
		EXPECT_EQ(1, sscanf(strchr(text.data, '\n'), "%*s %*s %15s", now));
		if (strcmp(now, last) != 0)
			strbuf_printf(&steps, "%s ", strcpy(last, now));
		strbuf_free(&text);
		cluster_tick(c, 1);
	}
	return strbuf_take(&steps);
}

TEST(move_restores_the_redundancy)
{
	struct cluster *c = filled(0);

	cluster_lose(c, C);
	cluster_replace(c, C);
	char *steps = steps_of_first_range(c);
	EXPECT_STR_EQ("a,b,c a,b,c,(d) a,b,(d) a,b,d ", steps);
	free(steps);
	finish(c);
	EXPECT(c->nodes[D].s->counts.leaders >= RANGES / NODES); /* it takes its share */
	cluster_lose(c, A);
	cluster_kill(c, D);
	cluster_start(c, D);
	expect_keys(c, D);
	cluster_free(c);
}

/* Node b dies at the start, so the ranges need c until they have d. */
TEST(move_keeps_a_running_node_until_the_new_one_votes)
{
	struct cluster *c = filled(0);

	cluster_kill(c, B);
	cluster_replace(c, C);
	cluster_tick(c, 2);
	EXPECT(a_knows_four_nodes(c)); /* before b counts as dead */
	char *steps = steps_of_first_range(c);
	EXPECT_STR_EQ("a,b,c a,b,c,(d) a,b,c,d a,b,d ", steps);
	free(steps);
	cluster_lose(c, C);
	expect_keys(c, D);
	/* Node b has never heard of d, and now has only d to talk to. */
	cluster_kill(c, A);
	cluster_start(c, B);
	EXPECT_EQ(3, c->nodes[B].s->table.n);
	expect_keys(c, B);
	cluster_start(c, A);
	finish(c);
	cluster_free(c);
}

/* Node b answers heartbeats, but none of its acknowledgements arrives. */
static void drop_acknowledgements_of_b(struct raft_message *batch)
{
	if (batch->from == B + 1)
		cluster_drop_acknowledgements(batch);
}

/* The old node runs, but it has fallen far behind while the new one was getting its copy. */
TEST(move_does_not_wait_for_a_node_that_lags)
{
	enum { LAG_MAX_ENTRIES = 1000 };
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 1});

	cluster_until(c, cluster_asleep);
	int leader = (int)replica_leader(c->nodes[A].s->replicas[0]) - 1;
	EXPECT(leader != B);
	cluster_replace(c, B);
	cluster_until(c, a_has_a_learner);
	c->nodes[D].paused = true;
	c->intercept = drop_acknowledgements_of_b;
	for (int i = 0; i <= LAG_MAX_ENTRIES; i++)
		EXPECT_EQ(RPC_OK, cluster_put(c, leader, "key", "value"));
	c->nodes[D].paused = false;
	char *steps = steps_of_first_range(c);
	EXPECT_STR_EQ("a,b,c,(d) a,c,(d) a,c,d ", steps);
	free(steps);
	cluster_free(c);
}

TEST(move_keeps_its_pace)
{
	enum { TICKS_FOR_ONE = 20, LEADERS = 2 };
	struct cluster *c = filled(NODES * SMALL / TICKS_FOR_ONE);

	cluster_lose(c, C);
	cluster_replace(c, C);
	cluster_until(c, newest_is_admitted);
	for (size_t ticks = 0; !cluster_moved(c); ticks++) {
		EXPECT(c->nodes[D].s->map.n <= LEADERS * (1 + ticks / TICKS_FOR_ONE));
		EXPECT(ticks < (RANGES + 2) * TICKS_FOR_ONE);
		cluster_tick(c, 1);
	}
	cluster_free(c);
}

TEST(move_lets_the_new_node_serve_ranges_that_it_lacks)
{
	struct cluster *c = filled(NODES);

	cluster_lose(c, C);
	cluster_replace(c, C);
	cluster_until(c, newest_has_a_range);
	EXPECT_EQ(RPC_OK, cluster_put(c, D, "99", "through d"));
	expect_keys(c, D);
	struct asked *all = cluster_ask_get(c, D, "0", "a");
	EXPECT_EQ(RPC_OK, cluster_answered(c, all));
	Etcdserverpb__RangeResponse *found = asked_found(all);
	EXPECT_EQ(RANGES + 1, found->n_kvs);
	EXPECT(c->nodes[D].s->map.n < RANGES / 2 && c->nodes[D].s->counts.keys_missing);
	etcdserverpb__range_response__free_unpacked(found, NULL);
	asked_free(all);
	cluster_free(c);
}

/* Tries each tick of the move. The ranges are at different steps then. */
TEST_SLOW(move_survives_the_loss_of_the_new_node, 60)
{
	for (unsigned ticks = 0; ticks < 14; ticks++) {
		struct cluster *c = filled(NODES * SMALL);
		cluster_lose(c, C);
		cluster_replace(c, C);
		cluster_until(c, newest_is_admitted);
		cluster_tick(c, ticks);
		cluster_lose(c, D);
		cluster_replace(c, D);
		finish(c);
		cluster_free(c);
	}
}

static bool c_is_removed_at_a(const struct cluster *c)
{
	return c->nodes[A].s->replicas[0]->members.n == 2;
}

/* Node d has the entry that promotes it, but misses that it is committed. The others let the range
 * sleep, and a learner does not campaign. */
TEST(move_ends_although_the_new_node_misses_its_promotion)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 1});

	cluster_lose(c, C);
	cluster_replace(c, C);
	cluster_until(c, c_is_removed_at_a);
	EXPECT(replica_leads(c->nodes[A].s->replicas[0]));
	c->nodes[B].paused = true;
	cluster_tick(c, 1);
	raft_cluster_cut(c->net, RAFT_NONE, D + 1, true);
	c->nodes[B].paused = false;
	cluster_tick(c, 4 * ELECTION_TICKS);
	EXPECT_EQ(4, c->nodes[D].s->replicas[0]->members.learner);
	raft_cluster_cut(c->net, RAFT_NONE, RAFT_NONE, false);
	cluster_until(c, cluster_moved);
	cluster_free(c);
}

TEST(move_continues_after_all_nodes_have_crashed)
{
	struct cluster *c = filled(SMALL);

	cluster_lose(c, C);
	cluster_replace(c, C);
	cluster_until(c, newest_has_a_range);
	EXPECT(!cluster_moved(c));
	for (int node = A; node <= D; node += node == B ? 2 : 1) {
		cluster_kill(c, node);
		cluster_start(c, node);
	}
	finish(c);
	cluster_free(c);
}

/* Its ranges still list it as a voter, and it campaigns for them. */
TEST(move_shuts_out_a_replaced_node_that_returns)
{
	struct cluster *c = filled(0);
	char *value;

	cluster_kill(c, C);
	cluster_replace(c, C);
	finish(c);
	EXPECT_EQ(RPC_OK, cluster_put(c, A, "5", "newer"));
	cluster_until(c, cluster_asleep);
	cluster_start(c, C);
	EXPECT_EQ(RPC_TIMEOUT, cluster_get(c, C, "5", &value));
	EXPECT(cluster_asleep(c));
	cluster_free(c);
}

/* --- joining -------------------------------------------------------------------------- */

static bool newest_is_refused(const struct cluster *c)
{
	return c->nodes[c->n - 1].refusal;
}

/* Both proposals are in the log before one of them is applied. */
TEST(join_admits_one_of_two_nodes_for_the_same_place)
{
	struct cluster *c = filled(0);

	cluster_lose(c, C);
	cluster_until(c, cluster_led);
	raft_cluster_disturb(c->net, 0, 2, 2);
	cluster_replace(c, C);
	cluster_replace(c, C);
	cluster_until(c, newest_is_refused);
	cluster_tick(c, 20);
	EXPECT_STR_EQ("\"c\" has been replaced already, by \"d\"", c->nodes[E].refusal);
	EXPECT(c->nodes[D].s->self == 4 && c->nodes[A].s->table.n == 4);
	cluster_free(c);
}

TEST(join_recognises_a_node_that_crashed_before_the_answer)
{
	struct cluster *c = filled(0);

	cluster_lose(c, C);
	cluster_tick(c, 3 * ELECTION_TICKS);
	cluster_replace(c, C);
	cluster_tick(c, 1);
	EXPECT(!newest_is_admitted(c));
	cluster_kill(c, D);
	cluster_until(c, a_knows_four_nodes);
	cluster_start(c, D);
	finish(c);
	cluster_free(c);
}

TEST(join_refuses_a_name_that_has_lost_its_data)
{
	struct cluster *c = filled(0);

	cluster_lose(c, C);
	cluster_replace(c, C);
	finish(c);
	cluster_kill(c, D);
	dirs_remove(c->nodes[D].dir);
	cluster_start(c, D);
	cluster_until(c, newest_is_refused);
	EXPECT(strstr(c->nodes[D].refusal, "Choose a new --name"));
	cluster_free(c);
}

TEST(join_waits_for_a_majority)
{
	struct cluster *c = filled(0);

	cluster_lose(c, C);
	cluster_kill(c, B);
	cluster_replace(c, C);
	cluster_tick(c, 5 * ELECTION_TICKS);
	EXPECT(!newest_is_admitted(c) && !newest_is_refused(c));
	cluster_start(c, B);
	finish(c);
	cluster_free(c);
}

/* The operator has mixed up the names: c is lost, not b. */
TEST(join_keeps_a_running_node_while_another_is_down)
{
	struct cluster *c = filled(0);

	cluster_lose(c, C);
	cluster_tick(c, ELECTION_TICKS);
	cluster_replace(c, B);
	cluster_tick(c, 5 * ELECTION_TICKS);
	EXPECT(c->nodes[A].s->table.n == 3 && c->nodes[B].s->table.n == 3);
	cluster_free(c);
}
