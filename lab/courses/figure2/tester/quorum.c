/* SPDX-License-Identifier: Apache-2.0 */
#include "quorum.h"

#include "lab/tester/verdict.h"
#include "raft/memory.h"
#include "safety.h"
#include "sizes.h"

/* The answers that a server has received for its calls of one term. */
struct support {
	int server, term;
	bool has_voted[MAX_SERVERS + 1];
	int acknowledged[MAX_SERVERS + 1]; /* only by calls that end in an entry of this term */
	int matched[MAX_SERVERS + 1];      /* by any call */
	struct support *older;
};

/* An entry that a call has carried. */
struct sent {
	struct entry entry;
	int previous_term;
	struct sent *older; /* at the same index */
};

struct last_term {
	int term;
	unsigned incarnation;
};

struct quorum {
	struct last_term last_term[MAX_SERVERS + 1];
	struct support *supports;
	int committed;                      /* the last index that any leader may commit */
	struct sent *sent[LONGEST_LOG + 1]; /* by index */
};

struct quorum *quorum_new(void)
{
	return raft_calloc(1, sizeof(struct quorum));
}

/* ---- Answers ---- */

static struct support *support_of(const struct server *s, int term)
{
	struct quorum *quorum = s->cluster->quorum;
	struct support *support = quorum->supports;

	while (support && (support->server != s->id || support->term != term))
		support = support->older;
	if (support)
		return support;
	support = raft_malloc(sizeof(*support));
	*support = (struct support){.server = s->id, .term = term, .older = quorum->supports};
	quorum->supports = support;
	return support;
}

static int holders(const struct support *support, int index)
{
	int count = 1;

	for (int id = 1; id <= MAX_SERVERS; id++)
		count += support->acknowledged[id] >= index;
	return count;
}

/* Section 5.4.2: an entry of an earlier term is safe, too, if every server has it. */
static int matched_by_all(const struct support *support, int servers)
{
	int index = LONGEST_LOG;

	for (int id = 1; id <= servers; id++)
		if (id != support->server)
			index = min(index, support->matched[id]);
	return index;
}

/* Requires: the index is prevLogIndex, or that of an entry of the call. */
static int term_at(const struct append_entries_args *args, int index)
{
	int i = index - args->prev_log_index - 1;

	return i < 0 ? args->prev_log_term : args->entries[i].term;
}

static void note_success(const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	const struct cluster *c = call->from->cluster;
	struct support *support = support_of(call->from, args->term);
	int *acknowledged = &support->acknowledged[call->to->id];
	int *matched = &support->matched[call->to->id];
	int last = args->prev_log_index + args->n_entries;

	*matched = max(*matched, last);
	c->quorum->committed = max(c->quorum->committed, matched_by_all(support, c->count));
	if (term_at(args, last) != args->term)
		return;
	*acknowledged = max(*acknowledged, last);
	for (int id = 1; id <= c->count; id++) {
		int index = support->acknowledged[id];

		if (2 * holders(support, index) > c->count)
			c->quorum->committed = max(c->quorum->committed, index);
	}
}

void quorum_note_answer(const struct call *call)
{
	if (call->kind == REQUEST_VOTE && call->reply.request_vote.vote_granted)
		support_of(call->from, call->args.any.term)->has_voted[call->to->id] = true;
	if (call->kind == APPEND_ENTRIES && call->reply.append_entries.success)
		note_success(call);
}

/* ---- Terms ---- */

void quorum_check_term(struct server *s)
{
	struct last_term *last = &s->cluster->quorum->last_term[s->id];
	int term;

	server_get_state(s, &term);
	bool goes_back = term < last->term && last->incarnation == s->host->incarnation;

	if (goes_back && cluster_is_about(s->cluster, ABOUT_VOTES))
		fail_safety("server %d goes back from term %d to term %d, where it may vote again",
			"服务器 %d 从任期 %d 退回到任期 %d，可能在其中再次投票", s->id, last->term,
			term);
	*last = (struct last_term){term, s->host->incarnation};
}

/* ---- Calls ---- */

