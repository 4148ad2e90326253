/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tests compare whole runs with the reference's, so one harmless difference would change all
 * later events. This file removes two such differences when a student's function returns:
 *
 *   - etcd notes the commit index that it has sent. That only saves some empty messages.
 *   - A rejection may have any hint that is good enough. The leader then gets etcd's hint, except
 *     in clusters that have their own judge.
 */
#include "lab/courses/functions/tolerance.h"

#include "lab/labkit/call.h"
#include "lab/labkit/node.h"

/* lowest_hint returns how far a hint may lead back: to the last entry that may match, or to the
 * entry before the conflicting term (paper, end of section 5.3). */
static raft_index lowest_hint(struct raft_log *l, raft_index rejected, struct entry_id best)
{
	raft_term conflicting = raft_log_zero_term_on_out_of_bounds(l, rejected);

	if (conflicting == 0)
		return best.index;
	struct entry_id before = raft_log_find_conflict_by_term(l, rejected, conflicting - 1);
	return RAFT_MIN(before.index, best.index);
}

static void settle_hint(const struct tolerance *t, struct raft_message *rejection)
{
	struct raft_log *l = &t->r->raft_log;
	raft_index last = raft_log_last_index(l);
	struct entry_id best =
		raft_log_find_conflict_by_term(l, RAFT_MIN(t->index, last), t->log_term);
	raft_index lowest = lowest_hint(l, t->index, best);
	raft_term lowest_term = raft_log_zero_term_on_out_of_bounds(l, lowest);

	if (rejection->reject_hint < lowest || rejection->reject_hint > RAFT_MAX(t->index, last))
		return;
	if (rejection->log_term != 0 && rejection->log_term < lowest_term)
		return;
	rejection->reject_hint = best.index;
	rejection->log_term = best.term;
}

struct tolerance tolerance_begin(struct raft *r, const struct raft_message *append)
{
	struct tolerance t = {.r = r, .msgs = r->msgs.len, .responses = r->msgs_after_append.len};

	if (append) {
		t.index = append->index;
		t.log_term = append->log_term;
	}
	return t;
}

void tolerance_end(const struct tolerance *t)
{
	struct raft *r = t->r;

	for (uint32_t i = t->msgs; i < r->msgs.len; i++) {
		const struct raft_message *m = &r->msgs.v[i];
		struct progress *pr = tracker_get(&r->trk, m->to);

		if (pr && (m->type == MSG_APP || m->type == MSG_HEARTBEAT))
			progress_sent_commit(pr, m->commit);
	}
	if (!lab_call_is_compared())
		return;
	for (uint32_t i = t->responses; i < r->msgs_after_append.len; i++) {
		struct raft_message *m = &r->msgs_after_append.v[i];

		if (m->type == MSG_APP_RESP && m->reject)
			LAB_AS_REFERENCE(settle_hint(t, m));
	}
}
