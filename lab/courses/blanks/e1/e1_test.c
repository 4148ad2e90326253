/* SPDX-License-Identifier: Apache-2.0 */
/* Election Step1: a tick of a follower or candidate increases election_elapsed. */
#include "lab/courses/blanks/common.h"

#include <string.h>

/* Ticks a node n times, starting with its timer at 0. After each tick, only the timer may have
 * changed. */
static void e1_let_ticks_pass(struct raft *r, int n)
{
	const char *was = lab_state_of(r);
	int timeout = r->election_timeout;

	for (int i = 1; i <= n; i++) {
		lab_tick(r);
		LAB_EXPECT(r->election_elapsed == i,
			SAY("after tick %d, the election timer of node %llu (election_elapsed) is %d",
				"第 %d 个 tick 之后，节点 %llu 的选举计时器（election_elapsed）是 "
				"%d",
				i, r->id, i),
			SAY("election_elapsed is %d", "election_elapsed 是 %d", r->election_elapsed));
		LAB_EXPECT(r->election_timeout == timeout,
			SAY("a tick advances the timer; the limit election_timeout stays %d",
				"tick 只推进计时器；上限 election_timeout 仍是 %d", timeout),
			SAY("election_timeout is %d", "election_timeout 是 %d",
				r->election_timeout));
		LAB_EXPECT(strcmp(was, lab_state_of(r)) == 0 && steps_messages(r) == 0,
			SAY("before the timeout expires, a tick changes nothing else and sends nothing: %s",
				"超时之前，tick 不改变别的，也不发送消息：%s", was),
			SAY("after tick %d: %s; %s", "第 %d 个 tick 之后：%s；%s", i,
				lab_state_of(r), lab_outbox(r)));
	}
}

static void e1_ask(void)
{
	lab_think_about("heartbeat_elapsed election_timeout randomized_election_timeout",
		SAY(
			"What should one tick change, and by how much?",
			"一个 tick 应该改变什么？改变多少？"));
}

LAB_TEST(e1_follower_counts_every_tick)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY("Node 1 follows node 2 in term 3, and receives no message for five ticks.",
		"节点 1 在任期 3 跟随节点 2，连续五个 tick 没有收到消息。"));
	e1_ask();
	r->lead = r->vote = 2;
	r->heartbeat_timeout = 3; /* the leader's limit; it must not matter here */
	e1_let_ticks_pass(r, 5);
}

LAB_TEST(e1_candidate_counts_every_tick)
{
	struct raft *r = lab_node(3, 5, 3, NULL, 0);

	lab_about(SAY(
		"Node 3 of five is a candidate in term 4. Five ticks pass without a response.",
		"五个节点中的节点 3 是任期 4 的候选人；五个 tick 过去，没有响应。"));
	e1_ask();
	lab_be_candidate(r);
	e1_let_ticks_pass(r, 5);
}

LAB_TEST(e1_pre_candidate_counts_every_tick)
{
	struct raft *r = lab_node(2, 3, 3, NULL, 0);

	lab_about(SAY("Node 2 is a pre-candidate in term 3. Five ticks pass without a response.",
		"节点 2 是任期 3 的预候选人；五个 tick 过去，没有响应。"));
	e1_ask();
	r->pre_vote = r->check_quorum = true;
	LAB_AS_REFERENCE(raft_become_pre_candidate(r));
	e1_let_ticks_pass(r, 5);
}

LAB_TEST(e1_new_node_counts_every_tick)
{
	lab_about(SAY(
		"Five ticks pass at a new node in term 0. The test tries a node in a cluster of "
		"five, a single node, and a node that knows no members yet.",
		"一个处在任期 0 的新节点经过五个 tick。测试依次使用五节点集群中的节点、单个节点，以"
		"及还不知道任何成员的节点。"));
	e1_ask();
	e1_let_ticks_pass(lab_node(5, 5, 0, NULL, 0), 5);
	e1_let_ticks_pass(lab_node(1, 1, 0, NULL, 0), 5);
	e1_let_ticks_pass(lab_node(1, 0, 0, NULL, 0), 5);
}

