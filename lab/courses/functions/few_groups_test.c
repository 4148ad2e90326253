/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 3B: the demands that whole clusters hide, because Raft's retries and timeouts repair the
 * mistake. The reference prepares a few groups, and a test checks the effects of single calls.
 */
#include "lab/courses/functions/groups.h"
#include "lab/labkit/labkit.h"

#include <string.h>

enum {
	FEW = 3,    /* groups */
	SOON = 100, /* enough ticks for an election, or for all groups to fall asleep */
};

static void run_until(struct groups *all, bool (*holds)(const struct groups *all))
{
	LAB_AS_REFERENCE(groups_until(all, holds, SOON));
	EXPECT(holds(all));
}

/* begin makes three nodes with a few groups. All are awake, and node 1 leads them. */
static struct groups *begin(void)
{
	struct groups *all = groups_new(GROUPS_NODES, FEW, GROUPS_NODES);

	run_until(all, groups_led);
	return all;
}

static struct raft_group *group_at(struct groups *all, raft_id node, unsigned i)
{
	return &all->node[node].members[i].group;
}

static struct raft *raft_of(const struct raft_group *g)
{
	return g->app.rn->raft;
}

/* --- sending ---------------------------------------------------------------------------------- */

/* expect_queued checks the envelopes of node 1: len of them for node 3, which don't wait. */
static void expect_queued(const struct groups *all, unsigned len, const char *expected)
{
	const struct raft_neighbour *to_2 = &all->node[1].neighbours[0];
	const struct raft_neighbour *to_3 = &all->node[1].neighbours[1];
	unsigned for_2 = to_2->now.len + to_2->saved.len;

	LAB_EXPECT(for_2 == 0 && to_3->now.len == len && to_3->saved.len == 0, expected,
		SAY("envelopes for node 2: %u; for node 3: %u in `now`, and %u in `saved`",
			"发给节点 2 的信封有 %u 个；发给节点 3 的，`now` 里有 %u 个，`saved` 里有 %u 个",
			for_2, to_3->now.len, to_3->saved.len));
}

LAB_TEST(TestEachMessageFindsItsList3B)
{
	struct groups *all = begin();
	struct raft_app *leader = &group_at(all, 1, 0)->app;

	lab_about(SAY("A group has a message for a node that is no neighbour.",
		"某个组有一条消息，要发给不是邻居的节点。"));
	raft_multi_send(leader, &(struct raft_message){.type = MSG_VOTE, .to = 9});
	expect_queued(all, 0, SAY("the message is dropped", "消息被丢弃"));

	lab_about(SAY("A leader sends a heartbeat to node 3.", "领导者向节点 3 发送心跳。"));
	raft_multi_send(leader, &(struct raft_message){.type = MSG_HEARTBEAT, .to = 3});
	expect_queued(all, 1,
		SAY("the heartbeat is in `now`, because reads wait for its response",
			"心跳在 `now` 里，因为读请求在等它的响应"));

	lab_about(SAY("Node 3 counts as dead. The leader sends it a second heartbeat.",
		"节点 3 被认为已失效。领导者向它发送第二个心跳。"));
	all->node[1].neighbours[1].alive = false;
	raft_multi_send(leader, &(struct raft_message){.type = MSG_HEARTBEAT, .to = 3});
	expect_queued(all, 2,
		SAY("both heartbeats are in `now`, because node 3 may be back",
			"两个心跳都在 `now` 里，因为节点 3 可能已经恢复"));
}

/* --- rounds ----------------------------------------------------------------------------------- */

/* give_turn lets group 0 of node 1 have a turn. Returns: the callbacks that the node has made. */
static const char *give_turn(struct groups *all)
{
	struct groups_node *n = &all->node[1];

	all->listen = true;
	n->calls = (struct lab_text){.len = 0};
	raft_multi_touch(group_at(all, 1, 0));
	raft_multi_work(&n->multi);
	return n->calls.s;
}

/* expect_turn gives a turn to a group without work. Its round needs no sync, but may have one. */
static void expect_turn(struct groups *all, const char *callbacks)
{
	const char *calls = give_turn(all);
	const char *with_sync = lab_say("%s%ssync", callbacks, *callbacks ? ", " : "");

	LAB_EXPECT(strcmp(calls, callbacks) == 0 || strcmp(calls, with_sync) == 0,
		SAY("these calls: %s", "这些调用：%s", with_sync),
		SAY("these calls: %.60s", "这些调用：%.60s", calls));
}

