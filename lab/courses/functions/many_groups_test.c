/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 3B: the student's part of raft/extra/multi.c, with a hundred groups on each of three nodes. What
 * it is for can be counted: syncs, messages, ticks.
 */
#include "lab/courses/functions/groups.h"
#include "lab/labkit/labkit.h"

#include <string.h>

enum {
	MANY = 100,  /* groups */
	SECOND = 10, /* ticks */
	SOON = 100,  /* ticks in which all comes to rest that can */
};

/* elect has each group elect a leader. */
static void elect(struct groups *all)
{
	LAB_EXPECT(groups_until(all, groups_led, SOON) <= SOON,
		SAY("each group elects a leader", "每个组都选出 leader"),
		SAY("after %u ticks %u of %u have none",
			"%1$u 个 tick 之后，%3$u 个组中有 %2$u 个没有 leader", SOON,
			groups_leaderless(all), all->len));
}

/* begin makes three nodes with many groups, all of them led by node 1. */
static struct groups *begin(const char *about, const char *think)
{
	struct groups *all = groups_new(GROUPS_NODES, MANY, GROUPS_NODES);

	lab_about(about);
	lab_think(think);
	elect(all);
	return all;
}

/* fall_asleep lets time go by until nobody has anything to do. */
static void fall_asleep(struct groups *all)
{
	LAB_EXPECT(groups_until(all, groups_asleep, SOON) <= SOON,
		SAY("groups in which nothing happens sleep", "没有事情发生的组会休眠"),
		SAY("after %u ticks node 1 still has %u that are awake, node 2 %u, node 3 %u",
			"%u 个 tick 之后，节点 1 还有 %u 个组醒着，节点 2 有 %u 个，节点 3 有 %u 个",
			SOON, (unsigned)all->node[1].multi.awake_len,
			(unsigned)all->node[2].multi.awake_len,
			(unsigned)all->node[3].multi.awake_len));
}

static void expect_answers(struct groups *all, unsigned writes)
{
	groups_settle(all);
	LAB_EXPECT(groups_unanswered(all) == 0,
		SAY("all writes are answered", "所有写入都得到回答"),
		SAY("%u of %u are not", "%2$u 个中有 %1$u 个没有", groups_unanswered(all), writes));
}

/* write_to has a client write to the first groups at the same time, which node 1 leads. */
static void write_to(struct groups *all, unsigned len)
{
	for (unsigned i = 0; i < len; i++)
		groups_put(all, i, 1);
	expect_answers(all, len);
}

/* write_to_leaders does so with all groups, whoever leads them. */
static void write_to_leaders(struct groups *all)
{
	for (unsigned i = 0; i < MANY; i++)
		groups_put(all, i, groups_leader(all, i)->n->id);
	expect_answers(all, MANY);
}

/* --- promises --------------------------------------------------------------------------------- */

LAB_TEST(TestNoPromiseLeavesBeforeTheDiskHasIt3B)
{
	struct groups *all = groups_new(GROUPS_NODES, MANY, 1);

	lab_about(SAY(
		"Groups elect leaders, and clients write. Whenever a message leaves, the power may fail.",
		"各组选出 leader，客户端写入。每当有消息发出，都可能断电。"));
	lab_think(SAY("What does the sender of this message promise, and what if it forgets?",
		"这条消息的发送者承诺了什么？如果它忘了呢？"));
	all->strict = true;
	elect(all);
	write_to_leaders(all);
}

LAB_TEST(TestGroupOfOneAnswersWhenItsDiskHasTheWrite3B)
{
	struct groups *all = groups_new(1, MANY, 1);

	lab_about(SAY("Groups with a single member each: what it has saved is committed.",
		"每组只有一个成员：它保存了的，就是提交了的。"));
	lab_think(SAY("One Ready follows the other at once. What does the next one rely on?",
		"一个 Ready 之后立刻又有一个。后一个依赖什么？"));
	all->strict = true;
	elect(all);
	write_to(all, MANY);
}

/* --- what is shared --------------------------------------------------------------------------- */

