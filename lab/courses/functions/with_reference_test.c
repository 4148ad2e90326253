/* SPDX-License-Identifier: Apache-2.0 */
/*
 * These tests cover cases that the named tests miss. Clusters run for a while, with or without
 * faults. The reference runs first, and then the student's functions must do the same, event by
 * event.
 */
#include "lab/labkit/random_runs.h"
#include "lab/labkit/members.h"
#include "lab/labkit/random_states.h"

LAB_TEST(TestLeaderIsLeftAlone2AA)
{
	for (int n = 2; n <= 5; n++) {
		struct lab_net *net = lab_net_new(n, false);

		lab_about(SAY("%d nodes elect a leader, and run without faults for 60 ticks.",
			"%d 个节点选出领导者，随后 60 个 tick 一切正常。", n));
		lab_think_about("election_elapsed",
			SAY("What keeps a follower from campaigning?", "是什么让跟随者不去竞选？"));
		raft_id lead = lab_net_elect(net);
		raft_term term = lab_net_raft(net, lead)->term;
		for (int i = 0; i < 60; i++)
			lab_net_tick(net);
		LAB_EXPECT(lab_net_leader(net) == lead && lab_net_raft(net, lead)->term == term,
			SAY("node %llu still leads in term %llu",
				"节点 %llu 仍是任期 %llu 的领导者", lead, term),
			lab_net_states(net));
		lab_expect_no_departure(net);
	}
}

/* RUNS defines a test of some random runs. */
#define RUNS(name, first, last, fault_free, proposals)                                             \
	LAB_TEST(name)                                                                             \
	{                                                                                          \
		cluster_random_runs(first, last, fault_free, proposals);                           \
	}

RUNS(TestCalmElections2AA, 1, 6, true, false)
RUNS(TestTroubledElections2AA, 7, 12, false, false)
RUNS(TestCalmLives2AB, 13, 18, true, true)
RUNS(TestTroubledLives2AB, 19, 24, false, true)

LAB_TEST(TestMembersComeAndGo2C)
{
	lab_members_runs(__FILE__, __LINE__, 1, 4);
}

LAB_TEST(TestMembersComeAndGo3A)
{
	lab_members_runs(__FILE__, __LINE__, 1, 16);
}

/* STOPPED expects that a call ends in raft_panicf(), because only a bug can cause it. */
#define STOPPED(r, function, ...)                                                                  \
	LAB_EXPECT(!LAB_TRY(r, #function, function(__VA_ARGS__)),                                  \
		SAY("raft_panicf() stops the program", "raft_panicf() 终止程序"),                  \
		SAY("%s() continues", "%s() 继续运行", #function))

LAB_TEST(TestAnyMoment2AA)
{
	struct raft *follower = lab_node(1, 3, 1, NULL, 0), *leader = lab_node(2, 3, 1, NULL, 0);

	lab_random_states(__FILE__, __LINE__, LAB_STATES_ELECTION, 1, 3000);
	lab_be_leader(leader);
	lab_about(SAY("A leader is told to become a candidate.", "领导者要变成候选人。"));
	STOPPED(leader, raft_become_candidate, leader);
	lab_about(SAY("A follower is told to become the leader.", "跟随者要变成领导者。"));
	STOPPED(follower, raft_become_leader, follower);
}

LAB_TEST(TestAnyMoment2AB)
{
	struct raft *r = lab_node(1, 3, 2, (raft_term[]){1, 1}, 2);
	struct raft_entry other = {.index = 2, .term = 2};
	struct log_slice a = {
		.term = 2, .prev = {.term = 1, .index = 1}, .entries = &other, .len = 1};
	raft_index last;
	raft_term term;

	lab_random_states(__FILE__, __LINE__, LAB_STATES_LOG, 1, 3000);
	lab_about(SAY("A log of two entries is asked for the term of the third.",
		"日志只有两项，却被问到第三项的任期。"));
	LAB_EXPECT(raft_log_term(&r->raft_log, 3, &term) == RAFT_ERR_UNAVAILABLE,
		SAY("raft_log_term() returns RAFT_ERR_UNAVAILABLE",
			"raft_log_term() 返回 RAFT_ERR_UNAVAILABLE"),
		SAY("it returns something else", "它返回别的值"));
	lab_about(SAY("A log of two entries is told to commit up to the third.",
		"日志只有两项，却要提交到第三项。"));
	STOPPED(r, raft_log_commit_to, &r->raft_log, 3);
	r->raft_log.committed = 2;
	lab_about(SAY("A leader sends an entry that conflicts with a committed entry.",
		"领导者发来另一个日志条目，要取代已提交的一项。"));
	STOPPED(r, raft_log_maybe_append, &r->raft_log, &a, 2, &last);
}

LAB_TEST(TestAnyMoment2C)
{
	struct raft *leader = lab_node(1, 3, 1, NULL, 0);
	struct raft_snapshot *snap = raft_snapshot_new(
		&(struct raft_snapshot_metadata){
			.index = 5, .term = 1, .conf_state.voters = {.len = 2, .id = {1, 2}}},
		NULL);
	bool taken = true;

	lab_random_states(__FILE__, __LINE__, LAB_STATES_SNAPSHOT, 1, 3000);
	lab_be_leader(leader);
	lab_about(SAY("The leader of term 1 is told to install a snapshot.",
		"任期 1 的领导者要接受一个快照。"));
	LAB_DO(leader, "raft_restore", taken = raft_restore(leader, snap));
	LAB_EXPECT(!taken && leader->state == RAFT_STATE_FOLLOWER && leader->term == 2 &&
			   leader->lead == RAFT_NONE,
		SAY("it refuses the snapshot, and is a follower in term 2 without a leader",
			"它不接受，并成为任期 2 的跟随者，不知道谁是领导者"),
		lab_state_of(leader));
}
