/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parts 4B and 4C: the store on Raft, without and with snapshots.
 */
#include "unit.h"
#include "faults.h"
#include "history.h"
#include "specification.h"
#include "load.h"
#include "service.h"

#include <stdio.h>
#include <string.h>

/* ---- Many clients, and faults of their servers ---- */

#define ROUNDS 3
#define ROUND SECOND

/* The clients and the faults of a test. */
static struct trial {
	int clients, keys; /* each request picks one of the keys at random */
	bool crashes;      /* all servers restart after each round */
	bool partitions;   /* the network splits again and again */
} trial;

static struct load load;

static void divide(void *what)
{
	int side[MAX_SERVERS + 1];

	if (!load.goes_on)
		return;
	for (int id = 1; id <= cluster->count; id++)
		side[id] = any(2);
	if (any(4) == 0) {
		heal_links();
		cut_one_way(1 + any(cluster->count), side[1]);
	} else {
		cluster_divide(cluster, side);
	}
	clock_plan((1000 + any(200)) * MS, divide, what);
}

#define MAX_LOG_BYTES 8000

static void judge_size(void)
{
	for (int id = 1; id <= cluster->count; id++) {
		struct server *s = &cluster->server[id];

		if (cluster->is.most_log_bytes == 0)
			return;
		/* A snapshot cannot replace entries that are not committed yet, and a clerk that
		 * retries often leaves many of them. */
		if (applied_bytes(s) > MAX_LOG_BYTES)
			pass_time(SECOND);
		if (applied_bytes(s) <= MAX_LOG_BYTES)
			continue;
		server_select(s);
		check_raft_compacts(s);
		stall_fail(SNAPSHOT_2,
			"the log of server %d has %d bytes, but a snapshot is due at %d bytes",
			"服务器 %d 的日志占 %d 字节，而达到 %d 字节就应创建快照", id,
			persister_size(s), cluster->is.most_log_bytes);
	}
}

#define MAX_CROWD 300

/* In a crowd, each client makes one PUT, all at the same moment. */
static void crowd(void)
{
	static struct client *clients[MAX_CROWD];
	int n = any_count(60, MAX_CROWD);
	int keys = any_size(100);

	check_one_leader();
	narrate("%d more clients write at once", "又有 %d 个客户端同时写入", n);
	for (int i = 0; i < n; i++) {
		struct request put = {.op = PUT};

		key_of('c', any(keys), put.key);
		value_of(i, put.value);
		clients[i] = client_new(cluster);
		client_ask(clients[i], &put);
	}
	for (int i = 0; i < n; i++) {
		client_wait(clients[i]);
		clients[i]->is_gone = true;
	}
}

static void long_outage(void)
{
	load_begin(&load);
	pass_time(any(100) * MS);
	narrate("All servers stop for some time", "所有服务器停止一段时间");
	for (int id = 1; id <= cluster->count; id++)
		cluster_crash(id);
	pass_long_time();
	load_end(&load);
	cluster_restart_all();
	load_wait(&load);
}

static void run_trial(void)
{
	load = (struct load){.prefix = 'k', .keys = trial.keys, .pause = 1, .pauses = 20};
	for (int i = 0; i < trial.clients; i++)
		load_add(&load, client_new(cluster));
	for (int round = 1; round <= ROUNDS || load.done < 3 * trial.clients; round++) {
		load_begin(&load);
		if (trial.partitions)
			clock_plan(any(200) * MS, divide, NULL);
		pass_time(trial.partitions ? 3 * ROUND : ROUND);
		load_end(&load);
		heal_links();
		if (trial.crashes) {
			narrate("All servers restart", "所有服务器重启");
			cluster_restart_all();
		}
		load_wait(&load);
		judge_size();
	}
	if (trial.crashes && trial.clients == 1)
		long_outage();
	if (trial.clients > 1 && !trial.partitions && !cluster->is.unreliable)
		crowd();
	narrate("%d requests were completed", "完成了 %d 个请求", load.done);
	history_judge();
}

/* ---- Other tests ---- */

#define PUTS 1000
#define MS_EACH 33

static void speed(void)
{
	struct client *client = client_new(cluster);
	long begun;

	client_get(client, "k");
	begun = clock_of_service();
	for (int i = 0; i < PUTS; i++)
		client_put(client, "k", "v", i);
	if (clock_of_service() - begun > PUTS * MS_EACH * MS) {
		verdict->topic = "slow";
		fail("%d PUTs took %ld ms, but the limit is %d ms each on average",
			"%d 次 PUT 用了 %ld 毫秒，平均超过 %d 毫秒", PUTS,
			(clock_of_service() - begun) / MS, MS_EACH);
	}
	judge_size();
	history_judge();
}

