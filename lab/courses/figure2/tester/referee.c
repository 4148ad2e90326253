/* SPDX-License-Identifier: Apache-2.0 */
#include "referee.h"

#include "commits.h"
#include "disk_log.h"
#include "record_internal.h"
#include "rules.h"
#include "safety.h"

#include <limits.h>
#include <string.h>

/* ---- What is known of a server ---- */

struct conduct {
	/* Before the function that runs now. */
	bool is_up, leads;
	int term, snapshot;

	int met; /* the highest term that it has started with, or entered when it heard of it */

	/* By what it has said. */
	int voted_in, voted_for;
	unsigned voted_life;

	/* Its election timer. */
	long begun;         /* when it came to life, or stood for election last */
	long patient_since; /* when it had to restart the timer; 0: never */

	/* The leader that it has heard last. It may note that as the one that it has voted for: who
	 * leads already gains nothing by it. */
	int heard_from, heard_in;
	long heard;
	bool stood; /* it was a candidate in that term */

	/* As leader. */
	long leads_since;
	int calls_in;                  /* a term */
	long called[MOST_SERVERS + 1]; /* when it called them last in that; 0: never */

	bool saves;     /* it has a log on its disk: the work has come to 3C */
	bool overruled; /* a leader has told it to remove entries, and it has not saved that yet */
};

/* What the function that runs now is about. */
static const struct call *call;
static bool is_answer;

/* It has called others as a leader would. */
static bool calls_as_leader;

/* The first entry that it has sent, and that was not on its disk. */
static struct {
	int index; /* 0: none */
	struct entry entry;
} unsaved;

/* must_save: what is on its disk is what it has. */
static bool must_save(const struct server *s)
{
	return s->cluster->is.saves || s->conduct->saves;
}

/* ---- Loyalty ---- */

/* A server that leads, or has heard of a leader a moment ago, may pay no attention to others who
 * want to lead (end of section 6 of the paper). Once one has done so all the same, they are not
 * made like that. How long it lasts may be up to chance, so it takes much less than this to prove
 * it. All servers are made of the same code, whatever cluster they belong to. */
static long may_be_loyal_for = SECOND;
static bool leaders_may_be_loyal = true;

static bool may_be_loyal(const struct conduct *k)
{
	if (k->leads)
		return leaders_may_be_loyal;
	return k->heard > 0 && clock_now() - k->heard < may_be_loyal_for;
}

static void note_disloyal(const struct conduct *k)
{
	long proven = 3 * (clock_now() - k->heard) + 50 * MS;

	if (k->leads)
		leaders_may_be_loyal = false;
	else if (k->heard > 0 && proven < may_be_loyal_for)
		may_be_loyal_for = proven;
}

/* ---- Calls that are received ---- */

static void judge_grant(struct server *s, struct conduct *k, bool up_to_date)
{
	const struct request_vote_args *args = &call->args.request_vote;
	bool leads = k->heard_in == args->term && k->heard_from == args->candidate_id;
	bool twice = k->voted_in == args->term && k->voted_for != args->candidate_id && !leads;

	if (args->term < k->term)
		breaks(REQUEST_VOTE_1,
			"Server %d is in term %d, and votes for server %d in term %d.",
			"服务器 %d 处于任期 %d，却投票给服务器 %d（任期 %d）。", s->id, k->term,
			args->candidate_id, args->term);
	else if (twice && k->voted_life != s->host->life)
		breaks(STATE,
			"Server %d votes for server %d in term %d; before its restart it has voted for server "
			"%d.",
			"服务器 %1$d 在任期 %3$d 投票给服务器 %2$d，而重启前它已投给服务器 %4$d。",
			s->id, args->candidate_id, args->term, k->voted_for);
	else if (twice)
		breaks(REQUEST_VOTE_2,
			"Server %d votes for server %d in term %d, after it has voted for server %d.",
			"服务器 %1$d 在任期 %3$d 投票给服务器 %2$d，而它已投给服务器 %4$d。", s->id,
			args->candidate_id, args->term, k->voted_for);
	else if (must_save(s) && !up_to_date)
		breaks(REQUEST_VOTE_2,
			"Server %d, whose last entry is %d of term %d, votes for server %d, whose last is %d of "
			"term %d.",
			"服务器 %d 的最后日志项为 %d（任期 %d），却投票给服务器 %d，其最后日志项为 %d（任期 %d）。",
			s->id, disk_log_last(&s->before.state),
			disk_log_term(&s->before.state, disk_log_last(&s->before.state)),
			args->candidate_id, args->last_log_index, args->last_log_term);
}

