/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 4A: a replicated state machine. The machine is a counter, and the tests call it directly.
 */
#include "unit.h"
#include "faults.h"
#include "pending_reply.h"
#include "replica.h"
#include "specification.h"
#include "service.h"

#include "raft/memory.h"

#include <stdlib.h>
#include <string.h>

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
	cluster_select_connected(cluster);
	verdict->topic = "not executed";
	stall_fail(NULL, "no server completed an increment within ten seconds",
		"十秒内没有服务器完成一次计数");
}

static bool raft_is_behind(int id)
{
	return cluster->server[id].service.last_applied < cluster->max_applied;
}

/* A leader may lose its term before its followers learn of a commit. The next leader commits that
 * entry only together with one of its own. */
static void add_zero(void)
{
	int term;

	for (struct server *s = cluster->server + 1; s <= cluster->server + cluster->count; s++)
		if (s->raft && server_get_state(s, &term))
			add(s->id, 0);
}

/* check_all checks that all servers reach this sum. */
static void check_all(int sum)
{
	long begun = clock_now();

	for (int id = 1; id <= cluster->count; id++) {
		while (counted_by(id) != sum && clock_now() < begun + 5 * SECOND) {
			pass_time(10 * MS);
			if ((clock_now() - begun) % SECOND == 0 && raft_is_behind(id))
				add_zero();
		}
		if (counted_by(id) != sum && threads && raft_is_behind(id)) {
			verdict->topic = "not executed";
			stall_fail(NULL,
				"after five seconds, server %d has counted only to %d, and not to %d",
				"五秒之后，服务器 %d 只计到 %d，而不是 %d", id, counted_by(id),
				sum);
		}
		if (counted_by(id) != sum)
			violates_safety(RSM_1,
				"server %d has counted to %d, but the sum should be %d",
				"服务器 %d 计到 %d，而总数为 %d", id, counted_by(id), sum);
	}
	narrate("All servers have counted to %d", "所有服务器都计到 %d", sum);
}

/* ---- Any sizes, counts and durations ---- */

#define MAX_CALLERS 4200
#define MAX_REQUEST_BYTES 1100000

/* add_bytes submits an increment, followed by any bytes. */
static struct caller *add_bytes(int server, int size)
{
	unsigned char *request = raft_calloc(1, sizeof(int) + (size_t)size);
	int first = any(256);
	struct caller *caller;

	memcpy(request, &(int){1}, sizeof(int));
	for (int i = 0; i < size; i++)
		request[sizeof(int) + i] = (unsigned char)(first + i % 257);
	caller = submit(server, (struct bytes){request, (int)sizeof(int) + size});
	free(request);
	return caller;
}

/* A Raft with threads may start one for each call. Those of earlier requests get time to end. */
static struct caller *add_to_crowd(int server)
{
	if (threads_are_many())
		pass_time(TICK);
	return add(server, 1);
}

static bool leads_in(struct server *s, int term)
{
	int now;

	return server_get_state(s, &now) && now == term;
}

/* check_not_refused allows a refusal only if the server's term as the leader is over. */
static void check_not_refused(const struct caller *caller)
{
	if (caller->end == REFUSED && leads_in(caller->server, caller->term))
		unmet(RSM_2, "server %d refuses a request, but is still the leader",
			"服务器 %d 拒绝了一个请求，但它仍是领导者", caller->server->id);
}

static void all_answered(struct caller *const callers[], int n)
{
	all_end(callers, n, 10 * SECOND + n * TIME_PER_ENTRY);
	for (int i = 0; i < n; i++)
		check_not_refused(callers[i]);
}

/* In each burst, some callers of earlier bursts still wait. So queues grow, wrap and shrink. */
static void bursts(int n, int most_at_once)
{
	static struct caller *callers[MAX_CALLERS];
	int leader = check_one_leader(), oldest = 0;

	for (int made = 0; made < n;) {
		for (int burst = any_size(most_at_once); burst > 0 && made < n; burst--)
			callers[made++] = add(leader, 1);
		pass_time(any(MS));
		for (; made - oldest > most_at_once; oldest++)
			all_end(&callers[oldest], 1, 10 * SECOND + n * TIME_PER_ENTRY);
	}
	all_answered(callers, n);
}