/* Node 9 is not a member and may not campaign, so nothing resets its timer. */
LAB_TEST(e1_clock_runs_up_to_the_random_timeout)
{
	struct raft *r = lab_node(9, 3, 3, NULL, 0);

	lab_about(SAY("Node 9 waits for its random timeout of 17 ticks; election_timeout is 10.",
		"节点 9 等待它的随机超时，17 个 tick；election_timeout 是 10。"));
	lab_think_about("election_elapsed",
		SAY(
			"Which function compares the timer with its limit? Should a tick ever stop the timer?",
			"哪个函数比较计时器和上限？tick 应该让计时器停下吗？"));
	r->randomized_election_timeout = 17;
	e1_let_ticks_pass(r, 17);
	LAB_EXPECT(raft_past_election_timeout(r),
		SAY("after 17 ticks, the timeout of node 9 has expired",
			"17 个 tick 之后，节点 9 已经超时"),
		SAY("the timer has not expired; election_elapsed is %d",
			"还没有超时；election_elapsed 是 %d", r->election_elapsed));
}

LAB_TEST(e1_random_timeout_is_not_touched)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);
	int drawn = 0;

	lab_about(SAY("Node 1 has drawn a random timeout of 17 ticks; one tick passes.",
		"节点 1 抽到的随机超时是 17 个 tick；一个 tick 过去。"));
	e1_ask();
	r->randomized_election_timeout = 17;
	LAB_DO(r, "raft_tick_election", {
		raft_tick_election(r);
		drawn = r->randomized_election_timeout;
	});
	LAB_EXPECT(drawn == 17,
		SAY("randomized_election_timeout of node 1 is the limit: it stays 17",
			"节点 1 的 randomized_election_timeout 是上限：它仍是 17"),
		SAY("the timeout is %d", "超时是 %d", drawn));
}

LAB_TEST(e1_heartbeat_makes_the_count_begin_anew)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY(
		"Three ticks pass at node 1. A MsgHeartbeat from its leader, node 2, resets the timer "
		"to 0. Then four more ticks pass.",
		"节点 1 经过三个 tick。领导者节点 2 的 MsgHeartbeat 让计时器归零。之后又经过四个 tick。"));
	lab_think_about("election_elapsed",
		SAY("Which field counts the ticks, and which other code changes that field?",
			"哪个字段记录 tick 数？还有哪些代码会修改这个字段？"));
	r->lead = 2;
	e1_let_ticks_pass(r, 3);
	lab_step(r, (struct raft_message){.type = MSG_HEARTBEAT, .from = 2, .to = 1, .term = 3});
	lab_forget_messages(r);
	e1_let_ticks_pass(r, 4);
}

LAB_TEST(e1_election_comes_with_the_tenth_tick)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY(
		"Node 1, in term 3, receives no message from its leader, node 2. Its timeout is 10 ticks. It "
		"becomes a candidate, and gets no response.",
		"节点 1 处在任期 3，收不到它的领导者节点 2 的消息。它的超时是 10 个 tick。之后它成为候选人，又一直"
		"没有收到响应。"));
	lab_think_about("leaves",
		SAY(
			"What does the code below the blank do? When is its condition true?",
			"填空下面的代码做什么？它的条件什么时候成立？"));
	r->lead = 2;
	for (int i = 1; i <= 20; i++) {
		raft_term want = 3 + (raft_term)(i / 10);

		lab_tick(r);
		LAB_EXPECT(r->term == want && lab_count(r, MSG_VOTE, 0) == i / 10 * 2,
			SAY("after tick %d node 1 is in term %llu and has sent %d MsgVote: an election every 10 "
			    "ticks",
				"第 %d 个 tick 之后，节点 1 处在任期 %llu，共发送了 %d 条 MsgVote：每 10 个 tick 一次选举",
				i, want, i / 10 * 2),
			SAY("%s; %s", "%s；%s", lab_state_of(r), lab_outbox(r)));
	}
}