LAB_TEST(TestHundredWritesCostTheSyncsOfOne3B)
{
	struct groups *all = begin(SAY("A client writes to one group, then to a hundred at once.",
					   "客户端先写一个组，然后同时写一百个组。"),
		SAY("When is there most to gain from waiting for the disk?",
			"什么时候等磁盘最划算？"));
	unsigned one[GROUPS_NODES + 1];

	groups_count_anew(all);
	write_to(all, 1);
	for (raft_id id = 1; id <= GROUPS_NODES; id++)
		one[id] = all->node[id].syncs;
	groups_count_anew(all);
	write_to(all, MANY);
	for (raft_id id = 1; id <= GROUPS_NODES; id++)
		LAB_EXPECT(all->node[id].syncs == one[id],
			SAY("node %llu syncs its disk as often for a hundred writes as for one: %u",
				"节点 %llu 为一百次写入同步磁盘的次数与一次写入相同：%u", id,
				one[id]),
			SAY("%u times", "%u 次", all->node[id].syncs));
}

LAB_TEST(TestHeartbeatsOfAllGroupsAreOneMessage3B)
{
	struct groups *all = begin(SAY("Node 1 leads a hundred groups. A tick goes by.",
					   "节点 1 领导一百个组。过了一个 tick。"),
		SAY("What do all these heartbeats have in common?", "这些心跳有什么共同之处？"));

	groups_count_anew(all);
	groups_tick(all, 1);
	for (raft_id id = 2; id <= GROUPS_NODES; id++) {
		const struct groups_node *lead = &all->node[1], *other = &all->node[id];

		LAB_EXPECT(lead->parcels[id] == 1 && lead->letters[id] == MANY,
			SAY("node 1 posts %u heartbeats to node %llu in 1 message",
				"节点 1 把 %u 个心跳放在 1 条消息里寄给节点 %llu", MANY, id),
			SAY("%u in %u", "%2$u 条消息里有 %1$u 个", lead->letters[id],
				lead->parcels[id]));
		LAB_EXPECT(other->parcels[1] == 1 && other->letters[1] == MANY,
			SAY("node %llu posts %u answers to node 1 in 1 message",
				"节点 %llu 把 %u 个回应放在 1 条消息里寄给节点 1", id, MANY),
			SAY("%u in %u", "%2$u 条消息里有 %1$u 个", other->letters[1],
				other->parcels[1]));
	}
}

/* --- who sleeps ------------------------------------------------------------------------------- */

static void expect_silence(struct groups *all, unsigned ticks)
{
	unsigned parcels = 0, syncs = 0;

	groups_count_anew(all);
	groups_tick(all, ticks);
	for (raft_id id = 1; id <= GROUPS_NODES; id++) {
		syncs += all->node[id].syncs;
		for (raft_id to = 1; to <= GROUPS_NODES; to++)
			parcels += all->node[id].parcels[to];
	}
	LAB_EXPECT(parcels == 0 && syncs == 0 && groups_asleep(all),
		SAY("in %u ticks no group says or saves anything",
			"%u 个 tick 里，没有任何组发送或保存任何东西", ticks),
		SAY("%u messages and %u syncs; node 1 has %u groups awake",
			"%u 条消息，%u 次同步；节点 1 有 %u 个组醒着", parcels, syncs,
			(unsigned)all->node[1].multi.awake_len));
}

LAB_TEST(TestIdleSecondHasNoMessage3B)
{
	struct groups *all = begin(SAY("Nothing happens for a while, and then for another second.",
					   "有一阵子什么都没发生，然后又过了一秒。"),
		SAY("Who has to know that a group sleeps, and what must be true by then?",
			"一个组休眠要让谁知道？那时什么必须已经成立？"));

	fall_asleep(all);
	expect_silence(all, SECOND);
}

/* group_of is group 0's member on a node. */
static struct groups_member *group_of(struct groups *all, raft_id node)
{
	return &all->node[node].members[0];
}

LAB_TEST(TestLateEchoWakesNobody3B)
{
	struct groups *all = begin(
		SAY("A leader sleeps. Now the answer to its last heartbeat arrives, which was slow.",
			"leader 睡着了。这时，对它最后一次心跳的回应才慢吞吞地到达。"),
		SAY("Does that tell the leader anything it has to act on?",
			"这个回应里有需要 leader 去处理的事吗？"));
	struct groups_member *leader;
	struct raft_letter late;

	fall_asleep(all);
	leader = group_of(all, 1);
	late = (struct raft_letter){.group = leader->group.id,
		.m = {.type = MSG_HEARTBEAT_RESP,
			.from = 2,
			.to = 1,
			.term = sim_raft(leader->sim, 1)->term}};
	raft_multi_receive(&leader->group, &late);
	LAB_EXPECT(!leader->group.awake, SAY("the leader sleeps on", "leader 继续睡"),
		SAY("it is awake", "它醒了"));
	expect_silence(all, SECOND);
}

