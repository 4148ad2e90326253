/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Two mistakes of an application: it steps a message for another node, or it forgets
 * raft_rawnode_advance(). Programs with these mistakes may have worked, so neither stops the node.
 */
#include "raft/raft_internal.h"

/* An application may tick while it saves a Ready, so the warning waits for so many election
 * timeouts. */
enum { ADVANCE_WAIT_ELECTIONS = 2 };

bool raft_misuse_is_for_another(const struct raft *r, const struct raft_message *m)
{
	if (m->to == r->id || m->to == RAFT_NONE)
		return false;
	/* Followers forward these requests, so any node may get them. */
	return m->type != MSG_PROP && m->type != MSG_READ_INDEX && m->type != MSG_TRANSFER_LEADER;
}

/* ready_is_unapplied: the last Ready has committed entries that don't count as applied yet. With
 * async_storage_writes, they have moved into a message. */
static bool ready_is_unapplied(const struct raft_rawnode *rn)
{
	const struct raft_entries *ents = &rn->ready_committed;

	return ents->len > 0 && ents->v[ents->len - 1].index > rn->raft->raft_log.applied;
}

void raft_misuse_finish_ready(struct raft_rawnode *rn)
{
	const struct raft_entries *ents = &rn->ready_committed;

	if (!ready_is_unapplied(rn))
		return;
	RAFT_SAYF(rn->raft, RAFT_LOG_WARN,
		"got no raft_rawnode_advance() after the last Ready, and counts its entries as applied");
	raft_applied_ents(rn->raft, ents->v, ents->len, rn->ready_committed_size);
}

void raft_misuse_tick(struct raft_rawnode *rn)
{
	struct raft *r = rn->raft;
	unsigned long long waited_ticks = r->ticks - rn->ready_tick;

	if (waited_ticks != ADVANCE_WAIT_ELECTIONS * (uint64_t)r->election_timeout)
		return;
	if (rn->steps_on_advance.len > 0 || ready_is_unapplied(rn))
		RAFT_SAYF(r, RAFT_LOG_WARN, "has waited %llu ticks for raft_rawnode_advance()",
			waited_ticks);
}
