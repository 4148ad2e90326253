/* SPDX-License-Identifier: Apache-2.0 */
/* Replication Step3: a follower handles a MsgApp. */
#include "lab/courses/blanks/common.h"

#include <string.h>

/* Node 2 of three, in term 4, has waited for 7 ticks and knows no leader; its log has
 * len entries of these terms. */
static struct raft *r3_follower(const raft_term *log, size_t len)
{
	struct raft *r = lab_node(2, 3, 4, log, len);

	r->election_elapsed = 7;
	return r;
}

/* Node 1, leader of term 4, sends n entries of term 4 after an entry. */
static void r3_append(
	struct raft *r, raft_index after, raft_term after_term, int n, raft_index commit)
{
	struct raft_message m = {.type = MSG_APP,
		.from = 1,
		.to = r->id,
		.term = 4,
		.index = after,
		.log_term = after_term,
		.commit = commit};

	for (int i = 1; i <= n; i++) {
		struct raft_entry e = {.index = after + (raft_index)i, .term = 4};

		raft_entries_push(&m.entries, &e);
	}
	lab_step(r, m);
}

static void r3_expect_log(struct raft *r, const char *want, raft_index committed)
{
	const char *log = lab_whole_log(r);

	LAB_EXPECT(strcmp(log, want) == 0 && r->raft_log.committed == committed,
		SAY("the log of follower %llu is then (term/index) %s, committed up to %llu",
			"之后跟随者节点 %llu 的日志是（任期/索引）%s，提交到 %llu", r->id, want,
			committed),
		SAY("the log is %s, committed up to %llu", "日志是 %s，提交到 %llu", log,
			r->raft_log.committed));
}

/* Expects one response to node 1, and nothing else. */
static void r3_expect_answer(struct raft *r, bool reject, raft_index index)
{
	const struct raft_message *m = LAB_SENT(r, MSG_APP_RESP, 1);

	LAB_EXPECT(m->reject == reject && m->index == index && m->from == r->id,
		reject ? SAY("the MsgAppResp is a rejection: the log has no matching entry %llu",
				 "MsgAppResp 表示拒绝：日志里没有匹配的日志条目 %llu", index)
		       : SAY("the MsgAppResp confirms that the logs match up to index %llu",
				 "MsgAppResp 确认两份日志直到索引 %llu 都一致", index),
		lab_message(m));
	LAB_EXPECT(r->msgs.len + r->msgs_after_append.len == 1,
		SAY("one response, and nothing else", "只有一条响应，此外没有别的"), lab_outbox(r));
}

/* Expects that r knows node 1 as its leader, and has reset its timer. */
static void r3_expect_follows(struct raft *r, raft_id vote)
{
	if (r->vote != vote)
		lab_think_about("vote",
			SAY(
				"When does a node vote: on a vote request, or on a message from a leader?",
				"节点什么时候投票：收到投票请求时，还是收到领导者的消息时？"));
	else if (r->lead != 1)
		lab_think_about("lead",
			SAY("Which node sends a MsgApp? Where must node %llu forward proposals?",
				"MsgApp 是哪个节点发送的？节点 %llu 必须把提议转发给谁？", r->id));
	else if (r->election_elapsed != 0)
		lab_think_about("election_elapsed",
			SAY("What does the election timer measure? What has just happened?",
				"选举计时器记录的是什么？刚刚发生了什么？"));
	LAB_EXPECT(
		r->state == RAFT_STATE_FOLLOWER && r->term == 4 && r->lead == 1 && r->vote == vote,
		SAY("node %llu follows node 1 in term 4, and has voted for %s",
			"节点 %llu 在任期 4 跟随节点 1；它投票给：%s", r->id, lab_who(vote)),
		lab_state_of(r));
	LAB_EXPECT(r->election_elapsed == 0 && r->election_timeout == 10 &&
			   r->randomized_election_timeout >= 10,
		SAY("a message from the leader resets election_elapsed of node %llu to 0",
			"领导者的消息让节点 %llu 的 election_elapsed 归零", r->id),
		SAY("election_elapsed is %d; the timeouts are %d and %d",
			"election_elapsed 是 %d；超时是 %d 和 %d", r->election_elapsed,
			r->election_timeout, r->randomized_election_timeout));
}

