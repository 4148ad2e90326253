/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replication Step4: a majority has the entry. The leader advances the commit index and sends it at
 * once. Heartbeats would also send it later, so no tick passes here, and the tests count the
 * messages.
 */
#include "lab/courses/blanks/common.h"

/* Node 1 of n leads in term 4, and has sent out its three entries of the given terms.
 * They are on its own disk. */
static struct raft *r4_leader(int n, raft_term first, raft_term others)
{
	raft_term log[] = {first, others, others};
	struct raft *r = lab_node(1, n, 4, log, 3);

	lab_be_leader(r);
	return r;
}

/* Node from acknowledges the log up to index. */
static void r4_has(struct raft *r, raft_id from, raft_index index)
{
	lab_forget_messages(r);
	lab_step(
		r, (struct raft_message){
			   .type = MSG_APP_RESP, .from = from, .to = 1, .term = 4, .index = index});
}

static const raft_id r4_others[] = {2, 3, 4, 5, 6, 7};

/* Expects the new commit index, and one MsgApp without entries to each of the others. Nothing else
 * is sent. */
static void r4_expect_told(struct raft *r, raft_index committed, const raft_id *others, int n)
{
	LAB_EXPECT(r->raft_log.committed == committed,
		SAY("leader 1 commits up to %llu", "领导者节点 1 提交到 %llu", committed),
		SAY("the commit index is %llu", "提交索引是 %llu", r->raft_log.committed));
	for (int i = 0; i < n; i++) {
		const struct raft_message *m = LAB_SENT(r, MSG_APP, others[i]);

		LAB_EXPECT(m->commit == committed && lab_count(r, MSG_APP, others[i]) == 1 &&
				   m->index == 3 && m->entries.len == 0,
			SAY("before any tick passes, leader 1 sends node %llu one MsgApp with commit "
			    "index %llu",
				"在下一个 tick 之前，领导者节点 1 用一条 MsgApp 告诉节点 %llu：提交到 %llu",
				others[i], committed),
			lab_outbox(r));
	}
	LAB_EXPECT(steps_messages(r) == n,
		SAY("%d MsgApp, and nothing else", "%d 条 MsgApp，此外没有别的", n), lab_outbox(r));
}

static void r4_expect_nothing_told(struct raft *r, raft_index committed)
{
	LAB_EXPECT(r->raft_log.committed == committed,
		SAY("leader 1 has committed up to %llu, as before", "领导者节点 1 仍只提交到 %llu",
			committed),
		SAY("the commit index is %llu", "提交索引是 %llu", r->raft_log.committed));
	LAB_EXPECT(steps_messages(r) == 0,
		SAY("the commit index has not changed, so the leader sends nothing",
			"提交索引没有改变，所以领导者不发送消息"),
		lab_outbox(r));
}

LAB_TEST(r4_entry_on_a_majority_is_committed_and_told)
{
	struct raft *r = r4_leader(3, 4, 4);

	lab_about(SAY(
		"Node 1 leads three nodes in term 4, and has three entries of term 4. Node 2 acknowledges all three.",
		"节点 1 在任期 4 领导三个节点，有三个任期 4 的日志条目。节点 2 确认了全部三个。"));
	lab_think_about("committed unsent",
		SAY("What does raft_maybe_commit() do, and what does it leave to you?",
			"raft_maybe_commit() 做了什么？又把什么留给了你？"));
	r4_has(r, 2, 3);
	r4_expect_told(r, 3, r4_others, 2);
	LAB_EXPECT(r->raft_log.applied == 0,
		SAY("applied stays 0 until the application reports that it has applied the entries",
			"在应用程序报告已应用这些日志条目之前，applied 仍是 0"),
		SAY("the applied index is %llu", "已应用的索引是 %llu", r->raft_log.applied));
}

