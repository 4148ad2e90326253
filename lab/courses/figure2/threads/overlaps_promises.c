/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The checks of all trials: see overlaps.h.
 *
 * A reply may leave long after the server has decided on it. So these checks order the promises by
 * their terms, and never by the moments at which the tester sees them.
 */
#include "overlaps.h"

#include "../tester/disk_log.h"

#include <string.h>

#define PROBLEM(...) PROBLEM_OF(BROKEN_PROMISE, __VA_ARGS__)
#define DISK_PROBLEM(...) PROBLEM_OF(BROKEN_ON_DISK, __VA_ARGS__)
#define ANY_TERM INT_MAX

struct problem problem;

static struct shown {
	int term;           /* the highest in a reply or a call */
	int applied;        /* the last entry that was checked */
	int snapshot_index; /* the highest on the disk */
	int n_votes;
	struct request_vote_args votes[MAX_STEPS]; /* its own vote counts once it acts as leader */
} shown;

void promises_reset(void)
{
	shown = (struct shown){0};
	problem.kind = NO_PROBLEM;
}

/* ---- Votes ---- */

int promises_vote(int term)
{
	for (int i = 0; i < shown.n_votes; i++)
		if (shown.votes[i].term == term)
			return shown.votes[i].candidate_id;
	return 0;
}

static void note_vote(struct request_vote_args vote)
{
	int earlier = promises_vote(vote.term);
	int low = min(earlier, vote.candidate_id);
	int high = max(earlier, vote.candidate_id);

	if (earlier == 0)
		shown.votes[shown.n_votes++] = vote;
	else if (low != high && low == ONE->id)
		PROBLEM("the server votes for server %d in term %d, but also counts its own vote, and leads that term",
			"服务器投票给服务器 %d（任期 %d），却又计入自己的一票，成为该任期的领导者",
			high, vote.term);
	else if (low != high)
		PROBLEM("the server votes for servers 2 and 3 in term %d",
			"服务器在任期 %d 既投票给服务器 2，又投票给服务器 3", vote.term);
}

/* A leader that the server elects must have the entries that it has promised in earlier terms. */
static void check_candidate(const struct request_vote_args *vote, const struct leader *earlier)
{
	int index = leader_promised(earlier, vote->term);
	int term = earlier->log.at[index].term;
	bool is_behind = vote->last_log_term < term ||
			 (vote->last_log_term == term && vote->last_log_index < index);

	if (is_behind)
		PROBLEM("the server stores entry %d for the leader of term %d, but votes in term %d for a candidate that lacks it",
			"服务器存下条目 %d（领导者的任期为 %d），却在任期 %d 投票给缺少该条目的候选人",
			index, earlier->term, vote->term);
}

/* ---- The server's log as a leader ---- */

/* A leader has one entry at each index, and one index for each command. */
static void place_entry(struct leader *l, int index, struct entry entry)
{
	struct entry *known = &l->log.at[index];

	if (known->term != 0 && known->term != entry.term)
		PROBLEM("the leader of term %d has two entries at index %d: one of term %d, and one of term %d",
			"任期 %d 的领导者在索引 %d 处有两个条目：一个属于任期 %d，一个属于任期 %d",
			l->term, index, known->term, entry.term);
	if (known->command && entry.command && known->command != entry.command)
		PROBLEM("the leader of term %d gives index %d to two commands",
			"任期 %d 的领导者把索引 %d 分给了两条命令", l->term, index);
	for (int other = 1; other <= l->log.length && entry.command; other++)
		if (other != index && l->log.at[other].command == entry.command)
			PROBLEM("the leader of term %d gives the indexes %d and %d to one command",
				"任期 %d 的领导者把索引 %d 和 %d 分给了同一条命令", l->term, other,
				index);
	known->term = entry.term;
	if (entry.command)
		known->command = entry.command;
	l->log.length = max(l->log.length, index);
}

/* By Log Matching, an entry of an earlier term also shows all entries before it. */
static void note_entry(struct leader *l, int index, struct entry entry)
{
	struct leader *maker = leader_of_term(entry.term);
	bool may_exist = maker && maker->term <= l->term && index >= 1 && index <= MAX_LOG;

	if (!may_exist || (!maker->is_server && maker->log.at[index].term != entry.term)) {
		PROBLEM("the leader of term %d shows an entry %d of term %d, which its log can't have in that term",
			"任期 %d 的领导者给出条目 %d（任期 %d），但它当领导者时的日志不可能有该条目",
			l->term, index, entry.term);
		return;
	}
	place_entry(maker, index, entry);
	for (int i = 1; i <= index && maker != l; i++)
		if (maker->log.at[i].term != 0)
			place_entry(l, i, maker->log.at[i]);
}

static void check_kept(const struct leader *l, const struct leader *earlier)
{
	int promised = leader_promised(earlier, l->term);

	for (int index = 1; index <= promised; index++) {
		int term = l->log.at[index].term;

		if (term != 0 && term != earlier->log.at[index].term)
			PROBLEM("the server stores entry %d for the leader of term %d, but leads term %d with another entry at that index",
				"服务器存下条目 %d（领导者的任期为 %d），但它领导任期 %d 时，该索引处却是另一个条目",
				index, earlier->term, l->term);
	}
}

