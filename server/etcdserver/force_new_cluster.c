/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/force_new_cluster.h"

#include <stdlib.h>

#include "raft/raftpb/raftpb.h"
#include "server/base/log.h"
#include "server/base/util.h"

struct ids {
	uint64_t *v;
	size_t n;
};

static void add_id(struct ids *ids, uint64_t id)
{
	for (size_t i = 0; i < ids->n; i++)
		if (ids->v[i] == id)
			return;
	ids->v = xreallocarray(ids->v, ids->n + 1, sizeof *ids->v);
	ids->v[ids->n++] = id;
}

/* Returns the other members, including those that an unapplied entry adds. */
static struct ids other_members(
	const struct membership *members, uint64_t self, const struct raft_entries *ents)
{
	struct ids ids = {0};
	struct raft_conf_change cc;

	for (size_t i = 0; i < members->n; i++)
		if (members->members[i].id != self)
			add_id(&ids, members->members[i].id);
	for (uint32_t i = 0; i < ents->len; i++)
		if (ents->v[i].type == RAFT_ENTRY_CONF_CHANGE &&
			raftpb_conf_change_decode(ents->v[i].data, ents->v[i].len, &cc) ==
				RAFT_OK &&
			cc.type != RAFT_CONF_CHANGE_REMOVE_NODE && cc.node_id != self)
			add_id(&ids, cc.node_id);
	return ids;
}

/* Reports whether this entry adds another voter. */
static bool adds_voter(uint64_t self, const struct raft_entry *e)
{
	struct raft_conf_change cc;

	return e->type == RAFT_ENTRY_CONF_CHANGE &&
	       raftpb_conf_change_decode(e->data, e->len, &cc) == RAFT_OK &&
	       cc.type == RAFT_CONF_CHANGE_ADD_NODE && cc.node_id != self;
}

/* The commit index reaches the WAL only with later entries. While this member was the only voter,
 * any entry of its log may have been acknowledged, so all are kept. With other voters, only entries
 * up to the saved commit index are kept. */
static void drop_uncommitted(struct membership *members, uint64_t self, struct wal_contents *c)
{
	bool single = membership_voters(members) <= 1;
	struct raft_entries kept = {0};

	for (uint32_t i = 0; i < c->entries.len; i++) {
		const struct raft_entry *e = &c->entries.v[i];
		if (e->index > c->hard_state.commit && !single)
			break;
		raft_entries_push(&kept, e);
		single = single && !adds_voter(self, e);
	}
	if (kept.len < c->entries.len)
		log_warn("discarding entries that were never committed",
			LOG_U64("entries", c->entries.len - kept.len));
	raft_entries_free(&c->entries);
	c->entries = kept;
}

const char *force_new_cluster_refusal(
	struct membership *members, uint64_t self, const struct wal_contents *c)
{
	bool removed = membership_was_removed(members, self);
	bool learner = membership_is_learner(members, self);
	struct raft_conf_change cc;

	for (uint32_t i = 0; i < c->entries.len && c->entries.v[i].index <= c->hard_state.commit;
		i++)
		if (c->entries.v[i].type == RAFT_ENTRY_CONF_CHANGE &&
			raftpb_conf_change_decode(c->entries.v[i].data, c->entries.v[i].len, &cc) ==
				RAFT_OK &&
			cc.node_id == self) {
			removed = removed || cc.type == RAFT_CONF_CHANGE_REMOVE_NODE;
			if (cc.type != RAFT_CONF_CHANGE_UPDATE_NODE)
				learner = cc.type == RAFT_CONF_CHANGE_ADD_LEARNER_NODE;
		}
	return removed ? "was removed from its cluster" : learner ? "is a learner" : NULL;
}

bool force_new_cluster(struct membership *members, uint64_t self, struct wal *wal,
	struct wal_contents *c, raft_index snapshot, struct wal_fault *fault)
{
	drop_uncommitted(members, self, c);
	struct ids ids = other_members(members, self, &c->entries);
	uint32_t first = c->entries.len;
	raft_index last = first ? c->entries.v[first - 1].index : snapshot;

	for (size_t i = 0; i < ids.n; i++) {
		struct raft_conf_change cc = {
			.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = ids.v[i]};
		log_warn("forcing a new cluster: removing member",
			LOG_ID("removed-member-id", ids.v[i]));
		membership_push_change(&c->entries, ++last, c->hard_state.term, &cc);
	}
	free(ids.v);
	c->hard_state.commit = last;
	return c->entries.len == first || wal_save(wal, &c->hard_state, c->entries.v + first,
						  c->entries.len - first, true, fault) == WAL_OK;
}
