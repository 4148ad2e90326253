/* SPDX-License-Identifier: Apache-2.0 */
/* Another style: each role is a set of functions, and the log is a linked list. */
#include "../figure2.h"

#include <stdlib.h>

struct node {
	struct node *before, *behind;
	int index;
	struct entry entry;
};

struct role {
	void (*tick)(struct raft *r);
	void (*vote)(struct raft *r, const struct request_vote_reply *reply);
	void (*appended)(struct raft *r, int peer, const struct append_entries_args *args,
		const struct append_entries_reply *reply);
};

struct raft {
	const struct role *role;
	int id, term, vote, votes, timer;
	struct node *first, *last, *committed;
	const struct snapshot *snapshot;
	struct node **sent; /* by server: the last node that it is believed to have */
	int *has;           /* by server: the last index that is known to match */
	struct peers *peers;
	struct persister *persister;
	struct apply_ch *apply_ch;
};

static const struct role follower, candidate, leader;

/* ---- The list ---- */

static void push(struct raft *r, int index, struct entry entry)
{
	struct node *n = malloc(sizeof(*n));

	*n = (struct node){r->last, NULL, index, entry};
	if (r->last)
		r->last->behind = n;
	else
		r->first = n;
	r->last = n;
}

static void pop(struct raft *r)
{
	struct node *n = r->last;

	r->last = n->before;
	if (r->last)
		r->last->behind = NULL;
	else
		r->first = NULL;
	free(n);
}

static struct node *find(struct raft *r, int index)
{
	struct node *n = r->last;

	while (n && n->index > index)
		n = n->before;
	return n;
}

/* copy returns the entries after a node as an array. */
static struct entry *copy(struct node *n, int *count)
{
	struct entry *entries;

	*count = 0;
	for (struct node *m = n->behind; m; m = m->behind)
		++*count;
	entries = calloc((size_t)*count + 1, sizeof(*entries));
	*count = 0;
	for (struct node *m = n->behind; m; m = m->behind)
		entries[(*count)++] = m->entry;
	return entries;
}

static void save(struct raft *r)
{
	struct persistent_state state = {
		r->term, r->vote, r->first->index, r->first->entry.term, r->snapshot, NULL, 0};
	struct entry *entries = copy(r->first, &state.log_length);

	state.log = entries;
	persister_save(r->persister, &state);
	free(entries);
}

static void commit_to(struct raft *r, int index)
{
	while (r->committed->index < index) {
		r->committed = r->committed->behind;
		apply_command(r->apply_ch, r->committed->index, r->committed->entry.command);
	}
}

/* ---- Roles ---- */

static void wait_for_leader(struct raft *r)
{
	r->timer = random_between(40, 80);
}

static void enter(struct raft *r, int term)
{
	if (term > r->term) {
		r->term = term;
		r->vote = 0;
		if (r->role == &leader)
			wait_for_leader(r);
		r->role = &follower;
		save(r);
	}
}

static void stand(struct raft *r)
{
	if (--r->timer > 0)
		return;
	r->role = &candidate;
	r->term++;
	r->vote = r->id;
	r->votes = 1;
	wait_for_leader(r);
	save(r);
	for (int i = 1; i <= r->peers->count; i++)
		if (i != r->id)
			call_request_vote(r->peers, i,
				&(struct request_vote_args){
					r->term, r->id, r->last->index, r->last->entry.term});
}

static void send(struct raft *r, int peer)
{
	struct node *n = r->sent[peer];
	struct append_entries_args args;
	struct entry *entries;

	if (!n) {
		call_install_snapshot(r->peers, peer,
			&(struct install_snapshot_args){r->term, r->id, r->first->index,
				r->first->entry.term, r->snapshot});
		return;
	}
	args = (struct append_entries_args){.term = r->term,
		.leader_id = r->id,
		.prev_log_index = n->index,
		.prev_log_term = n->entry.term,
		.leader_commit = r->committed->index};
	entries = copy(n, &args.n_entries);
	args.entries = entries;
	call_append_entries(r->peers, peer, &args);
	free(entries);
}

