/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Figure 2 of the Raft paper, as code.
 *
 * Keep the figure next to you while you read. Each of its rules appears here once, in the order in
 * which a new cluster needs them. A mark names the rule's box and number: [RequestVote 2] is the
 * second rule for the receiver of that call, and [Leaders 4] is the fourth rule for leaders.
 * [InstallSnapshot] refers to Figure 13. Code without a mark does things that the figure leaves to
 * you.
 *
 * The functions of figure2.h connect this server to its service and to the other servers.
 *
 * raft/raft.c follows the same rules, and adds features that a production server needs:
 *
 *	here                     there                             why
 *	calls with answers       messages, also for answers        an answer may never arrive
 *	see_term()               the start of raft_step()          all messages enter there
 *	start_election()         raft_hup(), raft_campaign()       ask for pre-votes first
 *	raft_request_vote()      step_vote()                       keep a leader that works
 *	next_index, match_index  raft/tracker/progress.h           send without waiting
 *	first_to_send()          raft_log_find_conflict_by_term()  one round trip for many terms
 *	advance_commit_index()   raft_maybe_commit()               members change: two majorities
 *	become_leader()          the same, and an empty entry      commit entries of older terms
 *	persist() per message    struct raft_ready                 one write for many entries
 *	apply_command()          struct raft_ready                 the service sets its own pace
 */
#include "figure2.h"

#include <stdlib.h>
#include <string.h>

/* In ticks of 10 ms. A leader sends ten heartbeats a second. A follower starts an election after it
 * has missed two or three. Its timeout is random, or the servers would split the vote forever. */
#define HEARTBEAT 10
#define SHORTEST_TIMEOUT 30
#define LONGEST_TIMEOUT 60

enum role { FOLLOWER, CANDIDATE, LEADER };

/* ==== State ================================================================================ */

struct raft {
	struct peers *peers;
	struct persister *persister;
	struct apply_ch *apply_ch;
	int me;
	enum role role;

	/* Persistent on all servers. After a change, call persist() before you send anything.
	 * log[0] represents the last entry in the snapshot. Its index is snapshot_index, and only
	 * its term is known. Without a snapshot it is entry 0 of term 0, which all logs share. */
	int current_term;
	int voted_for;
	struct entry *log;
	int log_length, log_cap;
	int snapshot_index;
	const struct snapshot *snapshot;

	/* Volatile on all servers. */
	int commit_index;
	int last_applied;

	/* Volatile on leaders. For each server: the next entry to send to it, and the last entry
	 * that is known to match our log. */
	int *next_index;
	int *match_index;

	/* On candidates: the number of votes received, including our own. */
	int votes;

	/* In ticks. */
	int until_election;
	int until_heartbeat;
};

static void persist(const struct raft *r)
{
	struct persistent_state state = {
		.current_term = r->current_term,
		.voted_for = r->voted_for,
		.last_included_index = r->snapshot_index,
		.last_included_term = r->log[0].term,
		.snapshot = r->snapshot,
		.log = r->log + 1,
		.log_length = r->log_length - 1,
	};

	persister_save(r->persister, &state);
}

/* ---- The log ---- */

static int last_index(const struct raft *r)
{
	return r->snapshot_index + r->log_length - 1;
}

static struct entry *entry_at(const struct raft *r, int index)
{
	return &r->log[index - r->snapshot_index];
}

/* has_entry reports whether our log matches another log at index. If so, all earlier entries match
 * too (the Log Matching Property). Entries in a snapshot are committed, so they always match. */
static bool has_entry(const struct raft *r, int index, int term)
{
	return index < r->snapshot_index ||
	       (index <= last_index(r) && entry_at(r, index)->term == term);
}

static void append_entry(struct raft *r, struct entry entry)
{
	if (r->log_length == r->log_cap) {
		r->log_cap = 2 * r->log_cap + 16;
		r->log = realloc(r->log, (size_t)r->log_cap * sizeof(*r->log));
		if (!r->log)
			abort();
	}
	r->log[r->log_length++] = entry;
}

/* truncate_log removes all entries after index. */
static void truncate_log(struct raft *r, int index)
{
	r->log_length = index - r->snapshot_index + 1;
}

