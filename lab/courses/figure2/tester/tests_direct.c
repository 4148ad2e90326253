/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Direct questions to single functions of server 1. tests_small.h enumerates the small cases. The
 * longer sequences of events are written out here.
 */
#include "tests_one.h"
#include "tests_small.h"

/* ==== 3A =================================================================================== */

static void one_vote(void)
{
	enumerate_calls(REQUEST_VOTE, WITH_TERMS);
}

static void count_votes(void)
{
	struct requests old, now;

	one_follow(2, "", 0);
	now = one_campaign();
	expect_int(
		CANDIDATES_1, "args->candidate_id", 1, now.to[2]->args.request_vote.candidate_id);
	one_answer_vote(now.to[2], 3, true);
	expect_state(CANDIDATES_2, 3, false);
	one_answer_vote(now.to[3], 3, false);
	expect_state(CANDIDATES_2, 3, false);
	one_answer_vote(now.to[4], 3, true);
	expect_state(CANDIDATES_2, 3, true);
	one_given("is the leader of term 3", "是任期 3 的领导者");
	for (int peer = 2; peer <= cluster->count; peer++) {
		const struct call *call = one_next_call(NULL, peer, APPEND_ENTRIES);

		one_asked("call_append_entries()");
		expect_int(LEADERS_1, "args->term", 3, call->args.append_entries.term);
		expect_int(LEADERS_1, "args->leader_id", 1, call->args.append_entries.leader_id);
	}

	one_follow(2, "", 0);
	old = one_campaign();
	one_answer_vote(old.to[2], 3, true);
	now = one_campaign();
	one_given("is a candidate in term 4, in a cluster of 4, and had 2 votes in term 3",
		"是任期 4 的候选人，集群有 4 个服务器，它在任期 3 得过 2 票");
	one_answer_vote(now.to[4], 4, true);
	expect_state(CANDIDATES_2, 4, false);
	one_answer_vote(old.to[3], 3, true);
	expect_state(CANDIDATES_2, 4, false);

	one_follow(2, "", 0);
	now = one_campaign();
	one_answer_vote(now.to[2], 3, true);
	one_heartbeat(4);
	one_given("had 2 of 4 votes in term 3, and now follows the leader of term 4",
		"在任期 3 得到 4 票中的 2 票，现在跟随任期 4 的领导者");
	one_answer_vote(now.to[3], 3, true);
	expect_state(CANDIDATES_2, 4, false);

	enumerate_elections();
}

/* A higher term counts in every call and every answer, also in the answer to an old call. */
static void terms(void)
{
	struct requests old;
	struct call *call;

	one_follow(2, "", 0);
	one_answer_vote(one_lead().to[4], 5, false);
	expect_state(ALL_2, 5, false);

	one_follow(2, "", 0);
	one_lead();
	call = one_next_call(NULL, 2, APPEND_ENTRIES);
	one_append_at(call->to, (struct append){5, 0, 0, "", 0});
	network_give(call);
	one_answer(call);
	expect_state(ALL_2, 5, false);

	one_follow(2, "", 0);
	old = one_campaign();
	one_campaign();
	one_answer_vote(old.to[2], 6, false);
	expect_state(ALL_2, 6, false);

	enumerate_calls(APPEND_ENTRIES, WITH_TERMS);
	enumerate_calls(REQUEST_VOTE, WITH_TERMS);
}

static void timer(void)
{
	one_follow(2, "", 0);
	one_campaign();
	one_given("grants a vote every 100 ms", "每 100 毫秒投出一票");
	for (int term = 4; term < 4 + ELECTION_TICKS_MAX / 10; term++) {
		one_request_vote(term, 2, 0, 0);
		for (int i = 0; i < 10; i++)
			one_tick();
		expect_state(FOLLOWERS_2, term, false);
	}

	one_follow(3, "", 0);
	for (int i = 0; i < ELECTION_TICKS_MAX && one_term_now() == 3; i++) {
		one_heartbeat(2);
		one_request_vote(2, 2, 0, 0);
		one_tick();
	}
	if (one_term_now() == 3)
		violates(FOLLOWERS_2,
			"server 1 is in term 3, and receives only calls of term 2. It should start "
			"an election, but has not done so in five seconds",
			"服务器 1 处于任期 3，只收到任期 2 的调用。它应当发起选举，但五秒内没有发起");
}

/* ==== 3B =================================================================================== */

static void up_to_date(void)
{
	enumerate_calls(REQUEST_VOTE, WITH_LOGS);
}

static void append_entries(void)
{
	enumerate_calls(APPEND_ENTRIES, WITH_LOGS);
}

static void expect_no_start(void)
{
	int index, term;

	one_asked("raft_start()");
	expect_that(LEADERS_2, "its result", false, start(1, any_command(), &index, &term));
}

