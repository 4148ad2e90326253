/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Direct questions to single functions. Each test puts server 1 into a few situations, calls one of
 * its functions, and compares the result with figure2.h and the figure. The test plays the other
 * servers. There are four servers, so a majority is three.
 *
 * A log is written as the terms of its entries: "223" has two entries of term 2 and one of term 3.
 */
#include "checks.h"
#include "rules.h"

#include <string.h>

#define OTHER_LEADER 4
#define LONGEST_LOG 10
#define ELECTION_TICKS_MAX 500 /* the five seconds that an election may take */
#define SOON 15 /* ticks: enough to apply entries, and less than any election timeout */

#define ONE (&cluster->server[1])
#define COUNT(array) (sizeof(array) / sizeof(*(array)))

/* ---- Questions and their results ---- */

static char situation[2][160]; /* in English and Chinese */
static char asked[200];        /* the last call to server 1 */

/* given describes server 1 for the message of a failure. The texts are formats as in fail(). */
__attribute__((format(printf, 1, 3), format(printf, 2, 3))) static void given(
	const char *en, const char *zh, ...)
{
	for (int i = 0; i < 2; i++) {
		va_list ap;

		va_start(ap, zh);
		vsnprintf(situation[i], sizeof(situation[i]), i ? zh : en, ap);
		va_end(ap);
	}
}

#define ASKED(...) snprintf(asked, sizeof(asked), __VA_ARGS__)

static void expect_text(
	const struct rule *rule, const char *what, const char *want, const char *got)
{
	if (strcmp(want, got) != 0)
		violates(rule, "server 1 %s.%.0s After %s, %s should be %s, but is %s",
			"服务器 1 %.0s%s。%s 之后，%s 应为 %s，实为 %s", situation[0], situation[1],
			asked, what, want, got);
}

static void expect(const struct rule *rule, const char *what, int want, int got)
{
	char texts[2][12];

	snprintf(texts[0], sizeof(texts[0]), "%d", want);
	snprintf(texts[1], sizeof(texts[1]), "%d", got);
	expect_text(rule, what, texts[0], texts[1]);
}

static const char *truth(bool value)
{
	return value ? "true" : "false";
}

static void expect_that(const struct rule *rule, const char *what, bool want, bool got)
{
	expect_text(rule, what, truth(want), truth(got));
}

static int term_now(void)
{
	int term = -1;

	server_get_state(ONE, &term);
	return term;
}

static void expect_state(const struct rule *rule, int term, bool leads)
{
	int seen = -1;

	expect_that(rule, "raft_get_state()", leads, server_get_state(ONE, &seen));
	expect(rule, "currentTerm", term, seen);
}

/* ---- Time ---- */

static void tick(void)
{
	pass_time(TICK);
	server_enter(ONE, "raft_tick");
	raft_tick(ONE->raft);
	server_leave(ONE);
}

/* A server may apply entries with a later tick. */
static void expect_applied(const struct rule *rule, int index)
{
	for (int i = 0; i < SOON || (i < ELECTION_TICKS_MAX && ONE->service.last_applied < index);
		i++)
		tick();
	expect(rule, "lastApplied", index, ONE->service.last_applied);
}

/* next_call ticks server 1 until it calls a peer. It skips the calls up to `since`.
 * Returns: the newest such call. */
static struct call *next_call(const struct call *since, int peer, enum call_kind kind)
{
	static const char *const name[] = {
		"call_request_vote", "call_append_entries", "call_install_snapshot"};

	for (int i = 0; i < ELECTION_TICKS_MAX; i++, tick())
		for (struct call *call = cluster->held; call != since; call = call->older)
			if (call->from == ONE && call->to->id == peer && call->kind == kind)
				return call;
	fail("server 1 %s.%.0s After %s, it should call %s() for server %d, but does not",
		"服务器 1 %.0s%s。%s 之后，它应调用 %s() 发给服务器 %d，但没有调用", situation[0],
		situation[1], asked, name[kind], peer);
}

/* ---- Calls to a server ---- */

/* As in a real log, the index and the term of an entry decide its command. */
static const struct command *command_at(int index, int term)
{
	static const struct command *made[LONGEST_LOG][10];

	if (!made[index][term])
		made[index][term] = command(100L * term + index);
	return made[index][term];
}

static const struct snapshot *snapshot_at(int index)
{
	static struct snapshot made[LONGEST_LOG];

	made[index].index = index;
	return &made[index];
}

