/* SPDX-License-Identifier: Apache-2.0 */
/* A checkpoint writes the state of all ranges into the shared log, and removes the log before it.
 * Each replica's log in memory is compacted at the same time. */
#include <assert.h>

#include "server/raftstore/store_internal.h"

struct compaction {
	raft_index index; /* compact up to here */
	raft_index least; /* index does not go below this */
};

/* A member that is only a little behind should catch up from the log, without a snapshot. But an
 * entry is kept for one checkpoint at most. Otherwise a slow member would make the log grow without
 * limit, and each checkpoint would write all of it again. */
static void keep_for_member(void *arg, const struct raft_progress_status *pr)
{
	struct compaction *c = arg;

	if (pr->recent_active && pr->state == RAFT_PROGRESS_REPLICATE && pr->match < c->index &&
		pr->match >= c->least)
		c->index = pr->match;
}

static void compact(struct replica *r)
{
	struct compaction c = {.index = r->durable, .least = r->durable_before};

	if (replica_leads(r))
		raft_rawnode_with_progress(r->group.app.rn, keep_for_member, &c);
	assert(c.index <= r->durable); /* later entries may have to be applied again */
	replica_log_compact(r, c.index);
	r->durable_before = r->durable;
}

static void write_all(struct store *s)
{
	struct raft_message m;

	assert(s->checkpoint && s->checkpoint <= s->durable);
	shared_log_begin_checkpoint(&s->log);
	for (size_t i = 0; i < s->n_replicas; i++) {
		struct replica *r = s->replicas[i];
		/* A replica with a pending snapshot still has its old log, which may end before
		 * r->durable. */
		if (r->durable && !r->resume_at)
			compact(r);
		replica_log_state(r, &m);
		shared_log_add(&s->log, r->group.id, &m, true);
		raft_message_free(&m);
	}
	shared_log_end_checkpoint(&s->log);
	s->checkpoint = 0;
	s->counts.checkpoints++;
}

/* The entries may leave the log only after their effects are durable in the database. */
static void begin_checkpoint(struct store *s)
{
	for (size_t i = 0; i < s->n_replicas; i++)
		s->replicas[i]->durable = s->replicas[i]->applied;
	s->checkpoint = store_want_durable(s);
}

void checkpoint_consider(struct store *s)
{
	if (s->checkpoint && s->checkpoint <= s->durable)
		write_all(s);
	else if (!s->checkpoint && s->log.written > s->o->log_bytes)
		begin_checkpoint(s);
}
