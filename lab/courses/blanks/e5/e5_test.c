/* SPDX-License-Identifier: Apache-2.0 */
/* Election Step5: the response that grants a vote. */
#include "lab/courses/blanks/common.h"

/* Node 3 of five, in term 4, with a log that ends in entry 2 of term 3. */
static struct raft *e5_node(void)
{
	static const raft_term log[] = {2, 3};

	return lab_node(3, 5, 4, log, 2);
}

/* Node 2 asks r for its vote. Both logs end in the same entry. */
static void e5_ask(struct raft *r, enum raft_message_type type, raft_term term)
{
	lab_step(r, (struct raft_message){.type = type,
			    .from = 2,
			    .to = r->id,
			    .term = term,
			    .log_term = 3,
			    .index = 2});
}

/* Expects that r sends only one message: a granted vote for term, to node 2. */
static void e5_expect_yes(struct raft *r, enum raft_message_type type, raft_term term)
{
	const char *name = raft_message_type_name(type);
	const struct raft_message *m = lab_nth_message(r, 0);

	if (m && m->type == type && m->to != 2)
		lab_think_about("m.to",
			SAY("Which node gets the response? Which field of the request names that "
			              "node?",
				"响应要发给哪个节点？请求的哪个字段指明了这个节点？"));
	m = LAB_SENT(r, type, 2);
	if (m->term != term)
		lab_think_about("m.term",
			SAY("What does a candidate do with a response for a term that it did not ask "
			              "for?",
				"如果响应的任期不是候选人请求的任期，候选人会怎样处理？"));
	LAB_EXPECT(m->from == r->id && !m->reject && m->term == term,
		SAY("the %1$s from node %2$llu to node 2 grants the vote for term %3$llu, the term of the "
		    "request",
			"节点 %2$llu 给节点 2 的 %1$s 表示同意，任期是请求中的任期 %3$llu", name,
			r->id, term),
		lab_message(m));
	LAB_EXPECT(r->msgs.len + r->msgs_after_append.len == 1,
		SAY("one response, and nothing else", "只有一条响应，此外没有别的"), lab_outbox(r));
	LAB_EXPECT(r->msgs.len == 0,
		SAY("the response waits until the vote is on disk; raft_send() takes care of that",
			"响应要等投票写入磁盘之后才发出；raft_send() 负责这一点"),
		SAY("the response is sent at once", "响应立即就发出了"));
}

static void e5_expect_state(
	struct raft *r, enum raft_state state, raft_term term, raft_id vote, raft_id lead)
{
	if (r->vote != vote)
		lab_think_about("vote",
			SAY("Which kind of vote must a node remember? Which lines store it?",
				"节点必须记住哪种投票？哪几行代码保存它？"));
	LAB_EXPECT(r->state == state && r->term == term && r->vote == vote && r->lead == lead,
		SAY("node %llu is %s in term %llu (vote: %s, leader: %s)",
			"节点 %llu 是%s，任期 %llu（投票给：%s，领导者：%s）", r->id,
			lab_role(state), term, lab_who(vote), lab_who(lead)),
		lab_state_of(r));
}

LAB_TEST(e5_vote_goes_to_who_asked)
{
	struct raft *r = e5_node();

	lab_about(SAY("Node 3, in term 4, has not voted. Node 2 asks for its vote in term 4.",
		"节点 3 处在任期 4，还没有投票；节点 2 请求它在任期 4 的票。"));
	lab_think_about("m.reject m.type",
		SAY("Look at the rejection above the blank. How does a granted vote differ?",
			"看看填空上面的拒绝。同意投票与它有什么不同？"));
	r->pre_vote = true; /* the request decides the response type, not this setting */
	e5_ask(r, MSG_VOTE, 4);
	e5_expect_yes(r, MSG_VOTE_RESP, 4);
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 4, 2, RAFT_NONE);
}

