/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Gives a candidate or a leader each small combination of answers from its peers.
 */
#include "tests_cases.h"

/* ---- Answers to a candidate ---- */

/* A late answer belongs to the previous election. */
enum ballot { GRANT, REFUSAL, HIGHER_TERM, LATE_GRANT, LATE_REFUSAL, LATE_HIGHER_TERM, BALLOTS };

/* try_election takes the peers' ballots as the digits of a number. */
static void try_election(int ballots)
{
	struct call *requests[2][MODEL_SERVERS + 1];
	int term;

	case_begin(MODEL_SERVERS);
	case_enter(ONE, &(struct state){0});
	for (int election = 0; election < 2; election++) {
		one_campaign(ONE);
		for (int peer = 2; peer <= MODEL_SERVERS; peer++)
			requests[election][peer] = one_next_call(peer);
		if (election == 0)
			case_wait();
	}
	term = one_term();
	for (int peer = 2; peer <= MODEL_SERVERS; peer++, ballots /= BALLOTS) {
		enum ballot ballot = ballots % BALLOTS;
		struct call *call = ballot >= LATE_GRANT ? requests[0][peer] : requests[1][peer];
		struct request_vote_reply reply = {term, false};

		if (ballot == GRANT || ballot == LATE_GRANT)
			reply = (struct request_vote_reply){call->args.any.term, true};
		if (ballot == HIGHER_TERM || ballot == LATE_HIGHER_TERM)
			reply.term++;
		call->is_given = true;
		call->reply.request_vote = reply;
		model_answer(call);
	}
	one_show_vote(2);
	one_show_progress();
}

void enumerate_elections(void)
{
	for (int ballots = 0; ballots < BALLOTS * BALLOTS * BALLOTS; ballots++)
		if (case_is_chosen())
			try_election(ballots);
}

/* ---- Answers to a leader ---- */

#define NEW_ENTRIES 2
#define AMOUNTS (NEW_ENTRIES + 1)

/* bring delivers the leader's calls to a peer until that peer has the entries up to index.
 * Returns: the last call, whose answer has not arrived; NULL if the leader has stepped down. */
static struct call *bring(int peer, int index)
{
	for (int i = 0; i < model_timeout_ticks(ONE); i++) {
		struct call *call = one_next_call(peer);
		const struct append_entries_args *args;

		if (!one_is(LEADER))
			return NULL;
		args = &call->args.append_entries;
		model_give(call);
		if (call->reply.append_entries.success &&
			args->prev_log_index + args->n_entries >= index)
			return call;
		model_answer(call);
	}
	trace_fail(LEADERS_3, "the server never sends entry %d to server %d",
		"服务器始终没有把条目 %d 发给服务器 %d", index, peer);
}

/* try_acknowledgements takes the peers' numbers of new entries as the digits of a number. The
 * answers arrive after the leader has appended all new entries. */
static void try_acknowledgements(const struct state *s, int amounts)
{
	struct call *calls[MODEL_SERVERS + 1] = {0};
	int match[MODEL_SERVERS + 1] = {0};
	int last;

	case_begin(MODEL_SERVERS);
	last = shift_index(s->log.length);
	for (int peer = 2; peer <= MODEL_SERVERS; peer++, amounts /= AMOUNTS) {
		match[peer] = last + amounts % AMOUNTS;
		case_enter(&cluster->server[peer], s);
	}
	case_enter(ONE, s);
	one_win();
	for (int index = last; index <= last + NEW_ENTRIES; index++) {
		if (index > last)
			model_submit(ONE);
		for (int peer = 2; peer <= MODEL_SERVERS; peer++)
			if (match[peer] == index)
				calls[peer] = bring(peer, index);
	}
	case_wait();
	for (int peer = 2; peer <= MODEL_SERVERS && calls[peer]; peer++) {
		model_answer(calls[peer]);
		model_await_applied(ONE);
	}
	trace_focus();
	model_tick(ONE, SOON);
}

void enumerate_acknowledgements(void)
{
	for (struct state s = {0}; case_fits(&s.log, ENTRIES); case_next_state(&s))
		for (int amounts = 0; amounts < AMOUNTS * AMOUNTS * AMOUNTS; amounts++)
			if (case_is_chosen())
				try_acknowledgements(&s, amounts);
}

/* try_follower lets a leader commit a command. It needs server 2, which has this log. The calls of
 * each tick arrive in reverse order, so the answers to the older ones are late. */
static void try_follower(const struct state *s, const struct log *log)
{
	const struct call *delivered = NULL;
	int index;

	case_begin(MODEL_SERVERS);
	index = shift_index(s->log.length) + 1;
	case_enter(&cluster->server[2], &(struct state){.log = *log});
	case_enter(ONE, s);
	one_win();
	model_submit(ONE);
	for (int i = 0; i < model_timeout_ticks(ONE) && ONE->service.last_applied < index; i++) {
		struct call *newest = cluster->held;

		for (struct call *call = newest; call != delivered; call = call->older) {
			if (call->kind == REQUEST_VOTE || call->to->id == OTHER_LEADER)
				continue;
			model_give(call);
			model_answer(call);
		}
		delivered = newest;
		model_tick(ONE, 1);
	}
	if (ONE->service.last_applied != index)
		model_fail_uncommitted(ONE, index);
}

void enumerate_followers(void)
{
	for (struct state s = {0}; case_fits(&s.log, ENTRIES); case_next_state(&s))
		for (struct log log = {0}; case_fits(&log, ENTRIES); case_next_log(&log))
			if (case_can_coexist(&s.log, &log) && case_is_chosen())
				try_follower(&s, &log);
}
