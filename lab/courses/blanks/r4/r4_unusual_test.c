/* SPDX-License-Identifier: Apache-2.0 */
/* Replication Step4 in rare situations. */
#include "lab/labkit/members.h"
#include "lab/courses/blanks/common.h"

/* Node 1 leads nodes 1..n in term 4 with an entry of that term, which is on its own disk. */
static struct raft *r4_leader_of(int n)
{
	static const raft_term log[] = {4};

	return lab_node(1, n, 4, log, 1);
}

static void r4_change(struct raft *r, const struct raft_conf_change_single *changes, size_t n)
{
	struct raft_conf_change_v2 change = {
		.transition = n > 1 ? RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT
				    : RAFT_CONF_CHANGE_TRANSITION_AUTO,
		.changes = changes,
		.changes_len = n};
	struct raft_conf_state cs;

	raft_apply_conf_change(r, &change, &cs);
}

/* Node from acknowledges the entry. Expects that the commit index is then want. */
static void r4_has_it(struct raft *r, raft_id from, raft_index want)
{
	lab_forget_messages(r);
	lab_step(r, (struct raft_message){
			    .type = MSG_APP_RESP, .from = from, .to = 1, .term = 4, .index = 1});
	LAB_EXPECT(r->raft_log.committed == want,
		want ? SAY("with node %llu, enough nodes have the entry: the commit index is 1",
			       "加上节点 %llu，有这个日志条目的节点够了：提交到 1", from)
		     : SAY("with node %llu, too few nodes have the entry: the commit index is 0",
			       "加上节点 %llu，有这个日志条目的节点还是不够：提交到 0", from),
		SAY("leader 1 has committed up to %llu", "领导者节点 1 提交到 %llu",
			r->raft_log.committed));
}

/* A majority of all seven nodes need not be a majority of both the old and the new members. */
LAB_TEST(r4_each_half_needs_a_majority_of_its_own)
{
	static const struct raft_conf_change_single to_new[] = {
		{.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 2},
		{.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 3},
		{.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 4},
		{.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 5},
		{.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 6},
		{.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 7}};
	static const struct raft_conf_change_single to_few[] = {
		{.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 4},
		{.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 5},
		{.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 6},
		{.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 7}};
	struct raft *r = r4_leader_of(3);

	lab_about(SAY(
		"The members are changing from 1, 2, 3 to 1, 4, 5, 6, 7. Nodes 4, 5, 6, 7 and then 2 acknowledge "
		"the entry of leader 1.",
		"成员正从 1、2、3 变为 1、4、5、6、7。节点 4、5、6、7 和 2 先后确认领导者节点 1 的日志条目。"));
	lab_think_about("committed", SAY("What would happen if nodes 2 and 3 elected a leader now?",
					     "如果节点 2 和 3 此刻选出一个领导者，会发生什么？"));
	r4_change(r, to_new, 6);
	lab_be_leader(r);
	for (raft_id id = 4; id <= 7; id++)
		r4_has_it(r, id, 0);
	r4_has_it(r, 2, 1);

	r = r4_leader_of(7);
	lab_about(SAY(
		"The members are changing from all of 1..7 to 1, 2, 3. Nodes 4, 5, 6 and then 2 acknowledge the "
		"entry of leader 1.",
		"成员正从 1 至 7 这七个节点变为 1、2、3。节点 4、5、6 和 2 先后确认领导者节点 1 的日志条目。"));
	r4_change(r, to_few, 4);
	lab_be_leader(r);
	for (raft_id id = 4; id <= 6; id++)
		r4_has_it(r, id, 0);
	r4_has_it(r, 2, 1);
}

/* Thesis section 4.2.2: the leader manages a cluster of which it is not a member. */
LAB_TEST(r4_leader_that_was_removed_does_not_count)
{
	static const struct raft_conf_change_single remove = {
		.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 1};
	struct raft *r = r4_leader_of(4);

	lab_about(SAY(
		"Leader 1 has been removed; nodes 2, 3 and 4 are left. It still leads until they have its last entry.",
		"领导者节点 1 已被移除，剩下节点 2、3、4。在它们得到最后的日志条目之前，它仍是领导者。"));
	lab_think_about("committed",
		SAY("Which nodes count for the majority now?", "现在哪些节点计入过半数？"));
	lab_be_leader(r);
	r4_change(r, &remove, 1);
	r4_has_it(r, 2, 0);
	r4_has_it(r, 3, 1);
}

LAB_TEST(r4_cluster_may_be_large)
{
	struct raft *r = r4_leader_of(RAFT_MAX_MEMBERS);

	lab_about(SAY("Node 1 leads %d nodes. The followers acknowledge its entry one by one.",
		"节点 1 领导 %d 个节点。跟随者逐个确认它的日志条目。", RAFT_MAX_MEMBERS));
	lab_think_about("committed",
		SAY("How many nodes can a cluster have?", "一个集群可以有多少个节点？"));
	lab_be_leader(r);
	for (raft_id id = 2; id <= RAFT_MAX_MEMBERS; id++)
		r4_has_it(r, id, id > RAFT_MAX_MEMBERS / 2);
}

LAB_MEMBERS_COME_AND_GO(r4)