static struct request_vote_reply request_vote(int term, int candidate, int index, int log_term)
{
	struct call call = {.kind = REQUEST_VOTE,
		.from = &cluster->server[candidate],
		.to = ONE,
		.args.request_vote = {term, candidate, index, log_term}};

	ASKED("raft_request_vote(term %d, candidate_id %d, last_log_index %d, last_log_term %d)",
		term, candidate, index, log_term);
	network_give(&call);
	return call.reply.request_vote;
}

/* The arguments of a call to raft_append_entries. */
struct append {
	int term, prev_index, prev_term;
	const char *entries;
	int commit;
};

static struct append_entries_reply append_at(struct server *s, struct append a)
{
	struct entry entries[LONGEST_LOG];
	int n = (int)strlen(a.entries);
	struct call call = {.kind = APPEND_ENTRIES,
		.from = &cluster->server[OTHER_LEADER],
		.to = s,
		.args.append_entries = {
			a.term, OTHER_LEADER, a.prev_index, a.prev_term, entries, n, a.commit}};

	for (int i = 0; i < n; i++) {
		int term = a.entries[i] - '0';

		entries[i] = (struct entry){term, command_at(a.prev_index + 1 + i, term)};
	}
	network_give(&call);
	return call.reply.append_entries;
}

/* spelled returns a log for people: "[2 2 3]". The text is valid until the second call after. */
static const char *spelled(const char *log)
{
	static char texts[2][2 * LONGEST_LOG + 3];
	static int next;
	char *text = texts[next = !next], *at = text;

	*at++ = '[';
	for (int i = 0; log[i]; i++)
		at += sprintf(at, i ? " %c" : "%c", log[i]);
	sprintf(at, "]");
	return text;
}

static struct append_entries_reply append(struct append a)
{
	ASKED("raft_append_entries(term %d, prev_log_index %d, prev_log_term %d, entries %s, "
	      "leader_commit %d)",
		a.term, a.prev_index, a.prev_term, spelled(a.entries), a.commit);
	return append_at(ONE, a);
}

static struct append_entries_reply heartbeat(int term)
{
	return append((struct append){term, 0, 0, "", 0});
}

static struct install_snapshot_reply install(int term, int index, int index_term)
{
	struct call call = {.kind = INSTALL_SNAPSHOT,
		.from = &cluster->server[OTHER_LEADER],
		.to = ONE,
		.args.install_snapshot = {
			term, OTHER_LEADER, index, index_term, snapshot_at(index)}};

	ASKED("raft_install_snapshot(term %d, last_included_index %d, last_included_term %d)", term,
		index, index_term);
	network_give(&call);
	return call.reply.install_snapshot;
}

static void take_snapshot(int index)
{
	ASKED("raft_snapshot(index %d)", index);
	server_enter(ONE, "raft_snapshot");
	raft_snapshot(ONE->raft, index, snapshot_at(index));
	server_leave(ONE);
}

/* submit passes a command to server 1, which should accept it for this index. */
static void submit(int index)
{
	int seen_index = -1, seen_term = -1;

	ASKED("raft_start()");
	expect_that(
		LEADERS_2, "its result", true, start(1, any_command(), &seen_index, &seen_term));
	expect(LEADERS_2, "*index", index, seen_index);
	expect(LEADERS_2, "*term", term_now(), seen_term);
}

static void restart(void)
{
	server_restart(ONE);
	ASKED("raft_make()");
}

/* ---- Answers to server 1 ---- */

static void answer_vote(struct call *call, int term, bool granted)
{
	ASKED("raft_request_vote_answered(peer %d, args->term %d, reply->term %d, vote_granted %s)",
		call->to->id, call->args.any.term, term, truth(granted));
	call->reply.request_vote = (struct request_vote_reply){term, granted};
	network_answer(call);
}

/* answer passes on the reply that network_give() has stored. The student's own code writes the
 * replies to a leader, because the student decides what their hints mean. */
static void answer(struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;

	if (call->kind == APPEND_ENTRIES)
		ASKED("raft_append_entries_answered(peer %d, args->term %d, prev_log_index %d, "
		      "n_entries %d, reply->term %d, success %s)",
			call->to->id, args->term, args->prev_log_index, args->n_entries,
			call->reply.any.term, truth(call->reply.append_entries.success));
	else
		ASKED("raft_install_snapshot_answered(peer %d, args->term %d, reply->term %d)",
			call->to->id, call->args.any.term, call->reply.any.term);
	network_answer(call);
}

