/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_small.h"

#include "disk_log.h"
#include "tests_one.h"

#include <string.h>

#define ENTRIES 3    /* in the longest log */
#define FIRST_TERM 2 /* of an entry */
#define LAST_TERM 4
#define HEARTBEAT_TICKS 10

static int min(int a, int b)
{
	return a < b ? a : b;
}

static int max(int a, int b)
{
	return a > b ? a : b;
}

/* ---- Logs ---- */

struct log {
	int length;
	char terms[LONGEST_LOG]; /* "223"; includes the entries that a snapshot replaces */
};

static int term_at(const struct log *log, int index)
{
	return index > 0 ? log->terms[index - 1] - '0' : 0;
}

static int last_term(const struct log *log)
{
	return term_at(log, log->length);
}

/* next_log counts through the logs: "", "2", "3", "4", "22", "23", ... */
static void next_log(struct log *log)
{
	int i = log->length - 1;

	while (i >= 0 && log->terms[i] == '0' + LAST_TERM)
		i--;
	if (i >= 0) {
		memset(log->terms + i, log->terms[i] + 1, (size_t)(log->length - i));
		return;
	}
	log->length++;
	memset(log->terms, '0' + FIRST_TERM, (size_t)log->length);
}

static int longest_log(enum features features)
{
	return features == WITH_TERMS ? 0 : ENTRIES;
}

static int common_length(const struct log *a, const struct log *b)
{
	int n = 0;

	while (n < a->length && a->terms[n] == b->terms[n])
		n++;
	return n;
}

/* A term has one leader. So after two logs of a cluster diverge, they share no term. */
static bool can_coexist(const struct log *a, const struct log *b)
{
	int common = common_length(a, b);

	return !strpbrk(a->terms + common, b->terms + common);
}

/* ---- The choice of cases ---- */

#define FULL_SEED 1
#define SAMPLE 200                      /* other seeds run one of this many cases */
#define SMALL_SERVER_BYTES (256L << 10) /* a server of n times this size runs one case in n + 1 */
#define MAX_LEAKED_BYTES (64L << 20)

/* is_chosen decides whether the next case runs. Each case makes a new server. A right server may
 * have huge arrays, and may never free them. It must not run out of time or memory here. */
static bool is_chosen(enum features features)
{
	static long server_bytes = -1;
	static long cases;
	static bool is_full;
	long one_in = 1;

	if (run_has_passed || is_full)
		return false;
	if (server_bytes < 0)
		server_bytes = test_allocated_bytes() / cluster->count + (long)statics_bytes();
	if (features != WITH_TERMS)
		one_in += server_bytes / SMALL_SERVER_BYTES;
	if (run_seed != FULL_SEED)
		one_in *= SAMPLE;
	if (chance_below(CHANCE_TEST, one_in) != 0)
		return false;
	cases++;
	if (server_bytes > SMALL_SERVER_BYTES || cases % 64 == 0) /* measuring is slow */
		is_full = test_allocated_bytes() > MAX_LEAKED_BYTES;
	return !is_full;
}

/* ---- The states of server 1 ---- */

enum role { FOLLOWER, CANDIDATE, LEADER, DEFEATED, UNDECIDED, VOTER, RESTARTED, ROLES };

