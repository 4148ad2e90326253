/* SPDX-License-Identifier: Apache-2.0 */
/* The properties that hold after each step. raft/simulation/safety.h adds those of entries. */
#include "raft/test/checker/checker.h"

static bool is_bootstrap_entry(raft_index index)
{
	return setup.begin == BEGIN_BOOTSTRAP && index <= setup.voters;
}

static bool has_saved(unsigned id, const struct raft_entry *e)
{
	struct raft_storage *durable = raft_memory_storage_base(state.node[id].disk.durable);
	raft_term term;

	return durable->ops->term(durable, e->index, &term) == RAFT_OK && term == e->term;
}

static void check_first_commit(unsigned id, const struct raft_entry *e)
{
	unsigned saved_by = 0;

	if (!is_leader(id))
		run_fail("node %u commits index %llu, which no leader has committed", id, e->index);
	node_for_each(other)
		if (has_saved(other, e))
			saved_by |= BIT(other);
	if (!members_is_quorum(members_in_force(id), saved_by))
		run_fail("node %u commits index %llu, which no quorum has synced", id, e->index);
}

static void record_commit(unsigned id, const struct raft_entry *e)
{
	uint32_t write = 0;

	if (e->index > INDEX_MAX)
		state_exceeds("INDEX_MAX");
	if (!is_bootstrap_entry(e->index))
		check_first_commit(id, e);
	state.committed = e->index;
	state.log[e->index] = (struct committed_entry){
		.term = (uint16_t)e->term,
		.leader_term = (uint16_t)raft_of(id)->term,
		.members = members_after(state.log[e->index - 1].members, e),
	};
	if (e->type == RAFT_ENTRY_NORMAL && e->len == sizeof(write))
		memcpy(&write, e->data, sizeof(write));
	state.committed_write = RAFT_MAX(state.committed_write, write);
}

void safety_check_commit(unsigned id)
{
	struct node *n = &state.node[id];
	raft_index commit = raft_of(id)->raft_log.committed;

	if (commit == n->checked_commit)
		return;
	if (commit < n->checked_commit)
		run_fail("the commit index of node %u falls to %llu", id, commit);
	for (raft_index i = RAFT_MAX(n->checked_commit + 1, first_index_of(id)); i <= commit; i++) {
		const struct raft_entry *e = entry_of(id, i);

		if (i > state.committed)
			record_commit(id, e);
		if (e->term != state.log[i].term)
			run_fail("node %u commits a second entry at index %llu", id, i);
	}
	n->checked_commit = commit;
}

/* A snapshot changes the members before the application has installed it. */
static raft_index members_index(unsigned id)
{
	return RAFT_MAX(state.node[id].applied, first_index_of(id) - 1);
}

static void check_members(unsigned id)
{
	raft_index index = members_index(id);
	struct members seen = members_in_force(id);
	struct members expected = state.log[index].members;

	if (index == 0 && !members_all(seen)) /* the node has not joined yet */
		return;
	/* A bootstrap takes effect before it is applied. */
	if (is_bootstrap_entry(index) && seen.voters == state.log[setup.voters].members.voters)
		expected = state.log[setup.voters].members;
	/* A snapshot may name a later member as a learner (raft/snapshot.c). */
	for (raft_index i = index + 1; i <= state.committed; i++) {
		unsigned added = members_all(state.log[i].members) & ~members_all(expected);

		seen.learners &= ~added;
	}
	if (!members_equal(seen, expected))
		run_fail("node %u has other members than those of index %llu", id, index);
}

bool safety_holds_lease(unsigned id)
{
	if (!setup.lease_reads || is_stopped(id) || !is_leader(id))
		return false;
	return raft_committed_entry_in_current_term(raft_of(id)) && raft_lease_holds(raft_of(id));
}

static void check_new_leader(unsigned id)
{
	raft_term term = raft_of(id)->term;

	if (term > TERM_MAX)
		state_exceeds("TERM_MAX");
	if (state.leader[term])
		run_fail("node %u wins term %llu, which node %u has won", id, term,
			state.leader[term]);
	state.leader[term] = (uint8_t)id;
	state.node[id].won_term = term;

	node_for_each(old)
		if (raft_of(old)->term < term && safety_holds_lease(old))
			run_fail("node %u wins term %llu during the lease of node %u", id, term,
				old);

	for (raft_index i = first_index_of(id); i <= state.committed; i++) {
		bool has_entry =
			i <= last_index_of(id) && entry_of(id, i)->term == state.log[i].term;

		if (!has_entry && state.log[i].leader_term < term)
			run_fail("node %u wins term %llu without the committed index %llu", id,
				term, i);
	}
}

/* Only the quorums of neighbouring configurations are sure to overlap. */
static void check_candidate(unsigned id)
{
	unsigned changes = 0;

	for (raft_index i = members_index(id) + 1; i <= last_index_of(id); i++)
		if (entry_of(id, i)->type != RAFT_ENTRY_NORMAL)
			changes++;
	if (changes > 1)
		run_fail("candidate %u is %u changes behind its own log", id, changes);
}

static void check_term_and_vote(unsigned id)
{
	struct node *n = &state.node[id];
	const struct raft *r = raft_of(id);
	bool has_voted = r->term == n->checked_term && n->checked_vote != RAFT_NONE;

	if (r->term < n->checked_term)
		run_fail("the term of node %u falls to %llu", id, r->term);
	if (has_voted && r->vote != n->checked_vote)
		run_fail("node %u changes its vote in term %llu", id, r->term);
	n->checked_term = r->term;
	n->checked_vote = r->vote;
}

void safety_check_node(unsigned id)
{
	const struct raft *r = raft_of(id);

	check_term_and_vote(id);
	if (is_leader(id) && state.node[id].won_term != r->term)
		check_new_leader(id);
	if (r->state == RAFT_STATE_CANDIDATE)
		check_candidate(id);
	safety_check_commit(id);
	check_members(id);
}

void safety_check_saved(unsigned id, const struct raft_entry *ents, size_t len)
{
	struct raft_storage *log = raft_memory_storage_base(state.node[id].disk.cached);

	for (size_t i = 0; i < len; i++) {
		raft_term prev_term;

		if (log->ops->term(log, ents[i].index - 1, &prev_term) == RAFT_OK)
			raft_safety_check_saved(state.safety, id, &ents[i], prev_term);
	}
}

void safety_check_sent(unsigned id, const struct raft_message *m)
{
	bool is_from_leader = m->type == MSG_APP || m->type == MSG_HEARTBEAT;

	if (m->commit == 0)
		return;
	if (m->commit > state.committed)
		run_fail("node %u announces index %llu, which is not committed", id, m->commit);
	if (!is_from_leader && m->reject_hint != state.log[m->commit].term)
		run_fail("node %u announces index %llu with a wrong term", id, m->commit);
}

void safety_check_read(unsigned id, raft_index index)
{
	const struct node *n = &state.node[id];

	counts.reads++;
	if (!n->is_reading)
		run_fail("node %u gets the answer to a read that does not wait", id);
	if (index < n->read_floor)
		run_fail("node %u reads at index %llu, but index %llu was applied before", id,
			index, n->read_floor);
	if (index > state.committed)
		run_fail("node %u reads at index %llu, which is not committed", id, index);
}

bool safety_is_stale_leader(unsigned id)
{
	return !is_stopped(id) && is_leader(id) && raft_of(id)->raft_log.committed < state.applied;
}
