/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 4A: a replicated state machine. The machine is a counter, and the tests call it directly.
 */
#include "rules.h"
#include "service.h"

#include "raft/memory.h"

/* ---- Requests ---- */

static struct caller *add(int server, int more)
{
	return submit(server, (struct bytes){&more, sizeof(more)});
}

static int result(const struct caller *caller)
{
	return *(const int *)caller->outcome.at;
}

#define SOON SECOND

/* wait_for advances time until none of these callers waits. Returns: how many still wait. */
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

/* count_one increments the counter through the current leader. Returns: the sum. */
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
					"a caller of server %d has no answer after two seconds, "
					"although a majority is connected",
					"服务器 %d 的调用者两秒后仍没有应答，尽管过半数的服务器是连通的",
					id);
			if (caller->end == ANSWERED)
				return result(caller);
		}
		pass_time(50 * MS);
	}
	violates(RSM_4, "no server completed an increment within ten seconds",
		"十秒内没有服务器完成一次计数");
}

/* check_all checks that all servers reach this sum. */
static void check_all(int sum)
{
	long until = clock_now() + 5 * SECOND;

	for (int id = 1; id <= cluster->count; id++) {
		while (counted_by(id) != sum && clock_now() < until)
			pass_time(10 * MS);
		if (counted_by(id) != sum)
			violates(RSM_1, "server %d has counted to %d, but the sum should be %d",
				"服务器 %d 计到 %d，而总数为 %d", id, counted_by(id), sum);
	}
	story("All servers have counted to %d", "所有服务器都计到 %d", sum);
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

	story("Fifty requests arrive at once", "五十个请求同时到来");
	for (int i = 0; i < 50; i++)
		callers[i] = add(leader, 1);
	if (wait_for(callers, 50, 10 * SECOND) > 0)
		violates(RSM_4,
			"some of the 50 requests to the leader have no answer after ten seconds",
			"向领导者提出的 50 个请求中，有的十秒后仍没有应答");
	for (int i = 0; i < 50; i++)
		if (callers[i]->end != ANSWERED)
			violates(RSM_2,
				"server %d is the leader all the time, but refuses a request",
				"服务器 %d 一直是领导者，却拒绝了请求", leader);
	check_all(50);
}

static void leader_failure(void)
{
	int leader, sum = count_one();

	leader = check_one_leader();
	story("Server %d is cut off", "服务器 %d 被隔离", leader);
	cluster_disconnect(leader);
	if (count_one() != sum + 1)
		violates(RSM_1, "the new leader's sum does not continue from the old leader's",
			"新领导者的总数没有接上旧领导者的总数");
	cluster_connect(leader);
	check_all(count_one());
}

/* A leader in a minority appends requests to its log, but they are overwritten later. */
static void leader_partition(void)
{
	struct caller *callers[100];
	int leader, sum = count_one();

	leader = check_one_leader();
	story("Server %d is cut off, and receives a hundred requests",
		"服务器 %d 被隔离，一百个请求到来", leader);
	cluster_disconnect(leader);
	for (int i = 0; i < 100; i++)
		callers[i] = add(leader, 1);
	pass_time(SECOND);
	for (int i = 0; i < 100; i++)
		if (callers[i]->end == ANSWERED)
			violates(RSM_2, "server %d answers a request, but cannot reach a majority",
				"服务器 %d 作了应答，却联系不到过半数的服务器", leader);
	for (int i = 0; i < 5; i++)
		sum = count_one();
	cluster_connect(leader);
	if (wait_for(callers, 100, SOON) > 0)
		violates(RSM_3,
			"server %d reconnected a second ago, but some of its callers still wait",
			"服务器 %d 已恢复一秒，仍有调用者在等待", leader);
	for (int i = 0; i < 100; i++)
		if (callers[i]->end == ANSWERED)
			violates(RSM_3,
				"server %d answers a request whose entry another leader has overwritten",
				"服务器 %d 应答了一个请求，但其日志条目已被其他领导者覆盖", leader);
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
		violates(RSM_1, "after a restart the state machines have not replayed the log",
			"重启后状态机没有重放日志");
	check_all(sum + 1);
}

/* Callers that wait during a crash get no answer. The restarted server must not confuse new callers
 * with them. */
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
			violates(RSM_4, "after a restart some requests get no answer",
				"重启后有的请求没有应答");
	}
	check_all(count_one());
}

/* Each leader in turn accepts requests, and is cut off before it replicates them. Other requests
 * then get the same indexes. */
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
			check_one_leader(); /* no new entries replace them */
		cluster_connect(leader);
		if (wait_for(callers, n, SOON) > 0)
			violates(RSM_3,
				"server %d reconnected a second ago, but some of its callers still wait",
				"服务器 %d 已恢复一秒，仍有调用者在等待", leader);
	}
	check_all(count_one());
}

#define COUNTERS() SERVERS(3, .saves = true, .application = &counter_on_rsm)

const struct test tests_4a[] = {
	{"TestBasic4A", {"ten increments reach all servers", "十次增加到达所有服务器"}, COUNTERS(),
		.run = basic},
	{"TestConcurrent4A", {"fifty requests at once", "五十个并发请求"}, COUNTERS(),
		.run = concurrent},
	{"TestLeaderFailure4A", {"the leader is cut off", "领导者被隔离"}, COUNTERS(),
		.run = leader_failure},
	{"TestLeaderPartition4A", {"a leader without a majority", "没有多数派的领导者"}, COUNTERS(),
		.run = leader_partition},
	{"TestRestartReplay4A", {"all servers restart and continue", "全部重启后继续"}, COUNTERS(),
		.run = restart_replay},
	{"TestRestartSubmit4A", {"restarts with requests in progress", "请求途中重启"}, COUNTERS(),
		.run = restart_submit},
	{"TestLeadersChange4A", {"many requests for one index", "同一索引，多个请求"}, COUNTERS(),
		.run = leaders_change},
	{0},
};
