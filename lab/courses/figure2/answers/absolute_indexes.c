/* SPDX-License-Identifier: Apache-2.0 */
/* Another style: the server keeps its state in the struct that it saves. The log is an array in
 * which entries never move. Only the clock sends calls. */
#include "../figure2.h"

#include <stdlib.h>
#include <string.h>

#define LOG (1 << 17)

struct follower {
	int next, match;
	bool behind; /* call it on the next tick */
};

struct raft {
	struct persistent_state disk; /* disk.log is not used */
	struct entry log[LOG];        /* by index; those up to disk.last_included_index are stale */
	int last;
	int commit, applied;
	bool leads, stands;
	bool voted[10];
	struct follower follower[10];
	int clock, timeout_ticks, me;
	struct peers *peers;
	struct persister *persister;
	struct apply_ch *service;
};

static int term_of(const struct raft *r, int index)
{
	return index == r->disk.last_included_index ? r->disk.last_included_term
						    : r->log[index].term;
}

static void save(struct raft *r)
{
	r->disk.log = r->log + r->disk.last_included_index + 1;
	r->disk.log_length = r->last - r->disk.last_included_index;
	persister_save(r->persister, &r->disk);
}

static void reset_clock(struct raft *r)
{
	r->clock = 0;
	r->timeout_ticks = random_between(35, 70);
}

static bool is_newer(struct raft *r, int term)
{
	if (term > r->disk.current_term) {
		r->disk.current_term = term;
		r->disk.voted_for = 0;
		r->leads = r->stands = false;
		save(r);
	}
	return term == r->disk.current_term;
}

static void apply(struct raft *r)
{
	while (r->applied < r->commit) {
		r->applied++;
		apply_command(r->service, r->applied, r->log[r->applied].command);
	}
}

struct raft *raft_make(struct peers *p, int me, struct persister *persister, struct apply_ch *ch)
{
	struct raft *r = calloc(1, sizeof(*r));

	r->disk = *persister_read(persister);
	r->last = r->commit = r->applied = r->disk.last_included_index;
	for (int i = 0; i < r->disk.log_length; i++)
		r->log[++r->last] = r->disk.log[i];
	r->me = me;
	r->peers = p;
	r->persister = persister;
	r->service = ch;
	reset_clock(r);
	return r;
}

void raft_kill(struct raft *r)
{
	free(r);
}

bool raft_get_state(struct raft *r, int *term)
{
	*term = r->disk.current_term;
	return r->leads;
}

bool raft_start(struct raft *r, const struct command *command, int *index, int *term)
{
	if (!r->leads)
		return false;
	*index = ++r->last;
	*term = r->disk.current_term;
	r->log[r->last] = (struct entry){*term, command};
	save(r);
	for (int i = 1; i <= r->peers->count; i++)
		r->follower[i].behind = true;
	return true;
}

void raft_snapshot(struct raft *r, int index, const struct snapshot *snapshot)
{
	if (index <= r->disk.last_included_index)
		return;
	r->disk.last_included_term = term_of(r, index);
	r->disk.last_included_index = index;
	r->disk.snapshot = snapshot;
	save(r);
}

static void campaign(struct raft *r)
{
	struct request_vote_args args;

	r->stands = true;
	r->disk.current_term++;
	r->disk.voted_for = r->me;
	memset(r->voted, 0, sizeof(r->voted));
	r->voted[r->me] = true;
	save(r);
	reset_clock(r);
	args = (struct request_vote_args){
		r->disk.current_term, r->me, r->last, term_of(r, r->last)};
	for (int i = 1; i <= r->peers->count; i++)
		if (i != r->me)
			call_request_vote(r->peers, i, &args);
}

static void call(struct raft *r, int i)
{
	int base = r->disk.last_included_index, prev = r->follower[i].next - 1;

	r->follower[i].behind = false;
	if (prev < base) {
		struct install_snapshot_args args = {r->disk.current_term, r->me, base,
			r->disk.last_included_term, r->disk.snapshot};

		call_install_snapshot(r->peers, i, &args);
	} else {
		struct append_entries_args args = {r->disk.current_term, r->me, prev,
			term_of(r, prev), &r->log[prev + 1], r->last - prev, r->commit};

		call_append_entries(r->peers, i, &args);
	}
}

void raft_tick(struct raft *r)
{
	r->clock++;
	if (!r->leads && r->clock >= r->timeout_ticks)
		campaign(r);
	for (int i = 1; r->leads && i <= r->peers->count; i++)
		if (i != r->me && (r->follower[i].behind || r->clock % 10 == 0))
			call(r, i);
}

