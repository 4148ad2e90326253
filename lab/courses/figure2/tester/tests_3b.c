/* SPDX-License-Identifier: Apache-2.0 */
/*
 * 3B: agreeing on a log.
 */
#include "checks.h"
#include "specification.h"

static void expect_index(int index, int want)
{
	if (index != want)
		fail("the command is at index %d, but should be at %d",
			"命令位于索引 %d，应位于 %d", index, want);
}

/* start_at_leader submits a command to a server that must accept it. */
static int start_at_leader(int id, long value)
{
	int index, term;

	if (start(id, command(value), &index, &term))
		return index;
	server_select(&cluster->server[id]);
	fail("server %d was the leader a moment ago, but refuses command %ld",
		"服务器 %d 刚才还是领导者，却拒绝了命令 %ld", id, value);
}

static void basic_agree(void)
{
	for (int index = 1; index <= 3; index++) {
		if (committed_by(index) > 0)
			fail_safety("entry %d was applied before there was a command for it",
				"条目 %d 在有命令之前就已被应用", index);
		expect_index(agree_once(command(100 * index), cluster->count), index);
	}
}

/* The leader should send each command to each follower about once. */
static void rpc_bytes(void)
{
	const int size = 5000, commands = 10;
	long before, bytes, most = (long)cluster->count * commands * size + 50000;

	agree_once(command(99), cluster->count);
	before = cluster->bytes;
	for (int i = 0; i < commands; i++)
		expect_index(agree_once(command_new(100 + i, size), cluster->count), 2 + i);
	bytes = cluster->bytes - before;
	if (bytes > most) {
		verdict->topic = "many calls";
		fail("%d commands of %d bytes took %ld bytes of calls, more than %ld",
			"%d 条 %d 字节的命令用了 %ld 字节的调用，超过了 %ld", commands, size, bytes,
			most);
	}
}

static void follower_failure(void)
{
	int leader, index;

	agree_once(command(101), 3);

	leader = check_one_leader();
	cluster_disconnect(after(leader, 1));
	agree_once(command(102), 2);
	pass_time(ELECTION_TIMEOUT);
	agree_once(command(103), 2);

	leader = check_one_leader();
	cluster_disconnect(after(leader, 1));
	cluster_disconnect(after(leader, 2));
	index = start_at_leader(leader, 104);
	expect_index(index, 4);
	pass_time(2 * ELECTION_TIMEOUT);
	check_not_committed(index);
}

static void leader_failure(void)
{
	int index, term;

	agree_once(command(101), 3);

	cluster_disconnect(check_one_leader());
	agree_once(command(102), 2);
	pass_time(ELECTION_TIMEOUT);
	agree_once(command(103), 2);

	cluster_disconnect(check_one_leader());
	for (int id = 1; id <= cluster->count; id++)
		start(id, command(104), &index, &term);
	pass_time(2 * ELECTION_TIMEOUT);
	check_not_committed(4);
}

static void fail_agree(void)
{
	int away;

	agree_once(command(101), 3);

	away = after(check_one_leader(), 1);
	cluster_disconnect(away);
	agree_once(command(102), 2);
	agree_once(command(103), 2);
	pass_time(ELECTION_TIMEOUT);
	agree_once(command(104), 2);
	agree_once(command(105), 2);

	cluster_connect(away);
	agree(command(106), 3);
	pass_time(ELECTION_TIMEOUT);
	agree(command(107), 3);
}

static void fail_no_agree(void)
{
	int leader, index;

	agree_once(command(10), 5);

	leader = check_one_leader();
	for (int i = 1; i <= 3; i++)
		cluster_disconnect(after(leader, i));
	index = start_at_leader(leader, 20);
	expect_index(index, 2);
	pass_time(2 * ELECTION_TIMEOUT);
	check_not_committed(index);

	/* The three may elect one of themselves, and that leader lacks the entry. */
	for (int i = 1; i <= 3; i++)
		cluster_connect(after(leader, i));
	index = start_at_leader(check_one_leader(), 30);
	if (index != 2 && index != 3)
		fail("the command is at index %d, but should be at 2 or 3",
			"命令位于索引 %d，应位于 2 或 3", index);
	agree(command(1000), 5);
}