LAB_TEST(e5_vote_in_a_new_term_is_granted)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 3 followed node 1 in term 4 and voted for it. Node 2 asks for its vote in term 6.",
		"节点 3 在任期 4 跟随节点 1，也投票给了它；节点 2 请求它在任期 6 的票。"));
	lab_think_about("m.term term",
		SAY("In which term is node 3 when the blank is reached?",
			"执行到填空时，节点 3 处在哪个任期？"));
	r->vote = r->lead = 1;
	e5_ask(r, MSG_VOTE, 6);
	e5_expect_yes(r, MSG_VOTE_RESP, 6);
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 6, 2, RAFT_NONE);
}

LAB_TEST(e5_pre_vote_is_answered_in_the_term_asked_for)
{
	static const raft_term terms[] = {5, 7};

	lab_about(SAY(
		"Node 3 is in term 4. Node 2 asks it for a pre-vote, first for term 5, then for term 7.",
		"节点 3 处在任期 4，节点 2 向它请求 pre-vote；先是任期 5 的，再是任期 7 的。"));
	lab_think_about("m.term",
		SAY(
			"What does a pre-candidate do with a response for a term that it did not ask for?",
			"如果响应的任期不是预候选人请求的任期，预候选人会怎样处理？"));
	for (int i = 0; i < 2; i++) {
		struct raft *r = e5_node();

		e5_ask(r, MSG_PRE_VOTE, terms[i]);
		e5_expect_yes(r, MSG_PRE_VOTE_RESP, terms[i]);
		e5_expect_state(r, RAFT_STATE_FOLLOWER, 4, RAFT_NONE, RAFT_NONE);
	}
}

LAB_TEST(e5_pre_vote_binds_nobody)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 3 follows node 1 in term 4, voted for it, and has waited for 7 ticks. Node 2 asks for a "
		"pre-vote for term 5.",
		"节点 3 在任期 4 跟随节点 1，也投票给了它，已经等了 7 个 tick。节点 2 请求任期 5 的 pre-vote。"));
	lab_think_about("vote leaves election_elapsed",
		SAY("Which lines after the blank are for real votes only, and why?",
			"填空之后的哪几行只针对真正的投票？为什么？"));
	r->vote = r->lead = 1;
	r->election_elapsed = 7;
	e5_ask(r, MSG_PRE_VOTE, 5);
	e5_expect_yes(r, MSG_PRE_VOTE_RESP, 5);
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 4, 1, 1);
	LAB_EXPECT(r->election_elapsed == 7,
		SAY("a pre-vote does not reset node 3's timer: election_elapsed stays 7",
			"pre-vote 不影响节点 3 的计时器：election_elapsed 仍是 7"),
		SAY("election_elapsed is %d", "election_elapsed 是 %d", r->election_elapsed));
}

LAB_TEST(e5_pre_vote_for_the_own_term_is_granted)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 2 is behind: from term 3 it asks for a pre-vote for term 4. Node 3 is in term 4, has not voted "
		"and knows no leader.",
		"节点 2 落后了：它在任期 3，请求任期 4 的 pre-vote。节点 3 处在任期 4，还没有投票，也不知道领导者。"));
	lab_think_about("m.term",
		SAY("When is the node's term equal to the term of the request?",
			"节点的任期和请求的任期，什么时候相同？"));
	e5_ask(r, MSG_PRE_VOTE, 4);
	e5_expect_yes(r, MSG_PRE_VOTE_RESP, 4);
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 4, RAFT_NONE, RAFT_NONE);
}

LAB_TEST(e5_repeated_request_is_answered_again)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 3 voted for node 2 in term 4, and now follows it. Node 2's vote request arrives a "
		"second time.",
		"节点 3 在任期 4 投票给了节点 2，现在跟随它。节点 2 的投票请求再次到达。"));
	lab_think_about("m.reject",
		SAY(
			"Which code decides whether to grant the vote: the blank, or the code before it?",
			"是否同意投票由哪段代码决定：填空，还是它之前的代码？"));
	r->vote = r->lead = 2;
	e5_ask(r, MSG_VOTE, 4);
	e5_expect_yes(r, MSG_VOTE_RESP, 4);
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 4, 2, 2);
}

