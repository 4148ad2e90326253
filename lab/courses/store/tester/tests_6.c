/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 6: transactions across shards. The tests only make things happen. participants.c and
 * transactions.c check each request and each reply.
 */
#include "unit.h"
#include "groups.h"
#include "participants.h"
#include "service.h"
#include "transactions.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define GROUPS 3

/* A letter names each key. At first a, b and c are in groups 1, 2 and 3, and u is in the shard of
 * a. */
#define KEYS "abcu"

static struct client *plain;  /* makes GETs and PUTs, and the steps that the test sends itself */
static int versions['z' + 1]; /* by key, as far as the test knows */

/* ---- The setting ---- */

/* named returns the key for a letter, and code_of does the opposite. The next call overwrites the
 * key. */
static const char *named(char code)
{
	static char key[KEY_ROOM];

	snprintf(key, sizeof(key), "%s%c", HAS_LONG_TEXTS ? "long-key-name-" : "", code);
	return key;
}

static char code_of(const char *key)
{
	return *key ? key[strlen(key) - 1] : 0;
}

static int shard(char key)
{
	return shard_of(named(key));
}

/* placed returns the next configuration, which puts a, b and c into these groups. */
static struct config placed(int a, int b, int c)
{
	struct config config = config_now();

	config.num++;
	config.group[shard('a')] = a;
	config.group[shard('b')] = b;
	config.group[shard('c')] = c;
	return config;
}

static void move_keys(int a, int b, int c)
{
	narrate_all("The keys a, b and c move to groups %d, %d and %d",
		"键 a、b、c 迁移到组 %d、%d、%d", a, b, c);
	change_to(placed(a, b, c));
}

static void begin(void)
{
	struct config first = {.num = 1};

	assert(shard('a') == shard('u'));
	if (HAS_LONG_TEXTS)
		transactions_skip_ids();
	group[0] = cluster;
	for (int g = 1; g <= GROUPS; g++)
		group[g] = cluster_new(SERVERS(SERVERS_IN_GROUP, .number = g,
			.unreliable = cluster->is.unreliable, .saves = true,
			.application = &participant_on_rsm, .most_log_bytes = 2000));
	for (int i = 0; i < SHARDS; i++)
		first.group[i] = 1;
	change_to(first);
	move_keys(1, 2, 3);
	plain = shard_client_new();
	plain->is_aside = true;
}

static void restart_from_snapshots(void)
{
	for (int g = 1; g <= GROUPS; g++)
		group_restart_from_snapshots(g);
}

/* access_of makes a GET for a small letter, and a PUT for a capital one. */
static struct request access_of(char code)
{
	struct request access = get_of(named((char)tolower(code)));

	if (isupper(code)) {
		access.op = PUT;
		access.version = versions[tolower(code)];
		value_of(1 + any(9999), access.value);
	}
	return access;
}

/* txn_of("Ab") writes a and reads b. */
static struct txn txn_of(const char *codes)
{
	struct txn txn = {0};

	for (; *codes; codes++)
		txn.access[txn.count++] = access_of(*codes);
	return txn;
}

/* commit tries a transaction until it commits, and notes the new versions. */
static void commit(struct user *user, const char *codes)
{
	user_commits(user, txn_of(codes));
	for (int i = 0; codes[i]; i++)
		if (isupper(codes[i]))
			versions[tolower(codes[i])]++;
		else
			versions[(int)codes[i]] = user->reads[i].version;
}

/* end reads all keys, which also removes the locks of dead coordinators, and judges the history. */
static void end(void)
{
	commit(user_new(), KEYS);
	transactions_judge();
}

/* ---- The participant alone ---- */

/* wrapped makes a step as a request. The home of transaction id is a for an odd id, and else c. */
static struct request wrapped(enum txn_step step, int id, struct request access, bool commit)
{
	struct txn_request request = {step, id, "", access, commit};

