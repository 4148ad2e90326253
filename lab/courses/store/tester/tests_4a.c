/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 4A: a replicated state machine. The machine is a counter, and the tests call it directly.
 */
#include "unit.h"
#include "pending_reply.h"
#include "replica.h"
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

/* all_end fails the test unless each of these callers is answered or refused within this time. */
static void all_end(struct caller *const callers[], int n, long time)
{
	wait_for(callers, n, time);
	for (int i = 0; i < n; i++)
		if (callers[i]->end == WAITS)
			caller_fail_pending(callers[i]);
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
			all_end(&caller, 1, 2 * SECOND);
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
	narrate("All servers have counted to %d", "所有服务器都计到 %d", sum);
}

/* ---- One promise at a time ---- */

static void unit_submit(void)
{
	static int request[BEYOND_16_BITS / 2];
	int leader = check_one_leader();
	struct caller *caller;

	scene("a request reaches a follower", "请求到达跟随者");
	caller = add(after(leader, 1), 1);
	all_end(&caller, 1, SOON);
	for (int size = sizeof(int); size <= (int)sizeof(request);
		size += size < 100 ? 7 : 2 * size) {
		scene("a request of %d bytes reaches the leader", "%d 字节的请求到达领导者", size);
		((char *)request)[size - 1] = size > (int)sizeof(int) ? 'x' : 0;
		request[0] = size;
		caller = submit(leader, (struct bytes){request, size});
		all_end(&caller, 1, SOON);
		if (caller->end != ANSWERED)
			unmet(RSM_2, "server %d refuses it, but is still the leader",
				"服务器 %d 拒绝了它，但它仍是领导者", leader);
	}
	check_all(result(caller));
}

/* deposed cuts the leader off with n callers, while the others commit so many requests. */
static void deposed(int n, int requests)
{
	struct caller *callers[3];
	int leader = check_one_leader();

	scene("server %d is cut off with %d callers, and the next leader commits %d requests",
		"服务器 %d 带着 %d 个调用者被隔离，下一任领导者提交了 %d 个请求", leader, n,
		requests);
	cluster_disconnect(leader);
	for (int i = 0; i < n; i++)
		callers[i] = add(leader, 1);
	check_one_leader();
	for (int i = 0; i < requests; i++)
		count_one();
	pass_time(2 * TICK);
	cluster_connect(leader);
	all_end(callers, n, SOON);
	check_all(count_one());
}

static void unit_deposed(void)
{
	for (int requests = 3; requests >= 0; requests--)
		for (int callers = 3; callers >= 1; callers--)
			deposed(callers, requests);
}

/* ---- Snapshots of the counter: part 4C ---- */

/* count_with_limit checks after each increment that no log stays above twice its limit. */
static int count_with_limit(int n)
{
	int sum = 0, most = cluster->is.most_log_bytes;

	for (int i = 0; i < n; i++) {
		sum = count_one();
		for (int id = 1; id <= cluster->count; id++) {
			const struct server *s = &cluster->server[id];

			for (long t = 0; t < SOON && persister_size(s) > 2 * most; t += TICK)
				pass_time(TICK);
			if (persister_size(s) > 2 * most)
				violates(SNAPSHOT_2,
					"the log of server %d has had %d bytes for a second, but most_log_bytes is %d",
					"服务器 %d 的日志占 %d 字节已有一秒，而 most_log_bytes 为 %d",
					id, persister_size(s), most);
		}
	}
	return sum;
}

#define BATCH 50

static void count_far(void)
{
	struct caller *callers[BATCH];
	int leader = check_one_leader();

	narrate("The log reaches an index above %d", "日志的索引超过 %d", 2 * MANY);
	for (int n = 0; n < 2 * MANY; n += BATCH) {
		for (int i = 0; i < BATCH; i++)
			callers[i] = add(leader, 1);
		all_end(callers, BATCH, 10 * SECOND);
	}
	check_all(count_with_limit(60));
}

/* Callers wait at every tick and at every snapshot, one at a time or in batches. */
static void steady_leader(int batch)
{
	struct caller *callers[BATCH];
	int leader = check_one_leader(), term;

	scene("requests reach the leader while it makes snapshots",
		"领导者创建快照期间，请求不断到达");
	for (int i = 0; i < BATCH; i++) {
		callers[i] = add(leader, 1);
		if ((i + 1) % batch == 0)
			all_end(callers, i + 1, 10 * SECOND);
	}
	if (!server_get_state(&cluster->server[leader], &term) || term != callers[0]->term)
		return;
	for (int i = 0; i < BATCH; i++)
		if (callers[i]->end != ANSWERED)
			unmet(RSM_2, "server %d refuses a request, but is still the leader",
				"服务器 %d 拒绝了一个请求，但它仍是领导者", leader);
}

void unit_rsm_snapshot(void)
{
	check_all(count_with_limit(60));
	steady_leader(1);
	steady_leader(BATCH);
	check_all(count_with_limit(1));
	for (int i = 0; i < 5; i++)
		deposed(1 + (i + 2) % 3, 30); /* a snapshot replaces the entries of its callers */
	check_all(count_with_limit(60));
	if (HAS_LARGE_SCENES)
		count_far();
}

void counter_snapshot(void)
{
	if (HAS_LARGE_SCENES)
		counter_snapshot_bytes = 20 * BEYOND_16_BITS;
	check_all(count_with_limit(100));
	narrate("All servers restart", "所有服务器重启");
	cluster_restart_all();
	count_one();
	check_all(101);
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

#define MANY_CALLERS 1100

static void concurrent(void)
{
	static struct caller *callers[MANY_CALLERS];
	int leader = check_one_leader(), n = HAS_LARGE_SCENES ? MANY_CALLERS : 50;

	narrate("%d requests arrive at once", "%d 个请求同时到来", n);
	for (int i = 0; i < n; i++)
		callers[i] = add(leader, 1);
	all_end(callers, n, 10 * SECOND + n * 50 * MS);
	for (int i = 0; i < n; i++)
		if (callers[i]->end != ANSWERED)
			violates(RSM_2,
				"server %d is the leader all the time, but refuses request %d of %d that arrive at once",
				"服务器 %d 一直是领导者，却拒绝了第 %d 个请求（共 %d 个同时到来）",
				leader, i + 1, n);
	check_all(n);
}

static void leader_failure(void)
{
	int leader, sum = count_one();

	leader = check_one_leader();
	narrate("Server %d is cut off", "服务器 %d 被隔离", leader);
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
	narrate("Server %d is cut off, and receives a hundred requests",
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
	all_end(callers, 100, SOON);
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
	narrate("All servers restart", "所有服务器重启");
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
		all_end(callers, 20, 10 * SECOND);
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
		all_end(callers, n, SOON);
	}
	check_all(count_one());
}

#define COUNTERS() SERVERS(3, .saves = true, .application = &counter_on_rsm)

const struct test tests_4a[] = {
	{"TestSubmit4A", {"one request at a time", "一次一个请求"}, COUNTERS(), .run = unit_submit},
	{"TestDeposed4A", {"the callers of a former leader", "前任领导者的调用者"}, COUNTERS(),
		.run = unit_deposed},
	{"TestBasic4A", {"ten increments reach all servers", "十次增加到达所有服务器"}, COUNTERS(),
		.run = basic},
	{"TestConcurrent4A", {"many requests at once", "大量并发请求"}, COUNTERS(),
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