/* ==== Rules for all servers ================================================================ */

/* [All 1] Apply committed entries in order. An old call may carry a lower commit index, but ours
 * never decreases. */
static void commit(struct raft *r, int index)
{
	if (index > r->commit_index)
		r->commit_index = index;
	while (r->last_applied < r->commit_index) {
		r->last_applied++;
		apply_command(r->apply_ch, r->last_applied, entry_at(r, r->last_applied)->command);
	}
}

/* [All 2] Every call and every answer goes through this function first. A server that sees a higher
 * term enters that term, as a follower that has not voted yet. */
static void see_term(struct raft *r, int term)
{
	if (term <= r->current_term)
		return;
	r->current_term = term;
	r->voted_for = 0;
	r->role = FOLLOWER;
	persist(r);
}

static void restart_election_timer(struct raft *r)
{
	r->until_election = random_between(SHORTEST_TIMEOUT, LONGEST_TIMEOUT);
}

/* follow runs for every call from the leader of the current term, even if we then refuse the call.
 * A follower restarts its election timer [Followers 2]. A candidate steps down [Candidates 3]. */
static void follow(struct raft *r)
{
	r->role = FOLLOWER;
	restart_election_timer(r);
}

static bool is_majority(const struct raft *r, int servers)
{
	return 2 * servers > r->peers->count;
}

/* ==== RequestVote ========================================================================== */

/* [Candidates 1] */
static void start_election(struct raft *r)
{
	r->role = CANDIDATE;
	r->current_term++;
	r->voted_for = r->me;
	r->votes = 1;
	persist(r);
	restart_election_timer(r);

	struct request_vote_args args = {
		.term = r->current_term,
		.candidate_id = r->me,
		.last_log_index = last_index(r),
		.last_log_term = entry_at(r, last_index(r))->term,
	};

	for (int peer = 1; peer <= r->peers->count; peer++)
		if (peer != r->me)
			call_request_vote(r->peers, peer, &args);
}

/* is_up_to_date compares the last entry of a candidate's log with ours. The higher term wins. If
 * the terms are equal, the longer log wins (section 5.4.1). So a candidate that gets a majority has
 * all committed entries. */
static bool is_up_to_date(const struct raft *r, int index, int term)
{
	int our_term = entry_at(r, last_index(r))->term;

	return term > our_term || (term == our_term && index >= last_index(r));
}

void raft_request_vote(
	struct raft *r, const struct request_vote_args *args, struct request_vote_reply *reply)
{
	see_term(r, args->term);
	reply->term = r->current_term;

	/* [RequestVote 1] */
	if (args->term < r->current_term)
		return;

	/* [RequestVote 2] Grant one vote per term. The same candidate may ask for it twice. */
	if ((r->voted_for == 0 || r->voted_for == args->candidate_id) &&
		is_up_to_date(r, args->last_log_index, args->last_log_term)) {
		r->voted_for = args->candidate_id;
		persist(r);
		restart_election_timer(r); /* [Followers 2] */
		reply->vote_granted = true;
	}
}

static void become_leader(struct raft *r);

void raft_request_vote_answered(struct raft *r, int peer, const struct request_vote_args *args,
	const struct request_vote_reply *reply)
{
	(void)peer;
	see_term(r, reply->term);

	/* The answer may be late, and belong to our election in an earlier term. */
	if (r->role != CANDIDATE || args->term != r->current_term || !reply->vote_granted)
		return;

	/* [Candidates 2] */
	r->votes++;
	if (is_majority(r, r->votes))
		become_leader(r);
}

/* ==== AppendEntries ======================================================================== */

static void send_snapshot(struct raft *r, int peer);

/* [Leaders 3] replicate sends a follower all entries that it may lack. If there are none, the call
 * is a heartbeat. */
static void replicate(struct raft *r, int peer)
{
	int prev = r->next_index[peer] - 1;

	if (prev < r->snapshot_index) {
		send_snapshot(r, peer);
		return;
	}

	struct append_entries_args args = {
		.term = r->current_term,
		.leader_id = r->me,
		.prev_log_index = prev,
		.prev_log_term = entry_at(r, prev)->term,
		.entries = entry_at(r, prev) + 1,
		.n_entries = last_index(r) - prev,
		.leader_commit = r->commit_index,
	};

	call_append_entries(r->peers, peer, &args);
}