static void send_to_all(struct raft *r)
{
	r->timer = 10;
	for (int i = 1; i <= r->peers->count; i++)
		if (i != r->id)
			send(r, i);
}

static void lead(struct raft *r)
{
	if (--r->timer <= 0)
		send_to_all(r);
}

static void win(struct raft *r, const struct request_vote_reply *reply)
{
	if (!reply->vote_granted || 2 * ++r->votes <= r->peers->count)
		return;
	r->role = &leader;
	for (int i = 1; i <= r->peers->count; i++) {
		r->sent[i] = r->last;
		r->has[i] = 0;
	}
	send_to_all(r);
}

static void note(struct raft *r, int peer, int index)
{
	struct node *n = r->last;

	if (index > r->has[peer])
		r->has[peer] = index;
	r->sent[peer] = find(r, r->has[peer]);
	for (; n && n->index > r->committed->index && n->entry.term == r->term; n = n->before) {
		int servers = 1;

		for (int i = 1; i <= r->peers->count; i++)
			servers += i != r->id && r->has[i] >= n->index;
		if (2 * servers > r->peers->count) {
			commit_to(r, n->index);
			return;
		}
	}
}

static void appended(struct raft *r, int peer, const struct append_entries_args *args,
	const struct append_entries_reply *reply)
{
	if (reply->success) {
		note(r, peer, args->prev_log_index + args->n_entries);
	} else if (r->sent[peer] && r->sent[peer]->index == args->prev_log_index) {
		struct node *n = find(r, reply->xlen);

		while (n && n->entry.term > reply->xterm)
			n = n->before;
		r->sent[peer] = n;
		send(r, peer);
	}
}

static void ignore_vote(struct raft *r, const struct request_vote_reply *reply)
{
	(void)r;
	(void)reply;
}

static void ignore_append(struct raft *r, int peer, const struct append_entries_args *args,
	const struct append_entries_reply *reply)
{
	(void)r;
	(void)peer;
	(void)args;
	(void)reply;
}

static const struct role follower = {stand, ignore_vote, ignore_append};
static const struct role candidate = {stand, win, ignore_append};
static const struct role leader = {lead, ignore_vote, appended};

/* ---- Functions that the tests call ---- */

struct raft *raft_make(struct peers *peers, int me, struct persister *p, struct apply_ch *apply_ch)
{
	const struct persistent_state *s = persister_read(p);
	struct raft *r = calloc(1, sizeof(*r));

	r->role = &follower;
	r->id = me;
	r->peers = peers;
	r->persister = p;
	r->apply_ch = apply_ch;
	r->sent = calloc((size_t)peers->count + 1, sizeof(struct node *));
	r->has = calloc((size_t)peers->count + 1, sizeof(int));
	r->term = s->current_term;
	r->vote = s->voted_for;
	r->snapshot = s->snapshot;
	push(r, s->last_included_index, (struct entry){s->last_included_term, NULL});
	r->committed = r->first;
	for (int i = 0; i < s->log_length; i++)
		push(r, r->last->index + 1, s->log[i]);
	wait_for_leader(r);
	return r;
}

void raft_kill(struct raft *r)
{
	while (r->last)
		pop(r);
	free(r->sent);
	free(r->has);
	free(r);
}

void raft_tick(struct raft *r)
{
	r->role->tick(r);
}

bool raft_get_state(struct raft *r, int *term)
{
	*term = r->term;
	return r->role == &leader;
}

bool raft_start(struct raft *r, const struct command *command, int *index, int *term)
{
	if (r->role != &leader)
		return false;
	push(r, r->last->index + 1, (struct entry){r->term, command});
	save(r);
	*index = r->last->index;
	*term = r->term;
	send_to_all(r);
	return true;
}

