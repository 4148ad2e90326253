/* SPDX-License-Identifier: Apache-2.0 */
/* Replication Step3 in rare situations. */
#include "lab/labkit/members.h"
#include "lab/courses/blanks/common.h"

/* Membership changes are log entries, so a follower may not know its leader as a member yet. */
LAB_TEST(r3_leader_may_be_a_stranger)
{
	static const raft_term log[] = {3};
	struct raft *r = lab_node(3, 3, 4, log, 1);

	lab_about(SAY(
		"Node 3 knows only nodes 1, 2 and 3. Node 7 was added later, and leads term 4. Its first MsgApp arrives.",
		"节点 3 知道节点 1、2、3。后来加入的节点 7 是任期 4 的领导者；它的第一条 MsgApp 到达。"));
	lab_think_about("lead",
		SAY("How does a node learn who the members are?", "节点怎样得知成员有哪些？"));
	r->election_elapsed = 7;
	lab_step(r,
		(struct raft_message){
			.type = MSG_APP, .from = 7, .to = 3, .term = 4, .log_term = 3, .index = 1});
	LAB_EXPECT(r->lead == 7 && r->election_elapsed == 0 && lab_count(r, MSG_APP_RESP, 7) == 1,
		SAY("node 3 follows node 7 like any leader of its term: lead is 7, the timer is 0, and node 3 "
		    "responds",
			"节点 3 像对待本任期的任何领导者一样跟随节点 7：lead 是 7，计时器归零，并发送"
			"响应"),
		SAY("%s; %s; election_elapsed is %d", "%s；%s；election_elapsed 是 %d",
			lab_state_of(r), lab_outbox(r), r->election_elapsed));
}

LAB_MEMBERS_COME_AND_GO(r3)
