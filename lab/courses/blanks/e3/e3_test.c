/* SPDX-License-Identifier: Apache-2.0 */
/* Election Step3: the fields that raft_become_candidate() sets. */
#include "lab/courses/blanks/common.h"

static void e3_become_candidate(struct raft *r)
{
	LAB_DO(r, "raft_become_candidate", raft_become_candidate(r));
}

/* Node 3 of five followed node 2 in term 3, voted for it, and still holds votes from an earlier
 * election. It becomes a candidate. */
static struct raft *e3_candidate(void)
{
	struct raft *r = lab_node(3, 5, 3, NULL, 0);

	r->vote = r->lead = 2;
	r->election_elapsed = 7;
	tracker_record_vote(&r->trk, 1, true);
	tracker_record_vote(&r->trk, 4, true);
	e3_become_candidate(r);
	return r;
}

static void e3_about(void)
{
	lab_about(SAY(
		"Node 3 of five, which followed node 2 in term 3 and voted for it, becomes a candidate.",
		"五个节点中的节点 3 在任期 3 跟随节点 2，并投票给了它；现在它成为候选人。"));
}

LAB_TEST(e3_candidate_is_in_its_state)
{
	struct raft *r;

	e3_about();
	lab_think_about("state",
		SAY("Which field holds a node's role?", "哪个字段保存节点的角色？"));
	r = e3_candidate();
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE,
		SAY("node 3 is a candidate in term 4", "节点 3 是任期 4 的候选人"),
		lab_state_of(r));
}

LAB_TEST(e3_candidate_enters_the_next_term)
{
	struct raft *r;

	e3_about();
	lab_think_about("term",
		SAY("Does raft_reset() increase the term by itself?",
			"raft_reset() 会自己增加任期吗？"));
	r = e3_candidate();
	if (r->lead == 2)
		lab_think_about("term",
			SAY("Which function enters a term, and clears the state of the old term?",
				"哪个函数进入新任期，并清除旧任期的状态？"));
	LAB_EXPECT(r->term == 4,
		SAY("the candidate raises its term by one, from 3 to 4",
			"候选人把任期加一，从 3 到 4"),
		lab_state_of(r));
}

LAB_TEST(e3_candidate_votes_for_itself)
{
	struct raft *r;

	e3_about();
	lab_think_about("vote",
		SAY("What does raft_reset() do to the vote, and when do you set it?",
			"raft_reset() 对已投的票做了什么？你又是在什么时候设置它的？"));
	r = e3_candidate();
	LAB_EXPECT(r->vote == 3,
		SAY("candidate 3 votes for itself in its new term",
			"候选人节点 3 在新的任期投票给自己"),
		lab_state_of(r));
}

LAB_TEST(e3_candidate_knows_no_leader)
{
	struct raft *r;

	e3_about();
	lab_think_about("lead",
		SAY("Who leads a term whose election has only begun?",
			"选举才刚刚开始的任期，由谁领导？"));
	r = e3_candidate();
	LAB_EXPECT(r->lead == RAFT_NONE,
		SAY("in term 4 there is no leader yet", "任期 4 还没有领导者"), lab_state_of(r));
}

LAB_TEST(e3_candidate_starts_its_clock_anew)
{
	struct raft *r;

	e3_about();
	lab_think_about("election_elapsed",
		SAY(
			"What does raft_reset() do to the timer?", "raft_reset() 对计时器做了什么？"));
	r = e3_candidate();
	LAB_EXPECT(r->election_elapsed == 0,
		SAY("the candidate's election timer restarts", "候选人的选举计时器归零"),
		SAY("election_elapsed is %d", "election_elapsed 是 %d", r->election_elapsed));
}

