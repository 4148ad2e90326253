/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A membership change is a difference. A node that applies it to another configuration than the one
 * before it in the log gets a wrong quorum. The original allows that in two ways, and RawNode
 * prevents both. It only delays or drops a message, as the network may.
 */
#include "raft/raft_internal.h"

enum { ORDER_PAGE_BYTES = 1 << 20 };

static bool note_changes(void *arg, const struct raft_entry *ents, size_t n)
{
	struct raft_conf_changes *changes = arg;

	for (size_t i = 0; i < n; i++) {
		if (ents[i].type == RAFT_ENTRY_NORMAL)
			continue;
		changes->count++;
		changes->before_last = changes->last;
		changes->last = ents[i].index;
	}
	return true;
}

struct raft_conf_changes raft_conf_changes_in(struct raft_log *l, raft_index after, raft_index last)
{
	struct raft_conf_changes changes = {0};
	raft_index first = RAFT_MAX(after + 1, raft_log_first_index(l));

	enum raft_error err =
		raft_log_scan(l, first, last + 1, ORDER_PAGE_BYTES, note_changes, &changes);
	if (err)
		raft_panicf(l->logger, "error scanning entries [%llu, %llu]: %s", first, last,
			raft_strerror(err));
	return changes;
}

/* ---- A snapshot must not overtake a change ------------------------------- */

/* A snapshot replaces the members at once. The application would apply its older change to them. */
static bool is_applying_change(struct raft_log *l)
{
	return raft_conf_changes_in(l, l->applied, l->applying).count > 0;
}

static void hold_snapshot(struct raft_rawnode *rn, struct raft_message *m)
{
	raft_message_free(&rn->held_snapshot);
	rn->held_snapshot = raft_message_move(m);
}

void raft_conf_order_release_snapshot(struct raft_rawnode *rn)
{
	if (!rn->held_snapshot.snapshot)
		return;
	struct raft_message m = raft_message_move(&rn->held_snapshot);
	raft_rawnode_step(rn, &m); /* it may be held again */
}

/* ---- An empty node needs the first members -------------------------------- */

/* After a bootstrap, the first entries name them. After a snapshot at index 0, no entry does. */
static bool omits_first_members(const struct raft_message *m)
{
	bool begins_log = m->type == MSG_APP && m->index == 0 && m->entries.len > 0;

	return begins_log && m->entries.v[0].type == RAFT_ENTRY_NORMAL;
}

static void log_refused_log(struct raft_rawnode *rn, const struct raft_message *m)
{
	if (rn->refused_log_term == m->term)
		return;
	rn->refused_log_term = m->term;
	RAFT_SAYF(rn->raft, RAFT_LOG_ERROR,
		"cannot join yet: the log of %llx does not name the first members; compact that "
		"log, or start this node with the first members' snapshot at index 0",
		m->from);
}

bool raft_conf_order_before_step(struct raft_rawnode *rn, struct raft_message *m)
{
	struct raft *r = rn->raft;

	if (rn->unchecked_conf_changes)
		return true;
	if (m->type == MSG_SNAP && is_applying_change(&r->raft_log)) {
		hold_snapshot(rn, m);
		return false;
	}
	if (r->trk.progress.len == 0 && omits_first_members(m)) {
		log_refused_log(rn, m);
		return false;
	}
	return true;
}
