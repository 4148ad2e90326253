/* SPDX-License-Identifier: Apache-2.0 */
/* Nodes are started with the wrong directory, or with none. */
#include <stdio.h>
#include <stdlib.h>

#include "server/base/dirs.h"
#include "server/raftstore/cluster_testing.h"

enum { A, B, C, D };

static struct cluster *one_range(void)
{
	return cluster_make(&(struct cluster_options){.ranges = 1});
}

/* Stops a node, and exchanges its directory with the one at `other`. */
static void exchange(struct cluster *c, int node, const char *other)
{
	char *aside = xasprintf("%s.aside", other);

	if (c->nodes[node].s)
		raft_cluster_crash(c->net, (raft_id)node + 1);
	EXPECT_EQ(0, rename(other, aside));
	EXPECT_EQ(0, rename(c->nodes[node].dir, other));
	EXPECT_EQ(0, rename(aside, c->nodes[node].dir));
	free(aside);
}

static void wipe(struct cluster *c, int node)
{
	raft_cluster_crash(c->net, (raft_id)node + 1);
	dirs_remove(c->nodes[node].dir);
}

static void expect_get(struct cluster *c, int node, enum rpc_error error, const char *want)
{
	char *value;

	EXPECT_EQ(error, cluster_get(c, node, "key", &value));
	EXPECT_STR_EQ(want, value);
	free(value);
}

/* Starts a new cluster, whose node c runs once with its directory of the earlier cluster. That
 * directory has the higher term and the longer log. */
static void meet_leftover(struct cluster *earlier, bool c_was_heard)
{
	struct cluster *c = one_range();

	for (int i = 0; i < 3; i++) {
		EXPECT_EQ(RPC_OK, cluster_put(earlier, C, "key", "earlier"));
		cluster_until(earlier, cluster_asleep);
		raft_cluster_crash(earlier->net, C + 1);
		cluster_start(earlier, C);
	}
	raft_cluster_crash(earlier->net, C + 1);
	if (!c_was_heard)
		raft_cluster_crash(c->net, C + 1);
	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "now"));
	cluster_until(c, cluster_asleep);
	exchange(c, C, earlier->nodes[C].dir);
	cluster_start(c, C);
	cluster_tick(c, 3 * ELECTION_TICKS);
	expect_get(c, C, RPC_DATA_MISMATCH, NULL);
	for (int node = A; node <= B; node++) {
		expect_get(c, node, RPC_OK, "now");
		EXPECT_EQ(NODES, c->nodes[node].s->table.n);
		EXPECT(c->nodes[node].s->identity.logged[C + 1] || earlier->nodes[node].replaced);
	}
	exchange(c, C, earlier->nodes[C].dir);
	cluster_start(c, C);
	expect_get(c, C, RPC_OK, "now");
	cluster_free(c);
	cluster_free(earlier);
}

TEST(identity_keeps_out_a_directory_of_an_earlier_cluster)
{
	meet_leftover(one_range(), true);
	meet_leftover(one_range(), false);
}

/* Neither of the nodes a and c knows the other. They differ in the id of b. */
TEST(identity_keeps_out_a_directory_that_never_met_this_node)
{
	struct cluster *earlier = one_range();

	raft_cluster_crash(earlier->net, A + 1);
	meet_leftover(earlier, false);
}

static bool c_knows_d(const struct cluster *c)
{
	return c->nodes[C].s->table.n == 4;
}

TEST(identity_takes_no_node_table_from_an_earlier_cluster)
{
	struct cluster *earlier = one_range();

	cluster_until(earlier, cluster_asleep);
	cluster_lose(earlier, A);
	cluster_replace(earlier, A);
	cluster_until(earlier, c_knows_d);
	cluster_until(earlier, cluster_moved);
	meet_leftover(earlier, true);
}