LAB_TEST(r4_every_move_is_told_once)
{
	struct raft *r = r4_leader(3, 4, 4);

	lab_about(SAY(
		"Node 1 leads three nodes. Node 2 acknowledges entry 1, then 2, then 3. Then node 3 does the same.",
		"节点 1 领导三个节点。节点 2 先后确认日志条目 1、2、3。随后节点 3 也一样。"));
	lab_think_about("unsent surplus",
		SAY("After which responses do the followers need a message?",
			"收到哪些响应之后，需要通知跟随者？"));
	for (raft_index i = 1; i <= 3; i++) {
		r4_has(r, 2, i);
		r4_expect_told(r, i, r4_others, 2);
	}
	for (raft_index i = 1; i <= 3; i++) {
		r4_has(r, 3, i);
		r4_expect_nothing_told(r, 3);
	}
}

LAB_TEST(r4_majority_is_counted_in_any_size)
{
	static const int sizes[] = {2, 4, 5, 7};

	lab_about(SAY(
		"In clusters of 2, 4, 5 and 7 nodes, the followers of leader 1 acknowledge entry 3 one by one.",
		"在 2、4、5、7 个节点的集群里，跟随者逐个向领导者节点 1 确认日志条目 3。"));
	lab_think_about("committed",
		SAY("Which function knows how many nodes are a majority?", "哪个函数知道多少个节点才过半"
		                                                "数？"));
	for (int i = 0; i < 4; i++) {
		int n = sizes[i], quorum = n / 2 + 1;
		struct raft *r = r4_leader(n, 4, 4);

		r->check_quorum = true;
		for (int have = 2; have < quorum; have++) {
			r4_has(r, (raft_id)have, 3);
			r4_expect_nothing_told(r, 0);
		}
		r4_has(r, (raft_id)quorum, 3);
		r4_expect_told(r, 3, r4_others, n - 1);
		for (int have = quorum + 1; have <= n; have++) {
			r4_has(r, (raft_id)have, 3);
			r4_expect_nothing_told(r, 3);
		}
	}
}

LAB_TEST(r4_commit_is_what_a_majority_has)
{
	struct raft *r = r4_leader(5, 4, 4);

	lab_about(SAY(
		"Node 1 leads five nodes. Node 2 acknowledges entry 1, then node 3 entry 3, then node 4 entry 2.",
		"节点 1 领导五个节点。节点 2 确认日志条目 1，然后节点 3 确认条目 3，节点 4 确认条目 2。"));
	lab_think_about("committed",
		SAY("Which index does a majority have? Is it the index in the last response?",
			"过半数的节点拥有哪个索引？是最后一条响应里的索引吗？"));
	r4_has(r, 2, 1);
	r4_expect_nothing_told(r, 0);
	r4_has(r, 3, 3);
	r4_expect_told(r, 1, r4_others, 4);
	r4_has(r, 4, 2);
	r4_expect_told(r, 2, r4_others, 4);
}

LAB_TEST(r4_node_that_is_alone_commits)
{
	struct raft *r = r4_leader(1, 4, 4);
	struct raft_message own;

	lab_about(SAY(
		"Node 1, alone in its cluster, leads in term 4. It has written the proposed entry 4 to "
		"disk.",
		"节点 1 是集群里唯一的节点，在任期 4 是领导者；提议的日志条目 4 已写入它的磁盘。"));
	lab_think_about("committed",
		SAY("Whose responses reach this blank?", "哪些节点的响应会执行到填空？"));
	lab_propose(r, 1);
	own = *lab_to_itself(r, MSG_APP_RESP);
	lab_step(r, own);
	r4_expect_told(r, 4, NULL, 0);
}

