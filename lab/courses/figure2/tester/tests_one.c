/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_one.h"

#include <stdlib.h>
#include <string.h>

/* ---- Questions and their results ---- */

static char situation[2][240]; /* in English and Chinese */
static char last_call[200];    /* the last call to server 1 */

void one_given(const char *en, const char *zh, ...)
{
	for (int i = 0; i < 2; i++) {
		va_list ap;

		va_start(ap, zh);
		vsnprintf(situation[i], sizeof(situation[i]), i ? zh : en, ap);
		va_end(ap);
	}
}

void one_asked(const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	vsnprintf(last_call, sizeof(last_call), format, ap);
	va_end(ap);
}

_Noreturn void one_complain(const struct rule *rule, const char *en, const char *zh)
{
	violates(rule, "server 1 %s.%.0s After %s, %s%.0s", "服务器 1 %.0s%s。%s 之后，%.0s%s",
		situation[0], situation[1], last_call, en, zh);
}

void expect_text(const struct rule *rule, const char *what, const char *want, const char *got)
{
	if (strcmp(want, got) != 0)
		violates(rule, "server 1 %s.%.0s After %s, %s should be %s, but is %s",
			"服务器 1 %.0s%s。%s 之后，%s 应为 %s，实为 %s", situation[0], situation[1],
			last_call, what, want, got);
}

void expect_int(const struct rule *rule, const char *what, int want, int got)
{
	char texts[2][12];

	if (want == got)
		return;
	snprintf(texts[0], sizeof(texts[0]), "%d", want);
	snprintf(texts[1], sizeof(texts[1]), "%d", got);
	expect_text(rule, what, texts[0], texts[1]);
}

static const char *truth(bool value)
{
	return value ? "true" : "false";
}

void expect_that(const struct rule *rule, const char *what, bool want, bool got)
{
	expect_text(rule, what, truth(want), truth(got));
}

int one_term_now(void)
{
	int term = -1;

	server_get_state(ONE, &term);
	return term;
}

void expect_state(const struct rule *rule, int term, bool leads)
{
	int seen = -1;

	expect_that(rule, "raft_get_state()", leads, server_get_state(ONE, &seen));
	expect_int(rule, "currentTerm", term, seen);
}

/* ---- Time ---- */

void one_tick(void)
{
	server_enter(ONE, "raft_tick");
	raft_tick(ONE->raft);
	running_leave(); /* server_leave() would double the time; the next call makes its checks */
}

void expect_applied(const struct rule *rule, int index)
{
	for (int i = 0; i < SOON || (i < ELECTION_TICKS_MAX && ONE->service.last_applied < index);
		i++)
		one_tick();
	expect_int(rule, "lastApplied", index, ONE->service.last_applied);
}

struct call *one_next_call(const struct call *since, int peer, enum call_kind kind)
{
	static const char *const name[] = {
		"call_request_vote", "call_append_entries", "call_install_snapshot"};

	for (int i = 0; i < ELECTION_TICKS_MAX; i++, one_tick())
		for (struct call *call = cluster->held; call != since; call = call->older)
			if (call->from == ONE && call->to->id == peer && call->kind == kind)
				return call;
	fail("server 1 %s.%.0s After %s, it should call %s() for server %d, but does not",
		"服务器 1 %.0s%s。%s 之后，它应调用 %s() 发给服务器 %d，但没有调用", situation[0],
		situation[1], last_call, name[kind], peer);
}

/* ---- Calls to a server ---- */

const struct command *one_command_at(int index, int term)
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

struct request_vote_reply one_request_vote(int term, int candidate, int index, int log_term)
{
	struct call call = {.kind = REQUEST_VOTE,
		.from = &cluster->server[candidate],
		.to = ONE,
		.args.request_vote = {term, candidate, index, log_term}};

	one_asked(
		"raft_request_vote(term %d, candidate_id %d, last_log_index %d, last_log_term %d)",
		term, candidate, index, log_term);
	network_give(&call);
	return call.reply.request_vote;
}

struct append_entries_reply one_append_at(struct server *s, struct append a)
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

		entries[i] = (struct entry){term, one_command_at(a.prev_index + 1 + i, term)};
	}
	network_give(&call);
	return call.reply.append_entries;
}