static void judge_vote(struct server *s, struct conduct *k)
{
	const struct request_vote_args *args = &call->args.request_vote;
	int last_term = disk_log_term(&s->before.state, disk_log_last(&s->before.state));
	bool up_to_date = args->last_log_term > last_term ||
			  (args->last_log_term == last_term &&
				  args->last_log_index >= disk_log_last(&s->before.state));
	bool free = k->voted_in < args->term || k->voted_for == args->candidate_id;
	/* As long as there were no commands, all logs are empty. */
	bool knows_log = must_save(s) || s->cluster->record->wishes.len == 0;

	if (call->reply.request_vote.vote_granted) {
		judge_grant(s, k, up_to_date);
		k->voted_in = args->term;
		k->voted_for = args->candidate_id;
		k->voted_life = s->host->life;
		k->patient_since = clock_now();
	} else if (args->term >= k->term && free && knows_log && up_to_date && !may_be_loyal(k) &&
		   k->heard_in != args->term) {
		breaks(REQUEST_VOTE_2,
			"Server %d refuses its vote to server %d in term %d, though nothing speaks against it.",
			"服务器 %1$d 在任期 %3$d 拒绝投票给服务器 %2$d，尽管没有理由拒绝。", s->id,
			args->candidate_id, args->term);
	}
}

/* hears_leader: a call of the leader of the term has come. */
static void hears_leader(struct server *s, struct conduct *k, int term)
{
	k->heard = k->patient_since = clock_now();
	k->heard_from = call->from->id;
	k->heard_in = term;
	k->stood = k->voted_in == term && k->voted_for == s->id;
}

/* judge_taken: a server has said that it has what was sent. */
static void judge_taken(struct server *s)
{
	const struct append_entries_args *args = &call->args.append_entries;
	const struct persistent_state *now = &s->disk.state;
	int last_new = args->prev_log_index + args->n_entries, conflict = last_new + 1;

	for (int i = args->n_entries - 1; i >= 0; i--) {
		int index = args->prev_log_index + 1 + i;

		if (!disk_log_has(&s->before.state, index, args->entries[i].term))
			conflict = index;
		if (!disk_log_has(now, index, args->entries[i].term))
			breaks(disk_log_lost(&s->before.state, now) ||
						disk_log_last(now) > disk_log_last(&s->before.state)
					? APPEND_ENTRIES_4
					: STATE,
				"Server %d says that it has entry %d of term %d; its disk does not.",
				"服务器 %d 声称有第 %d 项（任期 %d），但其磁盘上没有。", s->id,
				index, args->entries[i].term);
	}
	if (conflict > last_new && disk_log_last(now) < disk_log_last(&s->before.state))
		breaks(APPEND_ENTRIES_3,
			"Server %d had entries up to %d, and removes those behind %d; none of them differs from what was "
			"sent.",
			"服务器 %d 原有至 %d 的日志项，却删除了 %d 之后的；它们与发来的内容并无冲突。",
			s->id, disk_log_last(&s->before.state), disk_log_last(now));
	if (conflict <= last_new && conflict <= disk_log_last(&s->before.state) &&
		disk_log_last(now) > last_new)
		breaks(APPEND_ENTRIES_3,
			"Server %d has another entry %d than the leader, and keeps entries up to %d; only those up to %d "
			"were sent.",
			"服务器 %d 的第 %d 项与 leader 的不同，却仍保留至 %d 的日志项；leader 只发来至 %d 的。",
			s->id, conflict, disk_log_last(now), last_new);
}