LAB_TEST(TestGroupThatOwesAnAnswerStaysAwake3B)
{
	struct groups *all = begin(SAY("Somebody waits for an answer of one of a hundred groups.",
					   "有人在等一百个组中某一个的回答。"),
		SAY("Who knows whether somebody waits?", "谁知道有没有人在等？"));

	group_of(all, 1)->owes = true;
	groups_tick(all, SOON);
	LAB_EXPECT(all->node[1].multi.awake_len == 1 && group_of(all, 1)->group.awake,
		SAY("only that group is awake on node 1", "节点 1 上只有那个组醒着"),
		SAY("%u groups are awake; that one %s", "有 %u 个组醒着；那个组%s",
			(unsigned)all->node[1].multi.awake_len,
			group_of(all, 1)->group.awake ? SAY("is", "醒着")
						      : SAY("sleeps", "睡着了")));
	group_of(all, 1)->owes = false;
	fall_asleep(all);
}

static bool entries_to_3(struct groups *all, raft_id from, raft_id to, const struct raft_letter *l)
{
	(void)all;
	(void)from;
	return to == 3 && !l->rest && l->m.type == MSG_APP;
}

LAB_TEST(TestLeaderStaysAwakeForWhoLacksEntries3B)
{
	struct groups *all = begin(
		SAY("Two of three nodes have a client's write. What would bring it to the third is lost.",
			"三个节点中有两个得到了客户端的写入。发往第三个的消息丢了。"),
		SAY("The write is committed. Is there nothing left to do?",
			"写入已经提交。真的没有事要做了吗？"));
	const struct raft *third = sim_raft(group_of(all, 3)->sim, 3);

	fall_asleep(all);
	all->lost = entries_to_3;
	write_to(all, 1);
	for (unsigned i = 0; i < SOON; i++) {
		groups_tick(all, 1);
		LAB_EXPECT(group_of(all, 1)->group.awake,
			SAY("the leader stays awake as long as node 3 lacks entry %llu",
				"只要节点 3 还缺日志项 %llu，leader 就醒着",
				third->raft_log.committed + 1),
			SAY("after %u ticks it sleeps", "%u 个 tick 之后它睡着了", i + 1));
	}
	all->lost = NULL;
	fall_asleep(all);
	LAB_EXPECT(group_of(all, 3)->n->applied == group_of(all, 1)->n->applied,
		SAY("node 3 has applied entry %llu when all sleep",
			"大家都睡下时，节点 3 已应用日志项 %llu", group_of(all, 1)->n->applied),
		SAY("it has applied entry %llu", "它只应用到 %llu", group_of(all, 3)->n->applied));
}

/* --- the word to rest ------------------------------------------------------------------------- */

static bool rest_to_3(struct groups *all, raft_id from, raft_id to, const struct raft_letter *l)
{
	(void)all;
	(void)from;
	return to == 3 && l->rest;
}

static bool leaders_sleep(const struct groups *all)
{
	return !all->node[1].multi.awake;
}

LAB_TEST(TestWhoMissedTheWordToRestWakesTheOthers3B)
{
	struct groups *all = begin(
		SAY("Leaders send their groups to sleep. What they say to node 3 is lost.",
			"leader 让各自的组休眠。发给节点 3 的话丢了。"),
		SAY("Node 3 waits for heartbeats that nobody sends. What does it do, and who hears it?",
			"节点 3 等着没有人再发的心跳。它会做什么？谁会听到？"));
	raft_term term = sim_raft(group_of(all, 1)->sim, 1)->term;

	all->lost = rest_to_3;
	LAB_EXPECT(groups_until(all, leaders_sleep, SOON) <= SOON,
		SAY("leaders sleep", "leader 会休眠"),
		SAY("after %u ticks %u are awake", "%u 个 tick 之后，有 %u 个醒着", SOON,
			(unsigned)all->node[1].multi.awake_len));
	LAB_EXPECT(all->node[3].multi.awake_len == MANY,
		SAY("only node 3 is awake", "只有节点 3 醒着"),
		SAY("it has %u groups awake", "它有 %u 个组醒着",
			(unsigned)all->node[3].multi.awake_len));
	all->lost = NULL;
	fall_asleep(all);
	LAB_EXPECT(sim_raft(group_of(all, 1)->sim, 1)->term == term,
		SAY("the leader of term %llu leads on", "任期 %llu 的 leader 继续领导", term),
		SAY("they are in term %llu", "现在是任期 %llu",
			sim_raft(group_of(all, 1)->sim, 1)->term));
}