static const struct {
	int term, vote;
	bool knows_leader; /* it may store that leader as its vote */
	bool may_be_loyal; /* it may ignore candidates: section 6 of the paper */
	const char *text[2];
} roles[] = {
	[FOLLOWER] = {.term = LAST_TERM,
		.knows_leader = true,
		.may_be_loyal = true,
		.text = {"a follower", "跟随者"}},
	[CANDIDATE] = {.term = LAST_TERM + 1, .vote = 1, .text = {"a candidate", "候选人"}},
	[LEADER] = {.term = LAST_TERM + 1,
		.vote = 1,
		.may_be_loyal = true,
		.text = {"the leader", "领导者"}},
	[DEFEATED] = {.term = LAST_TERM + 1,
		.vote = 1,
		.knows_leader = true,
		.may_be_loyal = true,
		.text = {"a candidate that has heard from the leader", "已收到领导者调用的候选人"}},
	[UNDECIDED] = {.term = LAST_TERM + 2,
		.text = {"a follower that has not voted", "尚未投票的跟随者"}},
	[VOTER] = {.term = LAST_TERM + 2,
		.vote = 2,
		.text = {"a follower that has voted for server 2", "已投票给服务器 2 的跟随者"}},
	[RESTARTED] = {.term = LAST_TERM + 2,
		.vote = 2,
		.may_be_loyal = true,
		.text = {"a restarted follower that has voted for server 2",
			"投票给服务器 2 后重启的跟随者"}},
};

struct state {
	enum features features;
	struct log log;
	int commit, snapshot; /* snapshot <= commit <= log.length */
	enum role role;
};

/* next_state counts through the states, as the digits of a number. */
static void next_state(struct state *s)
{
	bool can_restart = s->features >= WITH_DISKS && s->commit == s->snapshot;

	s->role++;
	if (s->role < (can_restart ? ROLES : RESTARTED))
		return;
	s->role = FOLLOWER;
	s->snapshot++;
	if (s->features == WITH_SNAPSHOTS && s->snapshot <= s->commit)
		return;
	s->snapshot = 0;
	s->commit++;
	if (s->commit <= s->log.length)
		return;
	s->commit = 0;
	next_log(&s->log);
}

static void describe(const struct state *s, const char *more_en, const char *more_zh)
{
	one_given(
		"is %s%.0s in term %d, with entries of the terms %s, commitIndex %d%s%.0s%.0d%s%.0s",
		"是%.0s%s，任期为 %d，各条目的任期为 %s，commitIndex 为 %d%.0s%s%.0d%.0s%s",
		roles[s->role].text[0], roles[s->role].text[1], roles[s->role].term,
		one_spelled(s->log.terms), s->commit,
		s->snapshot ? ", and a snapshot up to entry " : "",
		s->snapshot ? "，快照止于条目 " : "", s->snapshot, more_en, more_zh);
}

static void await_applied(const struct rule *rule, int index)
{
	for (int i = 0; i < ELECTION_TICKS_MAX && ONE->service.last_applied < index; i++)
		one_tick();
	if (ONE->service.last_applied < index)
		expect_int(rule, "lastApplied", index, ONE->service.last_applied);
}

/* heartbeat_at makes a heartbeat that names an entry of a log. */
static struct append heartbeat_at(int term, const struct log *log, int index, int commit)
{
	return (struct append){term, index, term_at(log, index), "", commit};
}

/* load_log makes a new server 1 a follower in LAST_TERM. If possible, its entries come from an
 * earlier leader, so that the leader of LAST_TERM can replace them. */
static void load_log(const struct state *s)
{
	int term = max(last_term(&s->log), LAST_TERM - 1);

	one_given("is new", "刚刚创建");
	one_append((struct append){term, 0, 0, s->log.terms, s->commit});
	expect_state(ALL_2, term, false);
	await_applied(APPEND_ENTRIES_5, s->commit);
	one_append_at(ONE, heartbeat_at(LAST_TERM, &s->log, s->commit, s->commit));
}

static void compact_log(const struct state *s)
{
	if (s->snapshot == 0)
		return;
	one_given("has entries of the terms %s", "各条目的任期为 %s", one_spelled(s->log.terms));
	one_take_snapshot(s->snapshot);
	expect_saved(STATE, s->snapshot, term_at(&s->log, s->snapshot), s->log.terms + s->snapshot);
}

/* enter brings a new server 1 into a state. Returns: its requests for votes, if it made any. */
static struct requests enter(const struct state *s)
{
	struct requests requests = {0};
	int term = roles[s->role].term;

