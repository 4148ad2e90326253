/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 4A: a replicated state machine. Below it is a counter, which the tests ask themselves.
 */
#include "rules.h"
#include "service.h"

#include "raft/memory.h"

/* ---- Asking ---- */

static struct caller *add(int server, int more)
{
	return submit(server, (struct bytes){&more, sizeof(more)});
}

static int result(const struct caller *caller)
{
	return *(const int *)caller->outcome.at;
}

#define SOON SECOND

/* wait_for lets time go by until nobody of these waits. Returns: how many do still. */
static int wait_for(struct caller *const callers[], int n, long time)
{
	long until = clock_now() + time;

	for (;;) {
		int waiting = 0;

		for (int i = 0; i < n; i++)
			waiting += callers[i]->end == WAITS;
		if (waiting == 0 || clock_now() >= until)
			return waiting;
		pass_time(MS);
	}
}

/* count_one has the cluster count one more, whoever leads. Returns: the sum. */
static int count_one(void)
{
	long until = clock_now() + 10 * SECOND;

	while (clock_now() < until) {
		for (int id = 1; id <= cluster->count; id++) {
			struct caller *caller;

			if (!server_takes_part(&cluster->server[id]))
				continue;
			caller = add(id, 1);
			if (wait_for(&caller, 1, 2 * SECOND) > 0)
				violates(RSM_4,
					"who has asked server %d has no answer after two seconds, and a majority "
					"is there",
					"服务器 %d 的调用者两秒后仍没有应答，而多数派是存在的", id);
			if (caller->end == ANSWERED)
				return result(caller);
		}
		pass_time(50 * MS);
	}
	violates(RSM_4, "for ten seconds nobody has counted one more",
		"十秒内没有服务器完成一次计数");
}

/* check_all: what was counted comes to all servers that are up. */
static void check_all(int sum)
{
	long until = clock_now() + 5 * SECOND;

	for (int id = 1; id <= cluster->count; id++) {
		while (counted_by(id) != sum && clock_now() < until)
			pass_time(10 * MS);
		if (counted_by(id) != sum)
			violates(RSM_1, "server %d has counted %d, and all together %d",
				"服务器 %d 计到 %d，而总数为 %d", id, counted_by(id), sum);
	}
	story("All have counted %d", "所有服务器都计到 %d", sum);
}

/* ---- The tests ---- */

static void basic(void)
{
	for (int i = 1; i <= 10; i++) {
		int sum = count_one();

		if (sum != i)
			violates(RSM_2, "the answer to increment %d is %d",
				"第 %d 次增加的应答为 %d", i, sum);
		check_all(i);
	}
}

static void concurrent(void)
{
	struct caller *callers[50];
	int leader = check_one_leader();

	story("Fifty ask at once", "五十个请求同时到来");
	for (int i = 0; i < 50; i++)
		callers[i] = add(leader, 1);
	if (wait_for(callers, 50, 10 * SECOND) > 0)
		violates(RSM_4,
			"of 50 who have asked the leader some have no answer after ten seconds",
			"向 leader 提出的 50 个请求中，有的十秒后仍没有应答");
	for (int i = 0; i < 50; i++)
		if (callers[i]->end != ANSWERED)
			violates(RSM_2, "server %d leads all the time, and refuses a request",
				"服务器 %d 一直是 leader，却拒绝了请求", leader);
	check_all(50);
}

static void leader_failure(void)
{
	int leader, sum = count_one();

	leader = check_one_leader();
	story("Server %d is cut off", "服务器 %d 被隔离", leader);
	cluster_disconnect(leader);
	if (count_one() != sum + 1)
		violates(RSM_1, "a new leader has not counted what the old one has",
			"新 leader 没有计入旧 leader 已计的数");
	cluster_connect(leader);
	check_all(count_one());
}