	strcpy(request.home, named(id % 2 ? 'a' : 'c'));
	return step_wrap(&request);
}

static void send_step(enum txn_step step, int id, struct request access, bool commit)
{
	struct request request = wrapped(step, id, access, commit);

	client_ask(plain, &request);
	client_wait(plain);
}

static void prepare(int id, char code)
{
	send_step(TXN_PREPARE, id, access_of(code), false);
}

static void decide(int id, bool commit)
{
	send_step(TXN_DECIDE, id, (struct request){0}, commit);
}

static void finish(int id, char key, bool commit)
{
	send_step(TXN_FINISH, id, access_of(key), commit);
}

static void locks(void)
{
	begin();
	prepare(1, 'A');
	prepare(1, 'A');
	prepare(2, 'A');
	prepare(2, 'a');
	prepare(2, 'U'); /* another key of the same shard */
	group_ask_once(1, access_of('A'));
	finish(2, 'a', false); /* it is not the holder */
	finish(2, 'u', false);
	finish(1, 'a', true);
	finish(1, 'a', true);
	prepare(1, 'A'); /* late, with the old version */
	versions['a'] = 2;
	prepare(3, 'A');
	versions['a'] = 1;
	prepare(4, 'a');
	prepare(4, 'a'); /* the repeated one must read, too */
	prepare(5, 'A');
	group_ask_once(1, access_of('A'));
	finish(4, 'a', true);
	group_ask_once(1, access_of('A'));
	prepare(6, 'b'); /* a missing key */
	prepare(7, 'B');
	group_ask_once(3, wrapped(TXN_PREPARE, 8, access_of('A'), false));
	group_ask_once(3, wrapped(TXN_FINISH, 6, access_of('b'), false));
}

static void decisions(void)
{
	begin();
	for (int id = 1; id <= 4; id++)
		decide(id, id <= 2);
	prepare(5, 'A');
	decide(5, true);
	finish(5, 'a', true);
	for (int id = 1; id <= 5; id++) {
		decide(id, false);
		decide(id, true);
	}
	group_ask_once(2, wrapped(TXN_DECIDE, 1, access_of('b'), false));
}

/* leave_halfway leaves transaction 1 committed and 2 aborted, both with their locks. */
static void leave_halfway(void)
{
	for (const char *key = "ABC"; *key; key++) {
		struct request put = access_of(*key);

		client_ask(plain, &put);
		client_wait(plain);
		versions[tolower(*key)]++;
	}
	prepare(1, 'A');
	prepare(1, 'B');
	prepare(2, 'c');
	decide(1, true);
	decide(2, false);
}

static void check_halfway(void)
{
	decide(1, false);
	decide(2, true);
	for (const char *key = "ABC"; *key; key++)
		prepare(3, *key);
}

static void finish_halfway(void)
{
	finish(1, 'a', true);
	finish(1, 'b', true);
	finish(2, 'c', false);
}

static void restarts(void)
{
	struct server *behind;

	begin();
	leave_halfway();
	restart_from_snapshots();
	check_halfway();
	/* A server that still has the lock on b receives a snapshot without that lock. */
	pass_time(200 * MS);
	behind = &group[2]->server[1 + any(SERVERS_IN_GROUP)];
	server_connect(behind, false);
	finish_halfway();
	for (int i = 0; i < 25; i++)
		client_get(plain, named('b'));
	server_connect(behind, true);
	pass_time(SECOND);
	restart_from_snapshots();
	decide(1, false);
}

#define LOCKS 4

static struct invocation last_delete;

static void lock_keys(struct participant *p, int shard)
{
	struct txn_request step = {.step = TXN_PREPARE, .id = 1 + shard};

	strcpy(step.home, key_in(shard, 0));
	for (int i = 0; i < LOCKS; i++) {
		step.access = put_of(key_in(shard, i), "prepared", 0);
		AT_SERVER("participant_step", participant_step(p, &step, &(struct txn_reply){0}));
	}
}