/* rest_is_believed lets node 2 hear a word to rest. Returns: whether it sleeps. */
static bool rest_is_believed(struct groups *all, raft_id from, raft_term term, raft_index index)
{
	struct groups_member *mb = group_of(all, 2);
	struct raft_letter letter = {.group = mb->group.id,
		.rest = true,
		.m = {.type = MSG_HEARTBEAT, .from = from, .term = term, .index = index}};

	raft_multi_receive(&mb->group, &letter);
	return !mb->group.awake;
}

LAB_TEST(TestRestIsBelievedOnlyIfNothingIsMissing3B)
{
	struct groups *all = begin(
		SAY("Node 2 is told to rest: by a leader of before, about a log that it has "
		    "not, and at last as it should be.",
			"有人让节点 2 休眠：先是以前的 leader，然后说的是它没有的日志，最后才是对的。"),
		SAY("A letter may be late. What has to be as it says?",
			"信可能迟到。信里说的什么必须仍然成立？"));
	const struct raft *r = sim_raft(group_of(all, 2)->sim, 2);
	raft_term term = r->term;
	raft_index last = r->raft_log.applied;

	LAB_EXPECT(!rest_is_believed(all, 1, term, last + 1),
		SAY("node 2, which has applied %llu, stays awake for entry %llu",
			"节点 2 已应用到 %llu，它为日志项 %llu 醒着", last, last + 1),
		SAY("it sleeps", "它睡着了"));
	LAB_EXPECT(!rest_is_believed(all, 1, term, last - 1),
		SAY("node 2, which has applied %llu, stays awake: the letter is of a time before that entry",
			"节点 2 已应用到 %llu，它醒着：信是这一项之前写的", last),
		SAY("it sleeps", "它睡着了"));
	LAB_EXPECT(!rest_is_believed(all, 1, term - 1, last),
		SAY("in term %llu nobody obeys a leader of term %llu",
			"在任期 %llu，没有人听从任期 %llu 的 leader", term, term - 1),
		SAY("node 2 sleeps", "节点 2 睡着了"));
	LAB_EXPECT(!rest_is_believed(all, 3, term, last),
		SAY("node 2 obeys its leader, node 1, and not node 3",
			"节点 2 听从它的 leader 节点 1，而不是节点 3"),
		SAY("it sleeps", "它睡着了"));
	for (int twice = 0; twice < 2; twice++)
		LAB_EXPECT(rest_is_believed(all, 1, term, last) &&
				   all->node[2].multi.awake_len == MANY - 1,
			SAY("node 2, which has all entries up to %llu, sleeps, and %u groups are awake",
				"节点 2 有直到 %llu 的全部日志项，它睡着了，还有 %u 个组醒着", last,
				MANY - 1),
			SAY("%s, and %u are awake", "%s，还有 %u 个醒着",
				group_of(all, 2)->group.awake ? SAY("it is awake", "它醒着")
							      : SAY("it sleeps", "它睡着了"),
				(unsigned)all->node[2].multi.awake_len));
}

/* --- nodes that come and go ------------------------------------------------------------------- */

/* Raft's own timeouts are 10 to 20 ticks. */
enum { NOTICED = GROUPS_SILENT + 5 };

LAB_TEST(TestSleepersNoticeThatTheirLeaderIsDead3B)
{
	struct groups *all = begin(SAY("All groups sleep. The node that leads them dies.",
					   "所有组都在休眠。领导它们的节点死了。"),
		SAY("Who sleeps misses no heartbeat. How does it hear that its leader is gone?",
			"睡着的成员不会发现心跳没有了。它怎样得知 leader 不在了？"));
	unsigned ticks;

	fall_asleep(all);
	groups_crash(all, 1);
	ticks = groups_until(all, groups_led, NOTICED);
	LAB_EXPECT(ticks <= NOTICED,
		SAY("after %u ticks all groups have leaders again: %u until the node is taken for dead, and a few "
		    "for the election",
			"%u 个 tick 之后，所有组又有了 leader：%u 个 tick 后认定节点已死，选举再用几个",
			NOTICED, GROUPS_SILENT),
		SAY("%u have none", "%u 个还没有", groups_leaderless(all)));
	write_to_leaders(all);
}

