/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 5: shards that move between groups while clients go on.
 */
#include "unit.h"
#include "faults.h"
#include "groups.h"
#include "history.h"
#include "shard_history.h"
#include "specification.h"
#include "load.h"
#include "service.h"

#include <stdio.h>
#include <string.h>

#define KEYS 60

/* ---- Keys ---- */

static struct client *user;
static int versions[KEYS];  /* if each PUT has taken place */
static int confirmed[KEYS]; /* by a PUT or a GET */

static const char *key(int i)
{
	static char name[KEY_ROOM];

	key_of('k', i, name);
	return name;
}

/* A PUT that ended with MAYBE was never confirmed, so its loss destroys nothing. */
static void read_key(int i)
{
	int version = client_get(user, key(i))->version;

	shard_history_focus(&user->request);
	if (version < confirmed[i] || version > versions[i])
		violates_safety(SHARD_1, "key %s was written %d times, but has version %d",
			"键 %s 写入了 %d 次，而版本为 %d", key(i), versions[i], version);
	shard_history_focus(NULL);
	if (version < versions[i])
		departs(CLERK_1, "a PUT of key %s ends with MAYBE, but no group has carried it out",
			"键 %s 的 PUT 以 MAYBE 结束，但没有任何组执行过它", key(i));
	confirmed[i] = version;
	versions[i] = version;
}

static void write_key(int i)
{
	bool is_known = confirmed[i] == versions[i];
	char value[VALUE_ROOM];
	enum error error;

	longest_value_of(100 * i + versions[i], value);
	error = client_put(user, key(i), value, versions[i])->error;
	if (error != WRONG_VERSION)
		versions[i]++;
	if (error == OK)
		confirmed[i] = versions[i];
	if (error == WRONG_VERSION && is_known)
		violates_safety(
			SHARD_1, "key %s has lost a write", "键 %s 丢失了写入的内容", key(i));
	if (error == WRONG_VERSION)
		read_key(i);
}

static void write_keys(void)
{
	for (int i = 0; i < KEYS; i++)
		write_key(i);
}

static void read_keys(void)
{
	for (int i = 0; i < KEYS; i++)
		read_key(i);
}

/* begin starts this number of groups. The first has all shards. */
static void begin(int groups)
{
	struct config first = {.num = 1};

	for (int i = 0; i < SHARDS; i++)
		first.group[i] = 1;
	groups_new(groups);
	change_to(first);
	user = shard_client_new();
}

static void join(int g)
{
	narrate("Group %d joins", "组 %d 加入", g);
	change_to(config_with(config_now(), g));
}

static void leave(int g)
{
	narrate("Group %d leaves", "组 %d 离开", g);
	change_to(config_without(config_now(), g));
}

/* reached counts the keys that are answered within two seconds. */
static int reached(void)
{
	int answered = 0;

	for (int i = 0; i < KEYS; i++) {
		struct client *client = shard_client_new();
		struct request request = {.op = GET};

		strcpy(request.key, key(i));
		client_ask(client, &request);
		for (int ms = 0; ms < 2000 && client->waits; ms++)
			pass_time(MS);
		answered += !client->waits;
	}
	return answered;
}

/* ---- 5A ---- */

static void init_query(void)
{
	struct config now;

	begin(1);
	now = config_now();
	if (now.num != 1 || now.group[SHARDS - 1] != 1)
		violates(CONTROLLER_1,
			"configuration 1 should be posted, but the current one is %d",
			"应发布配置 1，而现在是配置 %d", now.num);
}

static void static_one_group(void)
{
	struct cluster *configurations = cluster;
	int leader;

	begin(1);
	write_keys();
	read_keys();
	cluster = group[1];
	leader = check_one_leader();
	narrate("The leader, server %d, stops", "领导者（服务器 %d）停止", leader);
	server_crash(&cluster->server[leader]);
	cluster = configurations;
	write_keys();
	read_keys();
}

/* Group 2 has no shard yet, so it must reply WRONG_GROUP. */
static void ask_wrong_group(void)
{
	struct client *client = client_new(group[2]);

	client->is_aside = true;
	if (client_get(client, key(0))->error != WRONG_GROUP)
		violates_safety(SHARD_1, "group 2 answers for a shard that it has never had",
			"组 2 应答了它从未拥有过的分片");
}