/* bring delivers the leader's calls to a peer until that peer has the entries up to index.
 * Returns: the last call. Its answer has not arrived. */
static struct call *bring(int peer, int index)
{
	const struct call *since = NULL;

	for (int i = 0; i < ELECTION_TICKS_MAX; i++) {
		struct call *call = next_call(since, peer, APPEND_ENTRIES);
		const struct append_entries_args *args = &call->args.append_entries;

		since = call;
		if (call->is_given)
			continue;
		network_give(call);
		if (call->reply.append_entries.success &&
			args->prev_log_index + args->n_entries >= index)
			return call;
		answer(call);
	}
	violates(LEADERS_3, "server 1 %s.%.0s It never sends entry %d to server %d",
		"服务器 1 %.0s%s。它始终没有把条目 %d 发给服务器 %d", situation[0], situation[1],
		index, peer);
}

/* ---- Situations ---- */

/* begin replaces all servers with new ones that have empty disks. */
static void begin(void)
{
	for (int id = 1; id <= cluster->count; id++) {
		server_crash(&cluster->server[id]);
		cluster->server[id].disk.state = (struct persistent_state){0};
		server_restart(&cluster->server[id]);
	}
	cluster->safety = safety_new();
	cluster->held = NULL;
}

/* follow begins a situation in which all servers follow a leader, and have this log. */
static void follow(int term, const char *log, int commit)
{
	const struct append a = {term, 0, 0, log, commit};

	begin();
	given("is new", "刚刚创建");
	for (int id = 2; id < OTHER_LEADER; id++)
		append_at(&cluster->server[id], a);
	append(a);
	expect_state(ALL_2, term, false);
	if (commit > 0)
		expect_applied(APPEND_ENTRIES_5, commit);
	given("is a follower in term %d, with entries of the terms %s and commitIndex %d",
		"是任期 %d 的跟随者，各条目的任期为 %s，commitIndex 为 %d", term, spelled(log),
		commit);
}

/* A candidate's requests for votes, by peer. */
struct requests {
	struct call *to[MAX_SERVERS + 1];
};

/* campaign waits until server 1 starts an election. Some servers ignore candidates while they have
 * a leader (section 6 of the paper), so the tests also call it before they ask for a vote. */
static struct requests campaign(void)
{
	const struct call *since = cluster->held;
	struct requests requests;
	int term = term_now() + 1;

	for (int i = 0; i < ELECTION_TICKS_MAX && term_now() < term; i++) {
		since = cluster->held;
		tick();
	}
	ASKED("raft_tick()");
	expect_state(CANDIDATES_1, term, false);
	for (int peer = 2; peer <= cluster->count; peer++) {
		requests.to[peer] = next_call(since, peer, REQUEST_VOTE);
		expect(CANDIDATES_1, "args->term", term, requests.to[peer]->args.any.term);
	}
	given("is a candidate in term %d, in a cluster of 4",
		"是任期 %d 的候选人，集群有 4 个服务器", term);
	return requests;
}

/* lead lets server 1 win the next election. Returns: its requests; server 4 has not answered. */
static struct requests lead(void)
{
	struct requests requests = campaign();
	int term = term_now();

	cluster->held = NULL;
	answer_vote(requests.to[2], term, true);
	answer_vote(requests.to[3], term, true);
	expect_state(CANDIDATES_2, term, true);
	given("is the leader of term %d, in a cluster of 4",
		"是任期 %d 的领导者，集群有 4 个服务器", term);
	return requests;
}

/* expect_log finds the log of a follower with heartbeats, because 3B needs no disk. It asks for the
 * last entry of `log`, and for the next index in each term. */
static void expect_log(const struct rule *rule, const char *log)
{
	int n = (int)strlen(log), term = term_now();
	char want[40];

	snprintf(want, sizeof(want), "%s", spelled(log));
	if (n > 0 && !append_at(ONE, (struct append){term, n, log[n - 1] - '0', "", 0}).success)
		violates(rule,
			"server 1 %s.%.0s After %s, its log should be %s, but it refuses a heartbeat "
			"that names the last of these entries",
			"服务器 1 %.0s%s。%s 之后，日志应为 %s，但它拒绝了指向其中最后一个条目的心跳",
			situation[0], situation[1], asked, want);
	for (int t = 1; t <= term; t++)
		if (append_at(ONE, (struct append){term, n + 1, t, "", 0}).success)
			violates(rule,
				"server 1 %s.%.0s After %s, its log should be %s, but it accepts a "
				"heartbeat with prev_log_index %d and prev_log_term %d",
				"服务器 1 %.0s%s。%s 之后，日志应为 %s，但它接受了 prev_log_index 为 %d、"
				"prev_log_term 为 %d 的心跳",
				situation[0], situation[1], asked, want, n + 1, t);
}

