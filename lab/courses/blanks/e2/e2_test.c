/* SPDX-License-Identifier: Apache-2.0 */
/* Election Step2: when the election timeout expires, the node restarts its timer and steps a local
 * MsgHup. */
#include "lab/courses/blanks/common.h"

/* Node 1 of n, in term 3, has followed node 2 and voted for it (or is alone). */
static struct raft *e2_node(int n, bool pre_vote)
{
	struct raft *r = lab_node(1, n, 3, NULL, 0);

	r->check_quorum = true;
	r->pre_vote = pre_vote;
	if (n > 1)
		r->lead = r->vote = 2;
	return r;
}

/* Runs the tick at which the election timeout expires. */
static void e2_tick_when_due(struct raft *r)
{
	r->election_elapsed = LAB_ELECTION_TICK - 1;
	lab_tick(r);
}

static void e2_expect_clock_at_0(struct raft *r)
{
	LAB_EXPECT(r->election_elapsed == 0,
		SAY("the tick that starts the election resets election_elapsed of node 1 to 0",
			"开始选举的那个 tick 让节点 1 的 election_elapsed 归零"),
		SAY("election_elapsed is %d", "election_elapsed 是 %d", r->election_elapsed));
}

LAB_TEST(e2_due_election_is_started)
{
	struct raft *r = e2_node(3, false);

	lab_about(SAY(
		"Node 1 follows node 2 in term 3. The tenth tick passes without a message from "
		"node 2.",
		"节点 1 在任期 3 跟随节点 2；第十个 tick 过去，仍没有节点 2 的消息。"));
	lab_think_about("state unsent surplus",
		SAY("Which function handles every message, including a node's local messages?",
			"哪个函数处理所有消息，包括节点的本地消息？"));
	e2_tick_when_due(r);
	LAB_EXPECT(!lab_to_itself(r, MSG_HUP) && lab_count(r, MSG_HUP, 0) == 0,
		SAY("MsgHup is a local message: node 1 handles it at once, and never puts it into the "
		    "outbox",
			"MsgHup 是本地消息：节点 1 立即处理它，从不把它放进发件箱"),
		SAY("a MsgHup waits to be sent", "有一条 MsgHup 等待发送"));
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE && r->term == 4 && r->vote == 1 &&
			   r->lead == RAFT_NONE,
		SAY("the MsgHup makes node 1 a candidate in term 4",
			"MsgHup 让节点 1 成为任期 4 的候选人"),
		lab_state_of(r));
	LAB_EXPECT(lab_count(r, MSG_VOTE, 2) == 1 && lab_count(r, MSG_VOTE, 3) == 1 &&
			   steps_messages(r) == 2,
		SAY("one MsgVote to node 2, one to node 3, and nothing else",
			"给节点 2 和节点 3 各一条 MsgVote，此外没有别的"),
		lab_outbox(r));
	e2_expect_clock_at_0(r);
}

/* A leadership transfer overrides the other nodes' leases. A timeout must not. */
LAB_TEST(e2_timeout_is_no_transfer)
{
	struct raft *r = e2_node(3, false);

	lab_about(SAY(
		"Node 1 follows node 2 in term 3. The tenth tick passes without a message from "
		"node 2.",
		"节点 1 在任期 3 跟随节点 2；第十个 tick 过去，仍没有节点 2 的消息。"));
	lab_think_about("m.contents",
		SAY(
			"Why can a node campaign (enum campaign_type)? Which reason applies here?",
			"节点竞选可以有哪些原因（enum campaign_type）？这里是哪一个？"));
	e2_tick_when_due(r);
	LAB_EXPECT(LAB_SENT(r, MSG_VOTE, 2)->context.len == 0,
		SAY("nobody asked node 1 to campaign, so its MsgVote has no context",
			"没有谁要节点 1 竞选，所以它的 MsgVote 没有 context"),
		SAY("the context marks a leadership transfer",
			"context 表明这是领导权移交"));
}