/* make_ready_once gives a leader a Ready with heartbeats. */
static void make_ready_once(struct raft_group *g)
{
	g->multi->ops = &groups_node_ops;
	LAB_AS_REFERENCE(raft_rawnode_tick(g->app.rn));
}

LAB_TEST(TestCallbacksOfOneTurn3B)
{
	struct groups *all = begin();
	struct raft_group *g = group_at(all, 1, 0);
	struct raft_multi_ops ops = groups_node_ops;

	g->multi->ops = &ops;
	lab_about(SAY("A group without work has a turn. ops->after is NULL.",
		"轮到一个没有工作的组。ops->after 是 NULL。"));
	ops.after = NULL;
	expect_turn(all, "before");

	lab_about(SAY("A group without work has a turn. ops->before is NULL.",
		"轮到一个没有工作的组。ops->before 是 NULL。"));
	ops = groups_node_ops;
	ops.before = NULL;
	expect_turn(all, "after");

	lab_about(SAY("A group has a turn, and ops->after causes a new Ready.",
		"轮到一个组，ops->after 引起了一个新的 Ready。"));
	ops.after = make_ready_once;
	give_turn(all);
	LAB_EXPECT(!raft_rawnode_has_ready(g->app.rn),
		SAY("the next round handles that Ready", "下一轮处理这个 Ready"),
		SAY("the rounds have ended without it", "各轮已经结束，而它没有得到处理"));

	lab_about(SAY("A group that is not started has a turn.", "轮到一个尚未启动的组。"));
	g->app.rn = NULL;
	expect_turn(all, "");
}

/* touch_middle_once makes group 1 busy. Whichever end of the list has the first turn, group 1 is
 * still waiting for its own. */
static void touch_middle_once(struct raft_group *g)
{
	struct groups_node *n = (struct groups_node *)g->multi;

	n->multi.ops = &groups_node_ops;
	raft_multi_touch(&n->members[1].group);
}

LAB_TEST(TestRoundLeavesNothingBehind3B)
{
	struct groups *all = begin();
	struct groups_node *n = &all->node[1];
	struct raft_multi_ops ops = groups_node_ops;

	lab_about(SAY("Three groups are busy. The first turn gives one of the others more work.",
		"三个组都有工作。最先轮到的组又给另一个组带来了工作。"));
	ops.after = touch_middle_once;
	n->multi.ops = &ops;
	for (unsigned i = 0; i < FEW; i++) {
		LAB_AS_REFERENCE(raft_rawnode_tick(group_at(all, 1, i)->app.rn));
		raft_multi_touch(group_at(all, 1, i));
	}
	raft_multi_work(&n->multi);
	for (unsigned i = 0; i < FEW; i++)
		LAB_EXPECT(!raft_rawnode_has_ready(group_at(all, 1, i)->app.rn),
			SAY("each busy group has its turn", "每个有工作的组都会轮到"),
			SAY("a group still has its Ready. Is g->busy true while g waits for its turn?",
				"有一个组的 Ready 没有得到处理。g 还在等待时，g->busy 是 true 吗？"));

	lab_about(SAY("Node 3 counts as dead. Each of its two lists has an envelope.",
		"节点 3 被认为已失效。它的两个列表里各有一个信封。"));
	struct raft_app *a = &group_at(all, 1, 0)->app;
	struct raft_message heartbeat = {.type = MSG_HEARTBEAT, .to = 3};
	struct raft_message response = {.type = MSG_APP_RESP, .to = 3};

	LAB_AS_REFERENCE(raft_multi_send(a, &heartbeat));
	LAB_AS_REFERENCE(raft_multi_send(a, &response));
	n->neighbours[1].alive = false;
	groups_count_anew(all);
	give_turn(all);
	LAB_EXPECT(n->envelopes[3] == 2,
		SAY("the round sends both, because node 3 may be back, and its lists must not grow for ever",
			"这一轮把两个都发出，因为节点 3 可能已经恢复，而且它的列表不能无限增长"),
		SAY("it sends %u", "发出了 %u 个", n->envelopes[3]));
}

