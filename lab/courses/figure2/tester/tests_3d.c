/* SPDX-License-Identifier: Apache-2.0 */
/*
 * 3D: snapshots replace long logs.
 */
#include "checks.h"
#include "notes.h"

#include <stddef.h>

#define MAX_LOG_BYTES 2000

static long log_bytes(const struct persistent_state *state)
{
	long bytes = 5L * (long)sizeof(int);

	for (int i = 0; i < state->log_length; i++)
		bytes += (long)sizeof(int) +
			 (state->log[i].command ? state->log[i].command->size : 0);
	return bytes;
}

static void check_log_sizes(void)
{
	for (int id = 1; id <= cluster->count; id++) {
		long bytes = log_bytes(&cluster->server[id].disk.state);

		if (bytes < MAX_LOG_BYTES)
			continue;
		notes_on_snapshots(&cluster->server[id]);
		verdict->topic = "long log";
		fail("a log takes %ld bytes, though there is a snapshot every %d entries",
			"日志占用 %ld 字节，而每 %d 项就有一个快照", bytes, SNAPSHOT_INTERVAL);
	}
}

/* some_commands returns a count between 0.5 and 1.5 times the snapshot interval. */
static int some_commands(void)
{
	return SNAPSHOT_INTERVAL / 2 + any(SNAPSHOT_INTERVAL);
}

/* start_some submits commands to a server, if it is up. Only a leader accepts them. */
static void start_some(int id, int commands)
{
	int index, term;

	for (int i = 0; i < commands && cluster->server[id].raft; i++)
		start(id, any_command(), &index, &term);
}

/* snapshots makes one server in each round miss so many entries that it may need a snapshot. */
static void snapshots(int rounds, void (*away)(int id), void (*back)(int id))
{
	int leader;

	agree(any_command(), 3);
	leader = check_one_leader();
	for (int round = 0; round < rounds; round++) {
		int victim = after(leader, 1), sender = leader, commands = some_commands();

		if (round % 3 == 1) {
			sender = after(leader, 1);
			victim = leader;
		}
		if (away) {
			away(victim);
			agree(any_command(), 2);
		}
		start_some(sender, commands);
		agree(any_command(), away ? 2 : 3);
		check_log_sizes();
		if (back) {
			back(victim);
			agree(any_command(), 3);
			leader = check_one_leader();
		}
	}
}

static void snapshot_basic(void)
{
	snapshots(30, NULL, NULL);
}

static void snapshot_disconnect(void)
{
	snapshots(30, cluster_disconnect, cluster_connect);
}

/* Answers are late, so the leader sends snapshots of entries that its followers already have. */
static void snapshot_late(void)
{
	cluster->long_reordering = true;
	snapshots(15, cluster_disconnect, cluster_connect);
	cluster->long_reordering = false;
}

static void snapshot_crash(void)
{
	snapshots(30, cluster_crash, cluster_restart);
}

static void snapshot_all_crash(void)
{
	agree(any_command(), 3);
	for (int round = 0; round < 5; round++) {
		int before, behind;

		for (int i = some_commands(); i > 0; i--)
			agree(any_command(), 3);
		before = agree(any_command(), 3);
		cluster_restart_all();
		behind = agree(any_command(), 3);
		if (behind <= before)
			fail_safety("after a restart the next command gets index %d, but index %d "
				    "was already committed",
				"重启后下一条命令的索引是 %d，但索引 %d 早已提交", behind, before);
	}
}

/* A server that restarts from a snapshot must keep that snapshot when it next saves its state. */
static void snapshot_init(void)
{
	for (int i = 0; i < SNAPSHOT_INTERVAL + 2; i++)
		agree(any_command(), 3);
	cluster_restart_all();
	agree(any_command(), 3);
	cluster_restart_all();
	agree(any_command(), 3);
}

static int last_on_disk(const struct server *s)
{
	return s->disk.state.last_included_index + s->disk.state.log_length;
}