LAB_TEST(r4_own_disk_may_be_the_last)
{
	struct raft *r = r4_leader(3, 4, 4);
	struct raft_message own;

	lab_about(SAY(
		"Entry 4 is proposed to leader 1 of three. Node 2 acknowledges it before the leader has written it to its own slow "
		"disk.",
		"有人向三个节点的领导者节点 1 提议日志条目 4。节点 2 先有了它；然后它才写入领导者自己那很慢的磁盘。"));
	lab_think_about("committed",
		SAY("Does it matter which response completes the majority?",
			"是哪条响应使数量过半，有关系吗？"));
	lab_propose(r, 1);
	own = *lab_to_itself(r, MSG_APP_RESP);
	lab_step(r, (struct raft_message){
			    .type = MSG_APP_RESP, .from = 2, .to = 1, .term = 4, .index = 4});
	LAB_EXPECT(r->raft_log.committed == 3,
		SAY("nodes 1 and 2 have entry 3 on disk, only node 2 has entry 4: commit 3",
			"日志条目 3 在节点 1 和 2 的磁盘上，日志条目 4 只在节点 2 上：提交到 3"),
		SAY("leader 1 has committed up to %llu", "领导者节点 1 提交到 %llu",
			r->raft_log.committed));
	tracker_for_each(&r->trk, pr)
		pr->recent_active = pr->id == 1; /* as after a quorum check */
	lab_forget_messages(r);
	lab_step(r, own);
	LAB_EXPECT(r->raft_log.committed == 4 && LAB_SENT(r, MSG_APP, 2)->commit == 4 &&
			   LAB_SENT(r, MSG_APP, 3)->commit == 4 && steps_messages(r) == 2,
		SAY("now two of three nodes have entry 4: leader 1 commits it, and sends nodes 2 and 3 "
		    "one MsgApp each",
			"现在三个节点中有两个有日志条目 4：提交到 4，用一条 MsgApp 分别告诉节点 2 和 "
			"3"),
		SAY("committed %llu; %s", "提交到 %llu；%s", r->raft_log.committed, lab_outbox(r)));
}

/* Figure 8 of the paper. */
LAB_TEST(r4_older_terms_are_not_counted)
{
	struct raft *r = r4_leader(3, 2, 3);

	lab_about(SAY(
		"Node 1 leads in term 4, but its entries 2/1 3/2 3/3 (term/index) are from older terms. Node 2 has all "
		"of them.",
		"节点 1 在任期 4 是领导者，但它的日志 2/1 3/2 3/3（任期/索引）属于旧的任期。节点 2 全都有。"));
	lab_think_about("committed",
		SAY(
			"Why can an entry of an older term be lost although a majority has it (figure 8)?",
			"为什么旧任期的日志条目即使已在过半数的节点上，也可能丢失（图 8）？"));
	r4_has(r, 2, 3);
	r4_expect_nothing_told(r, 0);
	r4_has(r, 3, 3);
	r4_expect_nothing_told(r, 0);
}

LAB_TEST(r4_older_terms_come_along)
{
	struct raft *r = r4_leader(5, 3, 4);

	lab_about(SAY(
		"Node 1 leads five nodes in term 4, its log is 3/1 4/2 4/3 (term/index). Nodes 2 and 3 have entry 1, then entry 2.",
		"节点 1 在任期 4 领导五个节点，日志是 3/1 4/2 4/3（任期/索引）。节点 2 和 3 先有了日志条目 1，再有了日志条目 2"
		"。"));
	lab_think_about("committed",
		SAY("How does an entry of an older term get committed?",
			"旧任期的日志条目是怎样提交的？"));
	r4_has(r, 2, 1);
	r4_has(r, 3, 1);
	r4_expect_nothing_told(r, 0);
	r4_has(r, 2, 2);
	r4_expect_nothing_told(r, 0);
	r4_has(r, 3, 2);
	r4_expect_told(r, 2, r4_others, 4);
}

LAB_TEST(r4_members_decide_and_all_are_told)
{
	static const raft_term log[] = {4, 4, 4};
	struct raft *r = lab_node(1, 3, 4, log, 3);

	lab_about(SAY(
		"The members are changing from 1, 2, 3 to 1, 2, 7, and node 9 is a learner. Nodes 9, 3 and 7 acknowledge entry 3 to "
		"leader 1.",
		"成员正从 1、2、3 变为 1、2、7，节点 9 是 learner。节点 9、3、7 先后向领导者节点 1 确认日志条目 3。"));
	lab_think_about("committed unsent",
		SAY("Which nodes count for the majority? Which nodes need the commit index?",
			"哪些节点计入过半数？哪些节点需要知道提交索引？"));
	steps_change_members(r);
	lab_be_leader(r);
	r4_has(r, 9, 3);
	r4_expect_nothing_told(r, 0);
	r4_has(r, 3, 3);
	r4_expect_nothing_told(r, 0);
	r4_has(r, 7, 3);
	r4_expect_told(r, 3, steps_other_members, 4);
}