static bool have_same_sum(void)
{
	for (int id = 2; id <= cluster->count; id++)
		if (counted_by(id) != counted_by(1))
			return false;
	return true;
}

/* catch_up gives Raft the time for a backlog of entries, and checks the sums. */
static void catch_up(int backlog)
{
	long until = clock_now() + 10 * SECOND + backlog * TIME_PER_ENTRY;
	struct caller *caller;

	do {
		caller = add(check_one_leader(), 1);
		wait_for(&caller, 1, until - clock_now());
		pass_time(SECOND);
	} while (clock_now() < until && (caller->end != ANSWERED || !have_same_sum()));
	check_all(count_one());
}

/* restart_in_any_term acts as if many elections had failed. */
static void restart_in_any_term(void)
{
	int gap = any_count(LONG_ROW, LONG_ROW);
	int term = cluster->server[check_one_leader()].disk.state.current_term + gap;

	narrate("All servers restart in term %d", "所有服务器在任期 %d 重启", term);
	for (int id = 1; id <= cluster->count; id++) {
		cluster_crash(id);
		cluster->server[id].disk.state.current_term = term;
	}
	cluster_restart_all();
}

/* refused_in_time waits for the end of the callers' term, for at most this time. A second after that
 * end, no caller may wait. */
static void refused_in_time(struct caller *const callers[], int n, long time)
{
	for (long t = 0; t < time && wait_for(callers, n, TICK) > 0; t += TICK)
		if (!leads_in(callers[0]->server, callers[0]->term))
			all_end(callers, n, SOON + 2 * TICK);
}

enum fault {
	CUT_OFF,       /* the next leader commits other requests at the same indexes */
	CANNOT_SEND,   /* there is a next leader, but it commits nothing */
	CANNOT_RECEIVE /* the leader may keep its role, and commit the requests later */
};

/* long_fault leaves n callers at a leader that can't commit. */
static void long_fault(enum fault fault, int n)
{
	static struct caller *callers[MAX_CALLERS];
	int others = any_size(300);
	int leader = check_one_leader();
	long limit = 10 * SECOND + (n + others) * TIME_PER_ENTRY;

	scene("server %d can't commit the requests of %d caller%s",
		"服务器 %d 无法提交 %d 个调用者的请求%.0s", leader, n, n == 1 ? "" : "s");
	if (fault == CUT_OFF)
		cluster_disconnect(leader);
	else
		cut_one_way(leader, fault == CANNOT_RECEIVE);
	for (int i = 0; i < n; i++) {
		callers[i] = add_to_crowd(leader);
		check_not_refused(callers[i]);
	}
	if (fault == CANNOT_SEND)
		refused_in_time(callers, n, 10 * SECOND);
	pass_long_time();
	if (fault == CUT_OFF)
		bursts(others, 50);
	cluster_connect(leader);
	heal_links();
	refused_in_time(callers, n, limit);
	all_end(callers, n, 0);
	catch_up(n + others);
}

/* A former leader has no quiet moment: a new caller arrives at each tick. */
static void deposed_while_busy(void)
{
	int leader = check_one_leader();
	struct caller *first;
	long deposed_for = 0;

	cut_one_way(leader, false);
	first = add(leader, 1);
	for (long t = 0; t < 10 * SECOND && first->end == WAITS; t += TICK) {
		if (deposed_for > SOON + TICK)
			caller_fail_pending(first);
		if (!leads_in(first->server, first->term))
			deposed_for += TICK;
		add(leader, 1);
		pass_time(TICK);
	}
	heal_links();
	catch_up(10 * SECOND / TICK);
}

static void long_rest(void)
{
	scene("requests arrive after a time without any", "一段时间没有请求之后，请求再次到来");
	pass_long_time();
	bursts(20, 5);
	catch_up(0);
}

/* Each size just below a round number may fill a buffer, together with the rsm's own header. */
static void any_requests(void)
{
	int leader = check_one_leader(), most = any_count(LONG_ROW, MAX_REQUEST_BYTES);

	for (int round = 32; round <= most; round = round_after(round))
		for (int i = 0; i < (round < VERY_MANY ? 4 : 1); i++) {
			int size = round - any(32);
			struct caller *caller;

			scene("a request of %d bytes reaches the leader", "%d 字节的请求到达领导者",
				size + (int)sizeof(int));
			caller = add_bytes(leader, size);
			all_answered(&caller, 1);
		}
	catch_up(0);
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
	any_requests();
}

