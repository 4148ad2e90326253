/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/extra/app.h"

#include "raft/raft_internal.h"

/* raft_app_save persists the state on which the messages of this Ready depend. */
static void raft_app_save(struct raft_app *a, const struct raft_ready *rd)
{
	/* The entries follow the snapshot, so it comes first. */
	if (!raft_snapshot_empty(rd->snapshot))
		a->ops->install(a, rd->snapshot);
	if (!raft_hard_state_empty(rd->hard_state) || rd->entries_len > 0)
		a->ops->save(a, rd->hard_state, rd->entries, rd->entries_len, rd->must_sync);
}

/* raft_app_send sends all messages. */
static void raft_app_send(struct raft_app *a, const struct raft_ready *rd)
{
	for (size_t i = 0; i < rd->messages_len; i++)
		a->ops->send(a, &rd->messages[i]);
}

/* raft_app_apply applies the committed entries, in log order. */
static void raft_app_apply(struct raft_app *a, const struct raft_ready *rd)
{
	for (size_t i = 0; i < rd->committed_entries_len; i++) {
		const struct raft_entry *e = &rd->committed_entries[i];
		if (e->type == RAFT_ENTRY_NORMAL)
			a->ops->apply(a, e);
		else
			a->ops->change(a, e);
	}
}

void raft_app_handle_ready(struct raft_app *a)
{
	const struct raft_ready *rd = raft_rawnode_ready(a->rn);

	/* Save first: a message may grant a vote or acknowledge entries. */
	raft_app_save(a, rd);
	raft_app_send(a, rd);
	raft_app_apply(a, rd);
	for (size_t i = 0; i < rd->read_states_len; i++)
		a->ops->read(a, &rd->read_states[i]);
	raft_rawnode_advance(a->rn);
}
