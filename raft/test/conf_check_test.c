/* SPDX-License-Identifier: Apache-2.0 */
/* No membership change stops a cluster. */
#include "raft/extra/multi.h"
#include "raft/simulation/cluster.h"
#include "raft/test/raft_testing.h"

#define ADD RAFT_CONF_CHANGE_ADD_NODE
#define REMOVE RAFT_CONF_CHANGE_REMOVE_NODE
#define LEARNER RAFT_CONF_CHANGE_ADD_LEARNER_NODE
#define AUTO RAFT_CONF_CHANGE_TRANSITION_AUTO
#define IMPLICIT RAFT_CONF_CHANGE_TRANSITION_JOINT_IMPLICIT
#define EXPLICIT RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT

static struct raft_cluster *cluster;

static void count(void *state, const struct raft_entry *e)
{
	(void)e;
	*(int *)state += 1;
}

static struct raft_rawnode *node(raft_id id)
{
	return raft_cluster_rawnode(cluster, id);
}

static const char *members(raft_id id)
{
	struct strbuf b = {0};

	tracker_config_string(&node(id)->raft->trk.config, &b);
	return raft_testing_text(&b);
}

/* Node 1 leads the new cluster. */
static void start(unsigned voters)
{
	static const struct raft_machine counter = {.size = sizeof(int), .apply = count};
	struct raft_cluster_options options = {.nodes = voters, .machine = &counter};

	cluster = raft_cluster_new(&options);
	raft_rawnode_campaign(node(1));
	raft_cluster_tick(cluster, 1);
}

static void write_and_finish(raft_id id)
{
	EXPECT_EQ(RAFT_OK, raft_rawnode_propose(node(id), "x", 1));
	raft_cluster_tick(cluster, 1);
	EXPECT_EQ(1, *(int *)raft_cluster_state(cluster, id));
	raft_cluster_free(cluster);
}

static enum raft_error propose(raft_id at, enum raft_conf_change_type type, raft_id id)
{
	struct raft_conf_change cc = {.type = type, .node_id = id};

	return raft_rawnode_propose_conf_change(node(at), &cc);
}

static void propose_joint(enum raft_conf_change_transition transition)
{
	struct raft_conf_change_single single = {LEARNER, 9};
	struct raft_conf_change_v2 cc = {transition, &single, .changes_len = 1};

	EXPECT_EQ(RAFT_OK, raft_rawnode_propose_conf_change_v2(node(1), &cc));
}

static void two_voters(void)
{
	start(2);
}

static void one_voter(void)
{
	start(2);
	propose(1, LEARNER, 2);
	raft_cluster_tick(cluster, 1);
}

static void joint(void)
{
	start(2);
	propose_joint(EXPLICIT);
	raft_cluster_tick(cluster, 1);
}

static void most_voters(void)
{
	start(RAFT_MAX_MEMBERS);
}

static void most_learners(void)
{
	start(2);
	for (raft_id id = 100; id < 100 + RAFT_MAX_MEMBERS; id++) {
		EXPECT_EQ(RAFT_OK, propose(1, LEARNER, id));
		raft_cluster_tick(cluster, 0);
	}
}

static const struct invalid_change {
	void (*start)(void);
	enum raft_conf_change_transition transition;
	size_t len;
	struct raft_conf_change_single changes[2];
} invalid[] = {
	{one_voter, AUTO, 1, {{REMOVE, 1}}},
	{one_voter, AUTO, 1, {{LEARNER, 1}}},
	{two_voters, AUTO, 2, {{REMOVE, 1}, {LEARNER, 2}}},
	{joint, AUTO, 1, {{ADD, 3}}},
	{joint, IMPLICIT, 1, {{ADD, 3}}},
	{joint, EXPLICIT, 0, {{0}}},
	{joint, AUTO, 2, {{REMOVE, 1}, {REMOVE, 2}}},
	{most_voters, AUTO, 1, {{ADD, 99}}},
	{most_learners, AUTO, 1, {{LEARNER, 99}}},
	{most_learners, AUTO, 1, {{LEARNER, 2}}},
	{most_learners, EXPLICIT, 1, {{LEARNER, 2}}},
};

static void for_each_invalid_change(void (*attempt)(const struct raft_conf_change_v2 *cc))
{
	for (size_t i = 0; i < ARRAY_LEN(invalid); i++) {
		const struct invalid_change *c = &invalid[i];
		struct raft_conf_change_v2 cc = {c->transition, c->changes, .changes_len = c->len};

		TEST_CASE("#%zu", i);
		c->start();
		const char *before = members(1);
		attempt(&cc);
		raft_cluster_tick(cluster, 1);
		EXPECT_STR_EQ(before, members(1));
		EXPECT_STR_EQ(before, members(2));
		write_and_finish(2);
	}
}