LAB_TEST(e3_old_votes_do_not_count)
{
	struct raft *r;

	e3_about();
	lab_think_about("votes",
		SAY("Which votes count in an election?", "在一次选举里，哪些票算数？"));
	r = e3_candidate();
	lab_step(r,
		(struct raft_message){.type = MSG_VOTE_RESP, .from = 5, .to = 3, .term = r->term});
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE,
		SAY("node 3 is still a candidate after node 5's vote: the old votes of nodes 1 and 4 do not count in "
		    "term 4",
			"得到节点 5 的票之后，节点 3 仍是候选人：节点 1 和 4 以前投的票在任期 4 不算数"),
		lab_state_of(r));
}

LAB_TEST(e3_becoming_a_candidate_sends_nothing)
{
	struct raft *r;

	e3_about();
	lab_think_about("surplus",
		SAY("Which function sends the requests for votes?", "投票请求是哪个函数发送的？"));
	r = e3_candidate();
	LAB_EXPECT(r->msgs.len + r->msgs_after_append.len == 0,
		SAY("raft_become_candidate() only sets fields; node 3 sends nothing, not even to "
		    "itself",
			"raft_become_candidate() 只设置字段；节点 3 不发送消息，也不发给自己"),
		lab_outbox(r));
}

LAB_TEST(e3_candidate_has_its_step_function)
{
	struct raft *r;

	e3_about();
	lab_think_about("step",
		SAY("Which function handles the messages that a candidate receives?",
			"候选人收到的消息由哪个函数处理？"));
	r = e3_candidate();
	LAB_EXPECT(r->step == raft_step_candidate,
		SAY("raft_step_candidate() handles the messages that a candidate receives",
			"候选人收到的消息由 raft_step_candidate() 处理"),
		SAY("r->step is %s", "r->step 是 %s",
			r->step == raft_step_follower ? "raft_step_follower"
			: r->step == raft_step_leader ? "raft_step_leader"
						      : "?"));
}

LAB_TEST(e3_candidate_has_its_tick_function)
{
	struct raft *r = lab_node(3, 5, 3, NULL, 0);

	e3_about();
	lab_think_about("tick",
		SAY("What must a candidate do if it gets no votes?",
			"候选人没有得到选票时，必须做什么？"));
	r->tick = raft_tick_heartbeat; /* to detect code that does not set r->tick */
	e3_become_candidate(r);
	LAB_EXPECT(r->tick == raft_tick_election,
		SAY("a candidate counts ticks until the next election: r->tick is "
		    "raft_tick_election",
			"候选人为下一次选举计时：r->tick 是 raft_tick_election"),
		SAY("r->tick is %s", "r->tick 是 %s",
			r->tick == raft_tick_heartbeat ? "raft_tick_heartbeat" : "?"));
}

LAB_TEST(e3_every_campaign_has_a_term_of_its_own)
{
	struct raft *r;

	lab_about(SAY("Candidate 3 of term 4 gets no majority, and becomes a candidate again.",
		"任期 4 的候选人节点 3 没有得到过半数的选票，再次成为候选人。"));
	lab_think_about("state term",
		SAY("Does the node's previous role matter?", "节点之前是什么角色，有关系吗？"));
	r = e3_candidate();
	e3_become_candidate(r);
	LAB_EXPECT(r->term == 5 && r->vote == 3 && r->state == RAFT_STATE_CANDIDATE,
		SAY("it is a candidate in term 5 with its own vote",
			"它是任期 5 的候选人，有自己的一票"),
		lab_state_of(r));
}