/* Requests that reach a leader in a minority stand in a log that is cut later. */
static void leader_partition(void)
{
	struct caller *callers[100];
	int leader, sum = count_one();

	leader = check_one_leader();
	story("Server %d is cut off, and a hundred ask it", "服务器 %d 被隔离，一百个请求到来",
		leader);
	cluster_disconnect(leader);
	for (int i = 0; i < 100; i++)
		callers[i] = add(leader, 1);
	pass_time(SECOND);
	for (int i = 0; i < 100; i++)
		if (callers[i]->end == ANSWERED)
			violates(RSM_2, "server %d answers, and reaches no majority",
				"服务器 %d 作了应答，却联系不到多数派", leader);
	for (int i = 0; i < 5; i++)
		sum = count_one();
	cluster_connect(leader);
	if (wait_for(callers, 100, SOON) > 0)
		violates(RSM_3,
			"server %d is back for a second, and some who have asked it still wait",
			"服务器 %d 已恢复一秒，仍有调用者在等待", leader);
	for (int i = 0; i < 100; i++)
		if (callers[i]->end == ANSWERED)
			violates(RSM_3,
				"server %d answers a request that another leader's log has removed",
				"服务器 %d 应答了一个已被其他 leader 的日志删除的请求", leader);
	check_all(sum);
}

static void restart_replay(void)
{
	int sum = 0;

	for (int i = 0; i < 100; i++)
		sum = count_one();
	story("All servers restart", "所有服务器重启");
	cluster_restart_all();
	if (count_one() != sum + 1)
		violates(RSM_1, "after a restart the machines have not done what is in the log",
			"重启后状态机没有执行日志中的请求");
	check_all(sum + 1);
}

/* Those who wait when a server dies hear nothing; those who ask its next life must not be taken for
 * them. */
static void restart_submit(void)
{
	struct caller *callers[20];

	for (int round = 0; round < 10; round++) {
		int leader = check_one_leader(), sum = counted_by(leader);

		for (int i = 0; i < 20; i++)
			callers[i] = add(leader, 1);
		pass_time(any(3) * MS);
		cluster_restart_all();
		if (count_one() <= sum)
			violates(RSM_1, "after a restart the sum is no greater than before",
				"重启后总数没有增加");
		leader = check_one_leader();
		for (int i = 0; i < 20; i++)
			callers[i] = add(leader, 1);
		if (wait_for(callers, 20, 10 * SECOND) > 0)
			violates(RSM_4, "after a restart some who ask have no answer",
				"重启后有的请求没有应答");
	}
	check_all(count_one());
}

/* One server after the other leads, takes requests, and is cut off before others have them: at the
 * same place of the log then stand others. */
static void leaders_change(void)
{
	struct caller *callers[10 * 4];
	int n = 0;

	for (int round = 0; round < 10; round++) {
		int leader = check_one_leader();

		cluster_disconnect(leader);
		for (int i = 0; i < 4; i++)
			callers[n++] = add(leader, 1 + any(9));
		if (round % 2)
			count_one();
		else
			check_one_leader(); /* and nothing else takes their place in the log */
		cluster_connect(leader);
		if (wait_for(callers, n, SOON) > 0)
			violates(RSM_3,
				"server %d is back for a second, and some who have asked it still wait",
				"服务器 %d 已恢复一秒，仍有调用者在等待", leader);
	}
	check_all(count_one());
}

#define COUNTERS() SERVERS(3, .saves = true, .application = &counter_on_rsm)

const struct test tests_4a[] = {
	{"TestBasic4A", {"ten increments reach all", "十次增加到达所有服务器"}, COUNTERS(),
		.run = basic},
	{"TestConcurrent4A", {"fifty at once", "五十个同时到来"}, COUNTERS(), .run = concurrent},
	{"TestLeaderFailure4A", {"the leader is cut off", "leader 被隔离"}, COUNTERS(),
		.run = leader_failure},
	{"TestLeaderPartition4A", {"a leader without a majority", "没有多数派的 leader"},
		COUNTERS(), .run = leader_partition},
	{"TestRestartReplay4A", {"all restart, and go on", "全部重启后继续"}, COUNTERS(),
		.run = restart_replay},
	{"TestRestartSubmit4A", {"restarts with requests on their way", "请求途中重启"}, COUNTERS(),
		.run = restart_submit},
	{"TestLeadersChange4A", {"one place, many requests", "同一位置，多个请求"}, COUNTERS(),
		.run = leaders_change},
	{0},
};