LAB_TEST(r3_entries_are_appended_and_answered)
{
	struct raft *r = r3_follower(NULL, 0);

	lab_about(SAY(
		"Node 1, leader of term 4, sends two entries and commit index 1 to node 2, whose log "
		"is empty.",
		"任期 4 的领导者节点 1 给日志为空的节点 2 发送两个日志条目，并告知提交到 1。"));
	lab_think_about("unsent log",
		SAY("Which function appends the entries of a MsgApp and sends the response?",
			"哪个函数追加 MsgApp 带来的日志条目并响应？"));
	r3_append(r, 0, 0, 2, 1);
	r3_expect_log(r, "[4/1 4/2]", 1);
	r3_expect_answer(r, false, 2);
}

LAB_TEST(r3_leader_is_noted)
{
	struct raft *r = r3_follower(NULL, 0);

	lab_about(SAY(
		"Node 2, in term 4, voted for node 3 and knows no leader. It receives a MsgApp of term 4 from node "
		"1.",
		"节点 2 处在任期 4，不知道领导者；它投票给了节点 3，但任期 4 的 MsgApp 来自节点 1。"));
	lab_think_about("lead",
		SAY("Which node can send a MsgApp of term 4? Does node 2's vote matter?",
			"哪个节点能发送任期 4 的 MsgApp？这和节点 2 的票有关系吗？"));
	r->vote = 3;
	r3_append(r, 0, 0, 1, 0);
	r3_expect_follows(r, 3);
}

LAB_TEST(r3_clock_starts_anew)
{
	lab_about(SAY(
		"Node 2, in term 4, has waited for 7 ticks, and receives a MsgApp from node 1. The test runs with and "
		"without a known leader, and with and without pre-vote and check-quorum.",
		"节点 2 处在任期 4，等了 7 个 tick 之后收到节点 1 的 MsgApp。测试涵盖已知和未知领导者，以及启用和"
		"不启用 pre-vote、check-quorum 的情况。"));
	lab_think_about("election_elapsed",
		SAY("What does election_elapsed count?", "election_elapsed 数的是什么？"));
	for (int i = 0; i < 4; i++) {
		struct raft *r = r3_follower(NULL, 0);

		r->lead = i & 1 ? 1 : RAFT_NONE;
		r->pre_vote = r->check_quorum = i & 2;
		r3_append(r, 0, 0, 1, 0);
		r3_expect_follows(r, RAFT_NONE);
	}
}