LAB_TEST(e3_pre_candidate_becomes_a_candidate)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY(
		"Node 1 was a pre-candidate in term 3, got the pre-votes of nodes 2 and 3, and becomes a candidate.",
		"节点 1 在任期 3 是预候选人，得到了节点 2 和 3 的 pre-vote，现在成为候选人。"));
	lab_think_about("term votes",
		SAY(
			"Has a pre-candidate already entered the next term? Do pre-votes count as votes?",
			"预候选人已经进入下一个任期了吗？pre-vote 算作选票吗？"));
	r->pre_vote = r->check_quorum = true;
	LAB_AS_REFERENCE(raft_become_pre_candidate(r));
	tracker_record_vote(&r->trk, 2, true);
	tracker_record_vote(&r->trk, 3, true);
	e3_become_candidate(r);
	LAB_EXPECT(r->term == 4 && r->vote == 1 && r->lead == RAFT_NONE &&
			   r->state == RAFT_STATE_CANDIDATE,
		SAY("it is a candidate in term 4 with its own vote",
			"它是任期 4 的候选人，有自己的一票"),
		lab_state_of(r));
	lab_step(r, (struct raft_message){
			    .type = MSG_VOTE_RESP, .from = 2, .to = 1, .term = 4, .reject = true});
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE && r->step == raft_step_candidate,
		SAY("node 2 rejects the real vote request, so the election is still open",
			"节点 2 拒绝了真正的投票请求，所以选举还没有结果"),
		lab_state_of(r));
}

LAB_TEST(e3_node_that_is_alone_votes_for_itself)
{
	struct raft *r = lab_node(1, 1, 0, NULL, 0);

	lab_about(SAY("Node 1 is new and the only node of its cluster. It becomes a candidate.",
		"节点 1 刚刚建立，是集群里唯一的节点；它成为候选人。"));
	lab_think_about("state",
		SAY("Does it matter how many nodes there are?", "有几个节点，有关系吗？"));
	e3_become_candidate(r);
	LAB_EXPECT(r->term == 1 && r->vote == 1 && r->state == RAFT_STATE_CANDIDATE,
		SAY("it is a candidate in term 1 with its own vote",
			"它是任期 1 的候选人，有自己的一票"),
		lab_state_of(r));
}

/* A candidate's own vote counts only when it is on disk. raft_campaign() ensures that. */
LAB_TEST(e3_own_vote_does_not_count_before_it_is_saved)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY(
		"Node 1 becomes a candidate in term 4. Node 2's vote arrives before node 1 has written its own "
		"vote to disk.",
		"节点 1 成为任期 4 的候选人。节点 2 的票到达时，节点 1 还没有把自己的票写入磁盘。"));
	lab_think_about("votes",
		SAY("What if node 1 crashed now, and restarted without its vote?",
			"如果节点 1 此刻崩溃，重启之后忘了自己投的票，会怎样？"));
	e3_become_candidate(r);
	lab_step(r,
		(struct raft_message){.type = MSG_VOTE_RESP, .from = 2, .to = 1, .term = r->term});
	LAB_EXPECT(r->state == RAFT_STATE_CANDIDATE,
		SAY("only node 2's vote counts so far, one of three: node 1 is still a candidate",
			"三票中只计入了一票，即节点 2 的：节点 1 仍是候选人"),
		lab_state_of(r));
}

LAB_TEST(e3_each_candidacy_draws_a_timeout)
{
	struct raft *r = lab_node(1, 3, 3, NULL, 0);
	int drawn = 0, different = 0;

	lab_about(SAY("Node 1 becomes a candidate twenty times in a row.",
		"节点 1 接连二十次成为候选人。"));
	lab_think_about("randomized_election_timeout",
		SAY("What keeps two candidates from splitting the vote every time?",
			"是什么避免了两个候选人每次都平分选票？"));
	for (int i = 0; i < 20; i++) {
		int before = drawn;

		LAB_DO(r, "raft_become_candidate", {
			raft_become_candidate(r);
			drawn = r->randomized_election_timeout;
		});
		different += i > 0 && drawn != before;
		LAB_EXPECT(drawn >= 10 && drawn < 20 && r->election_timeout == 10,
			SAY("election_timeout stays 10, and randomized_election_timeout is between 10 and 19",
				"election_timeout 仍是 10，randomized_election_timeout 在 10 和 19 之间"),
			SAY("they are %d and %d", "它们是 %d 和 %d", r->election_timeout, drawn));
	}
	LAB_EXPECT(different > 0,
		SAY("each term gets a new randomized_election_timeout",
			"每个任期都重新抽取 randomized_election_timeout"),
		SAY("the timeout was %d each time", "超时每次都是 %d", drawn));
}