	load_log(s);
	if (s->role != VOTER)
		compact_log(s);
	if (s->role == LEADER)
		requests = one_lead();
	else if (s->role != FOLLOWER)
		requests = one_campaign();

	if (s->role == DEFEATED)
		one_append(heartbeat_at(term, &s->log, s->commit, s->commit));
	if (s->role == UNDECIDED)
		one_answer_vote(requests.to[4], term, false);
	if (s->role == VOTER || s->role == RESTARTED)
		expect_vote(REQUEST_VOTE_2, true,
			one_request_vote(term, 2, s->log.length, last_term(&s->log)));
	if (s->role == VOTER) /* its vote must survive the snapshot */
		compact_log(s);
	if (s->role == RESTARTED)
		one_restart();
	expect_state(s->role == RESTARTED ? STATE : ALL_2, term, s->role == LEADER);
	describe(s, "", "");
	return requests;
}

/* ---- Calls, and the results that the figures allow ---- */

struct question {
	enum call_kind kind;
	int term;
	struct log log;   /* the sender's, up to the last entry that the call names */
	int candidate;    /* REQUEST_VOTE */
	int prev, commit; /* APPEND_ENTRIES */
};

struct reply {
	int term;
	bool accepts;
};

struct allowed {
	const struct rule *rule; /* the rule that decides about the log */
	int term, vote;
	bool knows_leader;
	bool restarts_timer;
	struct log log;
	int kept; /* the server may drop the entries after this index */
	int snapshot_min, snapshot_max;
	int applied_min, applied_max;
};

/* is_possible reports whether a right server could make this call. */
static bool is_possible(const struct state *s, const struct question *q)
{
	int term = roles[s->role].term;
	int common = common_length(&s->log, &q->log);
	bool diverges = common < min(s->log.length, q->log.length);

	if (!can_coexist(&s->log, &q->log) || last_term(&q->log) > q->term)
		return false;
	if (q->kind == REQUEST_VOTE) {
		if (q->term == term && q->candidate == roles[s->role].vote)
			return strcmp(s->log.terms, q->log.terms) == 0; /* the same request again */
		return last_term(&q->log) < q->term;
	}
	if (q->term == term && s->role == LEADER)
		return false;
	if (diverges && last_term(&s->log) == q->term)
		return false; /* a leader never replaces its own entries */
	return !diverges || common >= s->commit || q->term < LAST_TERM;
}

static struct reply ask(const struct question *q)
{
	const struct log *log = &q->log;

	if (q->kind == REQUEST_VOTE) {
		struct request_vote_reply reply =
			one_request_vote(q->term, q->candidate, log->length, last_term(log));

		return (struct reply){reply.term, reply.vote_granted};
	}
	if (q->kind == APPEND_ENTRIES) {
		struct append args = {
			q->term, q->prev, term_at(log, q->prev), log->terms + q->prev, q->commit};
		struct append_entries_reply reply = one_append(args);

		return (struct reply){reply.term, reply.success};
	}
	return (struct reply){.term = one_install(q->term, log->length, last_term(log)).term};
}

static void allow_vote(
	struct allowed *a, const struct state *s, const struct question *q, bool granted)
{
	int newer_by = last_term(&q->log) - last_term(&s->log);
	bool is_up_to_date = newer_by > 0 || (newer_by == 0 && q->log.length >= s->log.length);
	bool is_free = a->vote == 0 || a->vote == q->candidate;

	a->rule = REQUEST_VOTE_2;
	if (granted || !roles[s->role].may_be_loyal)
		expect_that(a->rule, "reply->vote_granted", is_free && is_up_to_date, granted);
	if (granted)
		a->vote = q->candidate;
	a->restarts_timer = granted;
}

static void allow_entries(
	struct allowed *a, const struct state *s, const struct question *q, bool success)
{
	int common = common_length(&s->log, &q->log);