const char *one_spelled(const char *log)
{
	static char texts[2][2 * LONGEST_LOG + 3];
	static int next;
	char *text = texts[next = !next], *at = text;

	*at++ = '[';
	for (int i = 0; log[i]; i++) {
		if (i > 0)
			*at++ = ' ';
		*at++ = log[i];
	}
	sprintf(at, "]");
	return text;
}

struct append_entries_reply one_append(struct append a)
{
	one_asked("raft_append_entries(term %d, prev_log_index %d, prev_log_term %d, entries %s, "
		  "leader_commit %d)",
		a.term, a.prev_index, a.prev_term, one_spelled(a.entries), a.commit);
	return one_append_at(ONE, a);
}

struct append_entries_reply one_heartbeat(int term)
{
	return one_append((struct append){term, 0, 0, "", 0});
}

struct install_snapshot_reply one_install(int term, int index, int index_term)
{
	struct call call = {.kind = INSTALL_SNAPSHOT,
		.from = &cluster->server[OTHER_LEADER],
		.to = ONE,
		.args.install_snapshot = {
			term, OTHER_LEADER, index, index_term, snapshot_at(index)}};

	one_asked("raft_install_snapshot(term %d, last_included_index %d, last_included_term %d)",
		term, index, index_term);
	network_give(&call);
	return call.reply.install_snapshot;
}

void one_take_snapshot(int index)
{
	one_asked("raft_snapshot(index %d)", index);
	server_enter(ONE, "raft_snapshot");
	raft_snapshot(ONE->raft, index, snapshot_at(index));
	server_leave(ONE);
}

void one_submit(int index)
{
	int seen_index = -1, seen_term = -1;

	one_asked("raft_start()");
	expect_that(
		LEADERS_2, "its result", true, start(1, any_command(), &seen_index, &seen_term));
	expect_int(LEADERS_2, "*index", index, seen_index);
	expect_int(LEADERS_2, "*term", one_term_now(), seen_term);
}

void one_restart(void)
{
	server_restart(ONE);
	one_asked("raft_make()");
}

/* ---- Answers to server 1 ---- */

void one_answer_vote(struct call *call, int term, bool granted)
{
	one_asked(
		"raft_request_vote_answered(peer %d, args->term %d, reply->term %d, vote_granted %s)",
		call->to->id, call->args.any.term, term, truth(granted));
	call->reply.request_vote = (struct request_vote_reply){term, granted};
	network_answer(call);
}

void one_answer(struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;

	if (call->kind == APPEND_ENTRIES)
		one_asked("raft_append_entries_answered(peer %d, args->term %d, prev_log_index %d, "
			  "n_entries %d, reply->term %d, success %s)",
			call->to->id, args->term, args->prev_log_index, args->n_entries,
			call->reply.any.term, truth(call->reply.append_entries.success));
	else
		one_asked("raft_install_snapshot_answered(peer %d, args->term %d, reply->term %d)",
			call->to->id, call->args.any.term, call->reply.any.term);
	network_answer(call);
}

struct call *one_bring(int peer, int index)
{
	const struct call *since = NULL;

	for (int i = 0; i < ELECTION_TICKS_MAX; i++) {
		struct call *call = one_next_call(since, peer, APPEND_ENTRIES);
		const struct append_entries_args *args = &call->args.append_entries;

		since = call;
		if (call->is_given)
			continue;
		network_give(call);
		if (call->reply.append_entries.success &&
			args->prev_log_index + args->n_entries >= index)
			return call;
		one_answer(call);
	}
	violates(LEADERS_3, "server 1 %s.%.0s It never sends entry %d to server %d",
		"服务器 1 %.0s%s。它始终没有把条目 %d 发给服务器 %d", situation[0], situation[1],
		index, peer);
}

/* ---- Situations ---- */

/* forget_calls frees the calls that the servers have made so far. */
static void forget_calls(void)
{
	while (cluster->held) {
		struct call *call = cluster->held;

		cluster->held = call->older;
		free(call);
	}
}

void one_begin(int servers)
{
	for (int id = 1; id <= servers; id++) {
		server_crash(&cluster->server[id]);
		cluster->server[id].disk.state = (struct persistent_state){0};
		server_restart(&cluster->server[id]);
	}
	safety_free(cluster->safety);
	cluster->safety = safety_new();
	forget_calls();
	cluster->calls = 0;
}

