/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Snapshots: immutable and counted. A leader checks each one before it sends it.
 */
#include "raft/raft_internal.h"

#include <stdlib.h>

struct raft_snapshot *raft_snapshot_new(
	const struct raft_snapshot_metadata *metadata, struct raft_buf *buf)
{
	struct raft_snapshot *snap = raft_malloc(sizeof(*snap));
	snap->refs = 1;
	snap->metadata = *metadata;
	snap->buf = buf;
	snap->data = buf ? buf->data : NULL;
	snap->len = buf ? buf->len : 0;
	return snap;
}

struct raft_snapshot *raft_snapshot_ref(struct raft_snapshot *snap)
{
	if (snap)
		snap->refs++;
	return snap;
}

void raft_snapshot_unref(struct raft_snapshot *snap)
{
	if (!snap || --snap->refs > 0)
		return;
	raft_buf_unref(snap->buf);
	free(snap);
}

/* is_too_early: the follower has all that the snapshot contains, and would ask again at once. It
 * still gets one per election timeout, because an application may send a newer one in its place. */
static bool is_too_early(struct raft *r, struct progress *pr, raft_index index)
{
	if (index > pr->match)
		return false;
	if (r->ticks < pr->snapshot_retry_tick)
		return true;
	if (pr->snapshot_retry_tick == 0)
		RAFT_SAYF(r, RAFT_LOG_ERROR,
			"cannot bring %llx up to date: the log is compacted up to index %llu, but "
			"the newest snapshot ends at index %llu",
			pr->id, raft_log_first_index(&r->raft_log) - 1, index);
	pr->snapshot_retry_tick = r->ticks + (uint64_t)r->election_timeout;
	return false;
}

/* add_receiver: a node refuses a snapshot in which it is no member, and a node that was added after
 * the snapshot is none. So it gets a copy in which it is a learner. This changes no quorum, and the
 * entry that has added the node follows in the log. */
static void add_receiver(struct raft *r, struct raft_message *m)
{
	struct raft_snapshot *old = m->snapshot;
	struct raft_snapshot_metadata md = old->metadata;
	struct raft_conf_state *cs = &md.conf_state;

	if (raft_ids_has(&cs->voters, m->to) || raft_ids_has(&cs->learners, m->to) ||
		raft_ids_has(&cs->voters_outgoing, m->to))
		return;
	if (cs->voters.len == 0 || cs->learners.len == RAFT_MAX_MEMBERS) {
		RAFT_SAYF(r, RAFT_LOG_ERROR,
			"sends a snapshot that %llx will refuse: make one with the current members",
			m->to);
		return;
	}
	cs->learners.id[cs->learners.len++] = m->to;
	m->snapshot = raft_snapshot_new(&md, raft_buf_ref(old->buf));
	m->snapshot->data = old->data;
	m->snapshot->len = old->len;
	raft_snapshot_unref(old);
}

bool raft_snapshot_prepare(struct raft *r, struct raft_message *m)
{
	struct progress *pr = tracker_get(&r->trk, m->to);

	if (!pr || !m->snapshot)
		return true;
	if (is_too_early(r, pr, m->snapshot->metadata.index)) {
		progress_become_probe(pr);
		pr->msg_app_flow_paused = true;
		return false;
	}
	add_receiver(r, m);
	return true;
}