LAB_TEST(e1_votes_may_come_late)
{
	struct raft *r = lab_node(1, 5, 3, NULL, 0);

	lab_about(SAY(
		"Candidate 1 of five has a random timeout of 17 ticks. It gets the vote of node 2, and 14 ticks later "
		"the vote of node 3.",
		"五个节点中的候选人节点 1，随机超时是 17 个 tick；它得到节点 2 的票，14 个 tick 之后又得到节点 3 的"
		"票。"));
	lab_think_about("state term vote lead votes log committed heartbeat_elapsed election_timeout randomized_election_timeout surplus",
		SAY("May a tick change anything besides the timer?",
			"除了计时器，tick 还可以改变别的吗？"));
	lab_be_candidate(r);
	r->randomized_election_timeout = 17;
	for (raft_id id = 2; id <= 3; id++) {
		lab_step(r, (struct raft_message){
				    .type = MSG_VOTE_RESP, .from = id, .to = 1, .term = 4});
		for (int i = 0; id == 2 && i < 14; i++)
			lab_tick(r);
	}
	LAB_EXPECT(r->state == RAFT_STATE_LEADER,
		SAY("node 1 has three of five votes, including its own, so it leads term 4",
			"加上它自己的票，五票中得了三票：节点 1 成为任期 4 的领导者"),
		lab_state_of(r));
}

LAB_TEST(e1_tick_does_not_choose_how_to_campaign)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY("Node 1, in term 3, receives no message and times out after 10 ticks. "
	              "Pre-vote is on.",
		"节点 1 处在任期 3，没有收到消息，10 个 tick 之后超时。pre-vote 已启用。"));
	lab_think_about("leaves",
		SAY("What does the code below the blank do?", "填空下面的代码做什么？"));
	r->pre_vote = true;
	for (int i = 1; i <= 10; i++)
		lab_tick(r);
	LAB_EXPECT(r->state == RAFT_STATE_PRE_CANDIDATE && r->term == 3 && steps_messages(r) == 2,
		SAY("node 1 is a pre-candidate in term 3 and has asked nodes 2 and 3 once",
			"节点 1 是任期 3 的预候选人，向节点 2 和 3 各请求了一次"),
		SAY("%s; %s", "%s；%s", lab_state_of(r), lab_outbox(r)));
}

/* A learner never campaigns, but it must answer vote requests: it may have become a voter without
 * knowing it yet. */
LAB_TEST(e1_learner_counts_until_its_leader_is_lost)
{
	struct raft *r = lab_node(4, 3, 3, NULL, 0);

	lab_about(SAY(
		"Node 4 is a learner that follows node 2 in term 3. With check-quorum on, it ignores vote "
		"requests until node 2 has been silent for 10 ticks.",
		"节点 4 是 learner，在任期 3 跟随节点 2。启用 check-quorum 时，它忽略投票请求，直到连续 10 个 tick "
		"没有收到节点 2 的消息。"));
	lab_think_about("election_elapsed",
		SAY(
			"Does a node that never campaigns need a timer?", "从不竞选的节点也需要计时器"
			                                                  "吗？"));
	steps_add_learner(r, 4);
	r->check_quorum = true;
	r->lead = 2;
	for (int i = 1; i <= 10; i++)
		lab_tick(r);
	lab_step(r, (struct raft_message){.type = MSG_VOTE, .from = 1, .to = 4, .term = 4});
	LAB_EXPECT(lab_count(r, MSG_VOTE_RESP, 1) == 1 && r->vote == 1,
		SAY("after 10 ticks of silence learner 4 votes for node 1 in term 4",
			"沉默 10 个 tick 之后，learner 节点 4 在任期 4 投票给节点 1"),
		SAY("%s; %s; election_elapsed is %d", "%s；%s；election_elapsed 是 %d",
			lab_state_of(r), lab_outbox(r), r->election_elapsed));
}

/* Only a leader resets a learner's timer, so the timer can grow without limit. A pre-vote request
 * changes nothing, so the test can ask the same node repeatedly. */