/* raft_bcast_append() respects the flow control of each follower. */
LAB_TEST(r4_slow_followers_are_told_as_well)
{
	struct raft *r = r4_leader(5, 4, 4);
	struct progress *probed = tracker_get(&r->trk, 5);

	lab_about(SAY(
		"Leader 1 of five probes node 5, whose log may differ, and has no recent message from node 4. Nodes 2 and 3 "
		"acknowledge entry 3.",
		"五个节点的领导者节点 1 在探测节点 5，它的日志可能不同；最近也没有收到节点 4 的消息。节点 2 和 3 有了日志条目 3。"));
	lab_think_about("unsent surplus",
		SAY("Which function decides which nodes may get a MsgApp now?",
			"现在可以给哪些节点发 MsgApp，由哪个函数决定？"));
	tracker_get(&r->trk, 4)->recent_active = false;
	progress_become_probe(probed);
	probed->next = 4;
	r4_has(r, 2, 3);
	r4_has(r, 3, 3);
	r4_expect_told(r, 3, r4_others, 4);
}

/* The given code after the blank. */
LAB_TEST(r4_commit_reaches_who_could_not_be_told)
{
	struct raft *r = r4_leader(5, 4, 4);
	struct progress *probed = tracker_get(&r->trk, 5);

	lab_about(SAY(
		"Leader 1 of five waits for node 5 to answer a probe. Nodes 2 and 3 acknowledge entry 3. Then node 5 acknowledges it, "
		"too.",
		"五个节点的领导者节点 1 在等节点 5 响应探测。节点 2 和 3 确认日志条目 3。然后节点 5 也确认了它。"));
	lab_think_about("leaves",
		SAY("What does the code after the blank do? Which values does it read?",
			"填空之后的代码做什么？它读取哪些值？"));
	progress_become_probe(probed);
	probed->next = 4;
	probed->msg_app_flow_paused = true;
	r4_has(r, 2, 3);
	r4_has(r, 3, 3);
	r4_expect_told(r, 3, r4_others, 3);
	r4_has(r, 5, 3);
	r4_expect_told(r, 3, (const raft_id[]){5}, 1);
}

LAB_TEST(r4_probed_follower_gets_the_rest)
{
	struct raft *r = r4_leader(5, 4, 4);
	struct progress *probed = tracker_get(&r->trk, 5);
	const struct raft_message *m;

	lab_about(SAY(
		"Leader 1 of five probes node 5 with entry 1. Node 5 acknowledges it, which commits nothing.",
		"五个节点的领导者节点 1 用日志条目 1 探测节点 5。节点 5 确认了它，但提交索引不因此改变。"));
	lab_think_about("leaves",
		SAY("What does the code after the blank do? Does your code let it run?",
			"填空之后的代码做什么？你的代码会让它执行吗？"));
	progress_become_probe(probed);
	probed->match = 0;
	probed->next = 1;
	r4_has(r, 5, 1);
	LAB_EXPECT(r->raft_log.committed == 0,
		SAY("two of five nodes have entry 1: not committed",
			"五个节点中有两个有日志条目 1：不提交"),
		SAY("leader 1 has committed up to %llu", "领导者节点 1 提交到 %llu",
			r->raft_log.committed));
	m = LAB_SENT(r, MSG_APP, 5);
	LAB_EXPECT(m->index == 1 && m->entries.len == 2 && steps_messages(r) == 1,
		SAY("node 5 gets its missing entries: one MsgApp after 4/1 with 4/2 4/3 (term/index)",
			"节点 5 得到它缺的部分：一条在 4/1 之后、带着 4/2 4/3（任期/索引）的 MsgApp"),
		lab_outbox(r));
}

