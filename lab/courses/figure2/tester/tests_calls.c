/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gives each small call to server 1, in each small state and each role.
 */
#include "tests_cases.h"

/* ---- The roles of server 1 ---- */

enum past { FOLLOWS, CAMPAIGNS, LEADS, HAS_LOST, HAS_NOT_VOTED, HAS_VOTED, HAS_RESTARTED, PASTS };

static const struct {
	int term, vote;
} after_past[] = {
	[FOLLOWS] = {LAST_TERM, 0},
	[CAMPAIGNS] = {LAST_TERM + 1, 1},
	[LEADS] = {LAST_TERM + 1, 1},
	[HAS_LOST] = {LAST_TERM + 1, 1},
	[HAS_NOT_VOTED] = {LAST_TERM + 2, 0},
	[HAS_VOTED] = {LAST_TERM + 2, 2},
	[HAS_RESTARTED] = {LAST_TERM + 2, 2},
};

/* The term of server 1 after enter(): in the small case, and in fact. */
static struct {
	int small_term, term;
} entered;

/* Some servers ignore candidates while they have a leader (section 6 of the paper). So a server
 * starts an election before it gets to vote. */
static void enter(const struct state *s, enum past past, int servers)
{
	int term = shift_term(after_past[past].term);
	struct question q;

	case_begin(servers);
	case_enter(ONE, s);
	if (past != FOLLOWS)
		one_campaign(ONE);
	if (past == LEADS)
		one_win();
	if (past == HAS_LOST) {
		q = one_heartbeat(term, shift_index(s->commit), shift_index(s->commit));
		one_ask(ONE, &q);
	}
	if (past == HAS_NOT_VOTED) {
		struct call *call = one_next_call(4);

		call->is_given = true;
		call->reply.any.term = term;
		model_answer(call);
	}
	if (past == HAS_VOTED || past == HAS_RESTARTED) {
		q = one_rival(term, 2);
		one_ask(ONE, &q);
	}
	if (past == HAS_RESTARTED)
		model_restart(ONE);
	case_wait();
	entered.small_term = after_past[past].term;
	entered.term = one_term();
}

/* ask shifts a call, and gives it to server 1. A wait may have raised the server's term. */
static void ask(const struct question *small)
{
	struct question q = case_shift(*small);

	if (small->term == entered.small_term)
		q.term = entered.term;
	if (small->term > entered.small_term)
		q.term = entered.term + 1 + shift.term[LAST_TERM];
	one_ask(ONE, &q);
}

/* is_possible reports whether a right server could make this call. */
static bool is_possible(const struct state *s, enum past past, const struct question *q)
{
	int term = after_past[past].term;
	int common = case_common_length(&s->log, &q->log);
	bool diverges = common < min(s->log.length, q->log.length);

	if (last_term(&q->log) > q->term)
		return false;
	if (q->kind == REQUEST_VOTE) {
		if (q->term == term && q->sender == after_past[past].vote)
			return common ==
			       max(s->log.length, q->log.length); /* the same request again */
		return last_term(&q->log) < q->term;
	}
	if (q->term == term && past == LEADS)
		return false;
	if (diverges && last_term(&s->log) == q->term)
		return false; /* a leader never replaces its own entries */
	return !diverges || common >= s->commit || q->term < LAST_TERM;
}

/* ---- The events after a call ---- */

/* show_state shows the vote, a candidate's votes, the commit index and the log. */
static void show_state(int sender)
{
	const struct model *m = model_of(ONE);
	const struct rule *rule = m->rule;
	int asked = m->vote != 0 ? m->vote : sender;

	one_show_vote(asked == 3 ? 2 : 3);
	if (one_is(CANDIDATE))
		one_win();
	if (features == WITH_TERMS)
		return;
	model_tick(ONE, SOON);
	model_await_applied(ONE);
	one_show_log(rule);
}

