/* SPDX-License-Identifier: Apache-2.0 */
#include "stuck.h"

#include "notes.h"
#include "specification.h"

#include <stdio.h>

#define REPEATED 3 /* fewer refusals or snapshots in a row are usual */

/* So many round trips take half a second. A leader may recover at one of its next heartbeats. */
#define MAX_REFUSALS 700

#define WRITE(text, en, zh, ...)                                                                   \
	(snprintf((text)[0], VERDICT_TEXT_BYTES, en, __VA_ARGS__),                                 \
		snprintf((text)[1], VERDICT_TEXT_BYTES, zh, __VA_ARGS__))

/* ---- During the run ---- */

static long last_index_of(const struct append_entries_args *args)
{
	return (long)args->prev_log_index + args->n_entries;
}

void stuck_note_call(const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	struct replication *r = &call->from->replication[call->to->id];

	if (call->kind == REQUEST_VOTE)
		return;
	if (r->term != call->args.any.term)
		*r = (struct replication){.term = call->args.any.term};
	if (call->kind != APPEND_ENTRIES)
		return;
	r->commit = args->leader_commit;
	if (args->n_entries > 0 && last_index_of(args) >= r->sent) {
		r->sent = last_index_of(args);
		r->newest = args->entries[args->n_entries - 1];
	}
}

void stuck_note_answer(const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	struct replication *r = &call->from->replication[call->to->id];

	if (call->kind == REQUEST_VOTE || r->term != call->args.any.term)
		return;
	if (call->kind == INSTALL_SNAPSHOT) {
		r->snapshots++;
		r->snapshot_index = call->args.install_snapshot.last_included_index;
	} else if (!call->reply.append_entries.success) {
		r->refusals++;
		r->refused_prev = args->prev_log_index;
	} else if (last_index_of(args) > r->accepted) {
		r->accepted = last_index_of(args);
		r->accepted_at = clock_now();
		r->refusals = 0;
		r->snapshots = 0;
	}
}

void stuck_check_retry(struct call *call, const struct call *answered)
{
	int prev = call->args.append_entries.prev_log_index;

	if (call->kind != APPEND_ENTRIES || answered->kind != APPEND_ENTRIES)
		return;
	if (answered->to != call->to || answered->reply.append_entries.success)
		return;
	if (answered->args.append_entries.prev_log_index != prev)
		return;
	call->refusals = answered->refusals + 1;
	if (call->refusals == MAX_REFUSALS)
		fail("server %d has refused prev_log_index %d, %d times in a row, and leader %d sends it again",
			"服务器 %d 已连续拒绝 prev_log_index %d 达 %d 次，领导者 %d 仍再次发送",
			call->to->id, prev, MAX_REFUSALS, call->from->id);
}

/* A leader need not go back behind an acknowledgement. So this run fails at the follower. */
void stuck_check_refusal(const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	const struct replication *r = &call->from->replication[call->to->id];
	bool is_same_term = r->term == args->term && call->reply.any.term == args->term;

	if (call->refusals + 1 < MAX_REFUSALS || call->reply.append_entries.success)
		return;
	if (is_same_term && r->accepted > 0 && r->accepted >= args->prev_log_index)
		fail("server %d acknowledged entry %ld at %.3f s, but has now refused prev_log_index %d, %d times in a row",
			"服务器 %d 曾确认条目 %ld（%.3f 秒），现在却连续拒绝 prev_log_index %d 达 %d 次",
			call->to->id, r->accepted, (double)r->accepted_at / SECOND,
			args->prev_log_index, MAX_REFUSALS);
}

/* ---- After a failure ---- */

static struct replication replication_to(const struct submission *last, int id)
{
	struct replication r = last->leader->replication[id];

	return r.term == last->term ? r : (struct replication){0};
}

static bool has_applied(const struct submission *last, int id)
{
	return last->leader->cluster->server[id].service.last_applied >= last->index;
}

static bool holds(const struct submission *last, int id)
{
	if (id == last->leader->id || has_applied(last, id))
		return true;
	return replication_to(last, id).accepted >= last->index;
}

/* Returns: the index at which the leader sends the command, if raft_start() gave another; or 0. */
static long other_index(const struct command *command, const struct submission *last)
{
	for (int id = 1; id <= last->leader->cluster->count; id++) {
		const struct replication *r = &last->leader->replication[id];
		bool may_be_older_copy = last->count > 1 && r->sent < last->index;

		if (r->newest.command != command || r->newest.term != r->term)
			continue;
		if (r->sent != last->index && !may_be_older_copy)
			return r->sent;
	}
	return 0;
}

/* describe_follower says why a follower lacks the entry. */
static void describe_follower(
	const struct submission *last, int id, char text[2][VERDICT_TEXT_BYTES])
{
	struct replication r = replication_to(last, id);
	int leader = last->leader->id;
	int applied = last->leader->cluster->server[id].service.last_applied;

	notes_on_snapshots(last->leader);
	notes_on_snapshots(&last->leader->cluster->server[id]);
	if (r.snapshots >= REPEATED)
		WRITE(text,
			"Leader %d has sent server %d a snapshot %d times, the last up to index %d. "
			"That server has applied up to index %d.",
			"领导者 %d 向服务器 %d 发送了 %d 次快照，最后一次到索引 %d。该服务器应用到了索引 %d。",
			leader, id, r.snapshots, r.snapshot_index, applied);
	else if (r.refusals >= REPEATED)
		WRITE(text,
			"Leader %d makes no progress: server %d has refused %d calls, "
			"the last with prevLogIndex %d.",
			"领导者 %d 没有进展：服务器 %d 拒绝了 %d 次调用，最后一次的 prevLogIndex 是 %d。",
			leader, id, r.refusals, r.refused_prev);
	else if (r.sent < last->index && last->count == 0)
		WRITE(text, "Leader %d has not sent entry %d to server %d.",
			"领导者 %d 没有把条目 %d 发给服务器 %d。", leader, last->index, id);
	else if (r.sent < last->index)
		WRITE(text,
			"raft_start() of leader %d returned index %d, but that entry was not sent "
			"to server %d. Was it appended at this index?",
			"领导者 %d 的 raft_start() 返回了索引 %d，但该条目没有发给服务器 %d。它被追加到这个索引了吗？",
			leader, last->index, id);
	else
		WRITE(text, "Leader %d has sent entry %d, but server %d has not acknowledged it.",
			"领导者 %d 已发送条目 %d，但服务器 %d 没有确认。", leader, last->index, id);
}

