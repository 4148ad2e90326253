/* SPDX-License-Identifier: Apache-2.0 */
#include "commits.h"

#include "raft/memory.h"
#include "specification.h"

#include <stdlib.h>
#include <string.h>

/* The knowledge of one server. */
struct commits {
	int committed; /* entries up to this index are committed */
	int applied;   /* since the restart; its commit index was at least this high */

	/* Received from the leader of this term. */
	int term;
	int leader_commit;
	int matched; /* its log is known to match the leader's up to here */

	/* While it leads a term. */
	int leads_in;
	int terms;                      /* the number of terms that it has led */
	int told[MAX_SERVERS + 1];      /* the last index that a follower acknowledged */
	int counted[MAX_SERVERS + 1];   /* nextIndex must be higher than this */
	int last_prev[MAX_SERVERS + 1]; /* prevLogIndex of its latest call; -1: a snapshot */
	bool answered[MAX_SERVERS + 1]; /* the follower has answered at least once */
	bool refused[MAX_SERVERS + 1];  /* the follower's latest answer was a refusal */
	int first_own, last_sent;       /* entries sent: the first of its own term, and the last */
};

static int max(int a, int b)
{
	return a > b ? a : b;
}

static int min(int a, int b)
{
	return a < b ? a : b;
}

/* ---- Answers that a leader receives ---- */

/* holders counts the leader and the followers that have acknowledged an entry. */
static int holders(const struct server *s, int index)
{
	int count = 1;

	for (int id = 1; id <= s->cluster->count; id++)
		count += s->commits->told[id] >= index; /* told[] is 0 for the leader itself */
	return count;
}

/* on_majority returns the last index that a majority has acknowledged. */
static int on_majority(const struct server *s)
{
	const int *told = s->commits->told;
	int index = 0;

	for (int id = 1; id <= s->cluster->count; id++)
		if (2 * holders(s, told[id]) > s->cluster->count)
			index = max(index, told[id]);
	return index;
}

void commits_start(struct server *s)
{
	free(s->commits);
	s->commits = raft_calloc(1, sizeof(*s->commits));
	s->commits->committed = s->disk.state.last_included_index;
}

/* leader returns the knowledge of a leader. It clears the answers of earlier terms. */
static struct commits *leader(const struct server *s, int term)
{
	struct commits *k = s->commits;

	if (k->leads_in != term) {
		k->leads_in = term;
		k->terms++;
		memset(k->told, 0, sizeof(k->told));
		memset(k->counted, 0, sizeof(k->counted));
		memset(k->answered, 0, sizeof(k->answered));
		memset(k->refused, 0, sizeof(k->refused));
		k->first_own = k->last_sent = 0;
	}
	return k;
}

void commits_answer(const struct server *s, const struct call *call, int term)
{
	struct commits *k = leader(s, term);
	const struct append_entries_args *append = &call->args.append_entries;
	const struct install_snapshot_args *install = &call->args.install_snapshot;
	int peer = call->to->id, *told = &k->told[peer], majority;

	if (call->kind == APPEND_ENTRIES && append->term == term) {
		int prev = append->prev_log_index;
		/* A leader may ignore an answer if nextIndex has changed since the call. */
		bool is_current = prev == k->last_prev[peer] && prev >= *told;

		k->answered[peer] = true;
		k->refused[peer] = !call->reply.append_entries.success;
		if (!k->refused[peer])
			*told = max(*told, prev + append->n_entries);
		if (k->refused[peer])
			k->counted[peer] = 0;
		else if (is_current)
			k->counted[peer] = *told;
	}
	/* Entries in a snapshot are committed and never removed, so an old answer also counts. */
	if (call->kind == INSTALL_SNAPSHOT && call->reply.install_snapshot.term <= install->term) {
		*told = max(*told, install->last_included_index);
		if (install->term == term)
			k->counted[peer] = max(k->counted[peer], install->last_included_index);
	}

	majority = on_majority(s);
	if (k->first_own && majority >= k->first_own)
		k->committed = max(k->committed, majority);
}

/* ---- Calls that a follower receives ---- */

static struct commits after(const struct commits *k, const struct append_entries_args *args)
{
	struct commits then = *k;

	if (args->term != k->term) {
		then.term = args->term;
		then.leader_commit = then.matched = 0;
	}
	then.leader_commit = max(then.leader_commit, args->leader_commit);
	return then;
}

static void accept(struct commits *k, const struct append_entries_args *args)
{
	k->matched = max(k->matched, args->prev_log_index + args->n_entries);
	k->committed = max(k->committed, min(k->leader_commit, k->matched));
}

void commits_heard(const struct server *s, const struct call *call, bool accepted)
{
	struct commits *k = s->commits;

	if (call->kind == INSTALL_SNAPSHOT) {
		k->committed = max(k->committed, call->args.install_snapshot.last_included_index);
		return;
	}
	*k = after(k, &call->args.append_entries);
	if (accepted)
		accept(k, &call->args.append_entries);
}

int commits_known(const struct server *s, const struct call *call)
{
	struct commits then;

	if (!call)
		return s->commits->committed;
	then = after(s->commits, &call->args.append_entries);
	accept(&then, &call->args.append_entries);
	return then.committed;
}

/* ---- Checking a leader ---- */

/* A leader that commits too early has either miscounted, or believes wrongly that a follower has
 * the entry. must_have_miscounted reports whether nothing could have caused that belief. */
static bool must_have_miscounted(const struct server *s, int index)
{
	const struct commits *k = s->commits;

	if (index > k->last_sent)
		return true;
	for (int id = 1; id <= s->cluster->count; id++)
		if (k->answered[id] && k->told[id] < index)
			return false;
	return k->terms == 1;
}