static void join_basic(void)
{
	int found;

	begin(2);
	write_keys();
	ask_wrong_group();
	join(2);
	read_keys();
	write_keys();
	read_keys();
	narrate("Group 1 stops", "组 1 停止");
	group_stop(1);
	found = reached();
	if (found == 0 || found == KEYS)
		violates(SHARD_1, "one of two groups is down, and %d of %d keys are available",
			"两个组中有一个停止，而 %2$d 个键中有 %1$d 个可用", found, KEYS);
	group_restart(1);
	read_keys();
}

static int all_snapshots(void)
{
	int bytes = 0;

	for (int g = 1; g <= MAX_GROUPS && group[g]; g++)
		bytes += snapshot_bytes(&group[g]->server[1]);
	return bytes;
}

/* Returns: the first shard that a group has now. */
static int first_shard_of(int g)
{
	struct config now = config_now();
	int shard = 0;

	while (shard < SHARDS - 1 && now.group[shard] != g)
		shard++;
	return shard;
}

static void delete_basic(void)
{
	int before, after;

	begin(2);
	write_keys();
	write_keys();
	pass_time(SECOND);
	before = all_snapshots();
	join(2);
	write_keys();
	write_keys();
	pass_time(SECOND);
	after = all_snapshots();
	if (after <= before + before / 3)
		return;
	int of_2 = snapshot_bytes(&group[2]->server[1]);

	shard_history_focus(&(struct request){.op = DELETE, .shard = first_shard_of(2)});
	violates(SHARD_4,
		"the snapshots had %d bytes before shards moved from group 1 to group 2. With the same keys, they now have %d in group 1 and %d in group 2",
		"分片从组 1 迁移到组 2 之前，快照共有 %d 字节。键没有变，但现在组 1 的快照有 %d 字节，组 2 的有 %d 字节",
		before, after - of_2, of_2);
}

static void join_leave_basic(void)
{
	begin(2);
	write_keys();
	join(2);
	write_keys();
	leave(1);
	read_keys();
	group_stop(1);
	write_keys();
	read_keys();
	group_restart(1);
	join(1);
	write_keys();
	leave(2);
	group_stop(2);
	read_keys();
}

#define MANY_GROUPS 8

static void many_join_leave(void)
{
	begin(MANY_GROUPS);
	write_keys();
	for (int g = 2; g <= MANY_GROUPS; g++)
		join(g);
	read_keys();
	write_keys();
	for (int g = 1; g < MANY_GROUPS; g++)
		leave(g);
	read_keys();
}

static void shutdown_all(void)
{
	struct request get;

	begin(3);
	write_keys();
	join(2);
	join(3);
	narrate("All groups restart", "所有组重启");
	for (int g = 1; g <= 3; g++)
		group_stop(g);
	get = get_of(key(0));
	client_ask(user, &get);
	pass_long_time();
	for (int g = 1; g <= 3; g++)
		group_restart(g);
	client_wait(user);
	read_keys();
}

static void restarts_in_a_move(void)
{
	struct config next;

	begin(2);
	write_keys();
	next = config_now();
	next.num++;
	next.group[shard_of(key(0))] = 2;
	change_with_restarts(next);
	read_keys();
}

static void progress_shutdown(void)
{
	struct config now;
	int served = 0, found;

	begin(4);
	write_keys();
	for (int g = 2; g <= 4; g++)
		join(g);
	narrate("Groups 3 and 4 stop", "组 3 和组 4 停止");
	group_stop(3);
	group_stop(4);
	now = config_now();
	for (int i = 0; i < KEYS; i++)
		served += now.group[shard_of(key(i))] <= 2;
	found = reached();
	if (found < served)
		violates(SHARD_2,
			"the running groups serve %d keys, but only %d can be read within two seconds",
			"存活的组服务 %d 个键，而两秒内只能访问到 %d 个", served, found);
}