	/* A follower may refuse a call that begins inside its snapshot. */
	if (s->features >= WITH_LOGS && q->prev >= s->snapshot)
		expect_that(APPEND_ENTRIES_2, "reply->success", q->prev <= common, success);
	a->rule = APPEND_ENTRIES_3;
	if (common < q->log.length && success) {
		a->log = q->log;
		a->kept = q->log.length;
		if (common == s->log.length)
			a->rule = APPEND_ENTRIES_4;
	} else if (common < q->log.length) {
		a->kept = common; /* it may remove conflicting entries at once */
	}
	if (success)
		a->applied_min = max(s->commit, min(q->commit, q->log.length));
	a->applied_max = max(a->applied_min, min(q->commit, common));
	/* A log that ends with an entry of this leader is known to match as a whole. */
	if (last_term(&a->log) == q->term)
		a->applied_max = max(s->commit, min(q->commit, a->log.length));
}

static void allow_snapshot(struct allowed *a, const struct state *s, const struct question *q)
{
	int index = q->log.length;

	a->rule = INSTALL_SNAPSHOT_7;
	a->snapshot_max = max(s->snapshot, index);
	a->applied_max = max(s->commit, index);
	if (common_length(&s->log, &q->log) == index)
		return; /* it may keep its entries instead of the snapshot */
	a->log = q->log;
	a->kept = index;
	a->snapshot_min = index;
	a->applied_min = index;
}

/* judge_reply checks a reply. Returns: the states that the server may be in after this reply.
 * Everything that no rule changes must stay as it was. */
static struct allowed judge_reply(
	const struct state *s, const struct question *q, struct reply reply)
{
	static const struct rule *const refusal[] = {
		REQUEST_VOTE_1, APPEND_ENTRIES_1, INSTALL_SNAPSHOT_1};
	bool is_vote = q->kind == REQUEST_VOTE;
	struct allowed a = {
		.rule = refusal[q->kind],
		.term = roles[s->role].term,
		.vote = roles[s->role].vote,
		.knows_leader = roles[s->role].knows_leader,
		.log = s->log,
		.kept = s->log.length,
		.snapshot_min = s->snapshot,
		.snapshot_max = s->snapshot,
		.applied_min = s->commit,
		.applied_max = s->commit,
	};

	if (is_vote && roles[s->role].may_be_loyal && !reply.accepts && one_term_now() == a.term) {
		if (q->term >= a.term)
			a.rule = REQUEST_VOTE_2;
		expect_int(a.rule, "reply->term", a.term, reply.term);
		return a;
	}
	if (q->term < a.term) {
		expect_that(a.rule, is_vote ? "reply->vote_granted" : "reply->success", false,
			reply.accepts);
		expect_int(a.rule, "reply->term", a.term, reply.term);
		return a;
	}
	if (q->term > a.term) {
		a.term = q->term;
		a.vote = 0;
		a.knows_leader = false;
	}
	expect_int(ALL_2, "reply->term", a.term, reply.term);
	if (is_vote) {
		allow_vote(&a, s, q, reply.accepts);
		return a;
	}
	a.knows_leader = true;
	a.restarts_timer = true;
	if (q->kind == APPEND_ENTRIES)
		allow_entries(&a, s, q, reply.accepts);
	else
		allow_snapshot(&a, s, q);
	return a;
}

/* ---- The checks after a call ---- */

/* nearest returns the allowed value that is nearest to the actual one. */
static int nearest(int value, int low, int high)
{
	return max(low, min(value, high));
}

static void check_disk(const struct state *s, const struct question *q, const struct allowed *a)
{
	const struct persistent_state *disk = &ONE->disk.state;
	int snapshot = nearest(disk->last_included_index, a->snapshot_min, a->snapshot_max);
	bool saves_nothing = !ONE->disk.changed && q->kind == APPEND_ENTRIES;
	struct log log = a->log;

	if (s->features < WITH_DISKS)
		return;
	expect_int(STATE, "persister_read()->current_term", a->term, disk->current_term);
	if (!a->knows_leader || disk->voted_for != OTHER_LEADER)
		expect_int(STATE, "persister_read()->voted_for", a->vote, disk->voted_for);
	log.terms[nearest(disk_log_last(disk), a->kept, log.length)] = '\0';
	expect_saved(saves_nothing ? STATE : a->rule, snapshot, term_at(&log, snapshot),
		log.terms + snapshot);
}