LAB_TEST(r4_waiting_reads_begin_with_the_first_commit)
{
	struct raft *r = r4_leader(3, 4, 4);
	struct raft_message read = {.type = MSG_READ_INDEX, .from = 1, .to = 1};

	lab_about(SAY(
		"A read waits at leader 1, which has committed nothing in term 4 yet. Node 2 acknowledges entry 3.",
		"领导者节点 1 在任期 4 还没有提交过；有一个读请求在等待。节点 2 确认了日志条目 3。"));
	lab_think_about("leaves",
		SAY("What does the code after the blank do when the commit index changes?",
			"提交索引改变时，填空之后的代码做什么？"));
	lab_push_letter(&read.entries, 'r');
	lab_step(r, read);
	r4_has(r, 2, 3);
	LAB_EXPECT(r->raft_log.committed == 3 && lab_count(r, MSG_APP, 0) == 2 &&
			   lab_count(r, MSG_HEARTBEAT, 0) == 2 && steps_messages(r) == 4,
		SAY("leader 1 commits up to 3, tells nodes 2 and 3, and sends both a heartbeat to confirm its leadership for the read",
			"领导者节点 1 提交到 3，告诉节点 2 和 3，并为这个读请求用心跳询问两者自己是否仍是领导者"),
		SAY("committed %llu; %s", "提交到 %llu；%s", r->raft_log.committed, lab_outbox(r)));
}

LAB_TEST(r4_transfer_goes_on)
{
	struct raft *r = r4_leader(3, 4, 4);

	lab_about(SAY(
		"Leader 1 of three is transferring leadership to node 2, which must first have all entries. Now node 2 has "
		"them.",
		"三个节点的领导者节点 1 正把领导权移交给节点 2，在等它拥有全部日志条目。现在节点 2 都有了。"));
	lab_think_about("leaves",
		SAY("What does the code after the blank do? Does your code let it run?",
			"填空之后的代码做什么？你的代码会让它执行吗？"));
	r->lead_transferee = 2;
	r4_has(r, 2, 3);
	LAB_EXPECT(r->raft_log.committed == 3 && lab_count(r, MSG_APP, 0) == 2 &&
			   lab_count(r, MSG_TIMEOUT_NOW, 2) == 1 && steps_messages(r) == 3,
		SAY("leader 1 commits up to 3, tells nodes 2 and 3, and sends node 2 a MsgTimeoutNow",
			"领导者节点 1 提交到 3，告诉节点 2 和 3，并给节点 2 发送 MsgTimeoutNow"),
		SAY("committed %llu; %s", "提交到 %llu；%s", r->raft_log.committed, lab_outbox(r)));
}

LAB_TEST(r4_clocks_of_the_leader_run_on)
{
	struct raft *r = r4_leader(3, 4, 4);

	lab_about(SAY(
		"Leader 1 sends a heartbeat every third tick. Between ticks 2 and 3, node 2 acknowledges entry 3. No other message "
		"arrives.",
		"领导者节点 1 每三个 tick 发送一次心跳。在第 2 和第 3 个 tick 之间，节点 2 确认日志条目 3。此外没有收"
		"到别的消息。"));
	lab_think_about("election_elapsed heartbeat_elapsed",
		SAY("Should a commit change the leader's timers?",
			"提交应该改变领导者的计时器吗？"));
	r->heartbeat_timeout = 3;
	lab_tick(r);
	lab_tick(r);
	r4_has(r, 2, 3);
	lab_forget_messages(r);
	lab_tick(r);
	LAB_EXPECT(lab_count(r, MSG_HEARTBEAT, 0) == 2 && r->election_elapsed == 3,
		SAY("the third tick sends a heartbeat to each follower, even after a commit, and election_elapsed is "
		    "3",
			"无论有没有提交，第三个 tick 都给每个跟随者发心跳，election_elapsed 是 3"),
		SAY("%s; election_elapsed is %d", "%s；election_elapsed 是 %d", lab_outbox(r),
			r->election_elapsed));
}