/* Shards of groups 1 and 2 stay where they are, while others move. */
static void progress_join(void)
{
	struct client *controller, *client = shard_client_new();
	struct config next;
	int stays = 0, gets = 0;
	long until, service_until;

	begin(4);
	write_keys();
	join(2);
	join(3);
	next = config_with(config_now(), 4);
	while (next.group[shard_of(key(stays))] != config_now().group[shard_of(key(stays))])
		stays++;
	narrate("Group 3 is down, so the move of its shards waits",
		"组 3 停止，其分片的迁移因此等待");
	group_stop(3);
	controller = controller_new();
	controller_wait(controller);
	controller_starts(controller, next);
	until = clock_now() + 4 * SECOND;
	service_until = clock_of_service() + 4 * SECOND;
	while (next.group[shard_of(key(stays))] == 3 ||
		next.group[shard_of(key(stays))] != config_now().group[shard_of(key(stays))])
		stays++;
	while (clock_now() < until || (gets < 100 && clock_of_service() < service_until)) {
		client_get(client, key(stays));
		gets++;
	}
	if (gets < 100)
		violates(SHARD_2,
			"a shard that does not move was read only %d times in four seconds; the least is 100",
			"分片没有迁移，而四秒内只读取了 %d 次，至少应为 100 次", gets);
	group_restart(3);
	controller_wait(controller);
	read_keys();
}

/* ---- Clients that run during changes ---- */

static struct load load;

static void clients_begin(int n)
{
	load = (struct load){.prefix = 'x', .keys = 15, .pause = 5, .pauses = 30};
	load_begin(&load);
	for (int i = 0; i < n; i++)
		load_add(&load, shard_client_new());
}

static void clients_end(void)
{
	while (load.done < 5 * load.clients) {
		pass_time(100 * MS);
		load_wait(&load);
	}
	load_end(&load);
	load_wait(&load);
	history_judge();
}

/* toggled returns the next configuration, in which group g joins or leaves. */
static struct config toggled(struct config config, int g)
{
	bool is_only = true;

	for (int other = 1; other <= MAX_GROUPS; other++)
		is_only &= other == g || !config_has(&config, other);
	if (!config_has(&config, g))
		return config_with(config, g);
	return is_only ? config_with(config, g % 3 + 1) : config_without(config, g);
}

/* A random one of the first n groups joins or leaves. The number is drawn in a separate statement,
 * because compilers evaluate arguments in different orders. */
static struct config with_chance(int n)
{
	int g = 1 + any(n);

	return toggled(config_now(), g);
}

static void with_clients(int n, int changes)
{
	begin(5);
	clients_begin(n);
	for (int i = 0; i < changes; i++) {
		change_to(with_chance(5));
		if (any(3) == 0)
			group_restart(1 + any(5));
		pass_time(any(500) * MS);
	}
	clients_end();
}

static void one_clerk(void)
{
	with_clients(1, 15);
}

static void many_clerks(void)
{
	with_clients(10, 15);
}

/* ---- 5B ---- */

static void join_leave_down(void)
{
	struct client *controller;

	begin(2);
	write_keys();
	narrate("Group 2 should join, but is down", "组 2 应加入，但它已停止");
	group_stop(2);
	controller = controller_new();
	controller_wait(controller);
	controller_starts(controller, config_with(config_now(), 2));
	pass_time(SECOND);
	pass_long_time();
	if (!controller->waits)
		violates(CONTROLLER_1, "shards are given to a group that is down",
			"分片交给了已停止的组");
	group_restart(2);
	controller_wait(controller);
	read_keys();
	leave(2);
	read_keys();
}

/* abandon has a controller begin a change, and cuts it off in the middle. Returns: the controller.
 */
static struct client *abandon(int g)
{
	struct client *controller = controller_new();

	controller_wait(controller);
	narrate("A controller begins to change group %d, and is cut off",
		"控制器开始变更组 %d，随后被隔离", g);
	controller_starts(controller, toggled(config_now(), g));
	pass_time((1 + any(cluster->is.unreliable ? 500 : 20)) * MS);
	client_cut(controller, true);
	return controller;
}

