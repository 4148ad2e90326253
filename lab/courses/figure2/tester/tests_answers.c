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
	one_fail_lacking(peer, index);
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
		model_fail_unapplied(ONE, index);
}

void enumerate_followers(void)
{
	for (struct state s = {0}; case_fits(&s.log, ENTRIES); case_next_state(&s))
		for (struct log log = {0}; case_fits(&log, ENTRIES); case_next_log(&log))
			if (case_can_coexist(&s.log, &log) && case_is_chosen())
				try_follower(&s, &log);
}

/* ---- One lost message ---- */

#define LOSSES 12 /* so many messages between the leader and server 2 are each lost once */

/* deliver_but_one delivers the leader's calls after `delivered` in their order, with their answers.
 * Server 4 is down. *until_loss counts down with each message to or from server 2. */
static void deliver_but_one(struct call *call, const struct call *delivered, int *until_loss)
{
	bool loses_call, loses_answer;

	if (call == delivered)
		return;
	deliver_but_one(call->older, delivered, until_loss);
	if (call->kind == REQUEST_VOTE || call->to->id == OTHER_LEADER)
		return;
	loses_call = call->to->id == 2 && *until_loss == 0;
	loses_answer = call->to->id == 2 && *until_loss == 1;
	if (call->to->id == 2)
		*until_loss -= 2;
	if (!loses_call)
		model_give(call);
	if (!loses_call && !loses_answer)
		model_answer(call);
}

/* Returns: the first server that has not applied this entry. NULL if there is none, or if the
 * leader's term has ended. */
static struct server *first_behind(int index)
{
	struct server *behind = NULL;

	for (int id = MAJORITY; id >= 1; id--) {
		struct server *s = &cluster->server[id];

		if (!one_is(LEADER) || model_of(s)->term > one_term())
			return NULL;
		if (s->service.last_applied < index)
			behind = s;
	}
	return behind;
}

/* This case comes first, so that a failure names a loss only if the loss matters. */
#define NO_LOSS (-1)

static _Noreturn void fail_after_loss(struct server *behind, int index, int loss)
{
	if (loss % 2 == 1)
		verdict_add_note(
			"The network has lost one answer of server 2, and no further command has come.",
			"网络丢失了服务器 2 的一个应答，此后没有新的命令。");
	else if (loss != NO_LOSS)
		verdict_add_note(
			"The network has lost one call to server 2, and no further command has come.",
			"网络丢失了发给服务器 2 的一次调用，此后没有新的命令。");
	model_tick(behind, 1); /* so that the failure lists its events */
	if (behind == ONE)
		model_fail_unapplied(ONE, index);
	trace_stall(model_of(behind)->commit_min >= index ? APPLYING : NULL,
		"the leader has applied entry %d, but server %d never applies it. The highest leaderCommit that it has received is %d",
		"领导者已应用条目 %d，但服务器 %d 始终没有应用它。它收到的最大 leaderCommit 是 %d",
		index, behind->id, model_of(behind)->now.leader_commit);
}

/* try_loss lets a bare majority apply one command. In tests of a cluster, the next command would
 * repair the loss. */
static void try_loss(const struct state *s, int loss)
{
	const struct call *delivered = NULL;
	int until_loss = loss;
	int index;

	case_begin(MODEL_SERVERS);
	case_enter(ONE, s);
	one_win();
	model_submit(ONE);
	index = model_of(ONE)->log.length;
	for (int ticks = 0; first_behind(index); ticks++) {
		struct call *newest = cluster->held;

		if (ticks == 2 * model_timeout_ticks(ONE))
			fail_after_loss(first_behind(index), index, loss);
		deliver_but_one(newest, delivered, &until_loss);
		delivered = newest;
		for (int id = MAJORITY; id >= 1; id--)
			model_tick(&cluster->server[id], 1);
	}
}

void enumerate_losses(void)
{
	if (verdict_is_strict)
		return; /* --strict has no such cases */
	for (struct state s = {0}; case_fits(&s.log, 1); case_next_state(&s))
		for (int loss = NO_LOSS; loss < LOSSES; loss++)
			if (last_term(&s.log) <= FIRST_TERM && case_is_affordable())
				try_loss(&s, loss);
}