/* deposed cuts the leader off with n callers, while the others commit so many requests. */
static void deposed(int n, int requests)
{
	struct caller *callers[3] = {0};
	int leader = check_one_leader();

	scene("server %d is cut off with %d caller%s, and the next leader commits %d request%s",
		"服务器 %d 带着 %d 个调用者被隔离%.0s，下一任领导者提交了 %d 个请求%.0s", leader, n,
		n == 1 ? "" : "s", requests, requests == 1 ? "" : "s");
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
	restart_in_any_term();
	bursts(100, 2);
	for (int requests = 3; requests >= 0; requests--)
		deposed(3, requests);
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
			if (persister_size(s) <= 2 * most)
				continue;
			server_select(s);
			check_raft_compacts(s);
			stall_fail(SNAPSHOT_2,
				"the log of server %d has had %d bytes for a second, but most_log_bytes is %d",
				"服务器 %d 的日志占 %d 字节已有一秒，而 most_log_bytes 为 %d", id,
				persister_size(s), most);
		}
	}
	return sum;
}

#define BATCH 50

static void count_far(int entries)
{
	struct caller *callers[BATCH / 5];
	int leader = check_one_leader();

	scene("the log gets %d more entries", "日志又增加 %d 个条目", entries);
	for (int n = 0; n < entries && can_go_on(); n += BATCH / 5) {
		for (int i = 0; i < BATCH / 5; i++)
			callers[i] = add(leader, 1);
		all_answered(callers, BATCH / 5);
	}
	check_all(count_with_limit(60));
	deposed(3, 30);
	cluster_restart_all();
	check_all(count_with_limit(60));
}

#define MAX_BUSY 140

/* For two seconds, n callers wait at each tick of the leader. It must still make snapshots. */
static void busy_leader(int n)
{
	struct caller *callers[MAX_BUSY] = {0};
	struct server *s = &cluster->server[check_one_leader()];
	int most = cluster->is.most_log_bytes;
	long overdue = 0;

	scene("the leader is kept busy by %d caller%s", "%d 个调用者让领导者一直忙碌%.0s", n,
		n == 1 ? "" : "s");
	pass_time(TICK - clock_now() % TICK - 1); /* just before a tick */
	for (long t = 0; t < 2 * SECOND && can_go_on(); t += TICK) {
		int compacted = s->disk.state.last_included_index;

		for (int i = 0; i < n; i++)
			if (!callers[i] || callers[i]->end != WAITS)
				callers[i] = add(s->id, 1);
		pass_time(TICK);
		overdue += TICK;
		if (s->disk.state.last_included_index > compacted || applied_bytes(s) <= 2 * most)
			overdue = 0;
		if (overdue <= SOON + 2 * TICK)
			continue;
		check_raft_compacts(s);
		unmet(SNAPSHOT_2,
			"server %d has made no snapshot for a second; its log has %d bytes, but most_log_bytes is %d",
			"服务器 %d 已有一秒没有创建快照；它的日志占 %d 字节，而 most_log_bytes 为 %d",
			s->id, persister_size(s), most);
	}
	catch_up(n);
}

/* any_limit restarts the servers with another most_log_bytes, and fills their logs three times. */
static void any_limit(void)
{
	int most = 200 + any_count(LONG_ROW, MAX_REQUEST_BYTES / 4), leader;

	scene("all servers restart with a most_log_bytes of %d",
		"所有服务器重启，most_log_bytes 为 %d", most);
	cluster->is.most_log_bytes = most;
	cluster_restart_all();
	count_one();
	leader = check_one_leader();
	for (int bytes = 0; bytes < 3 * most;) {
		int size = most >> any(6);
		struct caller *caller = add_bytes(leader, size);

		all_answered(&caller, 1);
		count_with_limit(1);
		bytes += size;
	}
	check_all(count_with_limit(1));
}