/* check_vote lets another candidate with a good log ask in the same term. */
static void check_vote(const struct state *s, const struct question *q, const struct allowed *a)
{
	int rival = a->vote == 3 || (a->vote == 0 && q->candidate == 3) ? 2 : 3;
	struct call call = {.kind = REQUEST_VOTE,
		.from = &cluster->server[rival],
		.to = ONE,
		.args.request_vote = {a->term, rival, a->log.length, last_term(&a->log)}};

	if (a->vote == 0 && (a->knows_leader || roles[s->role].may_be_loyal))
		return;
	network_give(&call);
	if (a->vote != 0 && call.reply.request_vote.vote_granted)
		one_complain(REQUEST_VOTE_2, "it votes for a second candidate in the same term",
			"它在同一任期又投票给另一个候选人");
	if (a->vote == 0 && !call.reply.request_vote.vote_granted)
		one_complain(REQUEST_VOTE_2,
			"it has not voted in its term, but refuses an up-to-date candidate",
			"它在本任期尚未投票，却拒绝了日志足够新的候选人");
}

/* check_candidate delivers two votes. They count only if the election is still open. */
static void check_candidate(
	const struct allowed *a, const struct question *q, struct requests requests)
{
	int term = roles[CANDIDATE].term;
	int seen;

	if (a->term == term && a->knows_leader)
		return; /* the majority has voted for that leader */
	for (int peer = 2; peer <= cluster->count; peer++) {
		if (peer == max(q->candidate, 2))
			continue;
		requests.to[peer]->reply.request_vote = (struct request_vote_reply){term, true};
		network_answer(requests.to[peer]);
	}
	if (a->term == term && !server_get_state(ONE, &seen))
		one_complain(q->kind == REQUEST_VOTE ? CANDIDATES_2 : a->rule,
			"it gets a majority of the votes, but does not lead",
			"它得到了过半数选票，却没有成为领导者");
}

static void check_applied(const struct question *q, const struct allowed *a)
{
	const struct rule *rule = a->rule;
	const struct apply_ch *service = &ONE->service;

	if (q->kind == APPEND_ENTRIES && q->term == a->term)
		rule = APPEND_ENTRIES_5;
	for (int i = 0; i < SOON; i++)
		one_tick();
	await_applied(rule, a->applied_min);
	expect_int(rule, "lastApplied", min(service->last_applied, a->applied_max),
		service->last_applied);
}

/* check_log lets a new leader find the log and commit it. That shows the commands, too. */
static void check_log(const struct allowed *a)
{
	int term = one_term_now() + 1;

	if (!one_append_at(ONE, heartbeat_at(term, &a->log, a->kept, a->kept)).success) {
		char en[120], zh[120];

		snprintf(en, sizeof(en),
			"it should have entry %d of term %d, but refuses a heartbeat that names it",
			a->kept, term_at(&a->log, a->kept));
		snprintf(zh, sizeof(zh), "它应有条目 %d（任期 %d），却拒绝了指向该条目的心跳",
			a->kept, term_at(&a->log, a->kept));
		one_complain(a->rule, en, zh);
	}
	if (a->kept == a->log.length)
		expect_log(a->rule, a->log.terms);
	for (int i = 0; i < ELECTION_TICKS_MAX && ONE->service.last_applied < a->kept; i++)
		one_tick();
	if (ONE->service.last_applied < a->kept)
		one_complain(ALL_1,
			"the next leader commits its entries, but it does not apply them all",
			"下一任领导者提交了它的条目，它却没有全部应用");
	for (int i = 1; i <= a->kept; i++)
		if (agreed_at(i) && agreed_at(i) != one_command_at(i, term_at(&a->log, i)))
			one_complain(a->rule,
				"it applies a command that is not the leader's at that index",
				"它应用的命令与领导者在该索引处的命令不同");
}