static void judge_entries(struct server *s, struct conduct *k)
{
	const struct append_entries_args *args = &call->args.append_entries;
	bool success = call->reply.append_entries.success;
	bool matches = disk_log_has(&s->before.state, args->prev_log_index, args->prev_log_term);

	if (args->term < k->term) {
		if (success)
			breaks(APPEND_ENTRIES_1,
				"Server %d is in term %d, and takes entries of a leader of term %d.",
				"服务器 %d 处于任期 %d，却接受任期 %d 的 leader 的日志项。", s->id,
				k->term, args->term);
		return;
	}
	hears_leader(s, k, args->term);
	commits_heard(s, call, success);
	k->overruled = k->overruled || !matches || args->n_entries > 0;
	if (!must_save(s))
		return;
	if (success && !matches)
		breaks(APPEND_ENTRIES_2,
			"Server %d accepts what is behind entry %d of term %d, which it does not have.",
			"服务器 %d 接受了第 %d 项（任期 %d）之后的内容，而它没有该项。", s->id,
			args->prev_log_index, args->prev_log_term);
	else if (success)
		judge_taken(s);
	else if (matches && args->prev_log_index >= s->before.state.last_included_index)
		breaks(APPEND_ENTRIES_2,
			"Server %d refuses what is behind entry %d of term %d, which it has.",
			"服务器 %d 拒绝了第 %d 项（任期 %d）之后的内容，而它有该项。", s->id,
			args->prev_log_index, args->prev_log_term);
}

static void judge_snapshot(struct server *s, struct conduct *k)
{
	const struct install_snapshot_args *args = &call->args.install_snapshot;
	const struct persistent_state *now = &s->disk.state;
	bool keeps =
		disk_log_has(&s->before.state, args->last_included_index, args->last_included_term);
	bool is_taken = s->service.last_snapshot != k->snapshot;

	if (args->term < k->term) {
		if (is_taken)
			breaks(INSTALL_SNAPSHOT_1,
				"Server %d is in term %d, and takes a snapshot of a leader of term %d.",
				"服务器 %d 处于任期 %d，却接受任期 %d 的 leader 的快照。", s->id,
				k->term, args->term);
		return;
	}
	hears_leader(s, k, args->term);
	commits_heard(s, call, true);
	k->overruled = true;
	if (!is_taken)
		return;
	if (now->last_included_index < args->last_included_index) {
		breaks(STATE,
			"Server %d takes the snapshot of entry %d, and its disk does not have it.",
			"服务器 %d 接受了第 %d 项的快照，而其磁盘上没有。", s->id,
			args->last_included_index);
		return;
	}
	if (keeps ? disk_log_last(now) < disk_log_last(&s->before.state)
		  : disk_log_last(now) > now->last_included_index)
		breaks(INSTALL_SNAPSHOT_7,
			keeps ? "Server %d had entries up to %d behind the snapshot of entry %d, and ends at %d now."
			      : "Server %d had entries up to %d that do not belong to the snapshot of entry %d, and "
				"still has those up to %d.",
			keeps ? "服务器 %1$d 在快照（第 %3$d 项）之后原有至 %2$d 的日志项，现在只到 %4$d。"
			      : "服务器 %1$d 原有至 %2$d 的日志项，与快照（第 %3$d 项）不符，却仍保留至 %4$d。",
			s->id, disk_log_last(&s->before.state), args->last_included_index,
			disk_log_last(now));
}

/* ---- What is applied ---- */

