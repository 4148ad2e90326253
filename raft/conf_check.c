/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Refuses the membership changes that confchange/ cannot make. The original commits them, and then
 * every node panics, as raft_apply_conf_change() does. RawNode checks a change three times:
 *
 * 1. At the proposer, which gets an error.
 * 2. At the leader, because the proposer's configuration may be outdated. This keeps the change
 *    from members that would panic, such as etcd's.
 * 3. When it is applied. All nodes have the same configuration then, so all decide alike.
 */
#include "raft/raft_internal.h"
#include "raft/raftpb/raftpb.h"

bool raft_conf_change_is_valid(
	const struct raft *r, const struct raft_conf_change_v2 *cc, struct confchange_error *err)
{
	struct confchange_changer changer = {.tracker = &r->trk};
	struct confchange_result result;
	bool auto_leave, valid;

	if (raft_conf_change_v2_leave_joint(cc))
		valid = confchange_leave_joint(&changer, &result, err);
	else if (raft_conf_change_v2_enter_joint(cc, &auto_leave))
		valid = confchange_enter_joint(
			&changer, auto_leave, cc->changes, cc->changes_len, &result, err);
	else
		valid = confchange_simple(&changer, cc->changes, cc->changes_len, &result, err);
	if (valid)
		progress_map_discard(&result.progress, &r->trk.progress);
	return valid;
}

enum raft_error raft_rawnode_check_conf_change(
	const struct raft_rawnode *rn, const struct raft_conf_change_v2 *cc)
{
	struct confchange_error err;

	if (!raft_conf_change_is_valid(rn->raft, cc, &err))
		return RAFT_ERR_CONF_CHANGE_INVALID;
	return RAFT_OK;
}

static void log_refusal(struct raft *r, const char *what, const struct confchange_error *err)
{
	RAFT_SAYF(r, RAFT_LOG_WARN, "refusing %s conf change at config %s: %s", what,
		raft_text_config(r), err->text);
}

/* config_is_outdated tells whether a change that is proposed now may be applied to another
 * configuration than the node's, as far as the node knows. */
static bool config_is_outdated(struct raft *r)
{
	struct raft_log *log = &r->raft_log;

	if (r->trk.progress.len == 0) /* the node is joining */
		return true;
	if (r->state == RAFT_STATE_LEADER && !r->disable_conf_change_validation)
		return false; /* it appends no change while another one is in progress */
	return raft_conf_changes_in(log, log->applied, raft_log_last_index(log)).count > 0;
}

/* leader_ignores tells whether raft.c, on a leader with this configuration, replaces cc by an
 * empty entry. */
static bool leader_ignores(const struct raft *r, const struct raft_conf_change_v2 *cc)
{
	bool is_joint = r->trk.config.voters.v[1].len > 0;
	bool is_empty = cc->changes_len == 0;

	if (r->disable_conf_change_validation)
		return false;
	return r->pending_conf_index > r->raft_log.applied || is_joint != is_empty;
}

static bool may_propose(struct raft *r, const struct raft_conf_change_v2 *cc)
{
	struct confchange_error err;

	if (raft_conf_change_is_valid(r, cc, &err) || config_is_outdated(r))
		return true;
	log_refusal(r, "proposed", &err);
	return false;
}

enum raft_error raft_conf_check_proposed(struct raft_rawnode *rn, const struct raft_entry *e)
{
	struct raft_conf_change_v2 cc;

	if (rn->unchecked_conf_changes)
		return RAFT_OK;
	if (raftpb_entry_conf_change_decode(e, &cc) != RAFT_OK)
		return RAFT_ERR_MALFORMED;
	/* Programs rely on RAFT_OK if there is no joint configuration to leave. */
	bool is_no_op = raft_conf_change_v2_leave_joint(&cc) && leader_ignores(rn->raft, &cc);
	bool accepted = is_no_op || may_propose(rn->raft, &cc);
	raftpb_conf_change_v2_free(&cc);
	return accepted ? RAFT_OK : RAFT_ERR_CONF_CHANGE_INVALID;
}

void raft_conf_check_received(struct raft_rawnode *rn, struct raft_entries *ents)
{
	struct raft *r = rn->raft;

	if (rn->unchecked_conf_changes || r->state != RAFT_STATE_LEADER)
		return;
	for (uint32_t i = 0; i < ents->len; i++) {
		struct raft_entry *e = &ents->v[i];
		struct raft_conf_change_v2 cc;

		if (e->type == RAFT_ENTRY_NORMAL)
			continue;
		if (raftpb_entry_conf_change_decode(e, &cc) != RAFT_OK)
			return; /* raft.c refuses the whole message */
		bool ignored = leader_ignores(r, &cc);
		bool accepted = !ignored && may_propose(r, &cc);
		raftpb_conf_change_v2_free(&cc);
		if (accepted)
			return; /* the configuration is outdated for further changes */
		if (ignored)
			continue;
		raft_buf_unref(e->buf);
		*e = (struct raft_entry){.type = RAFT_ENTRY_NORMAL};
	}
}

bool raft_conf_check_committed(struct raft_rawnode *rn, const struct raft_conf_change_v2 *cc)
{
	struct confchange_error err;

	if (rn->unchecked_conf_changes || raft_conf_change_is_valid(rn->raft, cc, &err))
		return true;
	log_refusal(rn->raft, "committed", &err);
	return false;
}