/* expect_saved checks the log on the disk: the snapshot's last entry, and the entries after it. */
static void expect_saved(const struct rule *rule, int index, int term, const char *log)
{
	const struct persistent_state *disk = &ONE->disk.state;
	char seen[LONGEST_LOG + 1] = "";

	expect(rule, "persister_read()->last_included_index", index, disk->last_included_index);
	expect(rule, "persister_read()->last_included_term", term, disk->last_included_term);
	expect(rule, "persister_read()->snapshot->index", index,
		disk->snapshot ? disk->snapshot->index : 0);
	for (int i = 0; i < disk->log_length && i < LONGEST_LOG; i++)
		seen[i] = (char)('0' + disk->log[i].term);
	expect_text(rule, "persister_read()->log", spelled(log), spelled(seen));
}

static void expect_vote(const struct rule *rule, bool granted, struct request_vote_reply reply)
{
	expect_that(rule, "reply->vote_granted", granted, reply.vote_granted);
	expect(rule, "reply->term", term_now(), reply.term);
}

/* ==== 3A =================================================================================== */

static void one_vote(void)
{
	follow(2, "", 0);
	campaign();
	expect_vote(CANDIDATES_1, false, request_vote(3, 2, 0, 0));
	expect_vote(REQUEST_VOTE_2, true, request_vote(5, 2, 0, 0));
	expect_state(ALL_2, 5, false);

	given("has voted for server 2 in term 5", "已在任期 5 投票给服务器 2");
	expect_vote(REQUEST_VOTE_2, false, request_vote(5, 3, 0, 0));
	expect_vote(REQUEST_VOTE_1, false, request_vote(4, 2, 0, 0));
	expect_state(REQUEST_VOTE_1, 5, false);
	expect_vote(REQUEST_VOTE_2, true, request_vote(5, 2, 0, 0));
	expect_vote(REQUEST_VOTE_2, true, request_vote(6, 3, 0, 0));

	follow(2, "", 0);
	campaign();
	heartbeat(3);
	given("has voted for itself in term 3, and then heard from the leader of that term",
		"在任期 3 投票给自己，随后收到了该任期领导者的调用");
	expect_vote(REQUEST_VOTE_2, false, request_vote(3, 2, 0, 0));

	follow(2, "", 0);
	answer_vote(campaign().to[2], 5, false);
	given("has learned of term 5 from an answer, and has not voted in it",
		"从应答中得知了任期 5，尚未在该任期投票");
	expect_vote(REQUEST_VOTE_1, false, request_vote(4, 3, 0, 0));
	expect_vote(ALL_2, true, request_vote(5, 3, 0, 0));
}

static void count_votes(void)
{
	struct requests old, now;

	follow(2, "", 0);
	now = campaign();
	expect(CANDIDATES_1, "args->candidate_id", 1, now.to[2]->args.request_vote.candidate_id);
	answer_vote(now.to[2], 3, true);
	expect_state(CANDIDATES_2, 3, false);
	answer_vote(now.to[3], 3, false);
	expect_state(CANDIDATES_2, 3, false);
	answer_vote(now.to[4], 3, true);
	expect_state(CANDIDATES_2, 3, true);
	given("is the leader of term 3", "是任期 3 的领导者");
	for (int peer = 2; peer <= cluster->count; peer++) {
		const struct call *call = next_call(NULL, peer, APPEND_ENTRIES);

		ASKED("call_append_entries()");
		expect(LEADERS_1, "args->term", 3, call->args.append_entries.term);
		expect(LEADERS_1, "args->leader_id", 1, call->args.append_entries.leader_id);
	}

	follow(2, "", 0);
	old = campaign();
	answer_vote(old.to[2], 3, true);
	now = campaign();
	given("is a candidate in term 4, in a cluster of 4, and had 2 votes in term 3",
		"是任期 4 的候选人，集群有 4 个服务器，它在任期 3 得过 2 票");
	answer_vote(now.to[4], 4, true);
	expect_state(CANDIDATES_2, 4, false);
	answer_vote(old.to[3], 3, true);
	expect_state(CANDIDATES_2, 4, false);

	follow(2, "", 0);
	now = campaign();
	answer_vote(now.to[2], 3, true);
	heartbeat(4);
	given("had 2 of 4 votes in term 3, and now follows the leader of term 4",
		"在任期 3 得到 4 票中的 2 票，现在跟随任期 4 的领导者");
	answer_vote(now.to[3], 3, true);
	expect_state(CANDIDATES_2, 4, false);
}