/* snapshot_after_delete deletes shard 0 of a new participant, after it has locked keys there or
 * not. Then it may lock keys of shard 1. Returns: the size of the snapshot. */
static int snapshot_after_delete(bool locks_before, bool locks_after)
{
	struct participant *p;
	struct request freeze = {.op = FREEZE, .num = 2}, delete = {.op = DELETE, .num = 2};
	int size;

	AT_SERVER("participant_make", p = participant_make(true));
	if (locks_before)
		lock_keys(p, 0);
	AT_SERVER("participant_do", participant_do(p, &freeze, &(struct reply){0}));
	AT_SERVER("participant_do", last_delete = invocation_now();
		participant_do(p, &delete, &(struct reply){0}));
	if (locks_after)
		lock_keys(p, 1);
	AT_SERVER("participant_snapshot", size = participant_snapshot(p).size);
	AT_SERVER("participant_free", participant_free(p));
	return size;
}

/* If INSTALL replaces a shard's locks, no reply shows the locks that a DELETE has kept. Only the
 * snapshots grow. A participant may keep free slots, so the test fills them with new locks. */
static void delete_with_locks(void)
{
	int empty, clean, used;

	scene("a shard with %d locks is frozen and deleted", "带有 %d 个锁的分片被冻结并删除",
		LOCKS);
	empty = snapshot_after_delete(false, false);
	clean = snapshot_after_delete(false, true);
	used = snapshot_after_delete(true, true);
	debug_in(last_delete);
	if (used - clean > (clean - empty) / 2)
		unmet(PARTICIPANT_5,
			"the locks remain. A later snapshot has %d bytes, but only %d if the shard had no locks",
			"这些锁仍然存在。之后的快照有 %d 字节；如果该分片没有锁，则只有 %d 字节",
			used, clean);
}

static void moves(void)
{
	begin();
	leave_halfway();
	move_keys(2, 3, 1);
	check_halfway();
	moves_repeat();
	check_halfway();
	finish_halfway();
	moves_repeat();
	move_keys(1, 2, 3);
	versions['b']++;
	prepare(4, 'B');
	moves_repeat();
	decide(1, false);
	decide(2, true);
	finish(4, 'b', true);
	/* A frozen shard takes no step, no GET and no PUT. */
	group_ask_once(1,
		(struct request){.op = FREEZE, .shard = shard('a'), .num = config_now().num + 1});
	group_ask_once(1, wrapped(TXN_DECIDE, 5, access_of('a'), true));
	group_ask_once(1, access_of('a'));
	group_ask_once(1, access_of('U'));
	delete_with_locks();
}

static void restarts_in_a_move(void)
{
	begin();
	leave_halfway();
	change_with_restarts(placed(2, 2, 3));
	check_halfway();
	finish_halfway();
}

/* ---- The coordinator ---- */

/* stalled starts a transaction of which only the first `passes` requests get through. */
static struct user *stalled(const char *codes, int passes)
{
	struct user *user = user_new();

	user->holds = holds_later_ones;
	user->passes = passes;
	user_starts(user, txn_of(codes));
	pass_time(400 * MS);
	return user;
}

/* A transaction does one of these with each of the keys a, b and c. */
enum use { UNUSED, READ, WRITE, WRONG_WRITE, USES };

#define SHAPES (USES * USES * USES)

static struct txn txn_of_shape(int shape)
{
	struct txn txn = {0};

	for (int key = 0; shape > 0; key++) {
		enum use use = shape % USES;

		shape /= USES;
		if (use == UNUSED)
			continue;
		txn.access[txn.count] = access_of(use == READ ? "abc"[key] : "ABC"[key]);
		txn.access[txn.count].version += use == WRONG_WRITE;
		txn.count++;
	}
	return txn;
}

/* every_shape runs each such transaction. `blocker` is the access of a dead coordinator that has
 * a lock each time, or NULL. */