#define TRIES 5

/* settled reports whether all servers are still in this term. If not, the test must retry. */
static bool settled(int term)
{
	for (int id = 1; id <= cluster->count; id++) {
		int now;

		server_get_state(&cluster->server[id], &now);
		if (now != term) {
			narrate("The term has changed, so the test tries again",
				"任期变了，测试重试");
			return false;
		}
	}
	return true;
}

static bool concurrent_starts_once(void)
{
	const struct command *wanted[5];
	int index[5], leader = check_one_leader(), first, term;

	if (!start(leader, command(1), &first, &term))
		return false;
	for (int i = 0; i < 5; i++) {
		int its_term;

		wanted[i] = command(100 + i);
		if (!start(leader, wanted[i], &index[i], &its_term) || its_term != term)
			return false;
	}
	if (!settled(term))
		return false;
	for (int i = 0; i < 5; i++) {
		const struct command *got = wait_committed(index[i], cluster->count, term);

		if (!got)
			return false;
		if (got != wanted[i])
			fail("command %ld should be at index %d, but that index has command "
			     "%ld",
				"索引 %2$d 处应为命令 %1$ld，实际为 %3$ld", wanted[i]->value,
				index[i], got->value);
	}
	return true;
}

static void try_until(bool (*once)(void))
{
	for (int tries = 0; tries < TRIES; tries++) {
		if (tries > 0)
			pass_time(3 * SECOND);
		if (once())
			return;
	}
	fail("the leader has changed in each of %d tries", "%d 次尝试中每次都更换了领导者", TRIES);
}

static void concurrent_starts(void)
{
	try_until(concurrent_starts_once);
}

static void rejoin(void)
{
	int first, second, index, term;

	agree(command(101), 3);

	/* A disconnected leader keeps appending to its log. */
	first = check_one_leader();
	cluster_disconnect(first);
	for (long value = 102; value <= 104; value++)
		start(first, command(value), &index, &term);

	agree(command(103), 2);

	second = check_one_leader();
	cluster_disconnect(second);
	cluster_connect(first);
	agree(command(104), 2);

	cluster_connect(second);
	agree(command(105), 3);
}

/* fill_log submits fifty commands to a server that cannot commit them. */
static void fill_log(int id)
{
	int index, term;

	for (int i = 0; i < 50; i++)
		start(id, any_command(), &index, &term);
	pass_time(ELECTION_TIMEOUT / 2);
}

static void agree_on_fifty(void)
{
	for (int i = 0; i < 50; i++)
		agree(any_command(), 3);
}

/* part_from_three isolates the leader and one follower, and gives them entries that they cannot
 * commit. Returns: that leader. */
static int part_from_three(void)
{
	int first = check_one_leader();

	for (int i = 2; i <= 4; i++)
		cluster_disconnect(after(first, i));
	fill_log(first);
	return first;
}

/* change_sides disconnects those two servers, and connects the other three. */
static void change_sides(int first)
{
	cluster_disconnect(first);
	cluster_disconnect(after(first, 1));
	for (int i = 2; i <= 4; i++)
		cluster_connect(after(first, i));
}

static void backup(void)
{
	int first, second, other;

	agree(any_command(), 5);

	/* Two servers get one log, and the other three get a different log. */
	first = part_from_three();
	change_sides(first);
	agree_on_fifty();

	/* Two of those three get more entries, which they cannot commit. */
	second = check_one_leader();
	other = after(first, 2);
	if (second == other)
		other = after(second, 1);
	cluster_disconnect(other);
	fill_log(second);

	/* The first two return, together with a server that has the committed entries. */
	for (int id = 1; id <= cluster->count; id++)
		cluster_disconnect(id);
	cluster_connect(first);
	cluster_connect(after(first, 1));
	cluster_connect(other);
	agree_on_fifty();

	for (int id = 1; id <= cluster->count; id++)
		cluster_connect(id);
	agree(any_command(), 5);
}