static void judge_too_early(const struct server *s, int index, int term, const struct call *answer)
{
	const struct commits *k = s->commits;
	bool miscounts = must_have_miscounted(s, index);
	const struct append_entries_args *args = answer ? &answer->args.append_entries : NULL;

	if (miscounts || !answer || answer->kind != APPEND_ENTRIES)
		breaks(miscounts ? LEADERS_4 : LEADERS_3_4,
			"Server %d, leader of term %d, treats entry %d as committed. Only %d of "
			"%d servers have acknowledged that entry in this term.",
			"服务器 %1$d（任期 %2$d 的领导者）把条目 %3$d 视为已提交，"
			"但 %5$d 个服务器中只有 %4$d 个在本任期确认了该条目。",
			s->id, term, index, holders(s, index), s->cluster->count);
	else if (args->term != term)
		breaks(LEADERS_3_4,
			"Server %d, leader of term %d, commits entry %d when server %d answers a "
			"call of term %d. Only %d of %d servers have acknowledged that entry in "
			"this term.",
			"服务器 %1$d（任期 %2$d 的领导者）收到服务器 %4$d "
			"对任期 %5$d 的调用的应答后，"
			"提交了条目 %3$d。%7$d 个服务器中只有 %6$d 个在本任期确认了该条目。",
			s->id, term, index, answer->to->id, args->term, holders(s, index),
			s->cluster->count);
	else
		breaks(LEADERS_3_4,
			"Server %d, leader of term %d, commits entry %d when server %d has "
			"acknowledged entries up to %d. Only %d of %d servers have acknowledged "
			"entry %d in this term.",
			"服务器 %4$d 确认到条目 %5$d 时，"
			"服务器 %1$d（任期 %2$d 的领导者）提交了条目 %3$d。"
			"%7$d 个服务器中只有 %6$d 个在本任期确认了条目 %8$d。",
			s->id, term, index, answer->to->id, k->told[answer->to->id],
			holders(s, index), s->cluster->count, index);
}

/* judge_old_entry reports a commit of an old entry. A majority is not enough (Figure 8). */
static void judge_old_entry(const struct server *s, int index, int term)
{
	breaks(LEADERS_4,
		"Server %d, leader of term %d, commits entry %d of an earlier term, before a "
		"majority has any entry of the current term.",
		"服务器 %d（任期 %d 的领导者）提交了更早任期的条目 %d，"
		"但本任期还没有条目复制到过半数服务器。",
		s->id, term, index);
}

void commits_call(const struct server *s, const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	struct commits *k = leader(s, args->term);
	int first = args->prev_log_index + 1, peer = call->to->id;

	if (args->leader_commit < k->applied && !threads)
		breaks_harmlessly(LEADER_COMMIT,
			"Server %d has applied entries up to %d, but sends leaderCommit %d.",
			"服务器 %d 已应用到条目 %d，发出的 leaderCommit 却是 %d。", s->id,
			k->applied, args->leader_commit);
	/* No count of copies can lead to an entry that the leader has not sent yet. */
	if (args->leader_commit > max(k->committed, k->last_sent))
		breaks(LEADER_COMMIT,
			"Server %d, leader of term %d, sends leaderCommit %d. It can know only "
			"that the entries up to %d are committed.",
			"服务器 %d（任期 %d 的领导者）发出的 leaderCommit 是 %d，"
			"而它能确定已提交的条目只到 %d。",
			s->id, args->term, args->leader_commit, k->committed);
	else if (args->leader_commit > k->committed && args->leader_commit > on_majority(s))
		judge_too_early(s, args->leader_commit, args->term, NULL);
	else if (args->leader_commit > k->committed)
		judge_old_entry(s, args->leader_commit, args->term);

	if (args->n_entries > 0 && first <= k->counted[peer] && !k->refused[peer] && !threads)
		breaks_harmlessly(LEADERS_3,
			"Server %d sends server %d the entries from %d on, but that follower has "
			"already acknowledged entries up to %d.",
			"服务器 %d 向服务器 %d 发送从 %d 开始的条目，但后者已确认到条目 %d。",
			s->id, peer, first, k->told[peer]);

	for (int i = args->n_entries - 1; i >= 0 && args->entries[i].term == args->term; i--)
		if (!k->first_own || first + i < k->first_own)
			k->first_own = first + i;
	k->last_prev[peer] = args->prev_log_index;
	k->last_sent = max(k->last_sent, args->prev_log_index + args->n_entries);
}

void commits_snapshot(const struct server *s, const struct call *call)
{
	const struct install_snapshot_args *args = &call->args.install_snapshot;
	struct commits *k = leader(s, args->term);
	int peer = call->to->id;

	k->last_prev[peer] = -1;
	if (args->last_included_index <= k->counted[peer] && !k->refused[peer] && !threads)
		breaks_harmlessly(LEADERS_3,
			"Server %d sends server %d a snapshot of entry %d, but that follower has "
			"already acknowledged entries up to %d.",
			"服务器 %d 向服务器 %d 发送条目 %d 的快照，但后者已确认到条目 %d。", s->id,
			peer, args->last_included_index, k->told[peer]);
}

void commits_apply(const struct server *s, int index, int term, const struct call *answer)
{
	const struct commits *k = leader(s, term);

	/* If the leader has entries of its own term, it may be about to commit one of them,
	 * together with the entries before it. */
	if (index > on_majority(s))
		judge_too_early(s, index, term, answer);
	else if (!k->first_own)
		judge_old_entry(s, index, term);
}

void commits_leave(const struct server *s, int term)
{
	if (s->service.last_applied > leader(s, term)->committed)
		judge_old_entry(s, s->service.last_applied, term);
}

void commits_applied(const struct server *s, int index)
{
	s->commits->applied = index;
}