/* Returns: the server as the leader of this term; NULL if it has not won the term. */
static struct leader *note_leading(int term)
{
	if (!leader_has_won(term))
		return NULL;
	struct leader *l = leader_of_term(term);
	const struct leader *maker = leader_of_term(l->request.last_log_term);

	note_vote((struct request_vote_args){term, ONE->id, INT_MAX, INT_MAX});
	if (maker && !maker->is_server && l->request.last_log_index > maker->log.length)
		PROBLEM("the server wins term %d with last_log_index %d and last_log_term %d, but never had that entry",
			"服务器赢得任期 %d 时声称 last_log_index 为 %d、last_log_term 为 %d，但它从未有过该条目",
			term, l->request.last_log_index, maker->term);
	return l;
}

/* The server acts on a commit. If that is its own, it has counted its own copy. */
static void note_commit(int index)
{
	struct leader *l = leader_latest();

	if (l && l->is_server && index <= l->commit && l->log.at[index].term == l->term)
		l->promised = max(l->promised, index);
}

/* ---- The disk ---- */

static void check_saved_vote(const struct persistent_state *disk, int term, int candidate)
{
	const struct leader *l = leader_of_term(term);
	/* A server may store the leader of a term as its vote. */
	bool has_leader = l && !l->is_server && disk->voted_for == OTHER_LEADER;
	bool has_vote = disk->voted_for == candidate || has_leader;

	if (disk->current_term < term || (disk->current_term == term && !has_vote))
		DISK_PROBLEM(
			"the server has voted for server %d in term %d, but its disk has current_term %d and voted_for %d. After a restart, it could vote again",
			"服务器已投票给服务器 %d（任期 %d），但磁盘上 current_term 为 %d、voted_for 为 %d。重启后它可能再次投票",
			candidate, term, disk->current_term, disk->voted_for);
}

static void check_saved_entries(const struct persistent_state *disk, const struct leader *l)
{
	int promised = leader_promised(l, ANY_TERM);

	for (int index = 1; index <= promised; index++) {
		int term = l->log.at[index].term;

		if (disk_log_has(disk, index, term))
			continue;
		if (l->is_server)
			DISK_PROBLEM(
				"the leader has counted its own copy to commit entry %d of term %d, but its disk lacks that entry. A restart would lose it",
				"领导者把自己的副本计入多数，提交了条目 %d（任期 %d），但磁盘上没有该条目。重启会丢失它",
				index, term);
		else
			DISK_PROBLEM(
				"the server has acknowledged entry %d of term %d, but its disk lacks that entry. A restart would lose it",
				"服务器确认过条目 %d（任期 %d），但磁盘上没有该条目。重启会丢失它",
				index, term);
	}
	if (disk->current_term < l->log.at[promised].term)
		DISK_PROBLEM(
			"the server has stored an entry of term %d, but its disk has current_term %d. After a restart, an older leader could replace the entry",
			"服务器存下了任期 %d 的条目，但磁盘上 current_term 为 %d。重启后，更旧的领导者可能替换该条目",
			l->log.at[promised].term, disk->current_term);
}

static bool is_snapshot_of(const struct snapshot *snapshot, int index, int term)
{
	return index >= 1 && index <= leaders.committed.length &&
	       snapshot == snapshot_after(index) && term == leaders.committed.at[index].term;
}

static void check_saved_snapshot(const struct persistent_state *disk)
{
	int index = disk->last_included_index;

	if (index < shown.snapshot_index)
		DISK_PROBLEM("the server replaces its snapshot of entry %d with an older one",
			"服务器用更旧的快照替换了条目 %d 的快照", shown.snapshot_index);
	if (index > 0 && !is_snapshot_of(disk->snapshot, index, disk->last_included_term))
		DISK_PROBLEM(
			"the server saves a snapshot that does not fit last_included_index %d and last_included_term %d",
			"服务器保存的快照与 last_included_index %d、last_included_term %d 不符",
			index, disk->last_included_term);
	shown.snapshot_index = index;
}

void promises_check_disk(const struct persistent_state *disk)
{
	if (features < WITH_DISKS)
		return;
	if (features == WITH_SNAPSHOTS)
		check_saved_snapshot(disk);
	for (int i = 0; i < shown.n_votes; i++)
		check_saved_vote(disk, shown.votes[i].term, shown.votes[i].candidate_id);
	leaders_for_each(l)
		check_saved_entries(disk, l);
}

/* ---- Replies, calls and applies ---- */

static void check_all_promises(void)
{
	leaders_for_each(earlier) {
		for (int i = 0; i < shown.n_votes && earlier->promised > 0; i++)
			if (shown.votes[i].term > earlier->term)
				check_candidate(&shown.votes[i], earlier);
		leaders_for_each(l)
			if (l->is_server && l->term > earlier->term)
				check_kept(l, earlier);
	}
	promises_check_disk(&ONE->disk.state);
}