/* describe_application says why a server that holds the committed entry has not applied it. */
static void describe_application(
	const struct submission *last, int id, char text[2][VERDICT_TEXT_BYTES])
{
	int commit = replication_to(last, id).commit;

	notes_on_snapshots(&last->leader->cluster->server[id]);
	if (id != last->leader->id && commit < last->index)
		WRITE(text,
			"Entry %d is committed, but the last call to server %d has leaderCommit %d.",
			"条目 %d 已提交，但发给服务器 %d 的最后一次调用中 leaderCommit 是 %d。",
			last->index, id, commit);
	else
		WRITE(text,
			"Entry %d is committed, and server %d holds it, but has not applied it.",
			"条目 %d 已提交，服务器 %d 也有它，但没有应用。", last->index, id);
}

/* A leader may ignore late answers, and may take a moment to commit. Otherwise it breaks a rule. */
static void describe_commit(const struct submission *last, char text[2][VERDICT_TEXT_BYTES])
{
	const struct cluster *c = last->leader->cluster;
	bool is_certain = last->count > 0 && !c->is.unreliable && !c->long_reordering;

	for (int id = 1; id <= c->count; id++)
		if (clock_now() - replication_to(last, id).accepted_at < SECOND)
			is_certain = false;
	WRITE(text,
		"Entry %d is on a majority, but leader %d has not committed it. "
		"See Leaders 3 and Leaders 4 in the figure.",
		"条目 %d 已在多数服务器上，但领导者 %d 没有提交它。见图中的 Leaders 3 和 Leaders 4。",
		last->index, last->leader->id);
	if (is_certain)
		breaks(LEADERS_4_LATE, "A majority acknowledged entry %d more than a second ago.",
			"过半数服务器在一秒多之前就确认了条目 %d。", last->index);
}

/* describe_replication follows the entry of a server that still leads. */
static void describe_replication(const struct submission *last, char text[2][VERDICT_TEXT_BYTES])
{
	const struct cluster *c = last->leader->cluster;
	int holders = 0;
	int lacking = 0, unapplied = 0; /* a connected server of each kind */
	bool is_committed = false;

	for (int id = c->count; id >= 1; id--) {
		holders += holds(last, id);
		if (has_applied(last, id) || replication_to(last, id).commit >= last->index)
			is_committed = true;
		if (!server_takes_part(&c->server[id]))
			continue;
		if (!holds(last, id))
			lacking = id;
		else if (!has_applied(last, id))
			unapplied = id;
	}
	if (holders > c->count / 2 && !is_committed)
		describe_commit(last, text);
	else if (lacking)
		describe_follower(last, lacking, text);
	else if (unapplied && is_committed)
		describe_application(last, unapplied, text);
	else if (last->count == 0)
		WRITE(text, "Leader %d reaches too few servers that have entry %d.",
			"领导者 %d 能联系到的、拥有条目 %d 的服务器太少。", last->leader->id,
			last->index);
	else
		WRITE(text,
			"raft_start() of leader %d returned index %d. Is the command at this index?",
			"领导者 %d 的 raft_start() 返回了索引 %d。命令在这个索引上吗？",
			last->leader->id, last->index);
}

void stuck_describe(const struct command *command, const struct submission *last,
	char text[2][VERDICT_TEXT_BYTES])
{
	struct server *leader = last->leader;
	int term = 0;

	if (!leader)
		WRITE(text, "No server has accepted it in %s.", "没有服务器在 %s 中接受它。",
			"raft_start()");
	else if (other_index(command, last))
		WRITE(text,
			"raft_start() of server %d returned index %d and term %d, "
			"but the server sends the command at index %ld.",
			"服务器 %d 的 raft_start() 返回了索引 %d 和任期 %d，但它发送的这条命令在索引 %ld。",
			leader->id, last->index, last->term, other_index(command, last));
	else if (!leader->raft || !server_get_state(leader, &term) || term != last->term)
		WRITE(text,
			"raft_start() of server %d accepted it for term %d, "
			"but the server does not lead that term now.",
			"服务器 %d 的 raft_start() 在任期 %d 接受了它，但该服务器现在不是这个任期的领导者。",
			leader->id, last->term);
	else
		describe_replication(last, text);
}

void stuck_describe_entry(struct server *leader, int index, char text[2][VERDICT_TEXT_BYTES])
{
	struct submission entry = {.leader = leader, .index = index};

	if (leader && server_get_state(leader, &entry.term))
		describe_replication(&entry, text);
	else
		WRITE(text, "No connected server leads, so entry %d can't spread.",
			"已连接的服务器中没有领导者，因此条目 %d 无法传播。", index);
}