static void replicate_to_all(struct raft *r)
{
	for (int peer = 1; peer <= r->peers->count; peer++)
		if (peer != r->me)
			replicate(r, peer);
	r->until_heartbeat = HEARTBEAT;
}

/* [Leaders 1] A new leader knows nothing about the followers' logs. next_index guesses that they
 * are complete. match_index decides about commits, so it starts at 0. */
static void become_leader(struct raft *r)
{
	r->role = LEADER;
	for (int peer = 1; peer <= r->peers->count; peer++) {
		r->next_index[peer] = last_index(r) + 1;
		r->match_index[peer] = 0;
	}
	replicate_to_all(r);
}

/* first_to_send runs on a follower whose log does not match at `index`. It returns the index from
 * which the leader should send. If the log is too short, that is the index after its end. Otherwise
 * it is the first index of the conflicting term. So the leader goes back by terms, not by entries
 * (end of section 5.3). */
static int first_to_send(const struct raft *r, int index)
{
	if (index > last_index(r))
		return last_index(r) + 1;
	while (index > r->snapshot_index + 1 &&
		entry_at(r, index - 1)->term == entry_at(r, index)->term)
		index--;
	return index;
}

void raft_append_entries(
	struct raft *r, const struct append_entries_args *args, struct append_entries_reply *reply)
{
	see_term(r, args->term);
	reply->term = r->current_term;

	/* [AppendEntries 1] */
	if (args->term < r->current_term)
		return;
	follow(r);

	/* [AppendEntries 2] */
	if (!has_entry(r, args->prev_log_index, args->prev_log_term)) {
		reply->xindex = first_to_send(r, args->prev_log_index);
		return;
	}

	/* [AppendEntries 3, 4] Truncate the log only at a conflict. A delayed call may end before
	 * our log does, and the entries after its end must stay. */
	for (int i = 0; i < args->n_entries; i++) {
		int index = args->prev_log_index + 1 + i;

		if (!has_entry(r, index, args->entries[i].term)) {
			truncate_log(r, index - 1);
			append_entry(r, args->entries[i]);
		}
	}
	if (args->n_entries > 0)
		persist(r);
	reply->success = true;

	/* [AppendEntries 5] We know that our log matches the leader's only up to last_new. */
	int last_new = args->prev_log_index + args->n_entries;

	commit(r, args->leader_commit < last_new ? args->leader_commit : last_new);
}

/* [Leaders 4] An entry of an earlier term is not safe, however many servers have it (Figure 8). It
 * is committed only together with a later entry of the current term. Terms never decrease along a
 * log, so the backward search can stop at the first entry of an earlier term. */
static void advance_commit_index(struct raft *r)
{
	for (int n = last_index(r); n > r->commit_index; n--) {
		int servers = 1;

		if (entry_at(r, n)->term != r->current_term)
			return;
		for (int peer = 1; peer <= r->peers->count; peer++)
			servers += peer != r->me && r->match_index[peer] >= n;
		if (is_majority(r, servers)) {
			commit(r, n);
			return;
		}
	}
}

/* note_match records that a follower's log matches ours up to index. Answers can arrive out of
 * order, so a later answer may report a lower index. */
static void note_match(struct raft *r, int peer, int index)
{
	if (index > r->match_index[peer])
		r->match_index[peer] = index;
	r->next_index[peer] = r->match_index[peer] + 1;
	advance_commit_index(r);
}

void raft_append_entries_answered(struct raft *r, int peer, const struct append_entries_args *args,
	const struct append_entries_reply *reply)
{
	see_term(r, reply->term);
	if (r->role != LEADER || args->term != r->current_term)
		return;

	/* [Leaders 3] The follower has the entries of this call. Our log may have grown since. */
	if (reply->success) {
		note_match(r, peer, args->prev_log_index + args->n_entries);
	} else if (args->prev_log_index == r->next_index[peer] - 1) {
		r->next_index[peer] = reply->xindex;
		replicate(r, peer);
	}
}

/* ==== InstallSnapshot ====================================================================== */