LAB_TEST(TestOnlyGroupsOfTheDeadNodeWake3B)
{
	struct groups *all = groups_new(GROUPS_NODES, MANY, 1);
	unsigned led = 0;

	lab_about(SAY("The nodes share the lead of a hundred groups, which all sleep. Node 1 dies.",
		"三个节点分担一百个组的领导，所有组都在休眠。节点 1 死了。"));
	lab_think(SAY("Whom does that concern?", "这与谁有关？"));
	elect(all);
	fall_asleep(all);
	for (unsigned i = 0; i < MANY; i++)
		led += groups_leader(all, i)->n->id == 1;
	groups_crash(all, 1);
	raft_multi_node_died(&all->node[2].multi, 1);
	LAB_EXPECT(all->node[2].multi.awake_len == led,
		SAY("%u groups wake on node 2: those that node 1 has led",
			"节点 2 上醒来 %u 个组：节点 1 领导过的那些", led),
		SAY("%u are awake", "有 %u 个醒着", (unsigned)all->node[2].multi.awake_len));
}

static bool led_by_1(const struct groups *all)
{
	for (unsigned i = 0; i < all->len; i++)
		if (groups_leader(all, i) != &all->node[1].members[i])
			return false;
	return true;
}

LAB_TEST(TestWhoReturnsGetsWhatItMissed3B)
{
	struct groups *all = begin(
		SAY("Node 1 was away while clients wrote, and all groups sleep when it returns.",
			"节点 1 不在的时候有客户端写入；它回来时，所有组都在休眠。"),
		SAY("Who has what node 1 lacks, and who should lead in the end?",
			"节点 1 缺的东西在谁那里？最后应该由谁领导？"));

	fall_asleep(all);
	groups_crash(all, 1);
	elect(all);
	write_to_leaders(all);
	fall_asleep(all);
	groups_restart(all, 1);
	fall_asleep(all);
	for (unsigned i = 0; i < MANY; i++) {
		raft_index want = all->node[2].members[i].n->applied,
			   got = all->node[1].members[i].n->applied;
		LAB_EXPECT(got == want,
			SAY("node 1 has applied entry %llu of group %u when all sleep",
				"大家都睡下时，节点 1 已应用组 %2$u 的日志项 %1$llu", want,
				(i + 1) * GROUPS_NODES),
			SAY("entry %llu", "只到 %llu", got));
	}
	LAB_EXPECT(led_by_1(all), SAY("node 1 leads again", "节点 1 重新领导"),
		SAY("group %u is led by node %llu", "组 %u 由节点 %llu 领导", GROUPS_NODES,
			groups_leader(all, 0)->n->id));
}

/* --- the application -------------------------------------------------------------------------- */

/* listen_to has node 1 begin to note what it calls. Returns: the notes. */
static const char *listen_to(struct groups *all)
{
	all->listen = true;
	all->node[1].calls = (struct lab_text){.len = 0};
	return all->node[1].calls.s;
}

LAB_TEST(TestEntriesLeaveWhileTheLeaderWritesThem3B)
{
	struct groups *all = begin(SAY("A client writes to a group. Its leader's disk is slow.",
					   "客户端写入一个组。leader 的磁盘很慢。"),
		SAY("Two of three disks have to have the write. Must they wait for each other?",
			"三个磁盘中要有两个写好。它们必须互相等待吗？"));
	const char *calls = listen_to(all), *post, *sync;

	write_to(all, 1);
	post = strstr(calls, "post");
	sync = strstr(calls, "sync");
	LAB_EXPECT(post && post < sync,
		SAY("the entry is posted, then the leader syncs its disk: ..., post, post, sync",
			"先把日志项寄出，leader 再同步自己的磁盘：..., post, post, sync"),
		lab_say("%.*s", (int)(sync ? sync + 4 - calls : 100), calls));
}