static void every_shape(const char *blocker)
{
	struct user *user = user_new();

	for (int shape = 1; shape < SHAPES; shape++) {
		if (!IS_SHARE_OF_SEED(shape))
			continue;
		commit(user, "abc");
		check_no_locks();
		if (blocker)
			user_dies(stalled(blocker, 1));
		user_starts(user, txn_of_shape(shape));
		user_wait(user);
		check_no_locks();
	}
}

static void commit_and_abort(void)
{
	struct user *user;

	begin();
	user = user_new();
	commit(user, "ab");
	commit(user, "A");
	commit(user, "ABC");
	commit(user, "cUbA");
	commit(user, "UCBA");
	check_no_locks();
	for (int wrong = 0; wrong < 3; wrong++) {
		struct txn txn = txn_of("ABC");

		/* New shard clerks must find their way first, so the order of replies varies. */
		user = user_new();
		txn.access[wrong].version += wrong == 2 ? BEYOND_16_BITS : any(2) ? 1 : -1;
		user_starts(user, txn);
		user_wait(user);
		check_no_locks();
		commit(user, "abc");
	}
	every_shape(NULL);
	end();
	unit_any_transactions();
}

/* Each transaction has one lock, and wants the lock of the next one. */
static void deadlock(void)
{
	struct user *users[3];

	begin();
	users[0] = stalled("AB", 1);
	users[1] = stalled("BC", 1);
	users[2] = stalled("CA", 1);
	for (int i = 0; i < 3; i++)
		user_resume(users[i]);
	for (int i = 0; i < 3; i++)
		user_wait(users[i]);
	check_no_locks();
	end();
}

static bool holds_finish_of_b(struct user *user, const struct txn_request *request)
{
	(void)user;
	return request->step == TXN_FINISH && code_of(request->access.key) == 'b';
}

static bool holds_finish_of_a(struct user *user, const struct txn_request *request)
{
	(void)user;
	return request->step == TXN_FINISH && code_of(request->access.key) == 'a';
}

/* A coordinator dies twice, and each time it leaves a lock on b. The first time, nothing else has
 * happened, so the lock must be dropped. The second time, a is written already, so b must be
 * written, too. The group of b sees no difference. Only a decision in a log tells the cases
 * apart. */
static void without_log(void)
{
	struct user *survivor;

	begin();
	survivor = user_new();
	commit(survivor, "AB");
	user_dies(stalled("BA", 1));
	commit(survivor, "b");
	commit(survivor, "ab");
	/* A coordinator may finish its keys in any order, so each key is the last one once. */
	for (const char *last = "ba"; *last; last++) {
		struct user *user = user_new();

		user->holds = *last == 'b' ? holds_finish_of_b : holds_finish_of_a;
		user_starts(user, txn_of("AB"));
		pass_time(SECOND);
		user_dies(user);
		commit(survivor, (char[]){*last, 0});
		commit(survivor, "ab");
	}
	end();
}

/* A transaction with three keys needs seven requests. */
#define REQUESTS 7

static void dies_at_each_step(void)
{
	struct user *survivor;

	begin();
	survivor = user_new();
	for (int passes = 1; passes < REQUESTS; passes++) {
		user_dies(stalled("ABC", passes));
		/* The first survivor dies, too, while it removes a lock. */
		user_dies(stalled("b", 1 + any(4)));
		commit(survivor, "cba");
	}
	end();
}

/* Each key has the lock of another dead coordinator, and some of those have decided to commit. */
static void many_holders(void)
{
	begin();
	for (int i = 0; i < TXN_KEYS; i++)
		user_dies(stalled((char[]){(char)toupper(KEYS[i]), 0}, 1 + i % 2));
	restart_from_snapshots();
	commit(user_new(), KEYS);
	check_no_locks();
	every_shape("B");
	end();
	unit_dead_holders();
}