/* The old leader is in the minority, with a client that reaches nobody else. */
static void one_partition(void)
{
	struct client *outside = client_new(cluster), *inside = client_new(cluster);
	struct request put = {.op = PUT, .key = "1", .value = "14", .version = 1},
		       get = {.op = GET, .key = "1"};
	struct client *reader = client_new(cluster);
	int side[MAX_SERVERS + 1] = {0}, leader;

	client_put(outside, "1", "12", 0);
	leader = check_one_leader();
	side[leader] = side[after(leader, 1)] = 1;
	for (int id = 1; id <= cluster->count; id++) {
		outside->reaches[id] = side[id] == 0;
		inside->reaches[id] = reader->reaches[id] = side[id] == 1;
	}
	cluster_divide(cluster, side);
	narrate("Servers %d and %d are cut off from the three others",
		"服务器 %d 和 %d 与另外三个隔离", leader, after(leader, 1));
	client_put(outside, "1", "13", 1);
	client_ask(inside, &put);
	client_ask(reader, &get);
	pass_long_time();
	if (!inside->waits || !reader->waits)
		violates_safety(RSM_2,
			"a client got a reply, but can reach only two of five servers",
			"客户端得到了应答，而它只能联系到五个服务器中的两个");
	client_put(outside, "1", "15", 2);
	narrate("The partition ends", "网络恢复");
	heal_links();
	for (int id = 1; id <= cluster->count; id++)
		inside->reaches[id] = reader->reaches[id] = true;
	client_wait(inside);
	client_wait(reader);
	history_judge();
}

/* One server misses entries that the others compact. Then it is needed for a majority. */
static void snapshot_rpc(void)
{
	struct client *client = client_new(cluster);
	char key[KEY_ROOM];
	int away = after(check_one_leader(), 1);

	cluster_disconnect(away);
	for (int i = 0; i < 50; i++) {
		snprintf(key, sizeof(key), "k%d", i);
		client_put(client, key, "v", 0);
	}
	pass_time(200 * MS);
	judge_size();
	cluster_connect(away);
	pass_time(SECOND);
	cluster_disconnect(after(away, 1));
	narrate("Server %d has missed 50 PUTs, and is now needed for a majority",
		"服务器 %d 错过了 50 次 PUT，现在要有它才能过半数", away);
	client_put(client, "k0", "w", 1);
	for (int i = 0; i < 50; i++) {
		snprintf(key, sizeof(key), "k%d", i);
		if (client_get(client, key)->error != OK)
			violates_safety(SNAPSHOT_1, "key %s is lost", "键 %s 丢失了", key);
	}
	cluster_connect(after(away, 1));
	history_judge();
}

#define MAX_SNAPSHOT_BYTES 500

static void snapshot_size(void)
{
	struct client *client = client_new(cluster);

	for (int i = 0; i < 400; i++)
		client_put(client, "k", i % 2 ? "a" : "b", i);
	pass_time(200 * MS);
	judge_size();
	for (int id = 1; id <= cluster->count; id++) {
		int size = snapshot_bytes(&cluster->server[id]);

		if (size > 0 && size <= MAX_SNAPSHOT_BYTES)
			continue;
		server_select(&cluster->server[id]);
		violates(SNAPSHOT_2,
			"one key was written 400 times, and the snapshot of server %d has %d bytes",
			"一个键写了 400 次，而服务器 %d 的快照占 %d 字节", id, size);
	}
}

/* ---- The list ---- */

#define RUN(name, ...)                                                                             \
	static void name(void)                                                                     \
	{                                                                                          \
		trial = (struct trial){__VA_ARGS__};                                               \
		run_trial();                                                                       \
	}

RUN(one, .clients = 1, .keys = 1)
RUN(five, .clients = 5, .keys = 1)
RUN(one_divided, .clients = 1, .keys = 1, .partitions = true)
RUN(five_divided, .clients = 5, .keys = 1, .partitions = true)
RUN(one_crash, .clients = 1, .keys = 1, .crashes = true)
RUN(five_crash, .clients = 5, .keys = 1, .crashes = true)
RUN(twenty_crash, .clients = 20, .keys = 1, .crashes = true)
RUN(five_both, .clients = 5, .keys = 1, .crashes = true, .partitions = true)
RUN(fifteen_both, .clients = 15, .keys = 100, .crashes = true, .partitions = true)

#define UNREPLICATED() SERVERS(1, .application = &unreplicated_store, .without_raft = true)
#define STORES(...) SERVERS(__VA_ARGS__, .saves = true, .application = &store_on_rsm)