static void recover(bool returns)
{
	for (int i = 0; i < (cluster->is.unreliable ? 3 : 5); i++) {
		struct client *old = abandon(2 + i % 3), *next;
		int num = config_now().num;

		pass_time(any(200) * MS);
		next = controller_new();
		controller_wait(next);
		if (returns) {
			narrate("The old controller reconnects", "旧控制器恢复");
			client_cut(old, false);
			old->since = clock_now();
		}
		if (user) {
			write_keys();
			read_keys();
		}
		if (config_now().num < num)
			violates_safety(CONTROLLER_1,
				"configuration %d was posted, but the current one is %d",
				"已发布配置 %d，而现在是配置 %d", num, config_now().num);
		if (returns && old->waits) {
			/* The old controller may still store its plan, and win against this one. */
			controller_starts(next, toggled(config_now(), 2 + (i + 1) % 3));
			controller_wait(next);
			old->since = clock_now();
			controller_wait(old);
			controller_wait(controller_new());
		}
		change_to(toggled(config_now(), 2 + (i + 1) % 3));
	}
}

static void recover_controller(void)
{
	begin(4);
	write_keys();
	recover(false);
}

/* ---- 5C ---- */

static void recover_with_old_ones(void)
{
	begin(4);
	write_keys();
	recover(true);
}

/* The old controller returns only after two more changes, which move the same shards. */
static void old_one_returns_late(void)
{
	struct client *old;
	struct config last;

	begin(3);
	write_keys();
	old = abandon(2);
	pass_time(SECOND);
	controller_wait(controller_new());
	for (int i = 0; i < 2; i++) {
		change_to(toggled(config_now(), 2));
		write_keys();
	}
	last = config_now();
	narrate("The old controller reconnects", "旧控制器恢复");
	client_cut(old, false);
	old->since = clock_now();
	old->must_post = &last;
	controller_wait(old);
	read_keys();
}

static void recover_with_clerks(void)
{
	begin(4);
	clients_begin(5);
	recover(true);
	clients_end();
}

/* Four controllers change the configuration at the same time. */
static void concurrent_controllers(void)
{
	struct client *controllers[4] = {0};
	struct config next[4];
	long until;
	int first, last;

	begin(4);
	write_keys();
	first = config_now().num;
	until = clock_now() + (cluster->is.unreliable ? 20 : 4) * SECOND;
	while (clock_now() < until ||
		(config_now().num < first + 3 && clock_now() < until + LONGEST_CHANGE)) {
		for (int i = 0; i < 4; i++) {
			if (controllers[i] && controllers[i]->waits)
				continue;
			/* Made before the controller begins: another one may be faster. */
			if (controllers[i])
				controller_starts(controllers[i], next[i]);
			else
				controllers[i] = controller_new();
			next[i] = with_chance(4);
		}
		pass_time((1 + any(20)) * MS);
	}
	for (int i = 0; i < 4; i++)
		controller_wait(controllers[i]);
	last = config_now().num;
	if (last < first + 3)
		violates(CONTROLLER_1,
			"four controllers kept trying, but completed only %d changes in %ld seconds",
			"四个控制器不停地变更，却只完成了 %d 次，用时 %ld 秒", last - first,
			clock_now() / SECOND);
	read_keys();
	change_to(toggled(config_now(), 1));
	read_keys();
}

/* ---- The lists ---- */

#define SHARDED(...)                                                                               \
	SERVERS(1, .application = &unreplicated_store, .without_raft = true, __VA_ARGS__)