/* The groups restart when a transaction with two keys is prepared, decided, or half finished. */
static void restarts_in_a_commit(void)
{
	struct user *user;

	begin();
	user = stalled("AB", 2 + (int)(run_seed % 3));
	restart_from_snapshots();
	user_resume(user);
	user_wait(user);
	check_no_locks();
	end();
}

/* Another transaction overtakes a coordinator that seems dead. Then that coordinator continues. */
static void overtake(struct user *fast, const char *codes, int passes)
{
	struct user *slow = stalled(codes, passes);

	commit(fast, "ab");
	user_starts(fast, txn_of("AB"));
	user_wait(fast);
	user_resume(slow);
	user_wait(slow);
	check_no_locks();
	commit(fast, "ab");
	user_dies(slow);
}

static void slow_coordinator(void)
{
	struct user *fast;

	begin();
	fast = user_new();
	commit(fast, "AB");
	for (int passes = 1; passes <= 4; passes++)
		overtake(fast, "AB", passes);
	overtake(fast, "ab", 1); /* it must not report the old a with the new b */
	end();
	unit_long_delays();
}

/* ---- Many clients ---- */

#define WORKERS 4

static struct user *workers[WORKERS];
static int updates, goal; /* of all workers together */

/* A worker reads two or three keys. Then it writes some of them, if none has changed. */
static void work(struct user *user)
{
	struct txn txn = user->txn;
	bool has_read = user->has_committed && txn.access[0].op == GET;

	if (has_read) {
		for (int i = 0; i < txn.count; i++) {
			if (i > 0 && any(3) == 0)
				continue;
			txn.access[i] = access_of((char)toupper(code_of(txn.access[i].key)));
			txn.access[i].version = user->reads[i].version;
		}
	} else {
		char keys[] = KEYS "de";
		int count = 2 + any(2);

		updates += user->has_committed;
		for (int i = 0; i < count; i++) {
			int other = i + any((int)strlen(keys) - i);
			char key = keys[other];

			keys[other] = keys[i];
			keys[i] = key;
		}
		keys[count] = 0;
		txn = txn_of(keys);
	}
	if (updates < goal)
		user_starts(user, txn);
}

static void hire(int i)
{
	workers[i] = user_new();
	workers[i]->then = work;
	work(workers[i]);
}

static void plain_goes_on(void *what)
{
	if (updates < goal && plain->n_ops < goal)
		client_goes_on(what, named(KEYS[any((int)strlen(KEYS))]));
}

static void plain_answered(struct client *client)
{
	transactions_add_plain(client);
	clock_plan(any(50) * MS, plain_goes_on, client);
}

static void crash_leader(void)
{
	int g = 1 + any(GROUPS), term;

	for (int id = 1; id <= SERVERS_IN_GROUP; id++) {
		if (server_get_state(&group[g]->server[id], &term)) {
			narrate_all("Server %d, the leader of group %d, restarts",
				"服务器 %d（组 %d 的领导者）重启", id, g);
			server_restart(&group[g]->server[id]);
		}
	}
}

static void kill_worker(void)
{
	int i = any(WORKERS);

	user_dies(workers[i]);
	hire(i);
}

static void move_a_key(void)
{
	struct config next = config_now();
	int *owner = &next.group[shard(KEYS[any(3)])];

	next.num++;
	*owner = 1 + (*owner + any(GROUPS - 1)) % GROUPS;
	change_to(next);
}

/* many_clients runs the workers, and one client without transactions, until `wanted` updates have
 * committed. Each fault waits for some progress, so that fast and slow stores meet the same
 * number. */
