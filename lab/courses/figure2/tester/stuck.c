/* SPDX-License-Identifier: Apache-2.0 */
#include "stuck.h"

#include "notes.h"
#include "specification.h"

#include <stdio.h>

#define REPEATED 3 /* fewer refusals or snapshots in a row are usual */

/* So many round trips take half a second. A leader may recover at one of its next heartbeats. */
#define MAX_REFUSALS 700

/* A server may take a moment to apply an entry, but not this long. */
#define LONGEST_APPLY SECOND

#define WRITE(step, en, zh, ...)                                                                   \
	(snprintf((step)->text[0], VERDICT_TEXT_BYTES, en, __VA_ARGS__),                           \
		snprintf((step)->text[1], VERDICT_TEXT_BYTES, zh, __VA_ARGS__))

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
	if (r->commit != args->leader_commit)
		r->commit_at = clock_now();
	r->commit = args->leader_commit;
	if (args->n_entries > 0 && last_index_of(args) >= r->sent) {
		r->sent = last_index_of(args);
		r->newest = args->entries[args->n_entries - 1];
	}
}

static void note_known(struct replication *r, const struct append_entries_args *args)
{
	long last = last_index_of(args);
	long known = args->leader_commit < last ? args->leader_commit : last;

	if (known <= r->known)
		return;
	r->known = known;
	r->known_at = clock_now();
}