LAB_TEST(e2_pre_vote_comes_first_where_it_is_on)
{
	struct raft *r = e2_node(3, true);

	lab_about(SAY("Pre-vote is on. Node 1 is in term 3, and its election timeout expires.",
		"pre-vote 已启用。节点 1 处在任期 3，它的选举超时到了。"));
	lab_think_about("state m.type",
		SAY("Which function decides whether an election begins with a pre-vote?",
			"选举是否从 pre-vote 开始，由哪个函数决定？"));
	e2_tick_when_due(r);
	LAB_EXPECT(r->state == RAFT_STATE_PRE_CANDIDATE && r->term == 3 && r->vote == 2 &&
			   r->lead == RAFT_NONE,
		SAY("node 1 becomes a pre-candidate and stays in term 3, where it voted for node 2",
			"节点 1 成为预候选人，仍在任期 3，它在该任期的票投给了节点 2"),
		lab_state_of(r));
	LAB_EXPECT(lab_count(r, MSG_PRE_VOTE, 2) == 1 && lab_count(r, MSG_PRE_VOTE, 3) == 1 &&
			   steps_messages(r) == 2,
		SAY("one MsgPreVote to node 2, one to node 3, and nothing else",
			"给节点 2 和节点 3 各一条 MsgPreVote，此外没有别的"),
		lab_outbox(r));
	lab_think_about("election_elapsed",
		SAY(
			"No node responds. When should node 1 ask again, and when will it?",
			"没有节点响应。节点 1 应当在什么时候再次请求？实际会在什么时候？"));
	e2_expect_clock_at_0(r);
}

LAB_TEST(e2_next_try_comes_one_timeout_later)
{
	lab_about(SAY(
		"No node responds to node 1, and two more election timeouts pass. The test runs without "
		"pre-vote, then with it.",
		"没有节点响应节点 1，又过了两个选举超时。测试先不启用 pre-vote，再启用。"));
	lab_think_about("election_elapsed",
		SAY("When does the timer for the next attempt start?",
			"下一次尝试的计时从什么时候开始？"));
	for (int pre_vote = 0; pre_vote <= 1; pre_vote++) {
		struct raft *r = e2_node(3, pre_vote);
		enum raft_message_type type = pre_vote ? MSG_PRE_VOTE : MSG_VOTE;

		e2_tick_when_due(r);
		for (int i = 1; i <= 20; i++) {
			if (i % 10 == 1)
				lab_forget_messages(r);
			LAB_EXPECT(steps_messages(r) == 0,
				SAY("node 1 asks again 10 ticks after each attempt, not sooner",
					"每次尝试之后 10 个 tick，节点 1 才再次请求，不会更早"),
				SAY("%d ticks after the first attempt: %s", "第一次尝试之后 %d 个 tick：%s",
					i - 1, lab_outbox(r)));
			lab_tick(r);
			if (i % 10)
				continue;
			LAB_EXPECT(lab_count(r, type, 2) == 1 && lab_count(r, type, 3) == 1 &&
					   steps_messages(r) == 2,
				SAY("10 ticks later node 1 tries again: a %1$s to node 2 and one to node 3",
					"10 个 tick 之后节点 1 再试一次：给节点 2 和节点 3 各一条 %1$s",
					raft_message_type_name(type)),
				SAY("%s; %s", "%s；%s", lab_state_of(r), lab_outbox(r)));
		}
	}
}

/* raft_hup() checks this, so the MsgHup must go through raft_step(). */
LAB_TEST(e2_pending_membership_change_forbids_to_campaign)
{
	const raft_term log[] = {3};
	struct raft *r = lab_node(1, 3, 3, log, 1);
	struct raft_memory_storage *ms = (struct raft_memory_storage *)r->raft_log.storage;

	lab_about(SAY(
		"Node 1 follows node 2 in term 3. Entry 1 is a membership change that is committed but not yet "
		"applied. The election timeout expires.",
		"节点 1 在任期 3 跟随节点 2。日志条目 1 是成员变更，已提交但尚未应用。这时选举超时到了。"));
	lab_think_about("state term",
		SAY("What does a node check after a MsgHup, before it campaigns?",
			"节点收到 MsgHup 之后、开始竞选之前，要检查什么？"));
	ms->ents.v[1].type = RAFT_ENTRY_CONF_CHANGE;
	raft_log_commit_to(&r->raft_log, 1);
	r->lead = r->vote = 2;
	e2_tick_when_due(r);
	LAB_EXPECT(r->state == RAFT_STATE_FOLLOWER && r->term == 3 && r->vote == 2 &&
			   r->lead == 2 && steps_messages(r) == 0,
		SAY("node 1 does not know the voters yet, so it ignores the MsgHup and still follows node 2 in term "
		    "3",
			"节点 1 还不知道哪些节点有投票权，所以忽略 MsgHup，仍在任期 3 跟随节点 2"),
		SAY("%s; %s", "%s；%s", lab_state_of(r), lab_outbox(r)));
	LAB_EXPECT(r->election_elapsed == 0,
		SAY("the election timer restarts anyway", "选举计时器仍然归零"),
		SAY("election_elapsed is %d", "election_elapsed 是 %d", r->election_elapsed));
}