const struct test tests_5a[] = {
	{"TestGroupDo5A", {"group_do alone", "单独测试 group_do"}, SHARDED(), .run = unit_group_do},
	{"TestGroupSnapshot5A", {"the group's snapshots alone", "单独测试组的快照"}, SHARDED(),
		.run = unit_group_snapshot},
	{"TestShardClerk5A", {"the clerk for shards alone", "单独测试分片的 clerk"}, SHARDED(),
		.run = unit_shard_clerk},
	{"TestControllerChange5A", {"controller_change alone", "单独测试 controller_change"},
		SHARDED(), .run = unit_controller_change},
	{"TestInitQuery5A", {"a configuration is stored", "保存配置"}, SHARDED(),
		.run = init_query},
	{"TestStaticOneShardGroup5A", {"one group, its leader stops", "一个组，其领导者停止"},
		SHARDED(), .run = static_one_group},
	{"TestJoinBasic5A", {"a group joins", "一个组加入"}, SHARDED(), .run = join_basic},
	{"TestDeleteBasic5A", {"moved shards are deleted", "删除已迁移的分片"}, SHARDED(),
		.run = delete_basic},
	{"TestJoinLeaveBasic5A", {"groups join and leave", "组加入和离开"}, SHARDED(),
		.run = join_leave_basic},
	{"TestManyJoinLeaveReliable5A", {"many groups join and leave", "多个组加入和离开"},
		SHARDED(), .run = many_join_leave},
	{"TestManyJoinLeaveUnreliable5A", {"the same, unreliable net", "同上，不可靠网络"},
		SHARDED(.unreliable = true), .run = many_join_leave},
	{"TestShutdown5A", {"all groups restart", "所有组重启"}, SHARDED(), .run = shutdown_all},
	{"TestRestartInMove5A", {"groups restart at each step of a move", "组在迁移的每一步重启"},
		SHARDED(), .run = restarts_in_a_move},
	{"TestProgressShutdown5A", {"two of four groups are down", "四个组中有两个停止"}, SHARDED(),
		.run = progress_shutdown},
	{"TestProgressJoin5A", {"shards that stay are served", "不迁移的分片始终可用"}, SHARDED(),
		.run = progress_join},
	{"TestOneConcurrentClerkReliable5A",
		{"one client while groups change", "组变更时的一个客户端"}, SHARDED(),
		.run = one_clerk},
	{"TestManyConcurrentClerkReliable5A",
		{"many clients while groups change", "组变更时的多个客户端"}, SHARDED(),
		.run = many_clerks},
	{"TestOneConcurrentClerkUnreliable5A",
		{"one client, unreliable net", "一个客户端，不可靠网络"},
		SHARDED(.unreliable = true), .run = one_clerk},
	{"TestManyConcurrentClerkUnreliable5A",
		{"many clients, unreliable net", "多个客户端，不可靠网络"},
		SHARDED(.unreliable = true), .run = many_clerks},
	{0},
};

const struct test tests_5b[] = {
	{"TestControllerBegin5B", {"controller_begin alone", "单独测试 controller_begin"},
		SHARDED(), .run = unit_controller_begin},
	{"TestJoinLeave5B", {"a change waits for a group that is down", "变更等待已停止的组"},
		SHARDED(), .run = join_leave_down},
	{"TestRecoverCtrler5B", {"a new controller finishes the change", "新控制器完成变更"},
		SHARDED(), .run = recover_controller},
	{0},
};

const struct test tests_5c[] = {
	{"TestControllers5C", {"controllers alone, step by step", "单独测试控制器，逐步执行"},
		SHARDED(), .run = unit_controllers},
	{"TestConcurrentReliable5C", {"four controllers at once", "四个控制器同时变更"}, SHARDED(),
		.run = concurrent_controllers},
	{"TestConcurrentUnreliable5C", {"the same, unreliable net", "同上，不可靠网络"},
		SHARDED(.unreliable = true), .run = concurrent_controllers},
	{"TestPartitionControllerJoin5C", {"an old controller returns", "旧控制器恢复"}, SHARDED(),
		.run = old_one_returns_late},
	{"TestPartitionRecoveryReliableNoClerk5C", {"old controllers return", "多个旧控制器恢复"},
		SHARDED(), .run = recover_with_old_ones},
	{"TestPartitionRecoveryUnreliableNoClerk5C",
		{"the same, unreliable net", "同上，不可靠网络"}, SHARDED(.unreliable = true),
		.run = recover_with_old_ones},
	{"TestPartitionRecoveryReliableClerks5C", {"the same, with clients", "同上，有客户端"},
		SHARDED(), .run = recover_with_clerks},
	{"TestPartitionRecoveryUnreliableClerks5C",
		{"the same, with clients and an unreliable net", "同上，有客户端和不可靠网络"},
		SHARDED(.unreliable = true), .run = recover_with_clerks},
	{0},
};
