/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/test/checker/members.h"

#include "raft/ids.h"
#include "raft/raftpb/raftpb.h"

bool members_equal(struct members a, struct members b)
{
	return memcmp(&a, &b, sizeof(a)) == 0;
}

static bool is_majority(unsigned voters, unsigned nodes)
{
	return voters == 0 || 2 * __builtin_popcount(voters & nodes) > __builtin_popcount(voters);
}

bool members_is_quorum(struct members m, unsigned nodes)
{
	return is_majority(m.voters, nodes) && is_majority(m.outgoing, nodes);
}

static void set_role(struct members *m, struct raft_conf_change_single single)
{
	unsigned node = BIT(single.node_id);

	m->voters &= ~node;
	m->learners &= ~node;
	m->learners_next &= ~node;
	if (single.type == RAFT_CONF_CHANGE_ADD_NODE)
		m->voters |= node;
	if (single.type != RAFT_CONF_CHANGE_ADD_LEARNER_NODE)
		return;
	if (m->outgoing & node)
		m->learners_next |= node;
	else
		m->learners |= node;
}

struct members members_after_change(struct members old, const struct raft_conf_change_v2 *cc)
{
	struct members m = {.voters = old.voters, .learners = old.learners | old.learners_next};

	if (cc->changes_len == 0)
		return m;
	if (old.outgoing)
		return old;
	if (cc->changes_len > 1 || cc->transition != RAFT_CONF_CHANGE_TRANSITION_AUTO) {
		m.outgoing = old.voters;
		m.auto_leave = cc->transition != RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT;
	}
	for (size_t i = 0; i < cc->changes_len; i++)
		set_role(&m, cc->changes[i]);
	return m.voters ? m : old;
}

struct members members_after(struct members old, const struct raft_entry *e)
{
	struct raft_conf_change_v2 cc;

	if (e->type == RAFT_ENTRY_NORMAL || raftpb_entry_conf_change_decode(e, &cc) != RAFT_OK)
		return old;
	struct members m = members_after_change(old, &cc);
	raftpb_conf_change_v2_free(&cc);
	return m;
}

unsigned members_set_of(const struct raft_ids *ids)
{
	unsigned set = 0;

	for (uint32_t i = 0; i < ids->len; i++)
		set |= BIT(ids->id[i]);
	return set;
}

struct members members_of(const struct raft_conf_state *cs)
{
	return (struct members){
		.voters = members_set_of(&cs->voters),
		.outgoing = members_set_of(&cs->voters_outgoing),
		.learners = members_set_of(&cs->learners),
		.learners_next = members_set_of(&cs->learners_next),
		.auto_leave = cs->auto_leave,
	};
}

static void add_ids(struct raft_ids *ids, unsigned set)
{
	for (raft_id id = 1; id <= NODES_MAX; id++)
		if (set & BIT(id))
			raft_ids_add(ids, id);
}

struct raft_conf_state members_conf_state(struct members m)
{
	struct raft_conf_state cs = {.auto_leave = m.auto_leave};

	add_ids(&cs.voters, m.voters);
	add_ids(&cs.voters_outgoing, m.outgoing);
	add_ids(&cs.learners, m.learners);
	add_ids(&cs.learners_next, m.learners_next);
	return cs;
}
