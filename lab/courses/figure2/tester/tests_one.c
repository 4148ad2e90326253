/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_one.h"

/* ---- Calls and answers ---- */

bool one_ask(struct server *s, const struct question *q)
{
	const struct log *log = &q->log;
	struct call call = {
		.kind = q->kind, .from = &cluster->server[q->sender], .to = s, .is_made_up = true};
	static struct entry entries[LONGEST_LOG];

	if (q->kind == REQUEST_VOTE) {
		call.args.request_vote =
			(struct request_vote_args){q->term, q->sender, log->length, last_term(log)};
		model_give(&call);
		return call.reply.request_vote.vote_granted;
	}
	if (q->kind == INSTALL_SNAPSHOT) {
		call.args.install_snapshot = (struct install_snapshot_args){q->term, q->sender,
			log->length, last_term(log), snapshot_after(log->length)};
		model_give(&call);
		return call.reply.any.term == q->term;
	}
	for (int index = q->prev + 1; index <= log->length; index++) {
		int term = term_at(log, index);

		entries[index - q->prev - 1] = (struct entry){term, model_command(index, term)};
	}
	call.args.append_entries = (struct append_entries_args){q->term, q->sender, q->prev,
		term_at(log, q->prev), entries, log->length - q->prev, q->commit};
	model_give(&call);
	return call.reply.append_entries.success;
}

struct question one_heartbeat(int term, int index, int commit)
{
	struct question q = {APPEND_ENTRIES, OTHER_LEADER, term, model_of(ONE)->log, index, commit};

	q.log.length = index;
	return q;
}

struct question one_rival(int term, int candidate)
{
	return (struct question){REQUEST_VOTE, candidate, term, .log = model_of(ONE)->log};
}

/* newest_call returns the last call of server 1 to a peer in its term and role, or NULL. */
static struct call *newest_call(int peer)
{
	bool is_vote = one_is(CANDIDATE);
	int term = one_term();

	for (struct call *call = cluster->held; call; call = call->older)
		if (call->from == ONE && call->to->id == peer && call->args.any.term == term &&
			(call->kind == REQUEST_VOTE) == is_vote)
			return call;
	return NULL;
}

struct call *one_next_call(int peer)
{
	int ticks = 0;

	while (ticks < ELECTION_TICKS_MAX) {
		struct call *call = newest_call(peer);

		if (one_is(FOLLOWER))
			return NULL;
		if (call && !call->is_given)
			return call;
		ticks += model_tick_until_active(ONE, HEARTBEAT_TICKS);
	}
	running_judged = "raft_tick"; /* it has had no other event for five seconds */
	/* A candidate that has called this peer before lacks only its next election. */
	trace_stall(one_is(LEADER) || newest_call(peer) ? one_timer_rule(ONE) : CANDIDATES_1,
		"the server has not called server %d for five seconds",
		"服务器五秒内没有调用服务器 %d", peer);
}

void one_grant(int peer)
{
	struct call *call = newest_call(peer);

	if (!one_is(CANDIDATE) || (call && call->is_given))
		return;
	call = one_next_call(peer);
	call->is_given = true;
	call->reply.request_vote = (struct request_vote_reply){call->args.any.term, true};
	model_answer(call);
}

void one_replicate(int peer)
{
	const struct model *m = model_of(ONE);

	for (int i = 0; i < model_timeout_ticks(ONE); i++) {
		struct call *call = one_is(LEADER) ? one_next_call(peer) : NULL;

		if (!call || !one_is(LEADER))
			return;
		model_give(call);
		model_answer(call);
		if (m->now.peer[peer].match_max >= m->log.length) {
			model_await_applied(ONE);
			return;
		}
	}
	one_fail_lacking(peer, m->log.length);
}