LAB_TEST(e2_other_pending_entries_do_not_matter)
{
	const raft_term log[] = {3};
	struct raft *r = lab_node(1, 3, 3, log, 1);

	lab_about(SAY(
		"Node 1 is in term 3. Entry 1 is a normal entry that is committed but not yet applied. The "
		"election timeout expires.",
		"节点 1 处在任期 3。日志条目 1 是普通条目，已提交但尚未应用。这时选举超时到了。"));
	lab_think_about("state term",
		SAY("What does a node check after a MsgHup, before it campaigns?",
			"节点收到 MsgHup 之后、开始竞选之前，要检查什么？"));
	raft_log_commit_to(&r->raft_log, 1);
	e2_tick_when_due(r);
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE && r->term == 4,
		SAY("node 1 becomes a candidate in term 4", "节点 1 成为任期 4 的候选人"),
		lab_state_of(r));
}

LAB_TEST(e2_node_that_is_alone_elects_itself)
{
	struct raft *r = e2_node(1, false);
	const struct raft_message *own;

	lab_about(SAY("Node 1, in term 3, is the only node of its cluster. Its timeout expires.",
		"节点 1 处在任期 3，是集群里唯一的节点。它的选举超时到了。"));
	lab_think_about("state",
		SAY("Can any node lead without an election?", "节点可以不经选举就成为领"
		                                                         "导者吗？"));
	e2_tick_when_due(r);
	own = lab_to_itself(r, MSG_VOTE_RESP);
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE && r->term == 4 && own,
		SAY("node 1 becomes a candidate in term 4, and its own vote is on the way",
			"节点 1 成为任期 4 的候选人，它自己的一票正在途中"),
		SAY("%s; its own vote: %s", "%s；它自己的一票：%s", lab_state_of(r),
			lab_message(own)));
	lab_step(r, *own);
	LAB_EXPECT(r->state == RAFT_STATE_LEADER && r->term == 4,
		SAY("with its own vote node 1 leads in term 4",
			"有了自己的一票，节点 1 就是任期 4 的领导者"),
		lab_state_of(r));
}

/* The kit replaces the timeout after each event, so this test reads it during the event. */
LAB_TEST(e2_timeouts_stay_random)
{
	lab_about(SAY(
		"Node 1 starts twenty elections in a row, first without pre-vote, then with it.",
		"节点 1 连续发起二十次选举，先不启用 pre-vote，再启用。"));
	lab_think_about("randomized_election_timeout",
		SAY("What happens to nodes whose timeouts are all the same?",
			"如果各个节点的超时完全一样，会发生什么？"));
	for (int pre_vote = 0; pre_vote <= 1; pre_vote++) {
		struct raft *r = e2_node(3, pre_vote);
		int shortest = 0;

		for (int i = 0; i < 20; i++) {
			int drawn = 0;

			r->randomized_election_timeout = 17;
			r->election_elapsed = 17;
			LAB_DO(r, "raft_tick_election", {
				raft_tick_election(r);
				drawn = r->randomized_election_timeout;
			});
			LAB_EXPECT(drawn >= 10 && drawn < 20 && r->election_timeout == 10,
				SAY("election_timeout stays 10, and randomized_election_timeout is between 10 and 19",
					"election_timeout 仍是 10，randomized_election_timeout 在 10 和 19 之间"),
				SAY("they are %d and %d", "它们是 %d 和 %d", r->election_timeout,
					drawn));
			shortest += drawn == 10;
			lab_forget_messages(r);
		}
		LAB_EXPECT(shortest < 20,
			SAY("not every timeout is the shortest possible one, 10 ticks",
				"不会每次超时都恰好是最短的 10 个 tick"),
			SAY("the timeout was 10 in all 20 elections", "20 次选举中超时每次都是 10"));
	}
}