static void start_command(void)
{
	one_follow(2, "22", 0);
	expect_no_start();
	expect_log(LEADERS_2, "22");
	one_campaign();
	expect_no_start();
	one_lead();
	one_submit(3);
	one_submit(4);
	one_heartbeat(5);
	one_given("was the leader of term 4, and now follows the leader of term 5",
		"曾是任期 4 的领导者，现在跟随任期 5 的领导者");
	expect_no_start();
	expect_log(LEADERS_2, "2244");
}

static void commit(void)
{
	struct call *late;

	one_follow(2, "22", 0);
	one_lead();
	one_given("leads 4 servers in term 3, and has only entries of term 2",
		"在任期 3 领导 4 个服务器，只有任期 2 的条目");
	one_answer(one_bring(2, 2));
	one_answer(one_bring(3, 2));
	expect_applied(LEADERS_4, 0);

	one_submit(3);
	one_given("leads 4 servers in term 3. Only server 2 has acknowledged its new entry 3",
		"在任期 3 领导 4 个服务器。只有服务器 2 确认了新条目 3");
	one_answer(one_bring(2, 3));
	one_answer(one_bring(2, 3));
	expect_applied(LEADERS_3_4, 0);

	late = one_bring(3, 3);
	one_submit(4);
	one_answer(one_bring(2, 4));
	one_given(
		"leads 4 servers in term 3, with 4 entries. Server 2 has acknowledged all of them",
		"在任期 3 领导 4 个服务器，有 4 个条目。服务器 2 已全部确认");
	one_answer(late);
	expect_applied(LEADERS_3_4, 3);
	late = one_next_call(cluster->held, 2, APPEND_ENTRIES);
	one_asked("call_append_entries()");
	expect_int(
		LEADER_COMMIT, "args->leader_commit", 3, late->args.append_entries.leader_commit);

	enumerate_acknowledgements();
	enumerate_followers(WITH_LOGS);
}

/* Server 1 leads twice. In between, another leader replaces its entries. */
static void old_answers(void)
{
	struct call *late;

	for (int is_late = 0; is_late < 2; is_late++) {
		one_follow(2, "", 0);
		one_lead();
		one_submit(1);
		one_submit(2);
		late = one_bring(2, 2);
		if (!is_late)
			one_answer(late);
		one_append((struct append){4, 0, 0, "4", 0});
		cluster->held = NULL;
		one_lead();
		one_submit(2);
		one_given(
			"leads 4 servers in term 5. Server 3 has its entry 2, and server 2 had another "
			"entry 2 in term 3",
			"在任期 5 领导 4 个服务器。服务器 3 有它的条目 2，服务器 2 在任期 3 有过另一个条目 2");
		one_answer(one_bring(3, 2));
		if (is_late)
			one_answer(late);
		expect_applied(LEADERS_3_4, 0);
	}

	one_follow(2, "", 0);
	one_lead();
	late = one_bring(2, 0);
	one_append_at(late->to, (struct append){7, 0, 0, "", 0});
	network_give(late);
	one_heartbeat(4);
	one_lead();
	one_answer(late);
	expect_state(ALL_2, 7, false);
}

/* ==== 3C =================================================================================== */

static void expect_saved_vote(int term, int vote)
{
	expect_int(STATE, "persister_read()->current_term", term, ONE->disk.state.current_term);
	expect_int(STATE, "persister_read()->voted_for", vote, ONE->disk.state.voted_for);
}

static void save(void)
{
	one_follow(2, "22", 0);
	expect_saved(STATE, 0, 0, "22");
	one_append((struct append){3, 5, 3, "", 0});
	expect_int(STATE, "persister_read()->current_term", 3, ONE->disk.state.current_term);
	one_given("is a follower in term 3, with entries of the terms [2 2]",
		"是任期 3 的跟随者，各条目的任期为 [2 2]");
	one_append((struct append){3, 1, 2, "3", 0});
	expect_saved(STATE, 0, 0, "23");

	one_campaign();
	expect_saved_vote(4, 1);
	one_request_vote(5, 2, 0, 0);
	expect_saved_vote(5, 0);
	one_given("has not voted in term 5", "尚未在任期 5 投票");
	one_request_vote(5, 3, 2, 3);
	expect_saved_vote(5, 3);

	one_lead();
	one_submit(3);
	one_bring(2, 3);
	expect_saved(STATE, 0, 0, "236");

	enumerate_calls(REQUEST_VOTE, WITH_DISKS);
	enumerate_calls(APPEND_ENTRIES, WITH_DISKS);
}

static void make(void)
{
	one_follow(3, "223", 2);
	one_campaign();
	one_request_vote(5, 2, 3, 3);
	for (int i = 0; i < 2; i++) {
		one_restart();
		one_given(
			"has restarted. It had voted for server 2 in term 5, with entries of the terms "
			"[2 2 3]",
			"已重启。重启前它在任期 5 投票给服务器 2，各条目的任期为 [2 2 3]");
		expect_state(STATE, 5, false);
		expect_vote(STATE, false, one_request_vote(5, 3, 3, 3));
	}
	expect_log(STATE, "223");
	one_append((struct append){5, 3, 3, "", 2});
	expect_applied(ALL_1, 2);

	one_lead();
	one_restart();
	one_given(
		"has restarted. It was the leader of term 6", "已重启。重启前它是任期 6 的领导者");
	expect_state(STATE, 6, false);
	expect_vote(STATE, false, one_request_vote(6, 2, 3, 3));
}