_Noreturn void one_fail_lacking(int peer, int index)
{
	verdict->topic = "no agreement";
	trace_stall(NULL,
		"server %d has answered %d calls of the leader, but has not acknowledged entry %d",
		"服务器 %d 已应答领导者的 %d 次调用，却仍没有确认条目 %d", peer,
		model_timeout_ticks(ONE), index);
}

/* ---- Roles ---- */

bool one_is(enum role role)
{
	return model_of(ONE)->now.role == role;
}

int one_term(void)
{
	return model_of(ONE)->term;
}

const struct rule *one_timer_rule(struct server *s)
{
	static const struct rule *const rules[] = {
		[FOLLOWER] = FOLLOWERS_2, [CANDIDATE] = CANDIDATES_4, [LEADER] = LEADERS_1};

	return rules[model_of(s)->now.role];
}

int one_campaign(struct server *s)
{
	int term = model_of(s)->term;
	int ticks = 0;

	if (model_of(s)->now.role == LEADER)
		return 0;
	while (ticks < ELECTION_TICKS_MAX && model_of(s)->term == term)
		ticks += model_tick_until_active(s, ELECTION_TICKS_MAX - ticks);
	if (model_of(s)->term != term)
		return ticks;
	running_judged = "raft_tick";
	trace_stall(one_timer_rule(s), "the server should have started an election in a new term",
		"服务器应当已在新任期发起选举");
}

void one_win(void)
{
	for (int peer = MODEL_SERVERS; peer >= 2; peer--)
		one_grant(peer);
	one_campaign(ONE);
	one_grant(4);
	one_grant(3);
}

/* ---- Hidden state ---- */

/* The candidate lacks the last entry. Or its log is longer, but ends with an earlier term. */
static void ask_with_worse_logs(struct question q)
{
	int length = q.log.length;
	int term = last_term(&q.log);

	q.sender = q.sender == 2 ? 3 : 2;
	q.log.length--;
	one_ask(ONE, &q);
	if (term == 1)
		return;
	q.log.length = 0;
	log_append(&q.log, term - 1, length + 1);
	one_ask(ONE, &q);
}

void one_show_vote(int candidate)
{
	struct question q = one_rival(one_term(), candidate);

	if (model_of(ONE)->vote == 0 && q.log.length > model_of(ONE)->installed)
		ask_with_worse_logs(q);
	one_ask(ONE, &q);
}

/* next_used_term skips the gaps of a shifted case. */
static int next_used_term(int term)
{
	for (int small = FIRST_TERM; small <= LAST_TERM; small++)
		if (shift_term(small) > term)
			return shift_term(small);
	return max(term + 1, one_term() - 3);
}

void one_show_log(const struct rule *rule)
{
	const struct model *m = model_of(ONE);
	int last = m->kept;
	struct question q = one_heartbeat(m->term + 1, last, 0);
	struct question commit = one_heartbeat(q.term, last, last);
	int first_term = max(shift_term(FIRST_TERM), last_term(&q.log));

	if (rule != REQUEST_VOTE_1 && rule != REQUEST_VOTE_2) /* these say nothing about the log */
		trace_blame(rule);
	one_ask(ONE, &q);
	/* No entry of any term may follow. */
	q.prev++;
	for (int term = first_term; term < q.term && m->log.length == last;
		term = next_used_term(term)) {
		q.log.length = last;
		log_append(&q.log, term, 1);
		one_ask(ONE, &q);
	}
	trace_blame(NULL);
	one_ask(ONE, &commit);
	model_await_applied(ONE);
}

void one_show_progress(void)
{
	const struct model *m = model_of(ONE);

	one_win();
	one_replicate(4);
	if (features == WITH_TERMS)
		return;
	model_submit(ONE);
	one_replicate(2);
	one_replicate(4);
	for (int i = 0; one_is(LEADER) && m->applied < m->log.length; i++) {
		if (i == model_timeout_ticks(ONE))
			model_fail_unapplied(ONE, m->log.length);
		one_replicate(2);
		one_replicate(4);
	}
}