/* check_timer repeats the call. An election starts if and only if the call restarts no timer. */
static void check_timer(const struct state *s, const struct question *q, const struct allowed *a)
{
	static int longest_timeout = 60; /* in ticks; grows with the timeouts seen */
	int limit = a->restarts_timer ? longest_timeout : ELECTION_TICKS_MAX;
	int ticks = 0;

	while (ticks < limit && one_term_now() == a->term) {
		bool accepts = ask(q).accepts;

		if (q->kind == REQUEST_VOTE && accepts != a->restarts_timer)
			return; /* its loyalty has ended */
		for (int i = 0; i < HEARTBEAT_TICKS; i++)
			one_tick();
		ticks += HEARTBEAT_TICKS;
	}
	if (a->restarts_timer && one_term_now() != a->term)
		one_complain(s->role == CANDIDATE && a->knows_leader ? CANDIDATES_3 : FOLLOWERS_2,
			"repeated every 100 ms, it should start no election, but does",
			"该调用每 100 毫秒重复一次，它不应发起选举，却发起了");
	if (!a->restarts_timer && one_term_now() == a->term)
		one_complain(FOLLOWERS_2,
			"repeated every 100 ms, it should start an election in five seconds, but does not",
			"该调用每 100 毫秒重复一次，它应在五秒内发起选举，却没有发起");
	longest_timeout = max(longest_timeout, ticks);
}

static void try_call(const struct state *s, const struct question *q)
{
	struct requests requests;
	struct allowed a;
	bool keeps_term, leads;

	if (!is_possible(s, q) || !is_chosen(s->features))
		return;
	one_begin(1);
	requests = enter(s);
	ONE->disk.changed = false;
	a = judge_reply(s, q, ask(q));
	keeps_term = a.term == roles[s->role].term;
	leads = s->role == LEADER && keeps_term;
	expect_state(keeps_term ? a.rule : ALL_2, a.term, leads);
	check_disk(s, q, &a);
	if (s->features == WITH_DISKS && s->role != RESTARTED)
		return; /* 3B has checked the rest */
	check_vote(s, q, &a);
	if (s->role == CANDIDATE)
		check_candidate(&a, q, requests);
	if (s->features >= WITH_LOGS) {
		check_applied(q, &a);
		if (a.snapshot_min > s->snapshot)
			expect_int(a.rule, "apply_snapshot(term)", last_term(&a.log),
				ONE->service.snapshot_term);
		check_log(&a);
	}

	/* The checks have restarted the timer, so its own check needs a new server. That takes long:
	 * one leaderCommit is enough. */
	if (leads || q->commit != 0)
		return;
	one_begin(1);
	enter(s);
	a = judge_reply(s, q, ask(q));
	check_timer(s, q, &a);
}

/* try_no_call checks the log of a state itself, so that no call is blamed for an earlier mistake. */
static void try_no_call(const struct state *s)
{
	struct allowed a = {.rule = s->role == RESTARTED ? STATE : APPEND_ENTRIES_2,
		.log = s->log,
		.kept = s->log.length};
	struct request_vote_args args;

	if (s->features < WITH_LOGS || !is_chosen(s->features))
		return;
	one_begin(1);
	enter(s);
	check_log(&a);

	one_begin(1);
	enter(s);
	if (s->role == LEADER)
		return;
	args = one_campaign().to[2]->args.request_vote;
	describe(s, ". It starts an election", "。它发起选举");
	expect_int(CANDIDATES_1, "args->last_log_index", s->log.length, args.last_log_index);
	expect_int(CANDIDATES_1, "args->last_log_term", last_term(&s->log), args.last_log_term);
}

