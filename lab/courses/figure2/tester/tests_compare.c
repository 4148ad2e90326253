/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_compare.h"

#include "disk_log.h"
#include "tests_trace.h"

#include <string.h>

static const struct call *older_calls; /* they were made before the event */

/* A server may crash between two saves of one event. These are the worst values in any of them. */
static struct saves {
	int term, vote, last, last_term; /* on the disk before the event */
	int shortest;                    /* the last index of a log */
	bool loses_vote, mixes_snapshots;
} saves;

/* nearest returns the allowed value that is nearest to the actual one. */
static int nearest(int value, int low, int high)
{
	return max(low, min(value, high));
}

static void expect_range(
	enum harm harm, const struct rule *rule, const char *what, int low, int high, int got)
{
	expect_int(harm, rule, what, nearest(got, low, high), got);
}

/* ---- Commits ---- */

/* report_early_commit tells the two mistakes of a leader apart. */
static void report_early_commit(const struct model *m, int index)
{
	if (index > m->log.length)
		trace_report(UNSAFE, LEADERS_3_4,
			"the leader commits entry %d, but its log ends at entry %d",
			"领导者提交了条目 %d，但它的日志只到条目 %d", index, m->log.length);
	if (model_copies(m, index) < MAJORITY)
		trace_report(UNSAFE, LEADERS_3_4,
			"the leader commits entry %d with too few copies: %d of %d servers are known to have it",
			"领导者提交条目 %1$d 时副本太少：%3$d 个服务器中只有 %2$d 个确定有它",
			index, model_copies(m, index), MODEL_SERVERS);
	trace_report(UNSAFE, LEADERS_4,
		"the leader of term %d commits entry %d, which is from an earlier term. A majority has "
		"that entry, but a later leader can still replace it (Figure 8)",
		"任期 %d 的领导者提交了更早任期的条目 %d。过半数服务器有该条目，但之后的领导者仍可能覆盖它（图 8）",
		m->term, index);
}

/* ---- Calls ---- */

/* A student may give an empty log the term -1. */
static enum harm harm_of_last_term(const struct model *m, int term)
{
	if (term > last_term(&m->log))
		return UNSAFE;
	return m->log.length == 0 ? HARMLESS : BLOCKS;
}

/* A request that fits the saved log reports that log correctly, even if the log is wrong. */
static const struct rule *rule_for_last_entry(const struct request_vote_args *args, int id)
{
	const struct persistent_state *disk = &cluster->server[id].disk.state;
	int last = disk_log_last(disk);
	bool fits_disk = last > 0 && args->last_log_index == last &&
			 args->last_log_term == disk_log_term(disk, last);

	return fits_disk ? NULL : ARGUMENTS;
}

static void compare_request(struct model *m, const struct request_vote_args *args, int id)
{
	const struct rule *rule = rule_for_last_entry(args, id);

	expect_int(BLOCKS, ARGUMENTS, "call_request_vote(term)", m->term, args->term);
	expect_int(BLOCKS, ARGUMENTS, "call_request_vote(candidate_id)", id, args->candidate_id);
	if (!m->now.has_campaigned)
		trace_fail(CANDIDATES_1,
			"the server requests votes, but has not entered a new term for that",
			"服务器请求投票，却没有为此进入新任期");
	if (features == WITH_TERMS || m->now.role != CANDIDATE)
		return;
	/* A candidate that claims too much can win without the committed entries. */
	expect_range(args->last_log_index > m->log.length ? UNSAFE : BLOCKS, rule,
		"call_request_vote(last_log_index)", m->kept, m->log.length, args->last_log_index);
	m->log.length = args->last_log_index;
	m->kept = args->last_log_index;
	expect_int(harm_of_last_term(m, args->last_log_term), rule,
		"call_request_vote(last_log_term)", last_term(&m->log), args->last_log_term);
}

static void compare_entry(const struct rule *rule, const struct model *m, int index,
	const struct entry *entry, const char *where)
{
	int term = term_at(&m->log, index);

	if (entry->term != term)
		trace_report(UNSAFE, rule, "entry %d in %s should have term %d, but has term %d",
			"条目 %d（位于 %s）的任期应为 %d，实为 %d", index, where, term,
			entry->term);
	if (entry->command != model_command(index, term))
		trace_report(UNSAFE, SAME_ENTRY, "entry %d in %s has the wrong command",
			"条目 %d（位于 %s）的命令不对", index, where);
}