/* judge_followers_commit: a follower applies more than the calls of its leader let it. */
static void judge_followers_commit(struct server *s, struct conduct *k, int index)
{
	const struct append_entries_args *args = &call->args.append_entries;
	int last_new = args->prev_log_index + args->n_entries;

	if (args->term < k->term)
		breaks(APPEND_ENTRIES_1,
			"Server %d is in term %d, and applies entry %d because of a leader of term %d.",
			"服务器 %1$d 处于任期 %2$d，却因任期 %4$d 的 leader 应用了第 %3$d 项。",
			s->id, k->term, index, args->term);
	else if (must_save(s) &&
		 !disk_log_has(&s->before.state, args->prev_log_index, args->prev_log_term))
		breaks(APPEND_ENTRIES_2,
			"Server %d applies entry %d because of a call with what is behind entry %d of term %d, "
			"which it does not have.",
			"服务器 %d 应用了第 %d 项，所依据的调用发来第 %d 项（任期 %d）之后的内容，而它没有该项。",
			s->id, index, args->prev_log_index, args->prev_log_term);
	else if (index > commits_known(s, call))
		breaks(APPEND_ENTRIES_5,
			"Server %d applies entry %d: leaderCommit is %d, and the last new entry is %d.",
			"服务器 %d 应用了第 %d 项：leaderCommit 为 %d，最后一个新日志项为 %d。",
			s->id, index, args->leader_commit, last_new);
}

/* judge_what_is_applied: what has just been sent is what stands there now. */
static void judge_what_is_applied(struct server *s, int index, const struct command *command)
{
	const struct append_entries_args *args = &call->args.append_entries;
	int i = index - args->prev_log_index - 1;

	if (args->term >= s->conduct->term && i >= 0 && i < args->n_entries &&
		args->entries[i].command != command)
		breaks(APPEND_ENTRIES_4,
			"Server %d applies another entry %d than the one that it has just been sent.",
			"服务器 %d 应用的第 %d 项，与刚刚发来的该项不同。", s->id, index);
}

void referee_apply(struct server *s, int index, const struct command *command)
{
	bool is_sent = call && !is_answer && call->kind == APPEND_ENTRIES;
	int term;

	/* What comes behind a snapshot may be wrong by that. */
	if (index != s->service.last_applied + 1 && !s->cluster->is.snapshots)
		breaks(ALL_1, "Server %d applies entry %d after entry %d.",
			"服务器 %1$d 在第 %3$d 项之后应用了第 %2$d 项。", s->id, index,
			s->service.last_applied);
	if (index > commits_known(s, NULL)) {
		if (is_sent)
			judge_followers_commit(s, s->conduct, index);
		else if (s->raft && server_get_state(s, &term))
			commits_apply(s, index, term, is_answer ? call : NULL);
		else
			breaks(APPEND_ENTRIES_5,
				"Server %d applies entry %d; it has heard of no leader who had committed that.",
				"服务器 %d 应用了第 %d 项，而没有 leader 告诉过它该项已提交。",
				s->id, index);
	}
	if (is_sent)
		judge_what_is_applied(s, index, command);
	commits_applied(s, index);
}

/* ---- Elections ---- */

/* Ten heartbeats a second are what is allowed, so nobody may lose patience sooner than this. */
#define TOO_SOON (100 * MS)

static const struct server *leader_of(const struct cluster *c, int term)
{
	for (int id = 1; id <= c->count; id++) {
		struct server *s = &c->server[id];
		int its_term;

		if (s->raft && server_get_state(s, &its_term) && its_term == term)
			return s;
	}
	return NULL;
}