LAB_TEST(e5_granted_vote_is_remembered)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 3, in term 4, has waited for 5 ticks. Node 2 asks for its vote, and then node 1 does.",
		"节点 3 处在任期 4，等了 5 个 tick 之后，节点 2 请求它的票；随后节点 1 也来请求。"));
	lab_think_about("leaves",
		SAY("What must happen after the blank? Does your code let it run?",
			"填空之后还必须做什么？你的代码会让它执行吗？"));
	r->election_elapsed = 5;
	e5_ask(r, MSG_VOTE, 4);
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 4, 2, RAFT_NONE);
	LAB_EXPECT(r->election_elapsed == 0,
		SAY("granting a vote resets node 3's timer to 0",
			"投出赞成票，节点 3 的计时器归零"),
		SAY("election_elapsed is %d", "election_elapsed 是 %d", r->election_elapsed));
	lab_forget_messages(r);
	lab_step(r, (struct raft_message){.type = MSG_VOTE,
			    .from = 1,
			    .to = 3,
			    .term = 4,
			    .log_term = 3,
			    .index = 2});
	LAB_EXPECT(LAB_SENT(r, MSG_VOTE_RESP, 1)->reject,
		SAY("node 3 rejects node 1, which asks later in the same term",
			"节点 1 在同一任期里随后请求，节点 3 拒绝它"),
		lab_outbox(r));
}

LAB_TEST(e5_better_log_is_no_obstacle)
{
	static const struct {
		raft_term log_term;
		raft_index index;
	} logs[] = {{3, 2}, {3, 9}, {4, 1}};

	lab_about(SAY(
		"Node 3's log ends in 3/2 (term/index). Node 2 asks for its vote in term 5, with a log that ends in "
		"3/2, then in 3/9, then in 4/1.",
		"节点 3 的日志止于 3/2（任期/索引）；节点 2 请求它在任期 5 的票，自己的日志先是止于 3/2，再是 3/9，再是 4/1。"));
	lab_think_about("m.to m.term m.type m.reject",
		SAY("Does the response depend on anything but the request?",
			"除了请求，响应还取决于别的吗？"));
	for (int i = 0; i < 3; i++) {
		struct raft *r = e5_node();

		lab_step(r, (struct raft_message){.type = MSG_VOTE,
				    .from = 2,
				    .to = 3,
				    .term = 5,
				    .log_term = logs[i].log_term,
				    .index = logs[i].index});
		e5_expect_yes(r, MSG_VOTE_RESP, 5);
	}
}

LAB_TEST(e5_every_role_can_grant_a_pre_vote)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 3 is a candidate in term 5, then the leader in term 4. Each time node 2 asks for a pre-vote for "
		"term 6.",
		"节点 3 先是任期 5 的候选人，再是任期 4 的领导者。每次节点 2 都请求任期 6 的 pre-vote。"));
	lab_think_about("vote",
		SAY("Does a node promise anything when it grants a pre-vote?",
			"节点同意 pre-vote 时，做出了什么承诺吗？"));
	lab_be_candidate(r);
	e5_ask(r, MSG_PRE_VOTE, 6);
	e5_expect_yes(r, MSG_PRE_VOTE_RESP, 6);
	e5_expect_state(r, RAFT_STATE_CANDIDATE, 5, 3, RAFT_NONE);

	r = e5_node();
	lab_be_leader(r);
	e5_ask(r, MSG_PRE_VOTE, 6);
	e5_expect_yes(r, MSG_PRE_VOTE_RESP, 6);
	e5_expect_state(r, RAFT_STATE_LEADER, 4, 3, 3);
}

