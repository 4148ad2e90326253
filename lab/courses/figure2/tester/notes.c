/* SPDX-License-Identifier: Apache-2.0 */
#include "notes.h"

#include "disk_log.h"
#include "lab/tester/verdict.h"

/* ---- Snapshots ---- */

void notes_sent(const struct call *call)
{
	if (call->kind != INSTALL_SNAPSHOT)
		return;
	call->from->snapshots.sent = call->args.install_snapshot.last_included_index;
	call->from->snapshots.sent_to = call->to->id;
}

void notes_received(const struct call *call)
{
	if (call->kind == INSTALL_SNAPSHOT)
		call->to->snapshots.received = call->args.install_snapshot.last_included_index;
}

/* note_origin says where the service has its newest snapshot from. */
static void note_origin(const struct server *s)
{
	const struct snapshot_history *h = &s->snapshots;
	int newest = s->service.last_snapshot;

	if (newest == 0)
		return;
	if (newest == h->applied)
		verdict_add_note("Server %d has applied a leader's snapshot of entry %d.",
			"服务器 %d 应用了领导者发来的条目 %d 的快照。", s->id, newest);
	else if (newest == h->loaded)
		verdict_add_note("Server %d has restarted from the saved snapshot of entry %d.",
			"服务器 %d 从已保存的条目 %d 的快照重启。", s->id, newest);
	else
		verdict_add_note("Server %d has had raft_snapshot() for entry %d.",
			"服务器 %d 收到过针对条目 %d 的 raft_snapshot()。", s->id, newest);
}

static void note_disk(const struct server *s)
{
	const struct persistent_state *disk = &s->disk.state;
	int begin = disk->last_included_index + 1;

	if (begin > 1 && !disk->snapshot)
		verdict_add_note(
			"The saved log of server %d begins at entry %d, but the saved snapshot is NULL.",
			"服务器 %d 保存的日志从条目 %d 开始，但保存的快照是 NULL。", s->id, begin);
	else if (disk->log_length == 1)
		verdict_add_note("The saved log of server %d has only entry %d.",
			"服务器 %d 保存的日志只有条目 %d。", s->id, begin);
	else if (disk->log_length == 0)
		verdict_add_note("The saved log of server %d is empty, and begins at entry %d.",
			"服务器 %d 保存的日志为空，从条目 %d 开始。", s->id, begin);
	else
		verdict_add_note("The saved log of server %d has entries %d to %d.",
			"服务器 %d 保存的日志是条目 %d 到 %d。", s->id, begin, disk_log_last(disk));
}

void notes_on_snapshots(const struct server *s)
{
	const struct snapshot_history *h = &s->snapshots;
	bool has_saved = s->disk.state.last_included_index > 0;

	if (s->cluster->is.application)
		return; /* the failure is about the application */
	if (!has_saved && s->service.last_snapshot == 0 && h->received == 0 && h->sent == 0)
		return;
	note_origin(s);
	if (h->received > s->service.last_applied)
		verdict_add_note(
			"Server %d has received the snapshot of entry %d, but has not applied it.",
			"服务器 %d 收到了条目 %d 的快照，但没有应用。", s->id, h->received);
	if (h->sent > 0 && h->sent >= s->service.last_snapshot)
		verdict_add_note("Server %d has sent the snapshot of entry %d to server %d.",
			"服务器 %d 把条目 %d 的快照发给了服务器 %d。", s->id, h->sent, h->sent_to);
	note_disk(s);
}

/* ---- Calls that the test makes up ---- */

bool notes_is_short(const struct append_entries_args *args)
{
	return args->leader_commit > args->prev_log_index + args->n_entries;
}

void notes_on_short_call(void)
{
	verdict_add_note(
		"The tester has made up the call: a right leader may send fewer entries than it has committed, as in a heartbeat.",
		"该调用由测试程序构造：正确的领导者发送的条目可以少于它已提交的条目，例如心跳。");
}

void notes_on_late_call(void)
{
	verdict_add_note("The tester has made up the call: any call can arrive late, or twice.",
		"该调用由测试程序构造：任何调用都可能迟到，也可能到达两次。");
}