/* judge_patience: a server stands for election. */
static void judge_patience(struct server *s, struct conduct *k)
{
	/* The shortest time after which one did so that had heard nothing: election timeouts are
	 * not much longer. If they are too short, it is no wonder that they end too soon; and if
	 * one ends much earlier, it was not restarted. */
	static long shortest = LONG_MAX;
	long now = clock_now(), waited = now - k->patient_since;
	const struct server *leader = leader_of(s->cluster, k->term);
	const struct conduct *l = leader ? leader->conduct : NULL;
	long called = l && l->calls_in == k->term ? l->called[s->id] : 0;

	if (k->patient_since <= k->begun) {
		if (now - k->begun < shortest)
			shortest = now - k->begun;
	} else if (waited < TOO_SOON && shortest >= TOO_SOON) {
		breaks(k->stood && k->heard == k->patient_since ? CANDIDATES_3 : FOLLOWERS_2,
			"Server %d stands for election %ld ms after it has heard of a leader or granted a vote.",
			"服务器 %d 在听到 leader 或投出票 %ld ms 后就参加选举。", s->id,
			waited / MS);
	} else if (l && (waited >= shortest / 2 || shortest < TOO_SOON) &&
		   (called ? called <= k->patient_since : now - l->leads_since > TOO_SOON)) {
		breaks(LEADERS_1,
			"Server %d, leader of term %d, has not called server %d for %ld ms, which stands for "
			"election now.",
			"任期 %2$d 的 leader 服务器 %1$d 已有 %4$ld ms 没有调用服务器 %3$d，后者因此参加选举。",
			leader->id, k->term, s->id,
			(now - (called ? called : l->leads_since)) / MS);
	}
	k->begun = now;
}

static void judge_candidate(
	struct server *s, struct conduct *k, const struct request_vote_args *args)
{
	const struct persistent_state *log = &s->disk.state;
	int last_term = disk_log_term(log, disk_log_last(log));

	if (k->voted_in == args->term && k->voted_for == s->id)
		return; /* it asks one server after the other, or again */
	if (args->term <= k->met || args->term <= k->voted_in)
		breaks(CANDIDATES_1,
			"Server %d stands for election in term %d, in which it was already.",
			"服务器 %d 在任期 %d 参加选举，而它早已处于该任期。", s->id, args->term);
	judge_patience(s, k);
	if (must_save(s) &&
		(args->last_log_index != disk_log_last(log) || args->last_log_term != last_term))
		breaks(args->last_log_index > disk_log_last(log) &&
					disk_log_anywhere(s->cluster, args->last_log_index,
						args->last_log_term)
				? STATE
				: CANDIDATES_1,
			"Server %d asks for votes with entry %d of term %d as its last; on its disk that is %d of "
			"term %d.",
			"服务器 %d 拉票时称其最后日志项为 %d（任期 %d）；磁盘上为 %d（任期 %d）。",
			s->id, args->last_log_index, args->last_log_term, disk_log_last(log),
			last_term);
	k->voted_in = args->term;
	k->voted_for = s->id;
	k->voted_life = s->host->life;
}

static void judge_victory(struct server *s, int term)
{
	int votes = safety_votes(s, term);

	if (votes < s->cluster->count / 2 + 1)
		breaks(CANDIDATES_2, "Server %d leads term %d with %d of %d votes.",
			"服务器 %1$d 以 %3$d 票（共 %4$d 个服务器）成为任期 %2$d 的 leader。",
			s->id, term, votes, s->cluster->count);
}

/* ---- A leader's calls ---- */

/* note_sent: an entry may be saved later, as long as that is in the same function. */
static void note_sent(const struct persistent_state *log, const struct append_entries_args *args)
{
	for (int i = 0; i < args->n_entries && !unsaved.index; i++)
		if (!disk_log_has(log, args->prev_log_index + 1 + i, args->entries[i].term)) {
			unsaved.index = args->prev_log_index + 1 + i;
			unsaved.entry = args->entries[i];
		}
}

static void judge_sent(struct server *s)
{
	const struct persistent_state *log = &s->disk.state;
	int place = disk_log_find(log, unsaved.entry.command);

	if (disk_log_has(log, unsaved.index, unsaved.entry.term))
		return;
	if (place)
		breaks(LEADERS_3,
			"Server %d sends as entry %d of term %d what is entry %d of term %d on its disk.",
			"服务器 %d 作为第 %d 项（任期 %d）发送的，在其磁盘上是第 %d 项（任期 %d）。",
			s->id, unsaved.index, unsaved.entry.term, place, disk_log_term(log, place));
	else
		breaks(STATE,
			"Server %d sends an entry %d of term %d, which its disk does not have.",
			"服务器 %d 发送第 %d 项（任期 %d），而其磁盘上没有该项。", s->id,
			unsaved.index, unsaved.entry.term);
}