/* ask_in_vain requests a server's vote for a candidate with an empty log. */
static void ask_in_vain(int id, int candidate, int term)
{
	struct call call = {.kind = REQUEST_VOTE,
		.from = &cluster->server[candidate],
		.to = &cluster->server[id],
		.args.request_vote = {.term = term, .candidate_id = candidate}};

	network_give(&call);
	if (call.reply.request_vote.vote_granted)
		fail_safety("server %d has entries, but votes for a candidate whose log is empty",
			"服务器 %d 投票给日志为空的候选人，而它自己的日志不为空", id);
}

/* ask_in_same_term asks the two other servers until one of them leads.
 * Returns: its follower; 0 if neither leads. */
static int ask_in_same_term(int candidate)
{
	narrate("Every 20 ms, a candidate with an empty log asks for votes",
		"日志为空的候选人每 20 毫秒请求一次投票");
	for (long began = clock_now(); clock_now() < began + 5 * SECOND; pass_time(20 * MS))
		for (int i = 1; i <= 2; i++) {
			int id = after(candidate, i), term;

			if (server_get_state(&cluster->server[id], &term))
				return after(candidate, 3 - i);
			ask_in_vain(id, candidate, term);
		}
	departs(FOLLOWERS_2,
		"a candidate that cannot win keeps asking for votes, and no other server becomes "
		"leader in 5 s",
		"一个不可能当选的候选人不断请求投票，5 秒内没有其他服务器成为领导者");
	return 0;
}

/* ask_in_higher_terms asks a disconnected server until it starts an election. */
static void ask_in_higher_terms(int id, int candidate)
{
	narrate("Every 20 ms, the candidate asks server %d in a higher term",
		"候选人每 20 毫秒以更高的任期向服务器 %d 请求一次投票", id);
	for (long began = clock_now(); clock_now() < began + 5 * SECOND;) {
		int term;

		ask_in_vain(id, candidate, term_of(id) + 1);
		term = term_of(id);
		pass_time(20 * MS);
		if (term_of(id) > term)
			return;
	}
	departs(FOLLOWERS_2,
		"server %d has no leader, and refuses a candidate that asks in higher and higher "
		"terms. It should start an election, but has not done so in 5 s. Does a higher term "
		"restart a follower's election timer?",
		"服务器 %d 没有领导者，并且一再拒绝一个任期不断升高的候选人。它应当发起选举，"
		"但 5 秒内没有发起。更高的任期是否重置了跟随者的选举定时器？",
		id);
}

/* A candidate that cannot win must not keep the other servers from starting an election. */
static void stubborn_candidate(void)
{
	int away, follower;

	agree(any_command(), 3);
	away = check_one_leader();
	cluster_disconnect(away);
	follower = ask_in_same_term(away);
	if (!follower)
		return;
	cluster_disconnect(follower);
	/* Twice, because a server may ignore candidates until it has given up its leader. */
	ask_in_higher_terms(follower, away);
	ask_in_higher_terms(follower, away);
}

/* come_to_lead disconnects each leader in turn until server id is elected.
 * Returns: false if the server was never elected. */
static bool come_to_lead(int id)
{
	for (int tries = 0; tries < 40; tries++) {
		int leader = check_one_leader();

		if (leader == id)
			return true;
		cluster_disconnect(leader);
		check_one_leader();
		cluster_connect(leader);
	}
	return false;
}