LAB_TEST(e1_learner_votes_however_long_its_leader_is_lost)
{
	struct raft *r = lab_node(4, 3, 3, NULL, 0);

	steps_add_learner(r, 4);
	r->check_quorum = true;
	r->lead = 2;
	for (int silence = 1; silence <= 300; silence++) {
		lab_about(SAY(
			"Node 4 is a learner that follows node 2 in term 3, with check-quorum on. Node 2 has been "
			"silent for %d ticks. Then node 1 asks for a pre-vote.",
			"节点 4 是 learner，在任期 3 跟随节点 2，启用了 check-quorum。%d 个 tick 里没有收到节点 2 "
			"的消息；然后节点 1 请求 pre-vote。",
			silence));
		lab_think_about("election_elapsed",
			SAY("Should the timer ever return to 0 if no code resets it?",
				"如果没有代码重置计时器，它应该自己归零吗？"));
		lab_tick(r);
		if (silence < 10)
			continue;
		lab_step(r,
			(struct raft_message){.type = MSG_PRE_VOTE, .from = 1, .to = 4, .term = 4});
		LAB_EXPECT(lab_count(r, MSG_PRE_VOTE_RESP, 1) == 1,
			SAY("from tick 10 on, learner 4 considers its leader lost and grants the "
			    "pre-vote",
				"从第 10 个 tick 起，learner 节点 4 认为领导者已经失联，并同意 "
				"pre-vote"),
			SAY("%s; election_elapsed is %d", "%s；election_elapsed 是 %d",
				lab_outbox(r), r->election_elapsed));
		lab_forget_messages(r);
	}
}

/* The application chooses the timeout, so it can be long. */
LAB_TEST(e1_long_timeouts_come_to_their_end)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);
	const int timeout = 400;

	lab_about(SAY("Node 1 receives no message for its whole election timeout of %d ticks.",
		"节点 1 在整个选举超时（%d 个 tick）内都没有收到消息。", timeout));
	lab_think_about("election_elapsed",
		SAY("How far can the timer count?", "计时器能数到多少？"));
	r->election_timeout = 300;
	r->randomized_election_timeout = timeout;
	for (int i = 1; i < timeout; i++)
		lab_tick(r);
	LAB_EXPECT(r->term == 3 && steps_messages(r) == 0,
		SAY("no election before %d ticks have passed", "过去 %d 个 tick 之前没有选举",
			timeout),
		lab_state_of(r));
	lab_tick(r);
	LAB_EXPECT(r->term == 4 && lab_count(r, MSG_VOTE, 0) == 2,
		SAY("at tick %d, node 1 campaigns in term 4",
			"第 %d 个 tick，节点 1 在任期 4 竞选", timeout),
		SAY("%s; election_elapsed is %d", "%s；election_elapsed 是 %d", lab_state_of(r),
			r->election_elapsed));
}

LAB_TEST(e1_clock_runs_while_a_snapshot_waits_for_the_disk)
{
	struct raft *r = lab_node(2, 3, 3, NULL, 0);
	struct raft_snapshot_metadata metadata = {
		.conf_state = {.voters = {.id = {1, 2, 3}, .len = 3}}, .index = 5, .term = 3};

	lab_about(SAY(
		"Node 2 has received a snapshot from its leader, node 1. Five ticks pass while node "
		"2 writes the snapshot to its slow disk.",
		"节点 2 从它的领导者节点 1 得到一份快照，正写入很慢的磁盘；这期间五个 tick 过去。"));
	lab_think_about("election_elapsed",
		SAY("Is there any reason for a node not to count a tick?", "节点有理由不计入某个 tick "
		                                                  "吗？"));
	lab_step(r, (struct raft_message){.type = MSG_SNAP,
			    .from = 1,
			    .to = 2,
			    .term = 3,
			    .snapshot = raft_snapshot_new(&metadata, NULL)});
	lab_forget_messages(r);
	e1_let_ticks_pass(r, 5);
}