/* --- receiving -------------------------------------------------------------------------------- */

/* envelope_for makes an envelope in the group's term, from node 2 to the leader, or from the leader
 * to a follower. */
static struct raft_envelope envelope_for(const struct raft_group *g, enum raft_message_type type)
{
	struct raft_message m = {.type = type, .to = g->multi->self, .term = raft_of(g)->term};

	m.from = m.to == 1 ? 2 : 1;
	return (struct raft_envelope){.group = g->id, .m = m};
}

static void expect_asleep(const struct raft_group *g)
{
	LAB_EXPECT(!g->awake, SAY("the member stays asleep", "该成员继续休眠"),
		SAY("it is awake", "它醒了"));
}

static void receive_heartbeat(struct raft_group *g)
{
	struct raft_envelope heartbeat = envelope_for(g, MSG_HEARTBEAT);

	raft_multi_receive(g, &heartbeat);
	LAB_EXPECT(
		g->awake, SAY("the follower is awake", "跟随者醒着"), SAY("it sleeps", "它在休眠"));
	LAB_EXPECT(g->busy,
		SAY("the group is busy, so that the next round sends its response",
			"该组被标记为有工作，这样下一轮就发出它的响应"),
		SAY("it is not busy", "它没有被标记为有工作"));
}

LAB_TEST(TestEnvelopesAtSleepingMembers3B)
{
	struct groups *all = begin();
	struct raft_group *follower = group_at(all, 2, 0);
	struct raft_group *leader = group_at(all, 1, 0);
	struct raft_group *unstarted = group_at(all, 3, 0);

	run_until(all, groups_asleep);
	lab_about(SAY("A sleeping follower gets an old envelope with `rest`.",
		"休眠的跟随者收到一个过时的、带有 `rest` 的信封。"));
	struct raft_envelope old_rest = envelope_for(follower, MSG_HEARTBEAT);

	old_rest.rest = true;
	old_rest.m.index = raft_of(follower)->raft_log.applied - 1;
	raft_multi_receive(follower, &old_rest);
	expect_asleep(follower);

	lab_about(SAY("A sleeping follower gets a heartbeat.", "休眠的跟随者收到一个心跳。"));
	receive_heartbeat(follower);

	lab_about(SAY("A sleeping leader gets a late response to a heartbeat.",
		"休眠的领导者收到一个迟到的心跳响应。"));
	struct raft_envelope late = envelope_for(leader, MSG_HEARTBEAT_RESP);
	struct progress *sender = tracker_get(&raft_of(leader)->trk, 2);
	char long_context[RAFT_CONTEXT_INLINE + 1] = "";

	raft_context_set(&late.m.context, long_context, sizeof(long_context));
	const struct raft_buf *context = raft_buf_ref(late.m.context.u.buf);
	sender->recent_active = false;
	raft_multi_receive(leader, &late);
	LAB_EXPECT(!sender->recent_active, SAY("the response is ignored", "该响应被忽略"),
		SAY("raft has stepped it", "raft 处理了它"));
	LAB_EXPECT(context->refs == 1, SAY("the message is freed", "消息被释放"),
		SAY("its context stays in memory for ever", "它的上下文永远留在内存里"));

	lab_about(SAY("A message arrives for a group that is not started.",
		"一条消息到达，而它的组尚未启动。"));
	struct raft_envelope entries = envelope_for(unstarted, MSG_APP);

	unstarted->app.rn = NULL;
	raft_multi_receive(unstarted, &entries);
	expect_asleep(unstarted);
}

LAB_TEST(TestEnvelopesAtAwakeMembers3B)
{
	struct groups *all = begin();
	struct raft_group *leader = group_at(all, 1, 0);
	struct raft_envelope acknowledgement = envelope_for(leader, MSG_APP_RESP);

	lab_about(SAY("A follower that is awake gets a heartbeat.", "醒着的跟随者收到一个心跳。"));
	receive_heartbeat(group_at(all, 2, 0));

	lab_about(SAY("A leader that has been idle for 5 ticks gets a MSG_APP_RESP.",
		"已空闲 5 个 tick 的领导者收到一条 MSG_APP_RESP。"));
	leader->idle = 5;
	raft_multi_receive(leader, &acknowledgement);
	LAB_EXPECT(leader->idle == 0,
		SAY("g->idle is 0, so that a group in use does not fall asleep",
			"g->idle 是 0，这样正在使用的组就不会休眠"),
		SAY("it is %d", "它是 %d", leader->idle));
}