/* give_snapshot sends a follower a snapshot of an entry that it has, in the leader's name. */
static void give_snapshot(struct server *s, int leader, int index)
{
	const struct persistent_state *disk = &s->disk.state;
	int last = last_on_disk(s), applied = s->service.last_applied;
	struct call call = {.kind = INSTALL_SNAPSHOT,
		.from = &cluster->server[leader],
		.to = s,
		.args.install_snapshot = {
			.leader_id = leader,
			.last_included_index = index,
			.last_included_term = disk->log[index - disk->last_included_index - 1].term,
			.snapshot = snapshot_after(index),
		}};

	server_get_state(s, &call.args.install_snapshot.term);
	network_give(&call);
	if (last_on_disk(s) < last || s->service.last_applied < applied)
		notes_on_late_call();
	if (last_on_disk(s) < last)
		fail_safety("server %d has entries up to %d, receives a snapshot of entry %d, and "
			    "drops the entries after the snapshot",
			"服务器 %d 的日志到条目 %d，收到条目 %d 的快照后却丢弃了快照之后的条目",
			s->id, last, index);
	if (s->service.last_applied < applied)
		fail_safety(
			"server %d has applied entries up to %d, but goes back to a snapshot of "
			"entry %d",
			"服务器 %d 已应用至条目 %d，却退回到条目 %d 的快照", s->id, applied, index);
}

/* A snapshot arrives late, or while the follower has uncommitted entries after the snapshot. */
static void snapshot_within_log(void)
{
	for (int i = 0; i < SNAPSHOT_INTERVAL + 3; i++)
		agree(any_command(), 3);

	int leader = check_one_leader();
	struct server *s = &cluster->server[after(leader, 1)];

	give_snapshot(s, leader, SNAPSHOT_INTERVAL + 2);
	start_some(leader, 4);
	for (int i = 0; i < 300 && last_on_disk(s) < SNAPSHOT_INTERVAL + 7; i++)
		pass_time(MS);
	if (last_on_disk(s) == SNAPSHOT_INTERVAL + 7)
		give_snapshot(s, leader, SNAPSHOT_INTERVAL + 5);
	agree(any_command(), 3);
}

const struct test tests_3d[] = {
	{"TestSnapshotBasic3D", {"snapshots basic", "基本快照"},
		SERVERS(3, .snapshots = true, .saves = true), .run = snapshot_basic},
	{"TestSnapshotInstall3D", {"install snapshots (disconnect)", "安装快照（断开连接）"},
		SERVERS(3, .snapshots = true, .saves = true), .run = snapshot_disconnect},
	{"TestSnapshotInstallUnreliable3D",
		{"install snapshots (disconnect+unreliable)", "安装快照（断开连接，不可靠网络）"},
		SERVERS(3, .unreliable = true, .snapshots = true, .saves = true),
		.run = snapshot_disconnect},
	{"TestSnapshotInstallLate3D", {"install snapshots (late answers)", "安装快照（应答迟到）"},
		SERVERS(3, .snapshots = true, .saves = true), .run = snapshot_late},
	{"TestSnapshotWithinLog3D",
		{"a snapshot of entries that the follower has", "跟随者已有条目的快照"},
		SERVERS(3, .snapshots = true, .saves = true), .run = snapshot_within_log},
	{"TestSnapshotInstallCrash3D", {"install snapshots (crash)", "安装快照（崩溃）"},
		SERVERS(3, .snapshots = true, .saves = true), .run = snapshot_crash},
	{"TestSnapshotInstallUnCrash3D",
		{"install snapshots (unreliable+crash)", "安装快照（不可靠网络，崩溃）"},
		SERVERS(3, .unreliable = true, .snapshots = true, .saves = true),
		.run = snapshot_crash},
	{"TestSnapshotAllCrash3D", {"crash and restart all servers", "全部服务器崩溃并重启"},
		SERVERS(3, .unreliable = true, .snapshots = true, .saves = true),
		.run = snapshot_all_crash},
	{"TestSnapshotInit3D", {"snapshot initialization after crash", "崩溃后的快照初始化"},
		SERVERS(3, .unreliable = true, .snapshots = true, .saves = true),
		.run = snapshot_init},
	{0},
};