/* forget drops the nodes before the given node, which then represents the snapshot. */
static void forget(struct raft *r, struct node *n, const struct snapshot *snapshot)
{
	while (r->first && r->first != n) {
		struct node *old = r->first;

		for (int i = 1; i <= r->peers->count; i++)
			if (r->sent[i] == old)
				r->sent[i] = NULL;
		r->first = old->behind;
		free(old);
	}
	n->before = NULL;
	n->entry.command = NULL;
	r->snapshot = snapshot;
	save(r);
}

void raft_snapshot(struct raft *r, int index, const struct snapshot *snapshot)
{
	if (index > r->first->index)
		forget(r, find(r, index), snapshot);
}

void raft_request_vote(
	struct raft *r, const struct request_vote_args *args, struct request_vote_reply *reply)
{
	const struct node *n = r->last;

	enter(r, args->term);
	reply->term = r->term;
	if (args->term < r->term || (r->vote && r->vote != args->candidate_id) ||
		args->last_log_term < n->entry.term ||
		(args->last_log_term == n->entry.term && args->last_log_index < n->index))
		return;
	reply->vote_granted = true;
	r->vote = args->candidate_id;
	wait_for_leader(r);
	save(r);
}

void raft_request_vote_answered(struct raft *r, int peer, const struct request_vote_args *args,
	const struct request_vote_reply *reply)
{
	(void)peer;
	enter(r, reply->term);
	if (args->term == r->term)
		r->role->vote(r, reply);
}

void raft_append_entries(
	struct raft *r, const struct append_entries_args *args, struct append_entries_reply *reply)
{
	struct node *n;
	int last = args->prev_log_index + args->n_entries;

	enter(r, args->term);
	reply->term = r->term;
	if (args->term < r->term)
		return;
	r->role = &follower;
	wait_for_leader(r);
	n = find(r, args->prev_log_index);
	if (n && (n->index < args->prev_log_index || n->entry.term != args->prev_log_term)) {
		int differs = n->index == args->prev_log_index ? n->entry.term : -1;

		while (n->before && n->entry.term == differs)
			n = n->before;
		reply->xlen = n->index;
		reply->xterm = n->entry.term;
		return;
	}
	for (int i = 0; i < args->n_entries; i++) {
		int index = args->prev_log_index + 1 + i;

		if (index <= r->first->index)
			continue;
		n = find(r, index);
		if (n->index == index && n->entry.term == args->entries[i].term)
			continue;
		while (r->last->index >= index)
			pop(r);
		push(r, index, args->entries[i]);
	}
	save(r);
	reply->success = true;
	commit_to(r, args->leader_commit < last ? args->leader_commit : last);
}

void raft_append_entries_answered(struct raft *r, int peer, const struct append_entries_args *args,
	const struct append_entries_reply *reply)
{
	enter(r, reply->term);
	if (args->term == r->term)
		r->role->appended(r, peer, args, reply);
}

void raft_install_snapshot(struct raft *r, const struct install_snapshot_args *args,
	struct install_snapshot_reply *reply)
{
	int index = args->last_included_index;
	struct node *n;

	enter(r, args->term);
	reply->term = r->term;
	if (args->term < r->term)
		return;
	r->role = &follower;
	wait_for_leader(r);
	if (index <= r->committed->index)
		return;
	n = find(r, index);
	if (n->index < index || n->entry.term != args->last_included_term) {
		while (r->last)
			pop(r);
		push(r, index, (struct entry){args->last_included_term, NULL});
		n = r->last;
	}
	r->committed = n;
	forget(r, n, args->snapshot);
	apply_snapshot(r->apply_ch, index, args->last_included_term, args->snapshot);
}

void raft_install_snapshot_answered(struct raft *r, int peer,
	const struct install_snapshot_args *args, const struct install_snapshot_reply *reply)
{
	enter(r, reply->term);
	if (args->term == r->term && r->role == &leader)
		note(r, peer, args->last_included_index);
}