/* --- ticks ------------------------------------------------------------------------------------ */

LAB_TEST(TestLeaderSleepsAfterItsIdleTicks3B)
{
	struct groups *all = begin();
	struct raft_group *g = group_at(all, 1, 0);

	lab_about(SAY("g->multi->idle_ticks is 3, and a group has no work.",
		"g->multi->idle_ticks 是 3，一个组没有工作。"));
	g->multi->idle_ticks = 3;
	g->idle = 0;
	groups_tick(all, 2);
	LAB_EXPECT(g->awake, SAY("the leader is awake after 2 ticks", "2 个 tick 之后领导者还醒着"),
		SAY("it sleeps", "它休眠了"));
	groups_tick(all, 2); /* one tick late does no harm */
	LAB_EXPECT(!g->awake, SAY("the leader sleeps after 3 ticks", "3 个 tick 之后领导者休眠"),
		SAY("it is awake after 4 ticks", "4 个 tick 之后它还醒着"));
	LAB_EXPECT(!raft_rawnode_has_ready(g->app.rn),
		SAY("a group that falls asleep gets no tick", "进入休眠的组不再走这个 tick"),
		SAY("it sleeps with heartbeats that are not sent", "它休眠了，却还有心跳没有发出"));
}

LAB_TEST(TestOneTickCountsOnce3B)
{
	struct groups *all = begin();
	struct raft_group *g = group_at(all, 2, 0);
	struct raft *r = raft_of(g);

	lab_about(SAY("A member has no leader, and its turn comes in 3 ticks. One tick passes.",
		"一个成员没有领导者，再过 3 个 tick 轮到它发起选举。过了一个 tick。"));
	LAB_AS_REFERENCE(raft_become_follower(r, r->term, RAFT_NONE));
	g->stand_in = 3;
	raft_multi_tick(g->multi);
	LAB_EXPECT(r->election_elapsed == 1, SAY("raft has had 1 tick", "raft 走过了 1 个 tick"),
		SAY("it has had %d", "它走过了 %d 个", r->election_elapsed));
	LAB_EXPECT(g->stand_in == 2,
		SAY("its turn comes in 2 ticks: each call of group_stands_now counts down",
			"再过 2 个 tick 轮到它：每次调用 group_stands_now 都会倒数一次"),
		SAY("it comes in %d", "再过 %d 个", g->stand_in));

	lab_about(SAY("A member has no leader. One tick passes, and its turn has come.",
		"一个成员没有领导者。过了一个 tick，轮到它发起选举。"));
	g = group_at(all, 3, 0);
	r = raft_of(g);
	LAB_AS_REFERENCE(raft_become_follower(r, r->term, RAFT_NONE));
	g->stand_in = 1;
	raft_multi_tick(g->multi);
	LAB_EXPECT(r->state != RAFT_STATE_FOLLOWER, SAY("the member campaigns", "该成员发起选举"),
		SAY("it is still a follower", "它仍是跟随者"));
	LAB_EXPECT(g->busy,
		SAY("the group is busy, so that the next round sends its requests for votes",
			"该组被标记为有工作，这样下一轮就发出它的投票请求"),
		SAY("it is not busy", "它没有被标记为有工作"));
}