/* next_min returns the lowest nextIndex that a leader may have had during the event. */
static int next_min(const struct model *m, int peer)
{
	if (threads)
		return 0; /* the arguments may be older than the event */
	return min(trace_before()->now.peer[peer].next_min, m->now.peer[peer].next_min);
}

static void compare_entries(struct model *m, const struct append_entries_args *args, int peer)
{
	const struct model *before = trace_before();
	int prev = args->prev_log_index;
	int last = prev + args->n_entries;
	/* A leader may limit leaderCommit to the entries that the follower has. */
	int commit_min = min(before->commit_min, min(last, before->now.peer[peer].match_min));

	expect_range(BLOCKS, LEADERS_3, "call_append_entries(prev_log_index)", m->installed,
		m->log.length, prev);
	expect_int(prev == 0 ? HARMLESS : BLOCKS, ARGUMENTS, "call_append_entries(prev_log_term)",
		term_at(&m->log, prev), args->prev_log_term);
	expect_range(UNSAFE, LEADERS_3, "call_append_entries(n_entries)", 0, m->log.length - prev,
		args->n_entries);
	for (int i = 0; i < args->n_entries; i++)
		compare_entry(
			SAME_ENTRY, m, prev + 1 + i, &args->entries[i], "call_append_entries()");
	if (args->leader_commit > m->commit_max)
		report_early_commit(m, args->leader_commit);
	expect_range(HARMLESS, LEADER_COMMIT, "call_append_entries(leader_commit)",
		threads ? 0 : commit_min, m->commit_max, args->leader_commit);
	if (args->n_entries > 0 && prev + 1 < next_min(m, peer))
		trace_report(HARMLESS, LEADERS_3,
			"the server sends entry %d to server %d, which has acknowledged it",
			"服务器把条目 %d 发给服务器 %d，而后者已确认该条目", prev + 1, peer);
	m->unsent = min(m->unsent, m->log.length - last);
}

static void compare_snapshot(
	const struct model *m, const struct install_snapshot_args *args, int peer)
{
	int index = args->last_included_index;

	if (m->snapshot_max == 0) {
		verdict->topic =
			LEADERS_3->place; /* its hints say when a leader sends a snapshot */
		trace_fail(NULL, "the server sends a snapshot, but has none",
			"服务器发送了快照，但它没有快照");
	}
	expect_range(UNSAFE, SNAPSHOTS, "call_install_snapshot(last_included_index)",
		threads ? m->installed : m->snapshot_min, m->snapshot_max, index);
	expect_int(UNSAFE, SNAPSHOTS, "call_install_snapshot(last_included_term)",
		term_at(&m->log, index), args->last_included_term);
	if (args->snapshot != snapshot_after(index))
		trace_report(UNSAFE, SNAPSHOTS,
			"the server sends a snapshot that is not the one of entry %d",
			"服务器发送的快照不是条目 %d 的快照", index);
	if (index < next_min(m, peer))
		trace_report(HARMLESS, LEADERS_3,
			"the server sends a snapshot to server %d, which has acknowledged entry %d",
			"服务器把快照发给服务器 %d，而后者已确认条目 %d", peer, index);
}

static void compare_call(struct model *m, const struct call *call)
{
	const struct model *before = trace_before();
	int term = call->args.any.term;
	int id = call->from->id;

	if (call->kind == REQUEST_VOTE) {
		/* A candidate may repeat a request in the tick that ends its election. */
		if (term == m->term || term != before->term || !before->now.has_campaigned)
			compare_request(m, &call->args.request_vote, id);
		return;
	}
	if (m->now.role != LEADER && (before->now.role != LEADER || term != before->term))
		trace_report(UNSAFE, LEADERS_2,
			"the server sends AppendEntries or InstallSnapshot, but is not the leader",
			"服务器不是领导者，却发送了 AppendEntries 或 InstallSnapshot");
	if (call->kind == INSTALL_SNAPSHOT) {
		expect_range(BLOCKS, ARGUMENTS, "call_install_snapshot(term)", before->term,
			m->term, term);
		expect_int(HARMLESS, ARGUMENTS, "call_install_snapshot(leader_id)", id,
			call->args.install_snapshot.leader_id);
		compare_snapshot(m, &call->args.install_snapshot, call->to->id);
		return;
	}
	expect_range(BLOCKS, ARGUMENTS, "call_append_entries(term)", before->term, m->term, term);
	expect_int(HARMLESS, ARGUMENTS, "call_append_entries(leader_id)", id,
		call->args.append_entries.leader_id);
	if (features >= WITH_LOGS)
		compare_entries(m, &call->args.append_entries, call->to->id);
}