const struct test tests_4b[] = {
	{"TestClerk4B", {"the clerk alone, with several servers", "单独测试 clerk，多个服务器"},
		UNREPLICATED(), .run = unit_clerk_of_many},
	{"TestBasic4B", {"one client", "一个客户端"}, STORES(5), .run = one},
	{"TestSpeed4B", {"a thousand PUTs", "一千次 PUT"}, STORES(3), .run = speed},
	{"TestConcurrent4B", {"many clients", "多个客户端"}, STORES(5), .run = five},
	{"TestUnreliable4B", {"unreliable net, many clients", "不可靠网络，多个客户端"},
		STORES(5, .unreliable = true), .run = five},
	{"TestOnePartition4B", {"progress in majority", "多数派能继续"}, STORES(5),
		.run = one_partition},
	{"TestManyPartitionsOneClient4B", {"partitions, one client", "网络分区，一个客户端"},
		STORES(5), .run = one_divided},
	{"TestManyPartitionsManyClients4B", {"partitions, many clients", "网络分区，多个客户端"},
		STORES(5), .run = five_divided},
	{"TestPersistOneClient4B", {"restarts, one client", "重启，一个客户端"}, STORES(5),
		.run = one_crash},
	{"TestPersistConcurrent4B", {"restarts, many clients", "重启，多个客户端"}, STORES(5),
		.run = five_crash},
	{"TestPersistConcurrentUnreliable4B",
		{"unreliable net, restarts, many clients", "不可靠网络，重启，多个客户端"},
		STORES(5, .unreliable = true), .run = five_crash},
	{"TestPersistPartition4B", {"restarts, partitions, many clients", "重启，分区，多个客户端"},
		STORES(5), .run = five_both},
	{"TestPersistPartitionUnreliable4B",
		{"unreliable net, restarts, partitions, many clients",
			"不可靠网络，重启，分区，多个客户端"},
		STORES(5, .unreliable = true), .run = five_both},
	{"TestPersistPartitionUnreliableLinearizable4B",
		{"the same, with 15 clients and 100 keys", "同上，15 个客户端，100 个键"},
		STORES(7, .unreliable = true), .run = fifteen_both},
	{0},
};

#define SNAPSHOTS(...) STORES(__VA_ARGS__, .most_log_bytes = 1000)
#define COUNTERS(most)                                                                             \
	SERVERS(3, .saves = true, .application = &counter_on_rsm, .most_log_bytes = most)

const struct test tests_4c[] = {
	{"TestStoreSnapshot4C", {"the store's snapshots alone", "单独测试存储的快照"},
		UNREPLICATED(), .run = unit_store_snapshot},
	{"TestRsmSnapshot4C", {"the rsm's snapshots, with a small log", "rsm 的快照，日志上限很小"},
		COUNTERS(300), .run = unit_rsm_snapshot},
	{"TestSnapshot4C", {"a counter restarts from a snapshot", "计数器从快照重启"},
		COUNTERS(1000), .run = counter_snapshot},
	{"TestSnapshotRPC4C", {"a server needs a snapshot", "服务器需要快照"}, SNAPSHOTS(3),
		.run = snapshot_rpc},
	{"TestSnapshotSize4C", {"snapshots have a reasonable size", "快照大小合理"}, SNAPSHOTS(3),
		.run = snapshot_size},
	{"TestSpeed4C", {"a thousand PUTs", "一千次 PUT"}, SNAPSHOTS(3), .run = speed},
	{"TestSnapshotRecover4C", {"restarts, snapshots, one client", "重启，快照，一个客户端"},
		SNAPSHOTS(5), .run = one_crash},
	{"TestSnapshotRecoverManyClients4C",
		{"restarts, snapshots, many clients", "重启，快照，多个客户端"}, SNAPSHOTS(5),
		.run = twenty_crash},
	{"TestSnapshotUnreliable4C", {"unreliable net, snapshots", "不可靠网络，快照"},
		SNAPSHOTS(5, .unreliable = true), .run = five},
	{"TestSnapshotUnreliableRecover4C",
		{"unreliable net, restarts, snapshots", "不可靠网络，重启，快照"},
		SNAPSHOTS(5, .unreliable = true), .run = five_crash},
	{"TestSnapshotUnreliableRecoverConcurrentPartition4C",
		{"unreliable net, restarts, partitions, snapshots", "不可靠网络，重启，分区，快照"},
		SNAPSHOTS(5, .unreliable = true), .run = five_both},
	{"TestSnapshotUnreliableRecoverConcurrentPartitionLinearizable4C",
		{"the same, with 15 clients and 100 keys", "同上，15 个客户端，100 个键"},
		SNAPSHOTS(7, .unreliable = true), .run = fifteen_both},
	{0},
};