void one_follow(int term, const char *log, int commit)
{
	const struct append a = {term, 0, 0, log, commit};

	one_begin(cluster->count);
	one_given("is new", "刚刚创建");
	for (int id = 2; id < OTHER_LEADER; id++)
		one_append_at(&cluster->server[id], a);
	one_append(a);
	expect_state(ALL_2, term, false);
	if (commit > 0)
		expect_applied(APPEND_ENTRIES_5, commit);
	one_given("is a follower in term %d, with entries of the terms %s and commitIndex %d",
		"是任期 %d 的跟随者，各条目的任期为 %s，commitIndex 为 %d", term, one_spelled(log),
		commit);
}

struct requests one_campaign(void)
{
	const struct call *since = cluster->held;
	struct requests requests;
	int term = one_term_now() + 1;

	for (int i = 0; i < ELECTION_TICKS_MAX; i++) {
		since = cluster->held;
		one_tick();
		/* Asking after each tick would be slow. */
		if ((cluster->held != since || i % SOON == 0) && one_term_now() >= term)
			break;
	}
	one_asked("raft_tick()");
	expect_state(CANDIDATES_1, term, false);
	for (int peer = 2; peer <= cluster->count; peer++) {
		requests.to[peer] = one_next_call(since, peer, REQUEST_VOTE);
		expect_int(CANDIDATES_1, "args->term", term, requests.to[peer]->args.any.term);
	}
	one_given("is a candidate in term %d, in a cluster of 4",
		"是任期 %d 的候选人，集群有 4 个服务器", term);
	return requests;
}

struct requests one_lead(void)
{
	struct requests requests = one_campaign();
	int term = one_term_now();

	one_answer_vote(requests.to[2], term, true);
	one_answer_vote(requests.to[3], term, true);
	expect_state(CANDIDATES_2, term, true);
	one_given("is the leader of term %d, in a cluster of 4",
		"是任期 %d 的领导者，集群有 4 个服务器", term);
	return requests;
}

void expect_log(const struct rule *rule, const char *log)
{
	int n = (int)strlen(log), term = one_term_now();
	char want[40];

	snprintf(want, sizeof(want), "%s", one_spelled(log));
	if (n > 0 && !one_append_at(ONE, (struct append){term, n, log[n - 1] - '0', "", 0}).success)
		violates(rule,
			"server 1 %s.%.0s After %s, its log should be %s, but it refuses a heartbeat "
			"that names the last of these entries",
			"服务器 1 %.0s%s。%s 之后，日志应为 %s，但它拒绝了指向其中最后一个条目的心跳",
			situation[0], situation[1], last_call, want);
	for (int t = 1; t <= term; t++)
		if (one_append_at(ONE, (struct append){term, n + 1, t, "", 0}).success)
			violates(rule,
				"server 1 %s.%.0s After %s, its log should be %s, but it accepts a "
				"heartbeat with prev_log_index %d and prev_log_term %d",
				"服务器 1 %.0s%s。%s 之后，日志应为 %s，但它接受了 prev_log_index 为 %d、"
				"prev_log_term 为 %d 的心跳",
				situation[0], situation[1], last_call, want, n + 1, t);
}

void expect_saved(const struct rule *rule, int index, int term, const char *log)
{
	const struct persistent_state *disk = &ONE->disk.state;
	char seen[LONGEST_LOG + 1] = "";

	expect_int(rule, "persister_read()->last_included_index", index, disk->last_included_index);
	expect_int(rule, "persister_read()->last_included_term", term, disk->last_included_term);
	expect_int(rule, "persister_read()->snapshot->index", index,
		disk->snapshot ? disk->snapshot->index : 0);
	for (int i = 0; i < disk->log_length && i < LONGEST_LOG; i++)
		seen[i] = (char)('0' + disk->log[i].term);
	expect_text(rule, "persister_read()->log", one_spelled(log), one_spelled(seen));
}

void expect_vote(const struct rule *rule, bool granted, struct request_vote_reply reply)
{
	expect_that(rule, "reply->vote_granted", granted, reply.vote_granted);
	expect_int(rule, "reply->term", one_term_now(), reply.term);
}