static void judge_leaders_call(struct server *s, const struct call *c)
{
	const struct append_entries_args *args = &c->args.append_entries;
	const struct persistent_state *log = &s->disk.state;

	commits_call(s, c);
	if (!must_save(s))
		return;
	if (!disk_log_has(log, args->prev_log_index, args->prev_log_term))
		breaks(args->prev_log_index > disk_log_last(log) &&
					disk_log_anywhere(s->cluster, args->prev_log_index,
						args->prev_log_term)
				? STATE
				: LEADERS_3,
			"Server %d sends what is behind entry %d of term %d, which its disk does not have.",
			"服务器 %d 发送第 %d 项（任期 %d）之后的内容，而其磁盘上没有该项。", s->id,
			args->prev_log_index, args->prev_log_term);
	note_sent(log, args);
}

void referee_call(const struct call *c)
{
	struct server *s = c->from;
	struct conduct *k = s->conduct;
	int term = c->args.any.term, its_term;

	if (c->kind == REQUEST_VOTE) {
		judge_candidate(s, k, &c->args.request_vote);
		return;
	}
	if (term != k->calls_in)
		memset(k->called, 0, sizeof(k->called));
	k->calls_in = term;
	k->called[c->to->id] = clock_now();
	calls_as_leader = true;
	if (!k->leads && !server_get_state(s, &its_term))
		return;
	if (c->kind == APPEND_ENTRIES)
		judge_leaders_call(s, c);
	else
		commits_snapshot(s, c);
}

/* ---- Before and after ---- */

void referee_arrival(const struct call *c, bool answer)
{
	call = c;
	is_answer = answer;
}

void referee_enter(struct server *s)
{
	struct conduct *k;

	if (!s->conduct)
		s->conduct = raft_calloc(1, sizeof(*s->conduct));
	k = s->conduct;
	k->is_up = s->raft;
	k->term = 0;
	k->leads = s->raft && server_get_state(s, &k->term);
	k->snapshot = s->service.last_snapshot;
	k->saves =
		s->disk.state.log_length > 0 || s->disk.state.last_included_index > 0 || k->saves;
	if (!k->is_up) {
		k->begun = clock_now();
		k->overruled = false;
		commits_start(s);
	}
	if (k->leads && call && is_answer)
		commits_answer(s, call, k->term);
}

static void judge_term(struct server *s, struct conduct *k, int term, bool leads)
{
	static const struct rule *const refusal[] = {
		[REQUEST_VOTE] = REQUEST_VOTE_1,
		[APPEND_ENTRIES] = APPEND_ENTRIES_1,
		[INSTALL_SNAPSHOT] = INSTALL_SNAPSHOT_1,
	};
	int heard = is_answer ? call->reply.any.term : call->args.any.term;
	int answered = call->reply.any.term;

	if (!is_answer && heard < k->term && answered < k->term)
		breaks(refusal[call->kind],
			"Server %d is in term %d, gets a call of term %d, and answers with term %d.",
			"服务器 %d 处于任期 %d，收到任期 %d 的调用，却以任期 %d 应答。", s->id,
			k->term, heard, answered);
	if (!is_answer && must_save(s) && answered > s->disk.state.current_term)
		breaks(STATE, "Server %d speaks of term %d, and its disk knows only of term %d.",
			"服务器 %d 对外说出任期 %d，而磁盘上只有任期 %d。", s->id, answered,
			s->disk.state.current_term);
	if (heard > term && (is_answer || call->kind != REQUEST_VOTE || !may_be_loyal(k)))
		breaks(ALL_2, "Server %d hears of term %d, and stays in term %d.",
			"服务器 %d 得知任期 %d，却仍停留在任期 %d。", s->id, heard, term);
	if (heard > k->term && k->leads && leads && term > k->term)
		breaks(ALL_2,
			"Server %d, leader of term %d, hears of term %d, and leads on in that.",
			"任期 %2$d 的 leader 服务器 %1$d 得知任期 %3$d，却在其中继续领导。", s->id,
			k->term, heard);
	if (heard > k->term && heard <= term && !is_answer && call->kind == REQUEST_VOTE)
		note_disloyal(k);
	if (heard > k->met && heard <= term)
		k->met = heard;
}

