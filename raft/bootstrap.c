/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Starting a new cluster. The original: bootstrap.go.
 */
#include "raft/raft_internal.h"

/* entry_for returns a message whose only entry adds peer, at this index. */
static struct raft_message entry_for(const struct raft_peer *peer, raft_index index)
{
	struct raft_message m = raft_conf_change_msg(&(struct raft_conf_change){
		.type = RAFT_CONF_CHANGE_ADD_NODE,
		.node_id = peer->id,
		.context = peer->context,
		.context_len = peer->context_len,
	});
	m.entries.v[0].term = 1;
	m.entries.v[0].index = index;
	return m;
}

static bool has_entry_for(struct raft_log *l, const struct raft_peer *peer, raft_index index)
{
	struct raft_entries saved = {0};

	if (raft_log_slice(l, index, index + 1, RAFT_NO_LIMIT, &saved) != RAFT_OK)
		return false;
	struct raft_message m = entry_for(peer, index);
	const struct raft_entry *a = saved.v;
	const struct raft_entry *b = m.entries.v;
	bool same_header = a->term == b->term && a->type == b->type && a->len == b->len;
	bool same = same_header && memcmp(a->data, b->data, a->len) == 0;
	raft_entries_free(&saved);
	raft_message_free(&m);
	return same;
}

/* is_torn tells whether the storage, which ends at index last, has what a crash in the first write
 * after this bootstrap leaves: a log that begins with its entries, and no hard state. */
static bool is_torn(struct raft *r, raft_index last, const struct raft_peer *peers, size_t len)
{
	if (!raft_hard_state_empty(raft_hard_state(r)))
		return false;
	for (raft_index index = 1; index <= RAFT_MIN(last, len); index++)
		if (!has_entry_for(&r->raft_log, &peers[index - 1], index))
			return false;
	return true;
}

/* make_unstable lets the next Ready save the log again, so that no entry is applied before the hard
 * state is saved. */
static void make_unstable(struct raft_log *l)
{
	struct raft_entries saved = {0};

	raft_log_all_entries(l, &saved);
	raft_log_append(l, saved.v, saved.len);
	raft_entries_free(&saved);
}

enum raft_error raft_rawnode_bootstrap(
	struct raft_rawnode *rn, const struct raft_peer *peers, size_t len)
{
	struct raft *r = rn->raft;

	if (len == 0)
		return RAFT_ERR_BOOTSTRAP_NO_PEERS;
	if (len > RAFT_MAX_MEMBERS)
		return RAFT_ERR_TOO_MANY_MEMBERS;
	raft_index last;
	enum raft_error err = r->raft_log.storage->ops->last_index(r->raft_log.storage, &last);
	if (err)
		return err;
	if (last != 0 && !is_torn(r, last, peers, len))
		return RAFT_ERR_BOOTSTRAP_NOT_EMPTY;

	/* No hard state is on disk, so the first Ready must say all of it. */
	rn->prev_hard_st = (struct raft_hard_state){0};

	raft_become_follower(r, 1, RAFT_NONE);
	if (last > 0)
		make_unstable(&r->raft_log);
	for (raft_index i = last; i < len; i++) {
		struct raft_message m = entry_for(&peers[i], i + 1);
		raft_log_append(&r->raft_log, m.entries.v, 1);
		raft_message_free(&m);
	}

	/* They count as committed, and take effect here and now, so that the node
	 * can campaign at once. They are not marked as applied: the application
	 * gets to see them as committed entries, and applies them once more, which
	 * changes nothing. The changes come after the appends, so that the members'
	 * progress begins behind them. */
	r->raft_log.committed = len;
	for (size_t i = 0; i < len; i++) {
		struct raft_conf_change_single single = {
			.type = RAFT_CONF_CHANGE_ADD_NODE,
			.node_id = peers[i].id,
		};
		struct raft_conf_change_v2 cc = {.changes = &single, .changes_len = 1};
		struct raft_conf_state cs;
		raft_apply_conf_change(r, &cc, &cs);
	}
	return RAFT_OK;
}