/* A leader's knowledge of the other logs is valid for one term only. */
static void leads_again(void)
{
	int first, index, term;

	agree(any_command(), 5);

	/* A leader and one follower get entries that the others later replace. The last answers to
	 * that leader are delayed: the follower's acknowledgements, and the refusals of servers in
	 * a newer term. */
	first = part_from_three();
	cluster->net.host[first].rx_paused = true;
	pass_time(200 * MS);
	change_sides(first);
	agree(any_command(), 3);
	cluster_connect(first);
	cluster_connect(after(first, 1));
	pass_time(200 * MS);
	cluster->net.host[first].rx_paused = false;
	agree(any_command(), 5);

	/* Later the same server leads again. Its new entries reach only one other follower. */
	if (!come_to_lead(first))
		return;
	agree(any_command(), 5);
	if (check_one_leader() != first)
		return;
	for (int i = 1; i <= 4; i++)
		if (i != 2)
			cluster_disconnect(after(first, i));
	if (!start(first, any_command(), &index, &term))
		return;
	fill_log(first); /* so that the late answers name entries of this term */
	network_deliver(&cluster->server[first]);
	pass_time(2 * ELECTION_TIMEOUT);
	check_not_committed(index);
	for (int id = 1; id <= cluster->count; id++)
		cluster_connect(id);
	agree(any_command(), 5);
}

/* A heartbeat may match only the start of a follower's log, but carry a higher commit index. Here
 * an old leader receives such a heartbeat. Its own later entries differ from the committed
 * entries. */
static void heartbeat(void)
{
	int old = check_one_leader(), leader, index, first_term, term;

	if (!start(old, any_command(), &index, &first_term) ||
		!wait_committed(index, 3, first_term))
		return;
	cluster_disconnect(old);
	for (int i = 0; i < 3; i++)
		start(old, any_command(), &index, &term);
	for (int i = 0; i < 3; i++)
		agree(any_command(), 2);
	leader = check_one_leader();

	struct call call = {.kind = APPEND_ENTRIES,
		.from = &cluster->server[leader],
		.to = &cluster->server[old],
		.args.append_entries = {.leader_id = leader,
			.prev_log_index = 1,
			.prev_log_term = first_term,
			.leader_commit = 4}};

	server_get_state(call.from, &call.args.append_entries.term);
	narrate("Server %d receives a heartbeat: only entry 1 is known to match the leader's log",
		"服务器 %d 收到心跳：只能确定条目 1 与领导者的日志匹配", old);
	call.to->has_short_call = true;
	network_give(&call);

	narrate("The server receives more heartbeats, with prevLogIndex 1000, and should refuse "
		"them",
		"该服务器又收到 prevLogIndex 为 1000 的心跳，应当拒绝");
	call.args.append_entries.prev_log_index = 1000;
	for (int i = 0; i < 40; i++) {
		pass_time(50 * MS);
		network_give(&call);
	}
	server_get_state(call.to, &term);
	if (term != call.args.append_entries.term)
		departs(FOLLOWERS_2,
			"server %d refuses a call from its leader every 50 ms, and starts an "
			"election",
			"服务器 %d 每 50 毫秒拒绝一次领导者的调用，并发起了选举", old);
	call.to->has_short_call = false;
	cluster_connect(old);
	agree(any_command(), 3);
}

/* An old call arrives late. Its receiver is the only connected server that knows the newer commit
 * index, and must pass that index on to the other follower. */
static void late_call(void)
{
	int leader, index, term;

	agree(any_command(), 3);
	leader = check_one_leader();
	cluster->net.host[after(leader, 1)].rx_paused = true;
	start(leader, any_command(), &index, &term);
	pass_time(20 * MS);
	cluster->net.host[after(leader, 1)].rx_paused = false;
	agree(any_command(), 3);
	cluster_disconnect(after(leader, 2));
	agree(any_command(), 2);
	index = agree(any_command(), 2);

	cluster_disconnect(leader);
	narrate("A call that was sent long ago reaches server %d",
		"很久以前发出的调用到达服务器 %d", after(leader, 1));
	network_deliver(&cluster->server[after(leader, 1)]);
	pass_time(2 * MS);
	cluster_connect(after(leader, 2));
	wait_committed(index, 3, 0);
	cluster_connect(leader);
	agree(any_command(), 3);
}

#define COMMANDS 10