/* Callers wait at every tick and at every snapshot, one at a time or in batches. */
static void steady_leader(int batch)
{
	struct caller *callers[BATCH];
	int leader = check_one_leader();

	scene("requests reach the leader while it makes snapshots",
		"领导者创建快照期间，请求不断到达");
	for (int i = 0; i < BATCH; i++) {
		callers[i] = add(leader, 1);
		if ((i + 1) % batch == 0)
			all_end(callers, i + 1, 10 * SECOND);
	}
	all_answered(callers, BATCH);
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
	long_fault(CUT_OFF, any_size(300));
	long_fault(CANNOT_RECEIVE, any_size(100));
	check_all(count_with_limit(60));
	busy_leader(any_count(30, MAX_BUSY));
	count_far(any_count(MANY, LONG_ROW));
	any_limit();
}

void counter_snapshot(void)
{
	counter_snapshot_bytes += any_count(LONG_ROW, 20 * BEYOND_16_BITS) - 1;
	check_all(count_with_limit(100));
	narrate("All servers restart", "所有服务器重启");
	cluster_restart_all();
	count_one();
	check_all(101);
	counter_snapshot_bytes = sizeof(int); /* the tester keeps all snapshots in memory */
	long_rest();
	check_all(count_with_limit(100));
}

/* ---- The tests ---- */

static void basic(void)
{
	for (int i = 1; i <= 10; i++) {
		int sum = count_one();

		if (sum != i)
			violates_safety(RSM_2, "the answer to increment %d is %d",
				"第 %d 次增加的应答为 %d", i, sum);
		check_all(i);
	}
	long_rest();
}

#define MANY_CALLERS 1100

static void concurrent(void)
{
	static struct caller *callers[MANY_CALLERS];
	int leader = check_one_leader();
	int n = any_count(300, MANY_CALLERS);

	narrate("%d requests arrive at once", "%d 个请求同时到来", n);
	for (int i = 0; i < n; i++)
		callers[i] = add_to_crowd(leader);
	all_end(callers, n, 10 * SECOND + n * TIME_PER_ENTRY);
	for (int i = 0; i < n; i++)
		if (callers[i]->end != ANSWERED)
			violates(RSM_2,
				"server %d is the leader all the time, but refuses request %d of %d that arrive at once",
				"服务器 %d 一直是领导者，却拒绝了第 %d 个请求（共 %d 个同时到来）",
				leader, i + 1, n);
	check_all(n);
	cluster_restart_all();
	catch_up(n);
	n = any_count(1000, MAX_CALLERS);
	scene("%d requests arrive in bursts", "%d 个请求分批到来", n);
	bursts(n, 150);
	catch_up(n);
}

static void leader_failure(void)
{
	int leader, sum = count_one();

	leader = check_one_leader();
	narrate("Server %d is cut off", "服务器 %d 被隔离", leader);
	cluster_disconnect(leader);
	if (count_one() != sum + 1)
		violates_safety(RSM_1,
			"the new leader's sum does not continue from the old leader's",
			"新领导者的总数没有接上旧领导者的总数");
	cluster_connect(leader);
	check_all(count_one());
	deposed_while_busy();
	long_fault(CANNOT_RECEIVE, any_size(100));
	long_fault(CANNOT_SEND, any_count(300, MAX_CALLERS));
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
			violates_safety(RSM_2,
				"server %d answers a request, but cannot reach a majority",
				"服务器 %d 作了应答，却联系不到过半数的服务器", leader);
	for (int i = 0; i < 5; i++)
		sum = count_one();
	cluster_connect(leader);
	all_end(callers, 100, SOON);
	for (int i = 0; i < 100; i++)
		if (callers[i]->end == ANSWERED)
			violates_safety(RSM_3,
				"server %d answers a request whose entry another leader has overwritten",
				"服务器 %d 应答了一个请求，但其日志条目已被其他领导者覆盖", leader);
	check_all(sum);
	long_fault(CUT_OFF, any_count(300, MAX_CALLERS));
}

static void restart_replay(void)
{
	int sum = 0;

	for (int i = 0; i < 100; i++)
		sum = count_one();
	narrate("All servers restart", "所有服务器重启");
	cluster_restart_all();
	if (count_one() != sum + 1)
		violates_safety(RSM_1,
			"after a restart the state machines have not replayed the log",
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
			violates_safety(RSM_1, "after a restart the sum is no greater than before",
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
