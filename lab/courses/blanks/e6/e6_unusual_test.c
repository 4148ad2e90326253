/* SPDX-License-Identifier: Apache-2.0 */
/* Election Step6 in rare situations. */
#include "lab/labkit/members.h"
#include "lab/courses/blanks/common.h"

/* raft has counted the votes before the blank. A simple count is wrong for a joint quorum. */
LAB_TEST(e6_joint_quorum_may_have_as_many_against_it)
{
	static const struct {
		raft_id from;
		bool reject;
	} votes[] = {{3, true}, {7, true}, {2, false}};
	struct raft *r = lab_node(1, 3, 3, NULL, 0);

	lab_about(SAY(
		"The members are changing from 1, 2, 3 to 1, 2, 7. Nodes 3 and 7 reject candidate 1, and node 2 votes for "
		"it.",
		"成员正从 1、2、3 变为 1、2、7。候选人节点 1 收到节点 3 和 7 的反对票，以及节点 2 的赞成票。"));
	lab_think_about("state",
		SAY("Which two majorities are needed? Which function has already checked them?",
			"这里需要哪两组过半数的节点？哪个函数已经检查过了？"));
	steps_change_members(r);
	lab_be_candidate(r);
	for (int i = 0; i < 3; i++)
		lab_step(r, (struct raft_message){.type = MSG_VOTE_RESP,
				    .from = votes[i].from,
				    .to = 1,
				    .term = 4,
				    .reject = votes[i].reject});
	LAB_EXPECT(r->state == RAFT_STATE_LEADER && lab_count(r, MSG_APP, 0) == 4,
		SAY("nodes 1 and 2 are a majority of 1, 2, 3 and of 1, 2, 7: node 1 leads, and tells nodes 2, 3, 7 and 9",
			"节点 1 和 2 在 1、2、3 和 1、2、7 中都过半数：节点 1 成为领导者，并通知节点 2、3、7、9"),
		SAY("%s; %s", "%s；%s", lab_state_of(r), lab_outbox(r)));
}

LAB_MEMBERS_COME_AND_GO(e6)