/* count_once counts the calls that the servers need to agree on ten commands. */
static bool count_once(void)
{
	const struct command *wanted[COMMANDS + 1];
	int leader = check_one_leader(), first, term;
	long before = cluster->calls, calls, most = (COMMANDS + 1 + 3) * 3;

	if (!start(leader, command(1), &first, &term))
		return false;
	for (int i = 0; i <= COMMANDS; i++) {
		int index, its_term;

		wanted[i] = any_command();
		if (!start(leader, wanted[i], &index, &its_term) || its_term != term)
			return false;
		expect_index(index, first + 1 + i);
	}
	for (int i = 0; i < COMMANDS; i++) {
		const struct command *got = wait_committed(first + 1 + i, cluster->count, term);

		if (!got)
			return false;
		if (got != wanted[i])
			fail("command %ld should be at index %d, but that index has command "
			     "%ld",
				"索引 %2$d 处应为命令 %1$ld，实际为 %3$ld", wanted[i]->value,
				first + 1 + i, got->value);
	}
	calls = cluster->calls - before;
	if (!settled(term))
		return false;
	if (calls > most) {
		verdict->topic = "many calls";
		fail("agreement on %d entries took %ld calls, more than %ld",
			"对 %d 项达成一致用了 %ld 次调用，超过了 %ld", COMMANDS, calls, most);
	}
	return true;
}

static void count(void)
{
	long calls;

	check_one_leader();
	if (cluster->calls < 1 || cluster->calls > 30)
		fail("the first election took %ld calls, but should take 1 to 30",
			"首次选举用了 %ld 次调用；应为 1 到 30 次", cluster->calls);
	try_until(count_once);

	calls = cluster->calls;
	pass_time(ELECTION_TIMEOUT);
	calls = cluster->calls - calls;
	if (calls > 3L * 20) {
		verdict->topic = "many calls";
		fail("an idle second took %ld calls, more than %d",
			"空闲的一秒内有 %ld 次调用，超过了 %d", calls, 3 * 20);
	}
}

const struct test tests_3b[] = {
	{"TestBasicAgree3B", {"basic agreement", "基本的一致"}, SERVERS(3), .run = basic_agree},
	{"TestRPCBytes3B", {"RPC byte count", "RPC 字节数"}, SERVERS(3), .run = rpc_bytes},
	{"TestFollowerFailure3B", {"progressive failure of followers", "跟随者相继故障"},
		SERVERS(3), .run = follower_failure},
	{"TestLeaderFailure3B", {"failure of leaders", "领导者故障"}, SERVERS(3),
		.run = leader_failure},
	{"TestFailAgree3B", {"agreement after follower reconnects", "跟随者重新连接后的一致"},
		SERVERS(3), .run = fail_agree},
	{"TestFailNoAgree3B",
		{"no agreement if too many followers disconnect", "过多跟随者断开则不能一致"},
		SERVERS(5), .run = fail_no_agree},
	{"TestConcurrentStarts3B", {"concurrent raft_start()s", "并发的 raft_start()"}, SERVERS(3),
		.run = concurrent_starts},
	{"TestRejoin3B", {"rejoin of partitioned leader", "被隔离的领导者重新加入"}, SERVERS(3),
		.run = rejoin},
	{"TestBackup3B",
		{"leader backs up quickly over incorrect follower logs",
			"领导者快速回退跟随者的错误日志"},
		SERVERS(5), .run = backup},
	{"TestLeadsAgain3B", {"a former leader leads again", "前任领导者再次当选"}, SERVERS(5),
		.run = leads_again},
	{"TestStubbornCandidate3B",
		{"a candidate that cannot win asks again and again",
			"不可能当选的候选人不断请求投票"},
		SERVERS(3, .subjects = ABOUT_ENTRIES), .run = stubborn_candidate},
	{"TestHeartbeat3B",
		{"heartbeats from a leader with a different log", "来自日志不同的领导者的心跳"},
		SERVERS(3), .run = heartbeat},
	{"TestLateCall3B", {"a call arrives late", "调用迟到"}, SERVERS(3), .run = late_call},
	{"TestCount3B", {"RPC counts aren't too high", "RPC 次数不过多"}, SERVERS(3), .run = count},
	{0},
};