/* A higher term counts in every call and every answer, also in the answer to an old call. */
static void terms(void)
{
	struct append_entries_reply reply;
	struct requests old;
	struct call *call;

	follow(2, "", 0);
	lead();
	reply = heartbeat(2);
	expect_that(APPEND_ENTRIES_1, "reply->success", false, reply.success);
	expect(APPEND_ENTRIES_1, "reply->term", 3, reply.term);
	expect_state(APPEND_ENTRIES_1, 3, true);
	expect_vote(REQUEST_VOTE_2, false, request_vote(3, 2, 0, 0));
	expect_state(REQUEST_VOTE_2, 3, true);
	expect(ALL_2, "reply->term", 5, heartbeat(5).term);
	expect_state(ALL_2, 5, false);

	follow(2, "", 0);
	answer_vote(lead().to[4], 5, false);
	expect_state(ALL_2, 5, false);

	follow(2, "", 0);
	lead();
	call = next_call(NULL, 2, APPEND_ENTRIES);
	append_at(call->to, (struct append){5, 0, 0, "", 0});
	network_give(call);
	answer(call);
	expect_state(ALL_2, 5, false);

	follow(2, "", 0);
	old = campaign();
	campaign();
	answer_vote(old.to[2], 6, false);
	expect_state(ALL_2, 6, false);
}

static void timer(void)
{
	follow(2, "", 0);
	campaign();
	given("grants a vote every 100 ms", "每 100 毫秒投出一票");
	for (int term = 4; term < 4 + ELECTION_TICKS_MAX / 10; term++) {
		request_vote(term, 2, 0, 0);
		for (int i = 0; i < 10; i++)
			tick();
		expect_state(FOLLOWERS_2, term, false);
	}

	follow(3, "", 0);
	for (int i = 0; i < ELECTION_TICKS_MAX && term_now() == 3; i++) {
		heartbeat(2);
		request_vote(2, 2, 0, 0);
		tick();
	}
	if (term_now() == 3)
		violates(FOLLOWERS_2,
			"server 1 is in term 3, and receives only calls of term 2. It should start "
			"an election, but has not done so in five seconds",
			"服务器 1 处于任期 3，只收到任期 2 的调用。它应当发起选举，但五秒内没有发起");
}

/* ==== 3B =================================================================================== */

static void up_to_date(void)
{
	static const struct {
		int index, term;
		bool granted;
	} cases[] = {{3, 3, true}, {4, 3, true}, {2, 3, false}, {1, 4, true}, {3, 4, true},
		{3, 2, false}, {9, 2, false}, {0, 0, false}};

	for (size_t i = 0; i < COUNT(cases); i++) {
		struct request_vote_args args;

		follow(4, "223", 1);
		args = campaign().to[2]->args.request_vote;
		given("is a candidate in term 5, with entries of the terms [2 2 3]",
			"是任期 5 的候选人，各条目的任期为 [2 2 3]");
		expect(CANDIDATES_1, "args->last_log_index", 3, args.last_log_index);
		expect(CANDIDATES_1, "args->last_log_term", 3, args.last_log_term);
		expect_vote(REQUEST_VOTE_2, cases[i].granted,
			request_vote(6, 2, cases[i].index, cases[i].term));
		expect_state(ALL_2, 6, false);
		if (cases[i].granted)
			continue;
		given("has refused a vote in term 6, and has entries of the terms [2 2 3]",
			"在任期 6 拒绝过一次投票，各条目的任期为 [2 2 3]");
		expect_vote(REQUEST_VOTE_2, true, request_vote(6, 3, 3, 3));
	}
}