LAB_TEST(r3_following_is_not_voting)
{
	struct raft *r = r3_follower(NULL, 0);

	lab_about(SAY("Node 2 has not voted in term 4. It receives a MsgApp from leader 1.",
		"节点 2 在任期 4 还没有投票。它收到领导者节点 1 的 MsgApp。"));
	lab_think_about("vote",
		SAY("Which message asks for a vote?", "请求投票用的是哪种消息？"));
	r3_append(r, 0, 0, 1, 0);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_message_without_entries_counts_as_well)
{
	static const raft_term log[] = {4, 4};

	struct raft *r = r3_follower(log, 2);

	lab_about(SAY(
		"Nodes 1 and 2 both have the log 4/1 4/2 (term/index). Leader 1 sends a MsgApp with no entries and commit "
		"index 2.",
		"节点 1 和 2 的日志都是 4/1 4/2（任期/索引）。领导者节点 1 发送一条不带日志条目的 MsgApp：提交到 2"
		"。"));
	lab_think_about("committed",
		SAY(
			"What does a MsgApp contain besides entries?", "除了日志条目，MsgApp 还包含什"
			                                               "么？"));
	r3_append(r, 2, 4, 0, 2);
	r3_expect_log(r, "[4/1 4/2]", 2);
	r3_expect_answer(r, false, 2);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_news_may_be_none)
{
	static const raft_term log[] = {4, 4};
	struct raft *r = r3_follower(log, 2);

	lab_about(SAY(
		"Leader 1 sends node 2 a MsgApp with nothing new: no entry, and no higher commit index.",
		"领导者节点 1 给节点 2 发送一条没有任何新内容的 MsgApp：没有日志条目，提交索引也没有提"
		"高。"));
	lab_think_about("unsent m.contents",
		SAY("What does the leader learn from the response?",
			"领导者能从响应中得知什么？"));
	r3_append(r, 2, 4, 0, 0);
	r3_expect_log(r, "[4/1 4/2]", 0);
	r3_expect_answer(r, false, 2);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_gap_is_rejected)
{
	struct raft *r = r3_follower(NULL, 0);

	lab_about(SAY(
		"Leader 1 sends two entries after 4/5 (term/index), but the log of node 2 is empty.",
		"领导者节点 1 发送 4/5（任期/索引）之后的两个日志条目，而节点 2 的日志是空的。"));
	lab_think_about("lead election_elapsed",
		SAY("Is node 1 still the leader if its entries do not fit?",
			"日志条目接不上时，节点 1 还是领导者吗？"));
	r3_append(r, 5, 4, 2, 6);
	r3_expect_log(r, lab_whole_log(r3_follower(NULL, 0)), 0);
	r3_expect_answer(r, true, 5);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_other_term_before_the_entries_is_rejected)
{
	static const raft_term log[] = {2, 3};
	struct raft *r = r3_follower(log, 2);

	lab_about(SAY(
		"Leader 1 sends an entry after 4/2 (term/index), but node 2's entry 2 has term 3.",
		"领导者节点 1 发送 4/2（任期/索引）之后的一个日志条目，而节点 2 的日志条目 2 属于任期 3"
		"。"));
	lab_think_about("log m.reject",
		SAY("What does the consistency check of section 5.3 compare?",
			"5.3 节的一致性检查比较的是什么？"));
	r3_append(r, 2, 4, 1, 0);
	r3_expect_log(r, "[2/1 3/2]", 0);
	r3_expect_answer(r, true, 2);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_conflicting_entries_give_way)
{
	static const raft_term log[] = {2, 3, 3};
	struct raft *r = r3_follower(log, 3);

	lab_about(SAY(
		"The log of node 2 is 2/1 3/2 3/3 (term/index). Leader 1 sends entry 4/2 after 2/1, with commit "
		"index 2.",
		"节点 2 的日志是 2/1 3/2 3/3（任期/索引）。领导者节点 1 发送 2/1 之后的日志条目 4/2，并告知提交到 2"
		"。"));
	lab_think_about("log",
		SAY("Which function decides which entries the follower keeps?",
			"跟随者保留哪些日志条目，由哪个函数决定？"));
	r3_append(r, 1, 2, 1, 2);
	r3_expect_log(r, "[2/1 4/2]", 2);
	r3_expect_answer(r, false, 2);
}