/* begin_log_behind drops the entries up to index, which the snapshot replaces. If our log matches
 * the snapshot at index, later entries stay [InstallSnapshot 6]. Otherwise they are dropped too
 * [InstallSnapshot 7]. */
static void begin_log_behind(struct raft *r, int index, int term, const struct snapshot *snapshot)
{
	int kept = has_entry(r, index, term) ? last_index(r) - index : 0;

	memmove(r->log + 1, r->log + r->log_length - kept, (size_t)kept * sizeof(*r->log));
	r->log[0] = (struct entry){.term = term};
	r->log_length = 1 + kept;
	r->snapshot_index = index;
	r->snapshot = snapshot;
	persist(r);
}

void raft_snapshot(struct raft *r, int index, const struct snapshot *snapshot)
{
	if (index > r->snapshot_index)
		begin_log_behind(r, index, entry_at(r, index)->term, snapshot);
}

static void send_snapshot(struct raft *r, int peer)
{
	struct install_snapshot_args args = {
		.term = r->current_term,
		.leader_id = r->me,
		.last_included_index = r->snapshot_index,
		.last_included_term = r->log[0].term,
		.snapshot = r->snapshot,
	};

	call_install_snapshot(r->peers, peer, &args);
}

void raft_install_snapshot(struct raft *r, const struct install_snapshot_args *args,
	struct install_snapshot_reply *reply)
{
	see_term(r, args->term);
	reply->term = r->current_term;

	/* [InstallSnapshot 1] */
	if (args->term < r->current_term)
		return;
	follow(r);

	/* The service must not go back to an older state. */
	if (args->last_included_index <= r->last_applied)
		return;
	begin_log_behind(r, args->last_included_index, args->last_included_term, args->snapshot);

	/* [InstallSnapshot 8] */
	r->commit_index = r->last_applied = args->last_included_index;
	apply_snapshot(
		r->apply_ch, args->last_included_index, args->last_included_term, args->snapshot);
}

void raft_install_snapshot_answered(struct raft *r, int peer,
	const struct install_snapshot_args *args, const struct install_snapshot_reply *reply)
{
	see_term(r, reply->term);
	if (r->role == LEADER && args->term == r->current_term)
		note_match(r, peer, args->last_included_index);
}

/* ==== The clock, the clients, the tester =================================================== */

void raft_tick(struct raft *r)
{
	if (r->role == LEADER) {
		if (--r->until_heartbeat <= 0)
			replicate_to_all(r); /* [Leaders 1] */
	} else {
		if (--r->until_election <= 0)
			start_election(r); /* [Followers 2], [Candidates 4] */
	}
}

/* [Leaders 2] The service answers the client when it gets the command from apply_command(). */
bool raft_start(struct raft *r, const struct command *command, int *index, int *term)
{
	if (r->role != LEADER)
		return false;
	append_entry(r, (struct entry){.term = r->current_term, .command = command});
	persist(r);
	replicate_to_all(r);
	*index = last_index(r);
	*term = r->current_term;
	return true;
}

bool raft_get_state(struct raft *r, int *term)
{
	*term = r->current_term;
	return r->role == LEADER;
}

struct raft *raft_make(
	struct peers *peers, int me, struct persister *persister, struct apply_ch *apply_ch)
{
	const struct persistent_state *saved = persister_read(persister);
	struct raft *r = calloc(1, sizeof(*r));

	if (!r)
		abort();
	r->peers = peers;
	r->me = me;
	r->persister = persister;
	r->apply_ch = apply_ch;
	r->next_index = calloc((size_t)peers->count + 1, sizeof(int));
	r->match_index = calloc((size_t)peers->count + 1, sizeof(int));

	r->current_term = saved->current_term;
	r->voted_for = saved->voted_for;
	r->snapshot = saved->snapshot;
	r->snapshot_index = r->commit_index = r->last_applied = saved->last_included_index;
	append_entry(r, (struct entry){.term = saved->last_included_term});
	for (int i = 0; i < saved->log_length; i++)
		append_entry(r, saved->log[i]);

	restart_election_timer(r);
	return r;
}

void raft_kill(struct raft *r)
{
	free(r->log);
	free(r->next_index);
	free(r->match_index);
	free(r);
}