void stuck_note_answer(const struct call *call)
{
	const struct append_entries_args *args = &call->args.append_entries;
	struct replication *r = &call->from->replication[call->to->id];

	if (call->kind == REQUEST_VOTE || r->term != call->args.any.term)
		return;
	if (call->kind == APPEND_ENTRIES && call->reply.append_entries.success)
		note_known(r, args);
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
	if (call->refusals != MAX_REFUSALS)
		return;
	verdict->topic = "refusals";
	stall_fail(NULL,
		"server %d has refused prev_log_index %d, %d times in a row, and leader %d sends it again",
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
	if (is_same_term && r->accepted > 0 && r->accepted >= args->prev_log_index) {
		verdict->topic = "refusals";
		stall_fail(NULL,
			"server %d acknowledged entry %ld at %.3f s, but has now refused prev_log_index %d, %d times in a row",
			"服务器 %d 曾确认条目 %ld（%.3f 秒），现在却连续拒绝 prev_log_index %d 达 %d 次",
			call->to->id, r->accepted, (double)r->accepted_at / SECOND,
			args->prev_log_index, MAX_REFUSALS);
	}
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
static void describe_follower(const struct submission *last, int id, struct missed_step *step)
{
	struct replication r = replication_to(last, id);
	int leader = last->leader->id;
	int applied = last->leader->cluster->server[id].service.last_applied;

	notes_on_snapshots(last->leader);
	notes_on_snapshots(&last->leader->cluster->server[id]);
	if (r.snapshots >= REPEATED)
		WRITE(step,
			"Leader %d has sent server %d a snapshot %d times, the last up to index %d. "
			"That server has applied up to index %d.",
			"领导者 %d 向服务器 %d 发送了 %d 次快照，最后一次到索引 %d。该服务器应用到了索引 %d。",
			leader, id, r.snapshots, r.snapshot_index, applied);
	else if (r.refusals >= REPEATED)
		WRITE(step,
			"Leader %d makes no progress: server %d has refused %d calls, "
			"the last with prevLogIndex %d.",
			"领导者 %d 没有进展：服务器 %d 拒绝了 %d 次调用，最后一次的 prevLogIndex 是 %d。",
			leader, id, r.refusals, r.refused_prev);
	else if (r.sent < last->index && last->count == 0)
		WRITE(step, "Leader %d has not sent entry %d to server %d.",
			"领导者 %d 没有把条目 %d 发给服务器 %d。", leader, last->index, id);
	else if (r.sent < last->index)
		WRITE(step,
			"raft_start() of leader %d returned index %d, but that entry was not sent "
			"to server %d.",
			"领导者 %d 的 raft_start() 返回了索引 %d，但该条目没有发给服务器 %d。",
			leader, last->index, id);
	else
		WRITE(step, "Leader %d has sent entry %d, but server %d has not acknowledged it.",
			"领导者 %d 已发送条目 %d，但服务器 %d 没有确认。", leader, last->index, id);
}

/* Returns: the calls of the leader that have the highest leaderCommit. */
static struct replication highest_commit(const struct submission *last)
{
	struct replication highest = {0};

	for (int id = 1; id <= last->leader->cluster->count; id++)
		if (replication_to(last, id).commit > highest.commit)
			highest = replication_to(last, id);
	return highest;
}

/* A leader that has not applied an entry may have committed it. Only its calls show that. */
static void describe_commit(const struct submission *last, struct missed_step *step)
{
	step->topic = COMMITTING->place;
	WRITE(step,
		"A majority has acknowledged entry %d, but leader %d has not applied it, "
		"and sends leaderCommit %d.",
		"过半数服务器已确认条目 %d，但领导者 %d 没有应用它，发出的 leaderCommit 是 %d。",
		last->index, last->leader->id, highest_commit(last).commit);
}

static void describe_leaders_application(const struct submission *last, struct missed_step *step)
{
	struct replication r = highest_commit(last);

	if (r.commit < last->index) {
		describe_commit(last, step);
		return;
	}
	notes_on_snapshots(last->leader);
	WRITE(step, "Leader %d sends leaderCommit %d, but has not applied entry %d.",
		"领导者 %d 发出的 leaderCommit 是 %d，但它没有应用条目 %d。", last->leader->id,
		r.commit, last->index);
	if (clock_now() - r.commit_at > LONGEST_APPLY)
		step->rule = APPLYING;
}

/* describe_application says what a follower that holds the committed entry has been told. */
static void describe_application(const struct submission *last, int id, struct missed_step *step)
{
	const struct server *follower = &last->leader->cluster->server[id];
	struct replication r = replication_to(last, id);

	notes_on_snapshots(follower);
	if (r.commit < last->index) {
		WRITE(step,
			"Entry %d is committed, but the last call to server %d has leaderCommit %d.",
			"条目 %d 已提交，但发给服务器 %d 的最后一次调用中 leaderCommit 是 %d。",
			last->index, id, r.commit);
		return;
	}
	if (r.known < last->index) {
		WRITE(step,
			"Server %1$d holds entry %2$d, but has accepted no call that both reaches that entry and has a leaderCommit of at least %2$d.",
			"服务器 %1$d 有条目 %2$d，但它接受的调用中，没有一次既覆盖该条目，leaderCommit 又不小于 %2$d。",
			id, last->index);
		return;
	}
	server_select(follower);
	WRITE(step,
		"Server %1$d has accepted entry %2$d and a leaderCommit of at least %2$d, but has not applied it.",
		"服务器 %1$d 已接受条目 %2$d 和不小于 %2$d 的 leaderCommit，但没有应用该条目。", id,
		last->index);
	/* A restart erases what a server knows. */
	if (clock_now() - r.known_at > LONGEST_APPLY && follower->host->incarnation == 1)
		step->rule = APPLYING;
}

/* describe_replication follows the entry of a server that still leads. */
static void describe_replication(const struct submission *last, struct missed_step *step)
{
	const struct cluster *c = last->leader->cluster;
	int holders = 0;
	int lacking = 0, unapplied = 0; /* a connected server of each kind; the leader first */
	bool is_committed = false;

	for (int id = c->count; id >= 1; id--) {
		holders += holds(last, id);
		if (has_applied(last, id) || replication_to(last, id).commit >= last->index)
			is_committed = true;
		if (!server_takes_part(&c->server[id]))
			continue;
		if (!holds(last, id))
			lacking = id;
		else if (!has_applied(last, id) && unapplied != last->leader->id)
			unapplied = id;
	}
	if (holders > c->count / 2 && !is_committed)
		describe_commit(last, step);
	else if (lacking)
		describe_follower(last, lacking, step);
	else if (unapplied == last->leader->id && is_committed)
		describe_leaders_application(last, step);
	else if (unapplied && is_committed)
		describe_application(last, unapplied, step);
	else if (last->count == 0)
		WRITE(step, "Leader %d reaches too few servers that have entry %d.",
			"领导者 %d 能联系到的、拥有条目 %d 的服务器太少。", last->leader->id,
			last->index);
	else
		WRITE(step,
			"raft_start() of leader %d returned index %d, but too few servers have applied the command at that index.",
			"领导者 %d 的 raft_start() 返回了索引 %d，但在该索引处应用了这条命令的服务器太少。",
			last->leader->id, last->index);
}

void stuck_describe(
	const struct command *command, const struct submission *last, struct missed_step *step)
{
	struct server *leader = last->leader;
	int term = 0;

	step->topic = "no agreement";
	if (leader)
		server_select(leader);
	if (!leader)
		WRITE(step, "No server has accepted it in %s.", "没有服务器在 %s 中接受它。",
			"raft_start()");
	else if (other_index(command, last))
		WRITE(step,
			"raft_start() of server %d returned index %d and term %d, "
			"but the server sends the command at index %ld.",
			"服务器 %d 的 raft_start() 返回了索引 %d 和任期 %d，但它发送的这条命令在索引 %ld。",
			leader->id, last->index, last->term, other_index(command, last));
	else if (!leader->raft || !server_get_state(leader, &term) || term != last->term)
		WRITE(step,
			"raft_start() of server %d accepted it for term %d, "
			"but the server does not lead that term now.",
			"服务器 %d 的 raft_start() 在任期 %d 接受了它，但该服务器现在不是这个任期的领导者。",
			leader->id, last->term);
	else
		describe_replication(last, step);
}

void stuck_describe_entry(struct server *leader, int index, struct missed_step *step)
{
	struct submission entry = {.leader = leader, .index = index};

	step->topic = "no agreement";
	if (leader)
		server_select(leader);
	if (leader && server_get_state(leader, &entry.term))
		describe_replication(&entry, step);
	else
		WRITE(step, "No connected server leads, so entry %d can't spread.",
			"已连接的服务器中没有领导者，因此条目 %d 无法传播。", index);
}