LAB_TEST(r3_old_message_takes_nothing_away)
{
	static const raft_term log[] = {4, 4, 4};
	struct raft *r = r3_follower(log, 3);

	lab_about(SAY(
		"The log of node 2 is 4/1 4/2 4/3 (term/index). A late MsgApp from leader 1 contains entry 4/1 again.",
		"节点 2 的日志是 4/1 4/2 4/3（任期/索引）。领导者节点 1 的一条迟到的 MsgApp 再次带来日志条目 4/1"
		"。"));
	lab_think_about("log",
		SAY("Do the later entries in the log conflict with the message?",
			"日志里更靠后的条目与这条消息冲突吗？"));
	r3_append(r, 0, 0, 1, 0);
	r3_expect_log(r, "[4/1 4/2 4/3]", 0);
	r3_expect_answer(r, false, 1);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_message_from_before_the_commit_is_answered)
{
	static const raft_term log[] = {4, 4, 4};
	struct raft *r = r3_follower(log, 3);

	lab_about(SAY(
		"Node 2 has committed up to 3. A late MsgApp from leader 1 contains entry 4/1 (term/index) again.",
		"节点 2 已提交到 3。领导者节点 1 的一条迟到的 MsgApp 再次带来日志条目 4/1（任期/索"
		"引）。"));
	lab_think_about("unsent m.contents",
		SAY("The leader may not know node 2's progress. What should node 2 respond?",
			"领导者可能不知道节点 2 的进度。节点 2 应当怎样响应？"));
	raft_log_commit_to(&r->raft_log, 3);
	r3_append(r, 0, 0, 1, 1);
	r3_expect_log(r, "[4/1 4/2 4/3]", 3);
	r3_expect_answer(r, false, 3);
	r3_expect_follows(r, RAFT_NONE);
}

/* Figure 2: min(leaderCommit, index of last new entry). */
LAB_TEST(r3_commit_stops_at_the_last_new_entry)
{
	static const raft_term log[] = {4, 4, 3};
	struct raft *r = r3_follower(log, 3);

	lab_about(SAY(
		"The log of node 2 is 4/1 4/2 and a third entry. Leader 1 has committed up to 9, and sends entry 4/2 after "
		"4/1 (term/index).",
		"节点 2 的日志是 4/1 4/2 和第三个日志条目。领导者节点 1 已提交到 9，发送 4/1（任期/索引）之后的日志条目 4/2"
		"。"));
	lab_think_about("committed",
		SAY("Up to which index does node 2 know that its log matches the leader's?",
			"节点 2 知道自己的日志直到哪个索引与领导者的相同？"));
	r3_append(r, 1, 4, 1, 9);
	r3_expect_log(r, "[4/1 4/2 3/3]", 2);
	r3_expect_answer(r, false, 2);
}

LAB_TEST(r3_leader_of_a_new_term_is_followed)
{
	struct raft *r = lab_node(2, 3, 3, NULL, 0);

	lab_about(SAY(
		"Node 2 voted for node 3 in term 3, and follows it. Then it receives a MsgApp from node 1, leader of term "
		"4.",
		"节点 2 处在任期 3，跟随它投过票的节点 3；任期 4 的领导者节点 1 的 MsgApp 到来。"));
	lab_think_about("term state",
		SAY(
			"What has raft_step() already done before the blank? What is left to do?",
			"执行到填空之前，raft_step() 做了什么？还剩下什么要做？"));
	r->vote = r->lead = 3;
	r3_append(r, 0, 0, 2, 1);
	r3_expect_log(r, "[4/1 4/2]", 1);
	r3_expect_answer(r, false, 2);
	r3_expect_follows(r, RAFT_NONE);
}

LAB_TEST(r3_learner_follows_like_anyone)
{
	struct raft *r = lab_node(4, 3, 4, NULL, 0);

	lab_about(SAY("Node 4, a learner in term 4, gets a MsgApp with two entries from node 1.",
		"节点 4 是 learner，处在任期 4，收到节点 1 带来两个日志条目的 MsgApp。"));
	lab_think_about("lead election_elapsed unsent",
		SAY("How does a learner differ from other followers?",
			"learner 与其他跟随者有什么不同？"));
	steps_add_learner(r, 4);
	r->election_elapsed = 7;
	r3_append(r, 0, 0, 2, 1);
	r3_expect_log(r, "[4/1 4/2]", 1);
	r3_expect_answer(r, false, 2);
	r3_expect_follows(r, RAFT_NONE);
}