LAB_TEST(TestOnlyAnIdleGroupIsHandedOver3B)
{
	struct groups *all = begin();
	struct raft_group *in_use = group_at(all, 1, 0);
	struct raft_group *with_client = group_at(all, 1, 1);
	struct raft_group *idle = group_at(all, 1, 2);

	lab_about(SAY("Node 1 leads three groups that another node should lead. One tick passes.",
		"节点 1 领导着三个应由别的节点领导的组。过了一个 tick。"));
	lab_think(SAY("A transfer blocks writes. When does that do no harm?",
		"转移领导权会挡住写入。什么时候这样做没有影响？"));
	for (unsigned i = 0; i < FEW; i++) {
		group_at(all, 1, i)->id++; /* the id decides which node should lead */
		group_at(all, 1, i)->idle = GROUPS_IDLE;
	}
	in_use->idle = 0;
	all->node[1].members[1].owes = true;
	raft_multi_tick(idle->multi);
	LAB_EXPECT(raft_of(in_use)->lead_transferee == RAFT_NONE,
		SAY("a group that has just been used keeps its leader",
			"刚被使用过的组不更换领导者"),
		SAY("a transfer has begun", "转移已经开始"));
	LAB_EXPECT(raft_of(with_client)->lead_transferee == RAFT_NONE,
		SAY("a group with a waiting client keeps its leader",
			"有客户端在等待的组不更换领导者"),
		SAY("a transfer has begun", "转移已经开始"));
	LAB_EXPECT(raft_of(idle)->lead_transferee != RAFT_NONE,
		SAY("the idle group is handed over", "空闲的组开始转移领导权"),
		SAY("no transfer has begun", "转移没有开始"));
	LAB_EXPECT(idle->awake && idle->busy,
		SAY("the group that is handed over is awake and busy, so that its messages leave",
			"正在转移的组醒着，并被标记为有工作，这样它的消息才能发出"),
		idle->awake ? SAY("it is not busy", "它没有被标记为有工作")
			    : SAY("it sleeps", "它休眠了"));
}

/* --- may the group sleep? --------------------------------------------------------------------- */

static bool no_client_waits(struct raft_group *g)
{
	(void)g;
	return false;
}

/* leader_sleeps gives group 0's leader a tick after a long idle time. No client waits, and the
 * leader has already tried to hand over. Returns: whether it falls asleep. */
static bool leader_sleeps(struct groups *all)
{
	struct raft_group *g = group_at(all, 1, 0);
	struct raft_multi_ops ops = groups_node_ops;

	ops.owes = no_client_waits;
	g->multi->ops = &ops;
	g->idle = GROUPS_IDLE;
	g->offered = raft_of(g)->term;
	raft_multi_tick(g->multi);
	g->multi->ops = &groups_node_ops;
	return !g->awake;
}

static bool any_envelope(
	struct groups *all, raft_id from, raft_id to, const struct raft_envelope *l)
{
	(void)all;
	(void)from;
	(void)to;
	(void)l;
	return true;
}

/* begin_with_entry is begin(), after which only the leader of group 0 saves a further entry. */
static struct groups *begin_with_entry(void)
{
	struct groups *all = begin();

	all->lost = any_envelope;
	LAB_AS_REFERENCE(groups_put(all, 0, 1));
	LAB_AS_REFERENCE(groups_settle(all));
	return all;
}

/* acknowledge tells the leader of group 0 that a node has its whole log. */
static void acknowledge(struct groups *all, raft_id from)
{
	struct raft_group *g = group_at(all, 1, 0);
	struct raft_message m = envelope_for(g, MSG_APP_RESP).m;

	m.from = from;
	LAB_AS_REFERENCE(m.index = raft_log_last_index(&raft_of(g)->raft_log));
	LAB_AS_REFERENCE(raft_rawnode_step(g->app.rn, &m));
}

/* begin_with_node_3_behind: the leader of group 0 has applied an entry that node 3 lacks, and then
 * applies a change of node 3. */
static struct groups *begin_with_node_3_behind(enum raft_conf_change_type type)
{
	struct groups *all = begin_with_entry();
	struct raft_conf_change_single change = {.type = type, .node_id = 3};
	struct raft_conf_change_v2 cc = {.changes = &change, .changes_len = 1};

	acknowledge(all, 2);
	LAB_AS_REFERENCE(give_turn(all));
	LAB_AS_REFERENCE(raft_rawnode_apply_conf_change(group_at(all, 1, 0)->app.rn, &cc, NULL));
	return all;
}

static void expect_leader_awake(struct groups *all)
{
	LAB_EXPECT(!leader_sleeps(all), SAY("the leader stays awake", "领导者保持醒着"),
		SAY("it sleeps", "它休眠了"));
}

