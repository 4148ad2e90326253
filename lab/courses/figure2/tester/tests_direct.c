/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tests of single functions of one server. tests_cases.h has their cases, and tests_model.h
 * checks each event.
 */
#include "tests_cases.h"

/* begin_as_follower begins a case that is written out. */
static void begin_as_follower(void)
{
	model_begin(MODEL_SERVERS);
	case_enter(ONE, &(struct state){0});
}

/* expect_timers repeats an event after each tick. The event must delay neither an election nor a
 * leader's calls to server 3. */
static void expect_timers(void (*event)(void))
{
	for (enum role role = FOLLOWER; role <= LEADER; role++) {
		const struct model *m;
		const struct call *last;
		int term;

		begin_as_follower();
		if (role >= CANDIDATE)
			one_campaign(ONE);
		if (role == LEADER)
			one_win();
		one_replicate(3);
		m = model_of(ONE);
		term = m->term;
		last = m->now.peer[3].awaited;
		for (int i = 0; one_term() == term; i++) {
			if (role == LEADER && m->now.peer[3].awaited != last)
				break;
			if (i == ELECTION_TICKS_MAX)
				trace_fail(role == LEADER ? LEADERS_1 : FOLLOWERS_2,
					"it has had such events for five seconds, and its timer has not expired",
					"这样的事件已持续五秒，它的定时器仍未到期");
			model_tick(ONE, 1);
			event();
		}
	}
}

/* ==== 3A =================================================================================== */

static void one_vote(void)
{
	cases_begin(WITH_TERMS);
	enumerate_calls(REQUEST_VOTE);
}

static void count_votes(void)
{
	cases_begin(WITH_TERMS);
	enumerate_elections();
	enumerate_late_answers(REQUEST_VOTE);
}

static void terms(void)
{
	cases_begin(WITH_TERMS);
	enumerate_calls(APPEND_ENTRIES);
	enumerate_calls(REQUEST_VOTE);
	enumerate_late_answers(REQUEST_VOTE);
	enumerate_late_answers(APPEND_ENTRIES);
	enumerate_interruptions();
	take_walks();
}

static void get_refused_calls(void)
{
	struct question heartbeat = one_heartbeat(LAST_TERM - 1, 0, 0);
	struct question request = one_rival(LAST_TERM - 1, 2);

	one_ask(ONE, &heartbeat);
	one_ask(ONE, &request);
	if (!one_is(FOLLOWER))
		one_show_vote(2);
}

static void timer(void)
{
	cases_begin(WITH_TERMS);
	begin_as_follower();
	one_campaign(ONE);
	for (int ticks = 0; ticks < ELECTION_TICKS_MAX; ticks += HEARTBEAT_TICKS) {
		struct question q = one_rival(one_term() + 1, 2);

		one_ask(ONE, &q);
		model_tick(ONE, HEARTBEAT_TICKS);
	}
	expect_timers(get_refused_calls);
}

/* ==== 3B =================================================================================== */

static void up_to_date(void)
{
	cases_begin(WITH_LOGS);
	enumerate_calls(REQUEST_VOTE);
}

static void append_entries(void)
{
	cases_begin(WITH_LOGS);
	enumerate_calls(APPEND_ENTRIES);
}

static void get_refused_command(void)
{
	if (!one_is(LEADER))
		model_submit(ONE);
}

static void start_command(void)
{
	cases_begin(WITH_LOGS);
	expect_timers(get_refused_command);
	enumerate_interruptions();
}

static void commit(void)
{
	cases_begin(WITH_LOGS);
	enumerate_acknowledgements();
	enumerate_followers();
}

static void old_answers(void)
{
	cases_begin(WITH_LOGS);
	enumerate_late_answers(APPEND_ENTRIES);
	enumerate_late_answers(REQUEST_VOTE);
	take_walks();
}

/* ==== 3C =================================================================================== */

static void save(void)
{
	cases_begin(WITH_DISKS);
	enumerate_calls(REQUEST_VOTE);
	enumerate_calls(APPEND_ENTRIES);
	enumerate_late_answers(REQUEST_VOTE);
	enumerate_late_answers(APPEND_ENTRIES);
}

static void make(void)
{
	cases_begin(WITH_DISKS);
	enumerate_restarts();
	enumerate_interruptions();
	take_walks();
}

/* ==== 3D =================================================================================== */

static void snapshot(void)
{
	cases_begin(WITH_SNAPSHOTS);
	enumerate_restarts();
	enumerate_followers();
	enumerate_interruptions();
	enumerate_late_answers(INSTALL_SNAPSHOT);
	enumerate_late_answers(APPEND_ENTRIES);
	enumerate_late_answers(REQUEST_VOTE);
	enumerate_calls(REQUEST_VOTE);
	enumerate_calls(APPEND_ENTRIES);
}

static void install_snapshot(void)
{
	cases_begin(WITH_SNAPSHOTS);
	enumerate_calls(INSTALL_SNAPSHOT);
	take_walks();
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