/* try_sender tries each call of a sender with this term and log. */
static void try_sender(const struct state *s, struct question q)
{
	/* A leader may have committed more than it sends. */
	int commit_max = s->features == WITH_TERMS ? 0 : q.log.length + 1;

	switch (q.kind) {
	case REQUEST_VOTE:
		for (q.candidate = 2; q.candidate <= 3; q.candidate++)
			try_call(s, &q);
		break;
	case APPEND_ENTRIES:
		for (q.prev = q.log.length; q.prev >= 0; q.prev--)
			for (q.commit = 0; q.commit <= commit_max; q.commit++)
				try_call(s, &q);
		break;
	case INSTALL_SNAPSHOT:
		if (q.log.length > 0)
			try_call(s, &q);
		break;
	}
}

/* A server may print at each of millions of ticks. One write per line would take minutes. */
static void buffer_output(void)
{
	static char buffers[2][8 << 10];

	if (debug_number > 0)
		return; /* in gdb, each line should show at once */
	fflush(NULL);
	setvbuf(stdout, buffers[0], _IOFBF, sizeof(buffers[0]));
	setvbuf(stderr, buffers[1], _IOFBF, sizeof(buffers[1]));
}

void enumerate_calls(enum call_kind kind, enum features features)
{
	int longest = longest_log(features);

	buffer_output();
	for (struct state s = {.features = features}; s.log.length <= longest; next_state(&s)) {
		int term = roles[s.role].term;

		if (features == WITH_SNAPSHOTS && kind != INSTALL_SNAPSHOT && s.snapshot == 0)
			continue; /* 3C has these cases */
		try_no_call(&s);
		for (struct question q = {.kind = kind}; q.log.length <= longest; next_log(&q.log))
			for (q.term = term + 1; q.term >= term - 1; q.term--)
				try_sender(&s, q);
	}
}

/* ---- Answers to a candidate ---- */

/* A late answer belongs to the previous election. */
enum ballot { GRANT, REFUSAL, HIGHER_TERM, LATE_GRANT, LATE_REFUSAL, LATE_HIGHER_TERM, BALLOTS };

/* try_election takes the peers' ballots as the digits of a number. */
static void try_election(int ballots)
{
	struct requests old, now;
	int election = 4;
	int term = election;
	int votes = 1;

	one_follow(election - 2, "", 0);
	old = one_campaign();
	now = one_campaign();
	for (int peer = 2; peer <= cluster->count; peer++, ballots /= BALLOTS) {
		enum ballot ballot = ballots % BALLOTS;
		struct call *call = ballot >= LATE_GRANT ? old.to[peer] : now.to[peer];

		one_given("is in term %d. As a candidate in term %d, it got %d of 4 votes so far",
			"处于任期 %d。作为任期 %d 的候选人，它已得到 4 票中的 %d 票", term,
			election, votes);
		if (ballot == HIGHER_TERM || ballot == LATE_HIGHER_TERM) {
			term = election + 1;
			one_answer_vote(call, term, false);
			expect_state(ALL_2, term, false);
			continue;
		}
		if (ballot == GRANT || ballot == LATE_GRANT)
			one_answer_vote(call, call->args.any.term, true);
		else
			one_answer_vote(call, election, false);
		if (ballot == GRANT)
			votes++;
		expect_state(CANDIDATES_2, term, term == election && votes >= 3);
	}
}

void enumerate_elections(void)
{
	for (int ballots = 0; ballots < BALLOTS * BALLOTS * BALLOTS; ballots++)
		if (is_chosen(WITH_TERMS))
			try_election(ballots);
}

/* ---- Answers to a leader ---- */

#define NEW_ENTRIES 2
#define AMOUNTS (NEW_ENTRIES + 1)

/* try_acknowledgements takes the peers' numbers of new entries as the digits of a number. The
 * answers arrive after the leader has appended all new entries. */
