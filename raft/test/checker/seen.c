/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A cache of the hashes of states. If it forgets a state, that state is only checked again. The hash
 * leaves out the nodes' random numbers.
 */
#include "raft/simulation/rng.h"
#include "raft/test/checker/checker.h"

enum { SLOTS = 1 << 20 };

static void mix(uint64_t *hash, const uint64_t *values, size_t len)
{
	for (size_t i = 0; i < len; i++)
		*hash = splitmix_spread(*hash + values[i] + 1);
}

#define MIX(hash, ...)                                                                             \
	mix(hash, (uint64_t[]){__VA_ARGS__}, sizeof((uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t))

static void mix_bytes(uint64_t *hash, const unsigned char *bytes, size_t len)
{
	for (size_t i = 0; i < len; i++)
		*hash = *hash * 257 + bytes[i];
	MIX(hash, len);
}

static void mix_entry(uint64_t *hash, const struct raft_entry *e)
{
	MIX(hash, e->term, e->index, e->type);
	mix_bytes(hash, e->data, e->len);
}

static void mix_messages(uint64_t *hash, const struct raft_message *messages, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		const struct raft_message *m = &messages[i];

		MIX(hash, m->type, m->reject, m->to, m->from, m->term, m->log_term, m->index);
		MIX(hash, m->commit, m->vote, m->reject_hint);
		if (m->snapshot)
			MIX(hash, m->snapshot->metadata.index);
		mix_bytes(hash, raft_context_data(&m->context), m->context.len);
		for (uint32_t j = 0; j < m->entries.len; j++)
			mix_entry(hash, &m->entries.v[j]);
		mix_messages(hash, m->responses.v, m->responses.len);
	}
}

static void mix_storage(uint64_t *hash, const struct raft_memory_storage *ms)
{
	MIX(hash, ms->hard_state.term, ms->hard_state.vote, ms->hard_state.commit, ms->ents.len);
}

static void mix_node(uint64_t *hash, unsigned id)
{
	const struct node *n = &state.node[id];
	const struct raft *r = raft_of(id);
	const struct raft_log *log = &r->raft_log;

	MIX(hash, n->applied, n->next_tick_time, n->is_reading, n->read_floor);
	mix_storage(hash, n->disk.cached);
	mix_storage(hash, n->disk.durable);

	MIX(hash, r->term, r->vote, r->state, r->lead, r->lead_transferee, r->pending_conf_index);
	MIX(hash, r->election_elapsed, r->ticks, r->lease.promised_until, r->lease.revoked_term);
	MIX(hash, r->read_only.len, r->read_states_len, r->pending_read_index_messages.len);
	MIX(hash, log->committed, log->applying, log->applied, log->unstable.offset);
	for (raft_index i = first_index_of(id); i <= last_index_of(id); i++)
		mix_entry(hash, entry_of(id, i));
	tracker_for_each(&r->trk, pr) {
		MIX(hash, pr->id, pr->match, pr->next, pr->state, pr->sent_commit, pr->is_learner);
		MIX(hash, pr->recent_active, pr->msg_app_flow_paused, pr->inflights.count);
		MIX(hash, pr->lease_tick);
	}
	for (uint32_t i = 0; i < r->trk.votes.len; i++)
		MIX(hash, r->trk.votes.v[i].id, r->trk.votes.v[i].granted);
	MIX(hash, n->rn->has_recovered);
	mix_messages(hash, &n->rn->held_snapshot, 1);
	mix_messages(hash, r->msgs.v, r->msgs.len);
	mix_messages(hash, r->msgs_after_append.v, r->msgs_after_append.len);
	mix_messages(hash, n->rn->steps_on_advance.v, n->rn->steps_on_advance.len);
}

static uint64_t hash_state(bool with_network)
{
	uint64_t hash = 0;

	MIX(&hash, counts.cases, state.stopped, state.applied);
	node_for_each(id) {
		mix_node(&hash, id);
		if (with_network)
			MIX(&hash, state.stalled[id], state.partition);
	}
	for (const struct event *e = state.events; e; e = e->next) {
		if (is_link(e->from) && !with_network)
			continue;
		MIX(&hash, e->from, e->to);
		mix_messages(&hash, &e->m, 1);
	}
	return hash;
}

static bool add(uint64_t hash, unsigned faults_left)
{
	static struct slot {
		uint64_t hash;
		unsigned faults_left;
	} slots[SLOTS];
	struct slot *slot = &slots[hash % SLOTS];

	if (slot->hash == hash && slot->faults_left >= faults_left)
		return false;
	*slot = (struct slot){hash, faults_left};
	return true;
}

bool seen_add_state(unsigned faults_left)
{
	return add(hash_state(true), faults_left);
}

bool seen_add_recovery(void)
{
	return add(hash_state(false), 0);
}