LAB_TEST(TestLeaderFinishesItsLogBeforeItSleeps3B)
{
	struct groups *all = begin_with_entry();

	lab_about(SAY("Both followers are dead, so the idle leader's last entry is not committed.",
		"两个跟随者都已失效，所以空闲的领导者的最后一个条目没有提交。"));
	all->node[1].neighbours[0].alive = false;
	all->node[1].neighbours[1].alive = false;
	expect_leader_awake(all);

	all = begin_with_entry();
	lab_about(SAY("All members have the idle leader's last entry. It is not applied yet.",
		"所有成员都有空闲的领导者的最后一个条目。这个条目还没有应用。"));
	acknowledge(all, 2);
	acknowledge(all, 3);
	expect_leader_awake(all);
}

LAB_TEST(TestOnlyMembersKeepTheLeaderAwake3B)
{
	struct groups *all = begin_with_node_3_behind(RAFT_CONF_CHANGE_ADD_LEARNER_NODE);

	lab_about(SAY("Node 3 is a learner of an idle group, and lacks an entry.",
		"节点 3 是一个空闲的组的 learner，它缺少一个条目。"));
	expect_leader_awake(all);

	all = begin_with_node_3_behind(RAFT_CONF_CHANGE_REMOVE_NODE);
	lab_about(SAY("Node 3 is a live neighbour, but no member of an idle group.",
		"节点 3 是在线的邻居，但不是一个空闲的组的成员。"));
	LAB_EXPECT(leader_sleeps(all), SAY("the leader sleeps", "领导者休眠"),
		SAY("it stays awake", "它还醒着"));
}

/* --- a dead node ------------------------------------------------------------------------------ */

static void expect_election_in_turns(const struct raft_group *g, const char *kind)
{
	LAB_EXPECT(raft_of(g)->lead == RAFT_NONE,
		SAY("each started group that node 1 has led forgets its leader",
			"节点 1 领导过的每个已启动的组都忘掉领导者"),
		SAY("%s still follows node 1", "%s仍然跟随节点 1", kind));
	LAB_EXPECT(g->awake && g->stand_in > 0,
		SAY("the member is awake, and has a turn to campaign (raft_multi_start)",
			"该成员醒着，并且会轮到它发起选举（raft_multi_start）"),
		SAY("%s has no turn", "%s不会轮到", kind));
	LAB_EXPECT(raft_of(g)->state == RAFT_STATE_FOLLOWER,
		SAY("the member waits for its turn, or the members would split the votes",
			"该成员等轮到自己再发起选举，否则选票会分散"),
		SAY("%s campaigns at once", "%s立即发起了选举", kind));
}

LAB_TEST(TestDeadNodeConcernsExactlyItsGroups3B)
{
	struct groups *all = groups_new(GROUPS_NODES, 2 * GROUPS_NODES, 1);
	struct raft_group *of_node_3 = group_at(all, 2, 0);
	struct raft_group *awake = group_at(all, 2, 2);
	struct raft_group *unstarted = group_at(all, 2, 3); /* between the two of node 1 */
	struct raft_group *asleep = group_at(all, 2, 5);

	run_until(all, groups_asleep);
	EXPECT(raft_of(awake)->lead == 1 && raft_of(asleep)->lead == 1);
	lab_about(SAY(
		"Node 2 learns that node 1 is dead. Node 1 has led two groups, of which one is awake. "
		"Other groups have other leaders, and one is not started.",
		"节点 2 得知节点 1 已失效。节点 1 领导过两个组，其中一个醒着。其他的组有别的领导者，"
		"还有一个尚未启动。"));
	raft_multi_wake(awake);
	unstarted->app.rn = NULL;
	raft_multi_node_died(awake->multi, 1);
	expect_election_in_turns(asleep, SAY("the group that slept", "原先休眠的组"));
	expect_election_in_turns(awake, SAY("the group that was awake", "原先醒着的组"));
	LAB_EXPECT(raft_of(of_node_3)->lead == 3 && !of_node_3->busy,
		SAY("a group that node 3 leads does not change", "节点 3 领导的组保持原样"),
		of_node_3->busy ? SAY("it is busy", "它被标记为有工作")
				: SAY("it has forgotten its leader", "它忘掉了领导者"));
}
