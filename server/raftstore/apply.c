/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/apply.h"

#include <assert.h>

#include "raft/raftpb/raftpb.h"
#include "server/base/crash_point.h"
#include "server/base/log.h"
#include "server/raftstore/join.h"
#include "server/raftstore/keys.h"
#include "server/raftstore/serve.h"
#include "server/raftstore/split.h"
#include "server/raftstore/store_internal.h"

bool replica_propose(struct replica *r, const Raftstore__Command *c)
{
	struct raft_buf *buf = raft_buf_new(raftstore__command__get_packed_size(c));

	assert(replica_leads(r));
	raftstore__command__pack(c, buf->data);
	raft_multi_touch(&r->group);
	return raft_rawnode_propose_buf(r->group.app.rn, buf) == RAFT_OK;
}

static void apply_command(struct replica *r, const Raftstore__Command *c)
{
	Raftstore__Answer a = RAFTSTORE__ANSWER__INIT;

	switch (c->what_case) {
	case RAFTSTORE__COMMAND__WHAT_PUT:
		keys_put(r, c->put, &a);
		break;
	case RAFTSTORE__COMMAND__WHAT_DELETE_RANGE:
		keys_delete_range(r, c->delete_range, &a);
		break;
	case RAFTSTORE__COMMAND__WHAT_SPLIT:
		split_apply(r, c->split);
		break;
	case RAFTSTORE__COMMAND__WHAT_JOIN:
		join_apply(r->store, c->join);
		break;
	default:
		log_fatal("a log has a command that this release does not know",
			LOG_ID("range", r->group.id), LOG_U64("index", r->applied));
	}
	a.request = c->request;
	if (serve_waits_for(r, c))
		serve_applied(r, &a);
}

static void advance(struct replica *r, const struct raft_entry *e)
{
	assert(e->index > r->applied); /* no entry is applied twice */
	r->applied = e->index;
	r->applied_term = e->term;
	r->changed = true;
	serve_refuse_stale(r, e->term);
}

void apply_change(struct replica *r, const struct raft_entry *e)
{
	struct raft_conf_change_v2 change;
	struct raft_conf_state now;

	if (raftpb_entry_conf_change_decode(e, &change) != RAFT_OK)
		log_fatal("a log has a malformed change of members", LOG_ID("range", r->group.id),
			LOG_U64("index", e->index));
	raft_rawnode_apply_conf_change(r->group.app.rn, &change, &now);
	raftpb_conf_change_v2_free(&change);
	/* The database may hold a snapshot that raft has ignored, because its log had those
	 * entries. Raft then hands over entries that are applied already. */
	if (e->index <= r->applied)
		return;
	advance(r, e);
	CRASH_POINT(store_before_conf_change);
	r->members = members_of_raft(&now);
	r->members_since = e->index;
	/* Sync the commit index. Without it, an election after a power cut would need a quorum of
	 * the old members, and a removed node has stopped. */
	r->store->log.must_sync = true;
	range_snapshot_forget(r); /* a node accepts only a snapshot in which it is a member */
}

void apply_entry(struct replica *r, const struct raft_entry *e)
{
	struct store *s = r->store;

	advance(r, e);
	if (!e->len)
		return; /* the empty entry of a new leader */
	const Raftstore__Command *c =
		raftstore__command__unpack(&s->arena.protobuf, e->len, e->data);
	if (!c)
		log_fatal("a log has a malformed entry", LOG_ID("range", r->group.id),
			LOG_U64("index", e->index));
	s->counts.commands_applied++;
	apply_command(r, c);
	arena_reset(&s->arena);
}