static void compare_calls(struct model *m)
{
	bool has_newer[MODEL_SERVERS + 1] = {0};

	for (const struct call *call = cluster->held; call != older_calls; call = call->older) {
		int peer = call->to->id;

		if (network_is_outdated(call, m->term, m->now.role == LEADER))
			continue;
		compare_call(m, call);
		if (!has_newer[peer])
			m->now.peer[peer].awaited = call;
		has_newer[peer] = true;
	}
}

/* ---- The disk ---- */

static bool has_its_snapshot(const struct persistent_state *disk)
{
	int index = disk->last_included_index;

	if (index <= 0 || index > LONGEST_LOG)
		return !disk->snapshot;
	return disk->snapshot == snapshot_after(index);
}

static void note_save(const struct persistent_state *disk)
{
	saves.shortest = min(saves.shortest, disk_log_last(disk));
	if (disk->current_term < saves.term)
		saves.loses_vote = true;
	if (disk->current_term == saves.term && saves.vote != 0 && disk->voted_for == 0)
		saves.loses_vote = true;
	if (!has_its_snapshot(disk))
		saves.mixes_snapshots = true;
}

/* must_stay reports whether an entry must be on the disk at each moment of the event. */
static bool must_stay(const struct model *m, int index)
{
	const struct model *before = trace_before();

	if (index > saves.last || index > min(before->kept, m->kept))
		return false;
	return term_at(&before->log, index) == term_at(&m->log, index);
}

static void compare_saves(const struct model *m)
{
	if (saves.mixes_snapshots)
		trace_report(UNSAFE, SNAPSHOTS,
			"the server has saved a snapshot that does not fit last_included_index",
			"服务器保存的快照与 last_included_index 不符");
	if (saves.loses_vote)
		trace_report(UNSAFE, STATE,
			"one of the server's saves lacks its term or its vote. It could crash then",
			"服务器有一次保存缺少任期或投票，而它可能恰在此时崩溃");
	if (must_stay(m, saves.shortest + 1))
		trace_report(UNSAFE, STATE,
			"one of the server's saves lacks entry %d. It could crash then",
			"服务器有一次保存缺少条目 %d，而它可能恰在此时崩溃", saves.shortest + 1);
}

/* A server that forgets a term is safe if it has neither voted nor saved anything in that term. */
static void compare_term_and_vote(const struct persister *persister, const struct model *m)
{
	const struct persistent_state *disk = &persister->state;
	bool is_only_seen = m->vote == 0 && disk->current_term < m->term && !persister->changed;

	expect_int(is_only_seen ? HARMLESS : UNSAFE, STATE, "persister_read()->current_term",
		m->term, disk->current_term);
	if (is_only_seen || (m->now.leader && disk->voted_for == m->now.leader))
		return;
	expect_int(m->vote == 0 ? harm_of_wasted_vote() : UNSAFE, STATE,
		"persister_read()->voted_for", m->vote, disk->voted_for);
}

/* A server may have saved a new term, but not the entries that it has accepted after that. */
static bool may_have_saved_log(const struct server *s, const struct model *m)
{
	const struct persistent_state *disk = &s->disk.state;
	bool ends_as_before = disk_log_last(disk) == saves.last &&
			      disk_log_term(disk, saves.last) == saves.last_term;

	return s->disk.changed && !(ends_as_before && m->has_just_accepted);
}

/* Returns: the rule of the event, if that says which entries stay. */
static const struct rule *rule_for_log(const struct model *m)
{
	bool is_old_call = m->rule == APPEND_ENTRIES_1 || m->rule == INSTALL_SNAPSHOT_1;
	bool has_entries = m->rule == APPEND_ENTRIES_3 || m->rule == APPEND_ENTRIES_4;

	return is_old_call || has_entries || m->rule == INSTALL_SNAPSHOT_7 ? m->rule : SAME_ENTRY;
}