static void append_entries(void)
{
	/* The follower is in term 4, has the log 2233, and has committed entry 1. */
	static const struct {
		const struct rule *rule;
		struct append call;
		bool success;
		const char *log;
		int applied;
	} cases[] = {
		{APPEND_ENTRIES_1, {3, 4, 3, "3", 4}, false, "2233", 1},
		{APPEND_ENTRIES_2, {4, 4, 3, "", 1}, true, "2233", 1},
		{APPEND_ENTRIES_2, {4, 5, 4, "", 5}, false, "2233", 1},
		{APPEND_ENTRIES_2, {4, 5, 3, "4", 5}, false, "2233", 1},
		{APPEND_ENTRIES_2, {5, 4, 4, "5", 5}, false, NULL, 1},
		{APPEND_ENTRIES_2, {5, 3, 2, "5", 4}, false, NULL, 1},
		{APPEND_ENTRIES_3, {4, 1, 2, "", 1}, true, "2233", 1},
		{APPEND_ENTRIES_3, {4, 0, 0, "22", 0}, true, "2233", 1},
		{APPEND_ENTRIES_3, {4, 1, 2, "23", 1}, true, "2233", 1},
		{APPEND_ENTRIES_3, {5, 2, 2, "5", 1}, true, "225", 1},
		{APPEND_ENTRIES_3, {5, 0, 0, "225", 1}, true, "225", 1},
		{APPEND_ENTRIES_3, {5, 2, 2, "2", 1}, true, "222", 1},
		{APPEND_ENTRIES_3, {5, 2, 2, "35", 1}, true, "2235", 1},
		{APPEND_ENTRIES_4, {4, 4, 3, "44", 1}, true, "223344", 1},
		{APPEND_ENTRIES_4, {4, 2, 2, "334", 1}, true, "22334", 1},
		{APPEND_ENTRIES_5, {4, 4, 3, "", 3}, true, "2233", 3},
		{APPEND_ENTRIES_5, {4, 4, 3, "4", 5}, true, "22334", 5},
		{APPEND_ENTRIES_5, {5, 2, 2, "", 4}, true, "2233", 2},
		{APPEND_ENTRIES_5, {5, 1, 2, "23", 4}, true, "2233", 3},
	};

	for (size_t i = 0; i < COUNT(cases); i++) {
		const struct rule *rule = cases[i].rule;
		int term = cases[i].call.term > 4 ? cases[i].call.term : 4;
		struct append_entries_reply reply;

		follow(4, "2233", 1);
		reply = append(cases[i].call);
		expect_that(rule, "reply->success", cases[i].success, reply.success);
		expect(rule, "reply->term", term, reply.term);
		expect_state(ALL_2, term, false);
		if (cases[i].log) /* a follower may remove an entry that it knows to conflict */
			expect_log(rule, cases[i].log);
		expect_applied(APPEND_ENTRIES_5, cases[i].applied);
	}
}

static void expect_no_start(void)
{
	int index, term;

	ASKED("raft_start()");
	expect_that(LEADERS_2, "its result", false, start(1, any_command(), &index, &term));
}

static void start_command(void)
{
	follow(2, "22", 0);
	expect_no_start();
	expect_log(LEADERS_2, "22");
	campaign();
	expect_no_start();
	lead();
	submit(3);
	submit(4);
	heartbeat(5);
	given("was the leader of term 4, and now follows the leader of term 5",
		"曾是任期 4 的领导者，现在跟随任期 5 的领导者");
	expect_no_start();
	expect_log(LEADERS_2, "2244");
}

static void commit(void)
{
	struct call *late;

	follow(2, "22", 0);
	lead();
	given("leads 4 servers in term 3, and has only entries of term 2",
		"在任期 3 领导 4 个服务器，只有任期 2 的条目");
	answer(bring(2, 2));
	answer(bring(3, 2));
	expect_applied(LEADERS_4, 0);

	submit(3);
	given("leads 4 servers in term 3. Only server 2 has acknowledged its new entry 3",
		"在任期 3 领导 4 个服务器。只有服务器 2 确认了新条目 3");
	answer(bring(2, 3));
	answer(bring(2, 3));
	expect_applied(LEADERS_3_4, 0);

	late = bring(3, 3);
	submit(4);
	answer(bring(2, 4));
	given("leads 4 servers in term 3, with 4 entries. Server 2 has acknowledged all of them",
		"在任期 3 领导 4 个服务器，有 4 个条目。服务器 2 已全部确认");
	answer(late);
	expect_applied(LEADERS_3_4, 3);
	late = next_call(cluster->held, 2, APPEND_ENTRIES);
	ASKED("call_append_entries()");
	expect(LEADER_COMMIT, "args->leader_commit", 3, late->args.append_entries.leader_commit);
}