static void propose_at_both(const struct raft_conf_change_v2 *cc)
{
	const enum raft_error refused = RAFT_ERR_CONF_CHANGE_INVALID;

	for (raft_id at = 1; at <= 2; at++) {
		EXPECT_EQ(refused, raft_rawnode_check_conf_change(node(at), cc));
		EXPECT_EQ(refused, raft_rawnode_propose_conf_change_v2(node(at), cc));
		if (cc->transition == AUTO && cc->changes_len == 1)
			EXPECT_EQ(refused, propose(at, cc->changes->type, cc->changes->node_id));
		EXPECT(!raft_rawnode_has_ready(node(at)));
	}
}

TEST(invalid_change_is_an_error_for_its_proposer)
{
	for_each_invalid_change(propose_at_both);
}

static void forward_unchecked(const struct raft_conf_change_v2 *cc)
{
	struct raft_message m = raft_conf_change_v2_msg(cc);
	raft_index last_change = node(1)->raft->pending_conf_index;

	EXPECT_EQ(RAFT_OK, raft_step(node(2)->raft, &m));
	raft_cluster_tick(cluster, 1);
	EXPECT_EQ(last_change, node(1)->raft->pending_conf_index);
}

TEST(invalid_change_from_a_follower_is_not_appended)
{
	for_each_invalid_change(forward_unchecked);
}

static void commit_and_restart(const struct raft_conf_change_v2 *cc)
{
	struct raft_message m = raft_conf_change_v2_msg(cc);

	EXPECT(raft_append_entry(node(1)->raft, m.entries.v, 1));
	raft_cluster_tick(cluster, 2);
	EXPECT_EQ(m.entries.v[0].index, node(2)->raft->raft_log.applied);
	raft_message_free(&m);
	raft_cluster_crash(cluster, 2);
	raft_cluster_start(cluster, 2);
}

TEST(invalid_change_in_the_log_is_skipped)
{
	for_each_invalid_change(commit_and_restart);
}

TEST(invalid_change_of_unknown_type_is_malformed)
{
	start(2);
	for (raft_id at = 1; at <= 2; at++)
		EXPECT_EQ(RAFT_ERR_MALFORMED, propose(at, LEARNER + 1, 2));
	write_and_finish(2);
}

TEST(change_in_progress_can_make_the_next_one_invalid)
{
	start(2);
	node(1)->raft->disable_conf_change_validation = true;
	EXPECT_EQ(RAFT_OK, propose(1, REMOVE, 2));
	EXPECT_EQ(RAFT_OK, propose(1, REMOVE, 1));
	raft_cluster_tick(cluster, 1);
	EXPECT_STR_EQ("voters=(1)", members(1));
	write_and_finish(1);
}

TEST(change_in_progress_can_make_the_next_one_valid)
{
	const struct raft_conf_change_v2 leave = {0};

	start(2);
	node(1)->raft->disable_conf_change_validation = true;
	EXPECT_EQ(
		RAFT_ERR_CONF_CHANGE_INVALID, raft_rawnode_propose_conf_change_v2(node(1), &leave));
	propose_joint(EXPLICIT);
	EXPECT_EQ(RAFT_OK, raft_rawnode_propose_conf_change_v2(node(1), &leave));
	raft_cluster_tick(cluster, 1);
	EXPECT_STR_EQ("voters=(1 2) learners=(9)", members(2));
	write_and_finish(2);
}

TEST(cluster_replaces_a_leader_that_removes_itself)
{
	start(3);
	EXPECT_EQ(RAFT_OK, propose(1, REMOVE, 1));
	raft_cluster_tick(cluster, 100);
	write_and_finish(2);
}

static void joint_during_a_transfer(void)
{
	start(3);
	raft_cluster_crash(cluster, 3);
	propose_joint(IMPLICIT);
	raft_rawnode_transfer_leader(node(1), 3);
	raft_cluster_tick(cluster, 1);
	EXPECT(node(2)->raft->trk.config.auto_leave);
}

TEST(idle_cluster_leaves_joint_after_a_failed_transfer)
{
	joint_during_a_transfer();
	raft_cluster_tick(cluster, 10);
	EXPECT_STR_EQ("voters=(1 2 3) learners=(9)", members(2));
	write_and_finish(2);
}

TEST(idle_cluster_leaves_joint_after_a_cancelled_transfer)
{
	joint_during_a_transfer();
	raft_rawnode_transfer_leader(node(1), 1);
	raft_cluster_tick(cluster, 1);
	EXPECT_STR_EQ("voters=(1 2 3) learners=(9)", members(2));
	write_and_finish(2);
}

static bool owes_nothing(struct raft_group *g)
{
	(void)g;
	return false;
}

TEST(idle_group_leaves_joint_before_it_sleeps)
{
	const struct raft_multi_ops ops = {.owes = owes_nothing};
	struct raft_multi multi = {.ops = &ops, .self = 1, .idle_ticks = 1};
	struct raft_group group = {0};

	joint_during_a_transfer();
	group.app.rn = node(1);
	raft_multi_add(&multi, &group);
	raft_multi_wake(&group);
	for (int i = 0; i < 20; i++) {
		raft_multi_tick(&multi);
		raft_cluster_tick(cluster, 0);
	}
	EXPECT(!group.awake);
	EXPECT_STR_EQ("voters=(1 2 3) learners=(9)", members(2));
	write_and_finish(2);
}
