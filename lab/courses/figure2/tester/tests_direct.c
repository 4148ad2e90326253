/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tests of single functions of one server. tests_cases.h has their cases, and tests_model.h
 * checks each event.
 */
#include "tests_cases.h"

static void try_overlaps(unsigned groups)
{
	if (threads)
		threads->try_overlaps(groups);
}

/* ==== 3A =================================================================================== */

static void one_vote(void)
{
	cases_begin(WITH_TERMS);
	enumerate_calls(REQUEST_VOTE);
	try_overlaps(OVERLAP_CANDIDATES);
}

static void count_votes(void)
{
	cases_begin(WITH_TERMS);
	enumerate_elections();
	enumerate_late_answers(REQUEST_VOTE);
	try_overlaps(OVERLAP_ALL & ~OVERLAP_CANDIDATES);
}

static void terms(void)
{
	cases_begin(WITH_TERMS);
	enumerate_calls(APPEND_ENTRIES);
	enumerate_calls(REQUEST_VOTE);
	enumerate_late_answers(REQUEST_VOTE);
	enumerate_late_answers(APPEND_ENTRIES);
	enumerate_interruptions();
	take_histories();
	take_walks();
}

static void timer(void)
{
	cases_begin(WITH_TERMS);
	check_timer_after_votes();
	check_timers();
	check_long_waits();
	check_timer_after_heartbeats();
}

/* ==== 3B =================================================================================== */

static void up_to_date(void)
{
	cases_begin(WITH_LOGS);
	enumerate_calls(REQUEST_VOTE);
	check_long_voters();
	try_overlaps(OVERLAP_CANDIDATES);
}

static void append_entries(void)
{
	cases_begin(WITH_LOGS);
	enumerate_calls(APPEND_ENTRIES);
	follow_leaders();
	check_long_repairs(APPEND_ENTRIES);
	try_overlaps(OVERLAP_LEADERS);
}

static void start_command(void)
{
	cases_begin(WITH_LOGS);
	enumerate_interruptions();
	check_timers();
	check_long_waits();
	try_overlaps(OVERLAP_OWN_EVENTS);
}

static void commit(void)
{
	cases_begin(WITH_LOGS);
	enumerate_acknowledgements();
	enumerate_followers();
	enumerate_losses();
}

static void old_answers(void)
{
	cases_begin(WITH_LOGS);
	check_old_acknowledgement();
	enumerate_late_answers(APPEND_ENTRIES);
	enumerate_late_answers(REQUEST_VOTE);
	take_histories();
	take_walks();
	try_overlaps(OVERLAP_ANSWERS);
}

/* ==== 3C =================================================================================== */

static void save(void)
{
	cases_begin(WITH_DISKS);
	enumerate_calls(REQUEST_VOTE);
	enumerate_calls(APPEND_ENTRIES);
	enumerate_late_answers(REQUEST_VOTE);
	enumerate_late_answers(APPEND_ENTRIES);
	try_overlaps(OVERLAP_ALL);
}

static void make(void)
{
	cases_begin(WITH_DISKS);
	check_timer_after_start();
	enumerate_restarts();
	enumerate_interruptions();
	take_histories();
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
	follow_leaders();
	check_long_repairs(APPEND_ENTRIES);
	enumerate_losses();
}

static void install_snapshot(void)
{
	cases_begin(WITH_SNAPSHOTS);
	enumerate_calls(INSTALL_SNAPSHOT);
	check_timers();
	check_long_waits();
	check_long_repairs(INSTALL_SNAPSHOT);
	take_histories();
	take_walks();
	try_overlaps(OVERLAP_ALL);
}

#define DIRECT_ABOUT(about, name, en, zh, function)                                                \
	{name, {"one server: " en, "单个服务器：" zh},                                             \
		SERVERS(4, .by_hand = true, .subjects = (about)), function}
#define DIRECT(...) DIRECT_ABOUT(0, __VA_ARGS__)

const struct test direct_3a[] = {
	DIRECT_ABOUT(ABOUT_VOTES, "TestOneVote3A", "one vote per term", "每个任期一票", one_vote),
	DIRECT("TestCountVotes3A", "counting votes", "计票", count_votes),
	DIRECT("TestTerms3A", "higher and lower terms", "更高和更低的任期", terms),
	DIRECT("TestTimer3A", "the election timer", "选举定时器", timer),
	{0},
};

const struct test direct_3b[] = {
	DIRECT_ABOUT(ABOUT_VOTES, "TestUpToDate3B", "comparing logs for a vote", "投票时比较日志",
		up_to_date),
	DIRECT("TestAppendEntries3B", "receiving entries", "接收条目", append_entries),
	DIRECT("TestStart3B", "receiving a command", "接收命令", start_command),
	DIRECT("TestCommit3B", "committing as the leader", "领导者提交条目", commit),
	DIRECT("TestOldAnswers3B", "answers from an earlier term", "更早任期的应答", old_answers),
	{0},
};

const struct test direct_3c[] = {
	DIRECT_ABOUT(ABOUT_VOTES, "TestSave3C", "saving the state", "保存状态", save),
	DIRECT("TestMake3C", "restarting", "重启", make),
	{0},
};

const struct test direct_3d[] = {
	DIRECT("TestCompact3D", "a log that begins with a snapshot", "以快照开头的日志", snapshot),
	DIRECT("TestReceiveSnapshot3D", "receiving a snapshot", "接收快照", install_snapshot),
	{0},
};
