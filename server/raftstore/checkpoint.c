/* SPDX-License-Identifier: Apache-2.0 */
/* A checkpoint writes the state of all ranges into the shared log, and removes the log before it.
 * Each replica's log in memory is compacted at the same time. */
#include "server/raftstore/store_internal.h"

/* A member that is only a little behind should catch up from the log, without a snapshot. */
static void keep_for_member(void *arg, const struct raft_progress_status *pr)
{
	raft_index *least = arg;

	if (pr->recent_active && pr->state == RAFT_PROGRESS_REPLICATE && pr->match < *least)
		*least = pr->match;
}

static void compact(struct replica *r)
{
	raft_index index = r->durable;

	if (replica_leads(r))
		raft_rawnode_with_progress(r->group.app.rn, keep_for_member, &index);
	replica_log_compact(r, index);
}

static void write_all(struct store *s)
{
	struct raft_message m;

	shared_log_begin_checkpoint(&s->log);
	for (size_t i = 0; i < s->n_replicas; i++) {
		struct replica *r = s->replicas[i];
		/* A replica that waits with a snapshot still has its old log. */
		if (r->durable && !r->arrives)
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
static void begin(struct store *s)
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
		begin(s);
}