/* ==== 3D =================================================================================== */

/* compact begins a situation in which a snapshot replaces the first three entries. */
static void compact(const char *log)
{
	one_follow(4, log, 3);
	one_take_snapshot(3);
	expect_saved(STATE, 3, log[2] - '0', log + 3);
	one_given("has entries of the terms %s, and a snapshot in place of the first 3",
		"各条目的任期为 %s，其中前 3 个已被快照取代", one_spelled(log));
}

static void snapshot(void)
{
	struct call *call;

	compact("22344");
	expect_log(APPEND_ENTRIES_2, "22344");
	expect_that(APPEND_ENTRIES_2, "reply->success", true,
		one_append((struct append){5, 3, 3, "5", 4}).success);
	expect_saved(APPEND_ENTRIES_3, 3, 3, "5");
	expect_applied(ALL_1, 4);

	/* Server 4 has an empty log, so it refuses entries until it gets the snapshot. */
	compact("2234");
	one_lead();
	one_given(
		"leads in term 5, with a snapshot up to entry 3 of term 3. Server 4 has no entries",
		"是任期 5 的领导者，快照止于任期 3 的条目 3。服务器 4 没有任何条目");
	call = NULL;
	for (int i = 0; i < ELECTION_TICKS_MAX && !call; i++) {
		struct call *sent = cluster->held;

		cluster->held = NULL;
		for (; sent && !call; sent = sent->older)
			if (sent->to->id == 4 && sent->kind == INSTALL_SNAPSHOT) {
				call = sent;
			} else if (sent->to->id != 1 && sent->kind == APPEND_ENTRIES) {
				network_give(sent);
				one_answer(sent);
			}
		one_tick();
	}
	if (!call)
		one_complain(LEADERS_3, "it never sends the snapshot", "它始终没有发送快照");
	one_asked("call_install_snapshot()");
	expect_int(LEADERS_3, "args->term", 5, call->args.install_snapshot.term);
	expect_int(LEADERS_3, "args->leader_id", 1, call->args.install_snapshot.leader_id);
	expect_int(LEADERS_3, "args->last_included_index", 3,
		call->args.install_snapshot.last_included_index);
	expect_int(LEADERS_3, "args->last_included_term", 3,
		call->args.install_snapshot.last_included_term);
	call->reply.any.term = 7;
	one_answer(call);
	expect_state(ALL_2, 7, false);

	enumerate_calls(REQUEST_VOTE, WITH_SNAPSHOTS);
	enumerate_calls(APPEND_ENTRIES, WITH_SNAPSHOTS);
	enumerate_followers(WITH_SNAPSHOTS);
}

static void install_snapshot(void)
{
	enumerate_calls(INSTALL_SNAPSHOT, WITH_SNAPSHOTS);

	one_follow(4, "2233", 1);
	one_install(5, 6, 4);
	expect_applied(INSTALL_SNAPSHOT_7, 6);
	one_append((struct append){5, 6, 4, "5", 7});
	expect_applied(ALL_1, 7);
}

#define DIRECT(name, en, zh, function)                                                             \
	{name, {"one server: " en, "单个服务器：" zh}, SERVERS(4, .by_hand = true), function}

const struct test direct_3a[] = {
	DIRECT("TestOneVote3A", "one vote per term", "每个任期一票", one_vote),
	DIRECT("TestCountVotes3A", "counting votes", "计票", count_votes),
	DIRECT("TestTerms3A", "higher and lower terms", "更高和更低的任期", terms),
	DIRECT("TestTimer3A", "the election timer", "选举定时器", timer),
	{0},
};

const struct test direct_3b[] = {
	DIRECT("TestUpToDate3B", "comparing logs for a vote", "投票时比较日志", up_to_date),
	DIRECT("TestAppendEntries3B", "receiving entries", "接收条目", append_entries),
	DIRECT("TestStart3B", "receiving a command", "接收命令", start_command),
	DIRECT("TestCommit3B", "committing as the leader", "领导者提交条目", commit),
	DIRECT("TestOldAnswers3B", "answers from an earlier term", "更早任期的应答", old_answers),
	{0},
};

const struct test direct_3c[] = {
	DIRECT("TestSave3C", "saving the state", "保存状态", save),
	DIRECT("TestMake3C", "restarting", "重启", make),
	{0},
};

const struct test direct_3d[] = {
	DIRECT("TestCompact3D", "a log that begins with a snapshot", "以快照开头的日志", snapshot),
	DIRECT("TestReceiveSnapshot3D", "receiving a snapshot", "接收快照", install_snapshot),
	{0},
};