/* judge_disk: what a server has said stays on its disk, until a leader knows better. */
static void judge_disk(struct server *s, struct conduct *k)
{
	const struct persistent_state *disk = &s->disk.state;
	const struct persistent_state *now = &s->disk.state;
	int lost = s->disk.changed && !k->overruled ? disk_log_lost(&s->before.state, now) : 0;

	if (disk->current_term < k->voted_in)
		breaks(STATE, "Server %d has voted in term %d, and its disk knows only of term %d.",
			"服务器 %d 已在任期 %d 投票，而其磁盘上只有任期 %d。", s->id, k->voted_in,
			disk->current_term);
	else if (disk->current_term == k->voted_in && disk->voted_for != k->voted_for &&
		 !(k->heard_in == k->voted_in && k->heard_from == disk->voted_for))
		breaks(STATE,
			"Server %d has voted for server %d in term %d; on its disk that is %d.",
			"服务器 %1$d 在任期 %3$d 投票给服务器 %2$d，而其磁盘上为 %4$d。", s->id,
			k->voted_for, k->voted_in, disk->voted_for);
	if (disk->last_included_index > 0 && !disk->snapshot)
		breaks(STATE,
			"The log on the disk of server %d begins behind entry %d, and there is no snapshot.",
			"服务器 %d 磁盘上的日志从第 %d 项之后开始，却没有快照。", s->id,
			disk->last_included_index);
	if (lost)
		breaks(STATE, "Server %d had entry %d of term %d on its disk, and has it no more.",
			"服务器 %d 的磁盘上原有第 %d 项（任期 %d），现在却没有了。", s->id, lost,
			disk_log_term(&s->before.state, lost));
	if (s->disk.changed)
		k->overruled = false;
}

void referee_leave(struct server *s)
{
	struct conduct *k = s->conduct;
	int term = 0;
	bool leads = s->raft && server_get_state(s, &term);

	if (term < k->term)
		breaks(ALL_2, "Server %d goes back from term %d to term %d.",
			"服务器 %d 从任期 %d 退回到任期 %d。", s->id, k->term, term);
	if (!k->is_up)
		k->met = term;
	if (!k->is_up && term < s->before.state.current_term)
		breaks(STATE, "Server %d starts in term %d, and its disk has said %d.",
			"服务器 %d 以任期 %d 启动，而其磁盘上为 %d。", s->id, term,
			s->before.state.current_term);
	if (call) {
		judge_term(s, k, term, leads);
		if (!is_answer && call->kind == REQUEST_VOTE)
			judge_vote(s, k);
		else if (!is_answer && call->kind == APPEND_ENTRIES)
			judge_entries(s, k);
		else if (!is_answer)
			judge_snapshot(s, k);
	}
	if (must_save(s)) {
		if (unsaved.index)
			judge_sent(s);
		judge_disk(s, k);
	}
	unsaved.index = 0;
	if (leads && (!k->leads || term != k->term)) {
		judge_victory(s, term);
		k->leads_since = clock_now();
	}
	if (leads)
		commits_leave(s, term);
	else if (calls_as_leader && !k->leads)
		breaks(LEADERS_2, "Server %d calls others as a leader does, and does not lead.",
			"服务器 %d 像 leader 一样调用其他服务器，而它并不是 leader。", s->id);
	calls_as_leader = false;
	call = NULL;
}