LAB_TEST(TestApplicationIsCalledAroundEachReady3B)
{
	struct groups *all = begin(
		SAY("A client reads and writes in a group. Later the group is looked after "
		    "though there is nothing to do.",
			"客户端在一个组里读写。后来，虽然没有事要做，这个组也被照看了一次。"),
		SAY("What does an application want to do before a Ready is taken, and what after it?",
			"在取 Ready 之前和之后，应用程序各想做什么？"));
	const char *calls = listen_to(all);

	groups_get(all, 0, 1);
	write_to(all, 1);
	LAB_EXPECT(strncmp(calls, "before, save, ", 14) == 0 && strstr(calls, ", after, "),
		"before, save, ..., after, ...", lab_say("%.60s", calls));
	listen_to(all);
	raft_multi_touch(&group_of(all, 1)->group);
	groups_settle(all);
	LAB_EXPECT(strncmp(calls, "before, after, ", 15) == 0, "before, after, sync",
		lab_say("%.60s", calls));
}

/* A group whose data has still to come has no node yet. */
LAB_TEST(TestGroupWithoutANodeTakesNoPart3B)
{
	struct groups *all = begin(SAY("Node 3 knows of a group, but has no member of it yet.",
					   "节点 3 知道有一个组，但还没有它的成员。"),
		SAY("Which functions may meet such a group?", "哪些函数会遇到这样的组？"));
	struct groups_member *mb = group_of(all, 3);

	mb->group.app.rn = NULL;
	groups_tick(all, SECOND);
	raft_multi_touch(&mb->group);
	groups_settle(all);
	write_to(all, 1);
	groups_crash(all, 2);
	groups_tick(all, GROUPS_SILENT);
	LAB_EXPECT(!mb->group.busy, SAY("nobody waits for it", "没有人等它"),
		SAY("it is busy for ever", "它永远忙着"));
}

/* --- all at once ------------------------------------------------------------------------------ */

static bool some_letters(struct groups *all, raft_id from, raft_id to, const struct raft_letter *l)
{
	(void)from;
	(void)to;
	(void)l;
	return dice_chance(&all->dice, 50);
}

/* trouble: clients ask, nodes crash, letters are lost. */
static void trouble(struct groups *all, unsigned ticks)
{
	for (unsigned t = 0; t < ticks; t++) {
		raft_id node = 1 + dice_below(&all->dice, GROUPS_NODES);
		unsigned i = dice_below(&all->dice, all->len);

		if (dice_chance(&all->dice, 20) && all->net.host[node].up)
			groups_crash(all, node);
		else if (!all->net.host[node].up && dice_chance(&all->dice, 200))
			groups_restart(all, node);
		if (all->net.host[node].up && t % 2)
			groups_put(all, i, node);
		else if (all->net.host[node].up)
			groups_get(all, i, node);
		groups_tick(all, 1);
	}
}

/* recover: the trouble is over. */
static void recover(struct groups *all)
{
	all->cuts = 0;
	all->lost = NULL;
	for (raft_id id = 1; id <= GROUPS_NODES; id++)
		if (!all->net.host[id].up)
			groups_restart(all, id);
	elect(all);
	for (unsigned i = 0; i < all->len; i++)
		sim_finish(all->node[1].members[i].sim);
	groups_judge(all);
}

/* count_answers counts those that clients got to questions of a kind. */
static unsigned count_answers(const struct groups *all, enum sim_op_kind kind)
{
	unsigned n = 0;

	for (unsigned i = 0; i < all->len; i++) {
		const struct sim *sim = all->node[1].members[i].sim;

		for (size_t op = 0; op < sim->ops_len; op++)
			n += sim->ops[op].kind == kind && sim->ops[op].ret != UINT64_MAX;
	}
	return n;
}

LAB_TEST(TestPowerFailsAnywhere3B)
{
	unsigned writes = 0, reads = 0;

	lab_about(SAY(
		"Clients write and read, letters are lost, and the power of a node may fail at any "
		"moment.",
		"客户端读写，信会丢失，任何节点在任何时刻都可能断电。"));
	lab_think(SAY("What has to be done before what?", "什么必须先于什么完成？"));
	for (unsigned seed = 1; seed <= 8; seed++) {
		struct groups *all = groups_new(GROUPS_NODES, 10, 1);

		all->dice.state = seed;
		all->cuts = 1;
		all->lost = some_letters;
		trouble(all, 200);
		recover(all);
		writes += count_answers(all, SIM_OP_PUT);
		reads += count_answers(all, SIM_OP_GET);
	}
	LAB_EXPECT(writes > 0 && reads > 0, SAY("clients get answers", "客户端得到回答"),
		SAY("%u writes and %u reads were answered", "回答了 %u 次写入和 %u 次读取", writes,
			reads));
}