/* Server 1 leads twice. In between, another leader replaces its entries. */
static void old_answers(void)
{
	struct call *late;

	for (int is_late = 0; is_late < 2; is_late++) {
		follow(2, "", 0);
		lead();
		submit(1);
		submit(2);
		late = bring(2, 2);
		if (!is_late)
			answer(late);
		append((struct append){4, 0, 0, "4", 0});
		lead();
		submit(2);
		given("leads 4 servers in term 5. Server 3 has its entry 2, and server 2 had another "
		      "entry 2 in term 3",
			"在任期 5 领导 4 个服务器。服务器 3 有它的条目 2，服务器 2 在任期 3 有过另一个条目 2");
		answer(bring(3, 2));
		if (is_late)
			answer(late);
		expect_applied(LEADERS_3_4, 0);
	}

	follow(2, "", 0);
	lead();
	late = bring(2, 0);
	append_at(late->to, (struct append){7, 0, 0, "", 0});
	network_give(late);
	heartbeat(4);
	lead();
	answer(late);
	expect_state(ALL_2, 7, false);
}

/* ==== 3C =================================================================================== */

static void expect_saved_vote(int term, int vote)
{
	expect(STATE, "persister_read()->current_term", term, ONE->disk.state.current_term);
	expect(STATE, "persister_read()->voted_for", vote, ONE->disk.state.voted_for);
}

static void save(void)
{
	follow(2, "22", 0);
	expect_saved(STATE, 0, 0, "22");
	append((struct append){3, 5, 3, "", 0});
	expect(STATE, "persister_read()->current_term", 3, ONE->disk.state.current_term);
	given("is a follower in term 3, with entries of the terms [2 2]",
		"是任期 3 的跟随者，各条目的任期为 [2 2]");
	append((struct append){3, 1, 2, "3", 0});
	expect_saved(STATE, 0, 0, "23");

	campaign();
	expect_saved_vote(4, 1);
	request_vote(5, 2, 0, 0);
	expect_saved_vote(5, 0);
	given("has not voted in term 5", "尚未在任期 5 投票");
	request_vote(5, 3, 2, 3);
	expect_saved_vote(5, 3);

	lead();
	submit(3);
	bring(2, 3);
	expect_saved(STATE, 0, 0, "236");
}

static void make(void)
{
	follow(3, "223", 2);
	campaign();
	request_vote(5, 2, 3, 3);
	for (int i = 0; i < 2; i++) {
		restart();
		given("has restarted. It had voted for server 2 in term 5, with entries of the terms "
		      "[2 2 3]",
			"已重启。重启前它在任期 5 投票给服务器 2，各条目的任期为 [2 2 3]");
		expect_state(STATE, 5, false);
		expect_vote(STATE, false, request_vote(5, 3, 3, 3));
	}
	expect_log(STATE, "223");
	append((struct append){5, 3, 3, "", 2});
	expect_applied(ALL_1, 2);

	lead();
	restart();
	given("has restarted. It was the leader of term 6", "已重启。重启前它是任期 6 的领导者");
	expect_state(STATE, 6, false);
	expect_vote(STATE, false, request_vote(6, 2, 3, 3));
}

/* ==== 3D =================================================================================== */

/* compact begins a situation in which a snapshot replaces the first three entries. */
static void compact(const char *log)
{
	follow(4, log, 3);
	take_snapshot(3);
	expect_saved(STATE, 3, log[2] - '0', log + 3);
	given("has entries of the terms %s, and a snapshot in place of the first 3",
		"各条目的任期为 %s，其中前 3 个已被快照取代", spelled(log));
}