/* show_timer repeats the call. An election starts if and only if the call restarts no timer. */
static void show_timer(const struct question *q)
{
	static int longest_timeout = 60; /* in ticks; grows with the timeouts seen */
	const struct model *m = model_of(ONE);
	int term = m->term;
	int ticks = 0;

	while (one_term() == term) {
		model_tick(ONE, HEARTBEAT_TICKS);
		ticks += HEARTBEAT_TICKS;
		ask(q);
		if (m->ticks == 0 && m->term == term && ticks >= longest_timeout)
			return;
		if (m->ticks > ELECTION_TICKS_MAX) {
			trace_report(HARMLESS, one_timer_rule(ONE),
				"the server has had this call every 100 ms, and should have started an election",
				"服务器每 100 毫秒收到一次该调用，应当已发起选举");
			return;
		}
	}
	longest_timeout = max(longest_timeout, ticks);
}

/* repeat_late gives the call again, and then the sender's earlier, shorter calls. */
static void repeat_late(struct question q)
{
	ask(&q);
	while (q.kind != REQUEST_VOTE && q.log.length > 1) {
		q.log.length--;
		q.prev = min(q.prev, q.log.length);
		q.commit = min(q.commit, q.log.length - 1);
		ask(&q);
	}
}

static void begin_call(const struct state *s, enum past past, const struct question *q)
{
	enter(s, past, 1);
	ask(q);
	trace_focus();
}

/* Each way to continue changes the server, so each needs a new one. That takes long, so most of
 * them run with only one leaderCommit. */
static void try_call(const struct state *s, enum past past, const struct question *q)
{
	bool is_known = features == WITH_DISKS && past != HAS_RESTARTED; /* from 3B */
	bool has_saved;

	if (q->kind == APPEND_ENTRIES ? !case_of_many_is_chosen() : !case_is_chosen())
		return;
	begin_call(s, past, q);
	has_saved = features >= WITH_DISKS && ONE->disk.changed;
	if (!is_known)
		show_state(q->sender);
	shift.ticks = 0; /* one wait is enough */
	if (has_saved && q->commit == 0) {
		begin_call(s, past, q);
		model_restart(ONE);
		show_state(q->sender);
	}
	if (is_known)
		return;
	if (q->kind != APPEND_ENTRIES || q->commit == q->log.length) {
		begin_call(s, past, q);
		repeat_late(*q);
		show_state(q->sender);
	}
	if (q->commit == 0) {
		begin_call(s, past, q);
		if (!one_is(LEADER) && !verdict->rule) /* it can only warn, and takes long then */
			show_timer(q);
	}
	if (q->commit == 0 && max(s->log.length, q->log.length) < ENTRIES) {
		enter(s, past, MODEL_SERVERS);
		ask(q);
		trace_focus();
		one_show_progress();
	}
}

/* try_no_call checks a state itself, so that no call is blamed for an earlier mistake. */
static void try_no_call(const struct state *s, enum past past)
{
	if (features == WITH_TERMS || !case_is_chosen())
		return;
	enter(s, past, 1);
	one_show_log(past == HAS_RESTARTED ? RESTARTS : APPEND_ENTRIES_2);
	enter(s, past, 1);
	one_campaign(ONE);
}

/* try_sender tries each call of a sender with this term and log. */
static void try_sender(const struct state *s, enum past past, struct question q)
{
	/* A leader may have committed more than it sends. */
	int commit_max = features == WITH_TERMS ? 0 : q.log.length + 1;

	if (q.kind == REQUEST_VOTE) {
		for (q.sender = 2; q.sender <= 3; q.sender++)
			if (is_possible(s, past, &q))
				try_call(s, past, &q);
		return;
	}
	if (!is_possible(s, past, &q))
		return;
	if (q.kind == INSTALL_SNAPSHOT) {
		if (q.log.length > 0)
			try_call(s, past, &q);
		return;
	}
	for (q.prev = q.log.length; q.prev >= 0; q.prev--)
		for (q.commit = 0; q.commit <= commit_max; q.commit++)
			try_call(s, past, &q);
}

static void try_calls(const struct state *s, enum past past, enum call_kind kind)
{
	struct question q = {.kind = kind, .sender = OTHER_LEADER};
	int term = after_past[past].term;

	if (past == HAS_RESTARTED && (features < WITH_DISKS || s->commit > s->snapshot))
		return;
	try_no_call(s, past);
	for (; case_fits(&q.log, ENTRIES); case_next_log(&q.log)) {
		if (!case_can_coexist(&s->log, &q.log))
			continue;
		for (q.term = term + 1; q.term >= term - 1; q.term--)
			try_sender(s, past, q);
	}
}