struct known_log promises_log(void)
{
	struct known_log log = {0};

	leaders_for_each(l) {
		int promised = leader_promised(l, ANY_TERM);

		if (promised <= log.length)
			continue;
		log = l->log;
		log.length = promised;
	}
	return log;
}

static void check_state(void)
{
	if (this_node->term < shown.term)
		PROBLEM("the server goes back from term %d to term %d",
			"服务器从任期 %d 退回到任期 %d", shown.term, this_node->term);
	if (this_node->leads && !note_leading(this_node->term))
		PROBLEM("the server leads term %d, which it has not won",
			"服务器成为任期 %d 的领导者，但它没有赢得该任期", this_node->term);
}

static void check_command(const struct request_io *start)
{
	struct leader *l = note_leading(start->term);

	if (l)
		note_entry(l, start->index, (struct entry){start->term, start->args});
	else
		PROBLEM("raft_start() accepts a command in term %d, which the server has not won",
			"raft_start() 在任期 %d 接受了命令，但服务器没有赢得该任期", start->term);
}

static void check_append_reply(const struct step *step, bool is_accepted)
{
	const struct append_entries_args *args = &step->args.append_entries;
	struct leader *l = leader_of_term(args->term);
	int prev = args->prev_log_index;

	if (is_accepted)
		l->promised = max(l->promised, prev + args->n_entries);
	else if (step->event == LOG_PROBE && prev > 0 && prev <= promises_log().length)
		PROBLEM("the server has promised to keep entry %d of term %d, but has lost it",
			"服务器承诺过保留条目 %d（任期 %d），却把它丢了", prev,
			args->prev_log_term);
}

void promises_check_reply(const struct step *step)
{
	enum request_kind kind = step->io.kind;
	union call_reply reply;

	memcpy(&reply, step->io.reply, sizeof(reply));
	bool counts = reply.any.term <= step->args.any.term; /* or else the caller steps down */

	shown.term = max(shown.term, reply.any.term);
	if (kind == STATE_QUERY)
		check_state();
	if (kind == START && step->io.leads)
		check_command(&step->io);
	if (kind == VOTE && counts && reply.request_vote.vote_granted)
		note_vote(step->args.request_vote);
	if (kind == APPEND && counts)
		check_append_reply(step, reply.append_entries.success);
	check_all_promises();
}

static void check_sent_entries(struct leader *l, const struct append_entries_args *args)
{
	const struct known_log *committed = &leaders.committed;
	int prev = args->prev_log_index;

	if (prev != 0)
		note_entry(l, prev, (struct entry){.term = args->prev_log_term});
	for (int i = 0; i < args->n_entries; i++)
		note_entry(l, prev + 1 + i, args->entries[i]);
	if (problem.kind != NO_PROBLEM)
		return;

	int index = min(args->leader_commit, prev + args->n_entries); /* the receiver commits it */
	int term = index > 0 ? l->log.at[index].term : 0;

	if (term == 0)
		return;
	if (index > committed->length || committed->at[index].term != term)
		PROBLEM("the server sends its entry %d of term %d with leader_commit %d, but no majority has stored that entry in its term",
			"服务器发出条目 %d（任期 %d）时带着 leader_commit %d，但该条目在其任期内并未存到多数服务器上",
			index, term, args->leader_commit);
	note_commit(index);
}

static void check_sent_snapshot(const struct install_snapshot_args *args)
{
	if (!is_snapshot_of(args->snapshot, args->last_included_index, args->last_included_term))
		PROBLEM("the server sends a snapshot that does not fit last_included_index %d and last_included_term %d",
			"服务器发送的快照与 last_included_index %d、last_included_term %d 不符",
			args->last_included_index, args->last_included_term);
}

void promises_check_call(const struct call *call)
{
	int term = call->args.any.term;

	shown.term = max(shown.term, term);
	if (call->kind == REQUEST_VOTE)
		return;
	struct leader *l = note_leading(term);

	if (!l)
		PROBLEM("the server calls as the leader of term %d, which it has not won",
			"服务器以任期 %d 的领导者身份发出调用，但它没有赢得该任期", term);
	else if (call->kind == INSTALL_SNAPSHOT)
		check_sent_snapshot(&call->args.install_snapshot);
	else if (features >= WITH_LOGS)
		check_sent_entries(l, &call->args.append_entries);
	check_all_promises();
}

void promises_check_applied(void)
{
	while (shown.applied < ONE->service.last_applied) {
		int index = ++shown.applied;

		if (index > leaders.committed.length) {
			PROBLEM("the server applies entry %d, but no majority has acknowledged that entry in its term",
				"服务器应用了条目 %d，但该条目在其任期内并未得到多数服务器的确认",
				index);
			return;
		}
		if (agreed_at(index) && agreed_at(index) != leaders.committed.at[index].command)
			PROBLEM("the server applies another command at index %d than the committed one",
				"服务器在索引 %d 处应用的命令不是已提交的那一条", index);
		note_commit(index);
		check_all_promises();
	}
}