static void snapshot(void)
{
	struct request_vote_args vote;
	struct call *call;

	compact("22344");
	expect_log(APPEND_ENTRIES_2, "22344");
	expect_that(APPEND_ENTRIES_2, "reply->success", true,
		append((struct append){5, 3, 3, "5", 4}).success);
	expect_saved(APPEND_ENTRIES_3, 3, 3, "5");
	expect_applied(ALL_1, 4);

	/* The call begins inside the snapshot. A follower may refuse it. */
	compact("2234");
	if (append((struct append){4, 1, 2, "2344", 3}).success)
		expect_saved(APPEND_ENTRIES_4, 3, 3, "44");
	compact("2234");
	append((struct append){4, 0, 0, "22", 2});
	expect_saved(APPEND_ENTRIES_3, 3, 3, "4");

	for (int restarts = 0; restarts < 2; restarts++) {
		compact("223");
		if (restarts)
			restart();
		vote = campaign().to[2]->args.request_vote;
		given("has only a snapshot, which ends with entry 3 of term 3 (restarts: %d)",
			"只有一个快照，它止于任期 3 的条目 3（重启次数：%d）", restarts);
		expect(CANDIDATES_1, "args->last_log_index", 3, vote.last_log_index);
		expect(CANDIDATES_1, "args->last_log_term", 3, vote.last_log_term);
		expect_saved(STATE, 3, 3, "");
		expect_vote(REQUEST_VOTE_2, false, request_vote(6, 2, 9, 2));
		expect_vote(REQUEST_VOTE_2, false, request_vote(7, 2, 2, 3));
		expect_vote(REQUEST_VOTE_2, true, request_vote(8, 2, 3, 3));
	}

	/* Server 4 has an empty log, so it refuses entries until it gets the snapshot. */
	compact("2234");
	lead();
	given("leads in term 5, with a snapshot up to entry 3 of term 3. Server 4 has no entries",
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
				answer(sent);
			}
		tick();
	}
	if (!call)
		violates(LEADERS_3, "server 1 %s.%.0s It never sends the snapshot",
			"服务器 1 %.0s%s。它始终没有发送快照", situation[0], situation[1]);
	ASKED("call_install_snapshot()");
	expect(LEADERS_3, "args->term", 5, call->args.install_snapshot.term);
	expect(LEADERS_3, "args->leader_id", 1, call->args.install_snapshot.leader_id);
	expect(LEADERS_3, "args->last_included_index", 3,
		call->args.install_snapshot.last_included_index);
	expect(LEADERS_3, "args->last_included_term", 3,
		call->args.install_snapshot.last_included_term);
	call->reply.any.term = 7;
	answer(call);
	expect_state(ALL_2, 7, false);
}

static void install_snapshot(void)
{
	/* The follower is in term 4, has the log 2233, and has committed entry 1. */
	static const struct {
		int index, term;
	} cases[] = {{6, 4}, {4, 3}, {3, 3}, {3, 4}, {3, 2}};

	for (size_t i = 0; i < COUNT(cases); i++) {
		int index = cases[i].index, term = cases[i].term;
		bool must_install = index > 4 || term != 3;

		follow(4, "2233", 1);
		expect(ALL_2, "reply->term", 5, install(5, index, term).term);
		expect_state(ALL_2, 5, false);
		if (!must_install) { /* the follower may keep its entries instead of the snapshot */
			expect_log(INSTALL_SNAPSHOT_7, "2233");
			continue;
		}
		expect_saved(INSTALL_SNAPSHOT_7, index, term, "");
		expect_applied(INSTALL_SNAPSHOT_7, index);
		expect(INSTALL_SNAPSHOT_7, "apply_snapshot(term)", term,
			ONE->service.snapshot_term);
		append((struct append){5, index, term, "5", index + 1});
		expect_applied(ALL_1, index + 1);
	}

	follow(4, "2233", 1);
	expect(INSTALL_SNAPSHOT_1, "reply->term", 4, install(3, 6, 3).term);
	expect_saved(INSTALL_SNAPSHOT_1, 0, 0, "2233");
	expect_applied(INSTALL_SNAPSHOT_1, 1);

	compact("2234");
	expect(ALL_2, "reply->term", 5, install(5, 2, 2).term);
	expect(STATE, "persister_read()->current_term", 5, ONE->disk.state.current_term);
	expect_saved(INSTALL_SNAPSHOT_7, 3, 3, "4");

	follow(2, "", 0);
	lead();
	install(4, 2, 2);
	expect_state(ALL_2, 4, false);

	follow(4, "", 0);
	given("receives its leader's snapshot every 100 ms", "每 100 毫秒收到一次领导者的快照");
	for (int i = 0; i < ELECTION_TICKS_MAX; i++, tick())
		if (i % 10 == 0)
			install(4, 2, 2);
	expect_state(FOLLOWERS_2, 4, false);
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
