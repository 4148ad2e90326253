/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/extra/early_election.h"

#include <assert.h>

/* The requests for votes in one turn: at 1/32, 1/16, ..., 1/2 of it. The retries reach members that
 * notice the loss later. The last election has half a turn before the next member's turn. */
#define ASKS 5

bool early_link_is_dead(const struct early_link *l, uint64_t reset_timeout)
{
	return !l->has_inbound && !l->has_outbound && l->refused &&
	       (l->closed || l->down_time >= reset_timeout);
}

void early_election_end(struct early_election *e)
{
	e->next = EARLY_ELECTION_NEVER;
}

static void plan(struct early_election *e, uint64_t begin)
{
	assert(e->members >= 2 && e->rank < e->members);
	e->begin = begin;
	e->asked = 0;
	e->next = begin + e->turn / 32;
}

/* Finds the rank of self among the voters without the lost one. Returns: false if it has no vote,
 * or is the only voter left. */
static bool find_rank(
	struct early_election *e, const struct raft_conf_state *cs, raft_id self, raft_id lost)
{
	const struct raft_ids *sets[] = {&cs->voters, &cs->voters_outgoing};
	bool votes = false;

	e->rank = e->members = 0;
	for (int s = 0; s < 2; s++)
		for (uint32_t i = 0; i < sets[s]->len; i++) {
			raft_id id = sets[s]->id[i];
			bool twice = false;
			for (uint32_t j = 0; s == 1 && j < cs->voters.len; j++)
				twice = twice || cs->voters.id[j] == id;
			if (twice || id == lost)
				continue;
			e->members++;
			e->rank += id < self;
			votes = votes || id == self;
		}
	return votes && e->members > 1;
}

void early_election_begin(struct early_election *e, const struct raft_status *st, raft_id lost,
	uint64_t turn, uint64_t timeout, uint64_t now)
{
	assert(turn > 0); /* or early_election_asks() would loop for ever */
	*e = (struct early_election){.next = EARLY_ELECTION_NEVER,
		.turn = turn,
		.term = st->basic.hard_state.term,
		.led = e->led};
	if (!find_rank(e, &st->config, st->basic.id, lost))
		return;
	e->end = now + timeout + e->members * turn;
	/* A deposed leader has all entries that it committed, so it is the most likely winner. It
	 * does not wait for its rank. */
	plan(e, lost ? now + e->rank * turn : now);
}

bool early_election_deposes(struct early_election *e, const struct raft_basic_status *st)
{
	const struct raft_hard_state *hs = &st->hard_state;
	bool deposed = e->led && hs->term > e->led && !hs->vote && !st->soft_state.lead;

	e->led = st->soft_state.raft_state == RAFT_STATE_LEADER ? hs->term : 0;
	return deposed;
}

bool early_election_leader_asks(const struct raft_basic_status *st, const struct raft_message *m)
{
	return (m->type == MSG_PRE_VOTE || m->type == MSG_VOTE) && m->from == st->soft_state.lead &&
	       m->term > st->hard_state.term;
}

void early_election_wait(struct early_election *e, uint64_t now)
{
	if (e->next != EARLY_ELECTION_NEVER)
		plan(e, now + (e->rank + 1) * e->turn);
}

/* If only two voters are left, the other one cannot win without this member's vote. */
static bool decides(const struct early_election *e)
{
	return e->members == 2;
}

void early_election_refused(struct early_election *e, uint64_t now)
{
	/* Several members may refuse at the same time. Stagger them, to avoid a split vote. */
	uint64_t begin = now + (decides(e) ? 0 : e->rank * e->turn / 8);

	if (e->next != EARLY_ELECTION_NEVER && !e->voted && begin < e->begin)
		plan(e, begin);
}

/* enter handles a new term. Its candidate gets a turn to win. The turn doubles with each term
 * (exponential backoff), because votes may take longer than estimated. */
static void enter(struct early_election *e, const struct raft_hard_state *hs, uint64_t now)
{
	assert(now < e->end);
	e->term = hs->term;
	e->voted = hs->vote != RAFT_NONE;
	if (e->terms++ && e->turn < e->end - now)
		e->turn *= 2;
	if (decides(e) && !e->voted)
		plan(e, now);
	else
		early_election_wait(e, now);
}

bool early_election_asks(struct early_election *e, const struct raft_basic_status *st, uint64_t now)
{
	if (e->next == EARLY_ELECTION_NEVER)
		return false;
	if (st->soft_state.lead != RAFT_NONE || now >= e->end) {
		early_election_end(e);
		return false;
	}
	assert(e->begin <= e->next && e->asked < ASKS);
	if (st->hard_state.term != e->term)
		enter(e, &st->hard_state, now);
	if (now < e->next)
		return false;
	if (now > e->begin + e->turn * 5 / 8) { /* too late: the next member is about to ask */
		while (e->begin < now)
			e->begin += e->members * e->turn;
		plan(e, e->begin);
		return false;
	}
	if (++e->asked < ASKS)
		e->next = e->begin + (e->turn / 32 << e->asked);
	else
		plan(e, e->begin + e->members * e->turn);
	return true;
}