void raft_request_vote(
	struct raft *r, const struct request_vote_args *a, struct request_vote_reply *reply)
{
	int term = term_of(r, r->last);
	bool current = is_newer(r, a->term);
	bool good =
		a->last_log_term != term ? a->last_log_term > term : a->last_log_index >= r->last;

	reply->vote_granted =
		current && good && (!r->disk.voted_for || r->disk.voted_for == a->candidate_id);
	reply->term = r->disk.current_term;
	if (!reply->vote_granted)
		return;
	r->disk.voted_for = a->candidate_id;
	save(r);
	reset_clock(r);
}

void raft_request_vote_answered(struct raft *r, int peer, const struct request_vote_args *a,
	const struct request_vote_reply *reply)
{
	int votes = 0;

	is_newer(r, reply->term);
	if (!r->stands || a->term != r->disk.current_term || !reply->vote_granted)
		return;
	r->voted[peer] = true;
	for (int i = 1; i <= r->peers->count; i++)
		votes += r->voted[i];
	if (votes < r->peers->count / 2 + 1)
		return;
	r->leads = true;
	r->stands = false;
	for (int i = 1; i <= r->peers->count; i++)
		r->follower[i] = (struct follower){r->last + 1, 0, true};
}

void raft_append_entries(
	struct raft *r, const struct append_entries_args *a, struct append_entries_reply *reply)
{
	int base = r->disk.last_included_index, last = a->prev_log_index + a->n_entries;

	if (is_newer(r, a->term)) {
		r->stands = false;
		reset_clock(r);
		reply->success = a->prev_log_index < base ||
				 (a->prev_log_index <= r->last &&
					 term_of(r, a->prev_log_index) == a->prev_log_term);
	}
	reply->term = r->disk.current_term;
	reply->xlen = r->last;
	if (!reply->success)
		return;
	for (int i = 0, at = a->prev_log_index + 1; i < a->n_entries; i++, at++) {
		if (at <= base || (at <= r->last && r->log[at].term == a->entries[i].term))
			continue;
		r->log[at] = a->entries[i];
		r->last = at;
	}
	save(r);
	last = a->leader_commit < last ? a->leader_commit : last;
	r->commit = last > r->commit ? last : r->commit;
	apply(r);
}

static void matches(struct raft *r, int peer, int index)
{
	struct follower *f = &r->follower[peer];

	f->match = index > f->match ? index : f->match;
	f->next = f->match + 1;
	for (int n = r->commit + 1; n <= r->last; n++) {
		int has = 1;

		for (int i = 1; i <= r->peers->count; i++)
			has += i != r->me && r->follower[i].match >= n;
		if (has > r->peers->count / 2 && term_of(r, n) == r->disk.current_term)
			r->commit = n;
	}
	apply(r);
}

void raft_append_entries_answered(struct raft *r, int peer, const struct append_entries_args *a,
	const struct append_entries_reply *reply)
{
	struct follower *f = &r->follower[peer];

	is_newer(r, reply->term);
	if (!r->leads || a->term != r->disk.current_term)
		return;
	if (reply->success) {
		matches(r, peer, a->prev_log_index + a->n_entries);
	} else if (f->next == a->prev_log_index + 1) {
		/* Go back by half of the unknown range, or to the end of its log. */
		f->next = f->match + 1 + (a->prev_log_index - f->match) / 2;
		f->next = f->next > reply->xlen + 1 ? reply->xlen + 1 : f->next;
		f->behind = true;
	}
}

void raft_install_snapshot(
	struct raft *r, const struct install_snapshot_args *a, struct install_snapshot_reply *reply)
{
	int index = a->last_included_index;

	if (is_newer(r, a->term)) {
		r->stands = false;
		reset_clock(r);
	}
	reply->term = r->disk.current_term;
	if (a->term < r->disk.current_term || index <= r->applied)
		return;
	if (index > r->last || term_of(r, index) != a->last_included_term)
		r->last = index;
	r->disk.last_included_index = r->commit = r->applied = index;
	r->disk.last_included_term = a->last_included_term;
	r->disk.snapshot = a->snapshot;
	save(r);
	apply_snapshot(r->service, index, a->last_included_term, a->snapshot);
}

void raft_install_snapshot_answered(struct raft *r, int peer, const struct install_snapshot_args *a,
	const struct install_snapshot_reply *reply)
{
	is_newer(r, reply->term);
	if (r->leads && a->term == r->disk.current_term)
		matches(r, peer, a->last_included_index);
}