static void check_votes(const struct server *s, int term)
{
	const struct support *support = support_of(s, term);
	int votes = 1;

	for (int id = 1; id <= s->cluster->count; id++)
		votes += support->has_voted[id];
	if (2 * votes <= s->cluster->count) {
		verdict->topic = "two leaders";
		fail_safety("server %d calls as the leader of term %d, with %d of %d votes",
			"服务器 %d 以任期 %d 的领导者身份发出调用，却只有 %d 票（共 %d 个服务器）",
			s->id, term, votes, s->cluster->count);
	}
}

void quorum_check_commit(const struct server *s, int index)
{
	const struct cluster *c = s->cluster;

	if (index > c->quorum->committed && cluster_is_about(c, ABOUT_COMMITS)) {
		verdict->topic = "wrong commit";
		fail_safety(
			"server %d treats entry %d as committed, but the answers to all leaders so far commit only %d entries",
			"服务器 %d 把条目 %d 视为已提交，但至今所有领导者收到的应答只能提交 %d 个条目",
			s->id, index, c->quorum->committed);
	}
}

/* Returns: NULL if no call has carried this entry. */
static const struct sent *find_sent(const struct quorum *quorum, int index, int term)
{
	const struct sent *sent = quorum->sent[index];

	while (sent && sent->entry.term != term)
		sent = sent->older;
	return sent;
}

/* Log Matching: an index and a term determine the command, and the entry before it. */
static void check_matching(
	const struct server *s, const struct append_entries_args *args, int index)
{
	struct quorum *quorum = s->cluster->quorum;
	struct entry entry = args->entries[index - args->prev_log_index - 1];
	int previous_term = index > 1 ? term_at(args, index - 1) : 0;
	const struct sent *earlier = find_sent(quorum, index, entry.term);

	if (entry.term < previous_term)
		fail_safety("server %d sends entry %d with term %d, after an entry of term %d",
			"服务器 %d 发送的条目 %d 任期为 %d，而前一个条目的任期为 %d", s->id, index,
			entry.term, previous_term);
	if (!earlier) {
		struct sent *sent = raft_malloc(sizeof(*sent));

		*sent = (struct sent){entry, previous_term, quorum->sent[index]};
		quorum->sent[index] = sent;
	} else if (earlier->entry.command != entry.command) {
		fail_safety(
			"server %d sends entry %d of term %d, which had another command in an earlier call",
			"服务器 %d 发送了条目 %d（任期 %d），但在更早的调用中该条目是另一条命令",
			s->id, index, entry.term);
	} else if (earlier->previous_term != previous_term) {
		fail_safety(
			"server %d sends entry %d of term %d after an entry of term %d. In an earlier call, it followed one of term %d",
			"服务器 %d 发送的条目 %d（任期 %d）前面是任期 %d 的条目，而在更早的调用中前面是任期 %d 的条目",
			s->id, index, entry.term, previous_term, earlier->previous_term);
	}
}

/* A follower that accepts the call commits up to the entry that this checks. */
static void check_covered(const struct server *s, const struct append_entries_args *args)
{
	int index = min(args->leader_commit, args->prev_log_index + args->n_entries);
	const struct command *agreed = safety_agreed(s->cluster, index);

	if (!agreed || index < args->prev_log_index)
		return;
	const struct sent *sent = find_sent(s->cluster->quorum, index, term_at(args, index));

	if (sent && sent->entry.command != agreed)
		fail_safety(
			"server %d sends leaderCommit %d with entry %d of term %d, but another entry is committed at that index",
			"服务器 %d 发送的 leaderCommit 为 %d，覆盖了条目 %d（任期 %d），但该索引处已提交的是另一个条目",
			s->id, args->leader_commit, index, sent->entry.term);
}

static void check_entries(const struct server *s, const struct append_entries_args *args)
{
	int prev = args->prev_log_index;

	quorum_check_commit(s, args->leader_commit);
	if (prev < 0 || prev > LONGEST_LOG - args->n_entries)
		return; /* no log has these indexes */
	for (int index = prev + 1; index <= prev + args->n_entries; index++)
		check_matching(s, args, index);
	check_covered(s, args);
}

void quorum_check_call(const struct call *call)
{
	const struct server *s = call->from;

	if (call->kind != REQUEST_VOTE && cluster_is_about(s->cluster, ABOUT_VOTES))
		check_votes(s, call->args.any.term);
	if (call->kind == APPEND_ENTRIES && cluster_is_about(s->cluster, ABOUT_COMMITS))
		check_entries(s, &call->args.append_entries);
}