void enumerate_calls(enum call_kind kind)
{
	for (struct state s = {0}; case_fits(&s.log, ENTRIES); case_next_state(&s)) {
		if (features == WITH_SNAPSHOTS && kind != INSTALL_SNAPSHOT && s.snapshot == 0)
			continue; /* 3C has these cases */
		for (enum past past = FOLLOWS; past < PASTS; past++)
			try_calls(&s, past, kind);
	}
}

void enumerate_restarts(void)
{
	for (struct state s = {0}; case_fits(&s.log, ENTRIES); case_next_state(&s))
		for (enum past past = FOLLOWS; past < PASTS; past++) {
			if (!case_is_chosen())
				continue;
			enter(&s, past, 1);
			model_restart(ONE);
			trace_focus();
			show_state(0);
			model_restart(ONE);
			one_win();
		}
}

/* ---- Cases that a sample would reach too rarely ---- */

/* For each seed: */
#define LONG_VOTERS 20
#define LONG_REPAIRS 30

/* lead_idly delivers a leader's heartbeats to a majority, for shift.ticks. The followers' clocks
 * stand still, so threads that they start for a timeout never end. */
static void lead_idly(void)
{
	while (one_is(LEADER) && model_of(ONE)->ticks < shift.ticks && !threads_are_many()) {
		model_tick(ONE, HEARTBEAT_TICKS);
		one_replicate(2);
		one_replicate(4);
	}
}

void check_long_waits(void)
{
	for (enum past past = FOLLOWS; past <= HAS_LOST; past++) {
		struct state s = case_any_state();

		if (!case_is_drawn())
			continue;
		enter(&s, past, MODEL_SERVERS);
		if (past == LEADS && features >= WITH_LOGS) {
			model_submit(ONE);
			one_replicate(2);
		}
		shift_draw_ticks();
		if (past == LEADS && any(2) == 0)
			lead_idly();
		else
			case_wait();
		trace_focus();
		one_show_vote(3);
		if (any(2) == 0)
			one_show_log(SAME_ENTRY);
		one_show_progress();
	}
}

/* A long log takes long to enter. So all candidates ask the same server, each in a new term. */
void check_long_voters(void)
{
	for (int i = 0; i < LONG_VOTERS; i++) {
		struct state s = {.log = case_any_state().log};

		if (!case_is_drawn())
			continue;
		shift_draw_terms();
		shift_draw_runs();
		enter(&s, CAMPAIGNS, 1);
		for (struct log log = {0}; case_fits(&log, ENTRIES); case_next_log(&log)) {
			struct question q = {
				REQUEST_VOTE, 2, one_term() + 1, .log = shift_log(&log)};

			if (case_can_coexist(&s.log, &log))
				one_ask(ONE, &q);
		}
	}
}

/* A new leader first calls with the end of its log. Then it either repairs the follower, or dies. */
static void try_long_repair(const struct state *s, const struct question *repair)
{
	struct question q = *repair;

	enter(s, FOLLOWS, 1);
	q.kind = APPEND_ENTRIES;
	q.prev = q.log.length;
	ask(&q);
	if (any(4) == 0) {
		trace_focus();
		one_campaign(ONE);
		q = one_rival(one_term() + 1, 2);
		one_ask(ONE, &q);
		return;
	}
	ask(repair);
	trace_focus();
	if (features >= WITH_DISKS && any(2) == 0)
		model_restart(ONE);
	repeat_late(*repair);
	show_state(repair->sender);
}

void check_long_repairs(enum call_kind kind)
{
	for (int i = 0; i < LONG_REPAIRS; i++) {
		struct state s = case_any_state();
		struct question q = {
			kind, OTHER_LEADER, LAST_TERM + 1, .log = case_any_state().log};

		q.prev = case_common_length(&s.log, &q.log);
		q.commit = any(q.log.length + 2);
		s.commit = min(s.commit, q.prev);
		s.snapshot = min(s.snapshot, s.commit);
		if (q.log.length == 0 || !case_can_coexist(&s.log, &q.log) || !case_is_drawn())
			continue;
		shift_draw_terms();
		shift_draw_runs();
		try_long_repair(&s, &q);
	}
}