TEST(identity_lets_no_wiped_majority_serve_beside_a_survivor)
{
	struct cluster *c = one_range();

	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "acknowledged"));
	wipe(c, A);
	wipe(c, B);
	cluster_start(c, A);
	cluster_start(c, B);
	cluster_tick(c, 3 * ELECTION_TICKS);
	for (int node = A; node <= C; node++)
		expect_get(c, node, RPC_DATA_MISMATCH, NULL);
	raft_cluster_crash(c->net, C + 1);
	cluster_tick(c, 3 * ELECTION_TICKS);
	expect_get(c, A, RPC_DATA_MISMATCH, NULL); /* silence is not enough */
	nodes_ended(c->nodes[A].s, C + 1);
	nodes_ended(c->nodes[B].s, C + 1);
	cluster_tick(c, 2);
	expect_get(c, A, RPC_OK, NULL);
	cluster_free(c);
}

TEST(identity_lets_a_new_cluster_begin_beside_a_leftover_directory)
{
	struct cluster *c = one_range();

	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "earlier"));
	wipe(c, A);
	wipe(c, B);
	raft_cluster_crash(c->net, C + 1);
	for (int node = C; node >= A; node--) {
		cluster_start(c, node);
		cluster_tick(c, 2 * ELECTION_TICKS);
	}
	expect_get(c, A, RPC_OK, NULL);
	expect_get(c, C, RPC_DATA_MISMATCH, NULL);
	cluster_free(c);
}

/* Only a and c have the write, and b has never had a batch from c. */
TEST(identity_knows_a_node_through_another)
{
	struct cluster *c = one_range();

	raft_cluster_cut(c->net, B + 1, C + 1, true);
	raft_cluster_cut(c->net, C + 1, B + 1, true);
	cluster_tick(c, 2);
	raft_cluster_crash(c->net, B + 1);
	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "acknowledged"));
	raft_cluster_crash(c->net, A + 1);
	wipe(c, C);
	raft_cluster_cut(c->net, RAFT_NONE, RAFT_NONE, false);
	cluster_start(c, B);
	cluster_start(c, C);
	expect_get(c, B, RPC_DATA_MISMATCH, NULL);
	cluster_free(c);
}

TEST(identity_shuts_out_an_older_copy_of_a_directory)
{
	struct cluster *c = one_range();
	char *older = xasprintf("%s/older", c->root);
	char *copy = xasprintf("cp -r %s %s", c->nodes[C].dir, older);

	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "value"));
	raft_cluster_crash(c->net, C + 1);
	EXPECT_EQ(0, system(copy));
	for (int i = 0; i < 2; i++) {
		cluster_start(c, C);
		cluster_tick(c, 2);
		raft_cluster_crash(c->net, C + 1);
	}
	exchange(c, C, older);
	cluster_start(c, C);
	expect_get(c, C, RPC_DATA_MISMATCH, NULL);
	expect_get(c, A, RPC_OK, "value");
	free(older);
	free(copy);
	cluster_free(c);
}

/* The stored tables of a and b may have different ids for a node that was wiped. */
TEST(identity_lets_known_nodes_disagree_on_a_third)
{
	struct cluster *c = one_range();

	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "value"));
	cluster_lose(c, C);
	node_table_save_data_id(c->nodes[B].s, C + 1, c->nodes[B].s->table.v[C + 1].data_id + 1);
	cluster_replace(c, C);
	cluster_until(c, cluster_moved);
	expect_get(c, B, RPC_OK, "value");
	expect_get(c, D, RPC_OK, "value");
	cluster_free(c);
}

static void hide_the_id_of_c(struct raft_message *m)
{
	struct msg_batch batch;

	msg_batch_decode(m, &batch);
	if (batch.to == C + 1)
		batch.to_data_id = 0;
	msg_batch_encode(&batch, m);
}

/* A leftover directory may accept an empty node, which then begins a cluster with others. */
TEST(identity_takes_no_entries_from_a_node_that_has_not_accepted_this_one)
{
	struct cluster *c = one_range();

	c->intercept = hide_the_id_of_c;
	EXPECT_EQ(RPC_OK, cluster_put(c, A, "key", "value"));
	cluster_tick(c, 2);
	EXPECT_EQ(FIRST_INDEX, replica_log_last(c->nodes[C].s->replicas[0]));
	cluster_free(c);
}
