/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/leaderless.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/bytes.h"
#include "server/base/log.h"
#include "server/etcdserver/etcdserver.h"
#include "server/etcdserver/members/peers.h"
#include "server/etcdserver/raft_thread.h"
#include "server/etcdserver/thread_role.h"
#include "server/metrics/metrics.h"

/* A member's turn to ask for votes must be longer than an election, which takes two round trips and
 * two syncs. So a turn lasts --heartbeat-interval, plus this time and two round trips. */
#define SYNC_NS (SECOND_NS / 20)

/* --- writes that went to the leader ---------------------------------------------------------- */

void leaderless_proposed(struct leaderless *l, uint64_t id)
{
	uint64_t *found =
		l->n_lost && id ? bsearch(&id, l->lost, l->n_lost, sizeof id, id_order) : NULL;

	if (found)
		memmove(found, found + 1, (size_t)(l->lost + l->n_lost-- - found - 1) * sizeof id);
}

static void note_lost(struct raft_thread *t, raft_id leader, raft_term term)
{
	struct leaderless *l = &t->leaderless;

	l->leader = leader;
	l->lost_in = term;
	free(l->lost);
	l->n_lost = wait_ids(t->wait, &l->lost);
	qsort(l->lost, l->n_lost, sizeof *l->lost, id_order);
	for (size_t i = 1; i < l->n_lost; i++)
		assert(l->lost[i - 1] < l->lost[i]); /* leaderless_proposed searches them */
	for (const struct mail *m = t->proposals.waiting.first; m; m = m->next)
		leaderless_proposed(l, container_of(m, const struct proposal, mail)->id);
}

/* No proposal goes to a silent leader (leadership_accepts_proposals), so the list of lost calls
 * stays complete. */
static void follow_leader_changes(struct raft_thread *t, const struct raft_basic_status *st)
{
	struct leaderless *l = &t->leaderless;
	raft_id lead = st->soft_state.lead;

	if (l->leads && lead != st->id)
		note_lost(t, st->id, l->leads);
	l->leads = lead == st->id && !st->lead_transferee ? st->hard_state.term : 0;

	if (leadership_is_silent(t, st)) {
		if (l->leader == lead)
			return;
		note_lost(t, lead, st->hard_state.term);
		if (l->n_lost)
			log_info("writes are waiting for a silent leader",
				LOG_ID("leader-member-id", lead), LOG_U64("writes", l->n_lost));
	} else if (lead) {
		if (lead == l->leader && st->hard_state.term == l->lost_in)
			l->n_lost = 0; /* the leader was not lost, so neither are its proposals */
		l->leader = RAFT_NONE;
	}
}

/* A vote request has a context only in a leadership transfer. */
static bool is_transfer(const struct raft_message *m)
{
	return m->type == MSG_TIMEOUT_NOW || (m->type == MSG_VOTE && m->context.len);
}

void leaderless_applied(struct raft_thread *t, const struct raft_entries *ents)
{
	struct leaderless *l = &t->leaderless;
	struct rpc_call *call;

	assert(this_thread == THREAD_RAFT);
	if (!l->n_lost || !ents->len || ents->v[ents->len - 1].term <= l->lost_in)
		return;
	for (size_t i = 0; i < l->n_lost; i++)
		if ((call = wait_take(t->wait, l->lost[i]))) {
			metrics_inc(METRICS_PROPOSALS_FAILED);
			rpc_call_fail(call, RPC_TIMEOUT_LEADER_FAILED);
		}
	l->n_lost = 0;
}

/* --- the next leader ------------------------------------------------------------------------- */

static bool is_on(const struct raft_thread *t)
{
	const struct config *cfg = etcdserver_config(t->server);

	return cfg->early_election && cfg->pre_vote;
}

/* `lost` is the former leader, or RAFT_NONE if this member was the leader. */
static void begin_early_election(struct raft_thread *t, raft_id lost)
{
	const struct config *cfg = etcdserver_config(t->server);
	uint64_t turn = cfg->heartbeat_ms * 1000000ull + SYNC_NS + 2 * t->peers->round_trip_ns;
	struct raft_status st;

	raft_rawnode_status(t->node, &st);
	early_election_begin(&t->leaderless.election, &st, lost, turn,
		cfg->election_ms * 1000000ull, util_mono_ns());
	raft_status_free(&st);
}

static void forget(struct raft_thread *t, const struct raft_basic_status *st)
{
	raft_rawnode_forget_leader(t->node);
	note_lost(t, st->soft_state.lead, st->hard_state.term);
	begin_early_election(t, st->soft_state.lead);
}

void leaderless_ended(struct raft_thread *t, raft_id id)
{
	struct raft_basic_status st = raft_rawnode_basic_status(t->node);

	assert(this_thread == THREAD_RAFT);
	if (!is_on(t) || st.soft_state.lead != id)
		return;
	log_warn("the leader refuses connections: voting for another one",
		LOG_ID("local-member-id", etcdserver_member_id(t->server)),
		LOG_ID("leader-member-id", id));
	forget(t, &st);
}

void leaderless_observe(struct raft_thread *t, const struct raft_message *m)
{
	struct raft_basic_status st = raft_rawnode_basic_status(t->node);

	/* The leader was only slow. It passes the proposals on to the transferee. */
	if (is_transfer(m) && leadership_is_silent(t, &st))
		t->leaderless.n_lost = 0;
	if (!is_on(t) || !early_election_leader_asks(&st, m))
		return;
	forget(t, &st);
	early_election_wait(&t->leaderless.election, util_mono_ns());
}

void leaderless_back(struct raft_thread *t, raft_id id)
{
	if (id == t->leaderless.leader)
		early_election_wait(&t->leaderless.election, util_mono_ns());
}

void leaderless_refused(struct raft_thread *t)
{
	early_election_refused(&t->leaderless.election, util_mono_ns());
}

void leaderless_check(struct raft_thread *t, uint64_t now_ns)
{
	struct leaderless *l = &t->leaderless;
	struct raft_basic_status st = raft_rawnode_basic_status(t->node);

	assert(this_thread == THREAD_RAFT);
	if (early_election_deposes(&l->election, &st) && is_on(t))
		begin_early_election(t, RAFT_NONE);
	if (early_election_asks(&l->election, &st, now_ns))
		raft_rawnode_campaign(t->node);
	follow_leader_changes(t, &st);
}