/* The learner may have become a voter without knowing it yet. */
LAB_TEST(e5_learner_votes_when_it_is_asked)
{
	static const raft_term log[] = {2, 3};
	struct raft *r = lab_node(4, 3, 4, log, 2);

	lab_about(SAY("Node 4 is a learner in term 4. Node 2 asks for its vote in term 5.",
		"节点 4 是 learner，处在任期 4；节点 2 请求它在任期 5 的票。"));
	lab_think_about("m.reject",
		SAY(
			"Which code decides whether to grant the vote: the blank, or the code before it?",
			"是否同意投票由哪段代码决定：填空，还是它之前的代码？"));
	steps_add_learner(r, 4);
	e5_ask(r, MSG_VOTE, 5);
	e5_expect_yes(r, MSG_VOTE_RESP, 5);
}

/* A node's list of members may be out of date, so it also responds to unknown nodes. */
LAB_TEST(e5_who_asks_need_not_be_known)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 3, in term 4, does not know yet that node 7 is a member. Node 7 asks for its vote in term 5.",
		"节点 3 处在任期 4，还不知道节点 7 已经是成员。节点 7 请求它在任期 5 的票。"));
	lab_think_about("unsent m.reject",
		SAY("Does the code before the blank check that the sender is a member?",
			"填空之前的代码检查发送者是不是成员了吗？"));
	lab_step(r, (struct raft_message){.type = MSG_VOTE,
			    .from = 7,
			    .to = 3,
			    .term = 5,
			    .log_term = 3,
			    .index = 2});
	LAB_EXPECT(!LAB_SENT(r, MSG_VOTE_RESP, 7)->reject && steps_messages(r) == 1,
		SAY("node 7 gets one response, which grants the vote", "节点 7 得到一条同意投票的响应"), lab_outbox(r));
	e5_expect_state(r, RAFT_STATE_FOLLOWER, 5, 7, RAFT_NONE);
}

LAB_TEST(e5_vote_in_the_middle_of_a_membership_change)
{
	static const raft_term log[] = {2, 3};
	struct raft *r = lab_node(1, 3, 4, log, 2);

	lab_about(SAY(
		"The members are changing from 1, 2, 3 to 1, 2, 7. Node 1 is in term 4, and node 2 asks for its vote in "
		"term 5.",
		"成员正从 1、2、3 变为 1、2、7。节点 1 处在任期 4，节点 2 请求它在任期 5 的票。"));
	lab_think_about("unsent m.reject",
		SAY("Does a node have to know the quorum in order to vote?",
			"节点投票时，需要知道哪些节点构成多数派吗？"));
	steps_change_members(r);
	e5_ask(r, MSG_VOTE, 5);
	e5_expect_yes(r, MSG_VOTE_RESP, 5);
}

/* The given branch beside the blank. */
LAB_TEST(e5_old_log_is_rejected)
{
	struct raft *r = e5_node();

	lab_about(SAY(
		"Node 2 asks node 3 for its vote in term 4. Node 2's log ends in 2/9 (term/index), and node 3's in 3/2.",
		"节点 2 的日志止于 2/9（任期/索引）；它向日志止于 3/2 的节点 3 请求任期 4 的票。"));
	lab_think_about("surplus",
		SAY("Is your code below the return statement of the rejection?",
			"你的代码在拒绝分支的 return 之后吗？"));
	lab_step(r, (struct raft_message){.type = MSG_VOTE,
			    .from = 2,
			    .to = 3,
			    .term = 4,
			    .log_term = 2,
			    .index = 9});
	LAB_EXPECT(LAB_SENT(r, MSG_VOTE_RESP, 2)->reject && steps_messages(r) == 1,
		SAY("node 2 has the older log, so it gets one rejection",
			"节点 2 的日志更旧，所以得到一条拒绝"),
		lab_outbox(r));
}