static void compare_disk(const struct server *s, struct model *m)
{
	const struct persistent_state *disk = &s->disk.state;
	const struct rule *rule = may_have_saved_log(s, m) ? rule_for_log(m) : STATE;
	int snapshot = disk->last_included_index;
	bool has_changed =
		s->disk.changed || memcmp(&m->log, &trace_before()->log, sizeof(m->log)) != 0;

	compare_term_and_vote(&s->disk, m);
	expect_range(UNSAFE, rule == STATE ? STATE : SNAPSHOTS,
		"persister_read()->last_included_index", m->snapshot_min, m->snapshot_max,
		snapshot);
	m->snapshot_min = snapshot;
	expect_int(snapshot == 0 ? HARMLESS : UNSAFE, SNAPSHOTS,
		"persister_read()->last_included_term", term_at(&m->log, snapshot),
		disk->last_included_term);
	if (s->disk.changed)
		m->unsent = 0;
	expect_range(UNSAFE, rule, "persister_read()->log_length", m->kept - m->unsent - snapshot,
		m->log.length - snapshot, disk->log_length);
	for (int i = 0; i < disk->log_length && has_changed; i++)
		compare_entry(rule, m, snapshot + 1 + i, &disk->log[i], "persister_read()->log");
	compare_saves(m);
}

/* ---- The service ---- */

static void report_early_apply(const struct server *s, const struct model *m)
{
	const struct apply_ch *service = &s->service;
	bool is_snapshot = service->last_snapshot > m->commit_max;
	const struct rule *rule = m->now.leader_commit > 0 ? APPEND_ENTRIES_5 : APPLYING;

	if (m->now.role == LEADER && !is_snapshot)
		report_early_commit(m, service->last_applied);
	expect_int(s->has_short_call ? BLOCKS : UNSAFE, is_snapshot ? m->rule : rule, "lastApplied",
		m->commit_max, service->last_applied);
}

static void compare_applied(const struct server *s, struct model *m)
{
	const struct apply_ch *service = &s->service;
	int snapshot = service->last_snapshot;
	int known = max(m->applied, max(snapshot, m->installed));

	if (service->last_applied > m->commit_max)
		report_early_apply(s, m);
	if (snapshot != m->applied_snapshot && snapshot >= m->installed)
		expect_int(HARMLESS, SNAPSHOTS, "apply_snapshot(term)", term_at(&m->log, snapshot),
			service->snapshot_term);
	for (int index = known + 1; index <= service->last_applied; index++) {
		if (agreed_at(index) != model_command(index, term_at(&m->log, index)))
			trace_report(UNSAFE, SAME_ENTRY,
				"the server applies a command that is not the leader's at index %d",
				"服务器在索引 %d 处应用的命令与领导者的不同", index);
		m->commit_min = max(m->commit_min, index);
	}
	m->applied = service->last_applied;
	m->applied_snapshot = snapshot;
}

/* ---- Events ---- */

void compare_begin(struct server *s)
{
	const struct persistent_state *disk = &s->disk.state;

	older_calls = cluster->held;
	s->disk.changed = false;
	s->disk.on_save = note_save;
	saves = (struct saves){.term = disk->current_term,
		.vote = disk->voted_for,
		.last = disk_log_last(disk),
		.last_term = disk_log_term(disk, disk_log_last(disk)),
		.shortest = LONGEST_LOG};
}

/* Returns: the rule that decides the term and the role after this event. */
static const struct rule *rule_for_role(const struct model *m)
{
	const struct rule *const deciding[] = {RESTARTS, CANDIDATES_1, CANDIDATES_2, REQUEST_VOTE_1,
		APPEND_ENTRIES_1, INSTALL_SNAPSHOT_1, NULL};

	if (m->term > trace_before()->term && m->now.role == FOLLOWER)
		return ALL_2;
	for (int i = 0; deciding[i]; i++)
		if (m->rule == deciding[i])
			return m->rule;
	return ROLES;
}

void compare_end(struct server *s, struct model *m, bool must_save)
{
	int term = -1;
	bool leads = server_get_state(s, &term);

	if (leads != (m->now.role == LEADER))
		trace_report_bool(
			leads ? UNSAFE : BLOCKS, rule_for_role(m), "raft_get_state()", leads);
	if (term != m->term)
		trace_report_int(term < trace_before()->term ? UNSAFE : BLOCKS, rule_for_role(m),
			"currentTerm", m->term, term);
	compare_applied(s, m);
	compare_calls(m);
	if (features >= WITH_DISKS &&
		(must_save || s->disk.changed || cluster->held != older_calls))
		compare_disk(s, m);
}