static void try_acknowledgements(const struct state *s, int amounts)
{
	struct call *calls[MAX_SERVERS + 1] = {0};
	int match[MAX_SERVERS + 1] = {0};
	int commit = s->commit;
	char en[100], zh[100];

	one_begin(cluster->count);
	for (int peer = 2; peer <= 3; peer++, amounts /= AMOUNTS) {
		match[peer] = s->log.length + amounts % AMOUNTS;
		one_append_at(
			&cluster->server[peer], (struct append){LAST_TERM, 0, 0, s->log.terms, 0});
	}
	enter(s);
	for (int index = s->log.length; index <= s->log.length + NEW_ENTRIES; index++) {
		if (index > s->log.length)
			one_submit(index);
		for (int peer = 2; peer <= 3; peer++)
			if (match[peer] == index)
				calls[peer] = one_bring(peer, index);
	}
	snprintf(en, sizeof(en),
		". It appends %d more. Of 3 followers, two acknowledge entries %d and %d",
		NEW_ENTRIES, match[2], match[3]);
	snprintf(zh, sizeof(zh), "。它又追加 %d 条。3 个跟随者中有两个分别确认到条目 %d 和 %d",
		NEW_ENTRIES, match[2], match[3]);
	describe(s, en, zh);
	one_answer(calls[2]);
	one_answer(calls[3]);
	if (min(match[2], match[3]) > s->log.length)
		commit = min(match[2], match[3]);
	expect_applied(LEADERS_3_4, commit);
}

void enumerate_acknowledgements(void)
{
	for (struct state s = {.features = WITH_LOGS}; s.log.length <= ENTRIES; next_state(&s))
		for (int amounts = 0; amounts < AMOUNTS * AMOUNTS; amounts++)
			if (s.role == LEADER && is_chosen(WITH_LOGS))
				try_acknowledgements(&s, amounts);
}

/* try_follower lets a leader commit a command. It needs server 2, which has this log. The calls of
 * each tick arrive in reverse order, so the answers to the older ones are late. */
static void try_follower(const struct state *s, const struct log *log)
{
	const struct call *delivered = NULL;
	int index = s->log.length + 1;
	int match[MAX_SERVERS + 1] = {0};
	char en[100], zh[100];

	one_begin(cluster->count);
	one_append_at(&cluster->server[2], (struct append){LAST_TERM, 0, 0, log->terms, 0});
	enter(s);
	snprintf(en, sizeof(en), ". It appends one more. Server 2 had %s, 3 had [], and 4 is down",
		one_spelled(log->terms));
	snprintf(zh, sizeof(zh), "。它又追加一条。服务器 2 原有 %s，3 原有 []，4 已宕机",
		one_spelled(log->terms));
	describe(s, en, zh);
	one_submit(index);
	for (int i = 0; i < ELECTION_TICKS_MAX && ONE->service.last_applied < index; i++) {
		struct call *newest = cluster->held;

		for (struct call *call = newest; call != delivered; call = call->older) {
			const struct append_entries_args *args = &call->args.append_entries;
			int peer = call->to->id;

			if (call->kind == REQUEST_VOTE || peer == OTHER_LEADER)
				continue;
			network_give(call);
			if (call->kind == APPEND_ENTRIES && call->reply.append_entries.success)
				match[peer] =
					max(match[peer], args->prev_log_index + args->n_entries);
			one_answer(call);
		}
		delivered = newest;
		one_tick();
		if (min(match[2], match[3]) < index)
			expect_int(
				LEADERS_3_4, "lastApplied", s->commit, ONE->service.last_applied);
	}
	expect_int(LEADERS_3_4, "lastApplied", index, ONE->service.last_applied);
}

void enumerate_followers(enum features features)
{
	for (struct state s = {.features = features}; s.log.length <= ENTRIES; next_state(&s))
		for (struct log log = {0}; log.length <= ENTRIES; next_log(&log))
			if (s.role == LEADER && can_coexist(&s.log, &log) && is_chosen(features))
				try_follower(&s, &log);
}
