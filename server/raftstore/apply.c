/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/apply.h"

#include "server/base/log.h"
#include "server/raftstore/keys.h"
#include "server/raftstore/serve.h"
#include "server/raftstore/split.h"
#include "server/raftstore/store_internal.h"

bool replica_propose(struct replica *r, const Raftstore__Command *c)
{
	struct raft_buf *buf = raft_buf_new(raftstore__command__get_packed_size(c));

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
	default:
		log_fatal("a log has a command that this release does not know",
			LOG_ID("range", r->group.id), LOG_U64("index", r->applied));
	}
	a.request = c->request;
	if (serve_waits_for(r, c))
		serve_applied(r, &a);
}

void apply_entry(struct replica *r, const struct raft_entry *e)
{
	struct store *s = r->store;

	r->applied = e->index;
	r->applied_term = e->term;
	r->changed = true;
	serve_overtaken(r, e->term);
	if (!e->len)
		return; /* of a new leader */
	const Raftstore__Command *c =
		raftstore__command__unpack(&s->arena.protobuf, e->len, e->data);
	if (!c)
		log_fatal("a log has a malformed entry", LOG_ID("range", r->group.id),
			LOG_U64("index", e->index));
	s->counts.commands_applied++;
	apply_command(r, c);
	arena_reset(&s->arena);
}