static void many_clients(int wanted, int faults, bool shards_move)
{
	goal = wanted;
	begin();
	for (int i = 0; i < WORKERS; i++)
		hire(i);
	plain->then = plain_answered;
	plain->request.op = PUT; /* so it begins with a GET */
	plain_goes_on(plain);
	for (int i = 0; i < faults; i++) {
		while (updates < i * goal / faults)
			pass_time(MS);
		pass_time(any(10) * MS);
		if (i % 3 == 1)
			crash_leader();
		else if (i % 3 == 2 && shards_move)
			move_a_key();
		else
			kill_worker();
	}
	while (updates < goal)
		pass_time(TICK);
	for (int i = 0; i < WORKERS; i++)
		user_wait(workers[i]);
	workers[0]->then = NULL;
	if (faults == 0)
		check_no_locks();
	/* A lock may still block the plain client. Only a transaction that writes is sure to remove
	 * it, because GETs may share a lock. */
	for (int i = 0; i < 100 && plain->waits; i++) {
		commit(workers[0], KEYS);
		user_starts(workers[0], txn_of("ABCU"));
		user_wait(workers[0]);
		pass_time(500 * MS);
	}
	client_wait(plain);
	end();
}

static void concurrent(void)
{
	many_clients(15, 0, false);
}

static void with_crashes(void)
{
	many_clients(12, 12, false);
}

static void with_everything(void)
{
	many_clients(6, 6, true);
}

/* ---- The list ---- */

#define SHARDED(...)                                                                               \
	SERVERS(1, .application = &unreplicated_store, .without_raft = true, __VA_ARGS__)

const struct test tests_6[] = {
	{"TestParticipant6", {"the participant alone", "单独测试参与者"}, SHARDED(),
		.run = unit_participant},
	{"TestParticipantSnapshot6", {"the participant's snapshots alone", "单独测试参与者的快照"},
		SHARDED(), .run = unit_participant_snapshot},
	{"TestLocks6", {"a participant locks, votes and writes", "参与者加锁、投票、写入"},
		SHARDED(), .run = locks},
	{"TestDecisions6", {"the first proposal is the decision", "第一个提议就是决定"}, SHARDED(),
		.run = decisions},
	{"TestLocksRestart6", {"locks and decisions survive restarts", "锁和决定在重启后仍然存在"},
		SHARDED(), .run = restarts},
	{"TestLocksMove6", {"locks and decisions move with their shard", "锁和决定随分片迁移"},
		SHARDED(), .run = moves},
	{"TestRestartInMove6",
		{"groups restart at each step of a move with locks", "组在带锁的迁移的每一步重启"},
		SHARDED(), .run = restarts_in_a_move},
	{"TestCommitAbort6", {"transactions commit and abort", "事务提交和中止"}, SHARDED(),
		.run = commit_and_abort},
	{"TestDeadlock6", {"three transactions wait for each other", "三个事务互相等待"}, SHARDED(),
		.run = deadlock},
	{"TestCoordinatorNeedsLog6",
		{"a coordinator dies between two writes", "协调者在两次写入之间崩溃"}, SHARDED(),
		.run = without_log},
	{"TestCoordinatorDies6", {"a coordinator dies at each step", "协调者在每一步崩溃"},
		SHARDED(), .run = dies_at_each_step},
	{"TestManyHolders6",
		{"four dead coordinators block a transaction", "四个崩溃的协调者阻塞一个事务"},
		SHARDED(), .run = many_holders},
	{"TestRestartInCommit6", {"groups restart during a commit", "组在提交过程中重启"},
		SHARDED(), .run = restarts_in_a_commit},
	{"TestCoordinatorReturns6", {"a coordinator is only slow", "协调者只是很慢"}, SHARDED(),
		.run = slow_coordinator},
	{"TestManyTransactions6", {"many clients, few keys", "多个客户端，少量的键"}, SHARDED(),
		.run = concurrent},
	{"TestManyTransactionsCrash6",
		{"the same, clients and leaders die", "同上，客户端和领导者崩溃"}, SHARDED(),
		.run = with_crashes},
	{"TestManyTransactionsUnreliable6",
		{"the same, shards move, unreliable net", "同上，分片迁移，不可靠网络"},
		SHARDED(.unreliable = true), .run = with_everything},
	{0},
};
