/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 2: a store on one server, its clerk, and a lock.
 */
#include "unit.h"
#include "faults.h"
#include "lab/tester/process.h"
#include "history.h"
#include "requests.h"
#include "specification.h"
#include "model.h"
#include "replica.h"
#include "service.h"

#include <stdio.h>
#include <string.h>

/* ---- The store ---- */

static const struct request put_request = {.op = PUT}; /* for reply_text() of an error */

/* expect fails the test if a client's last request had a different result. */
static void expect(enum error want, const struct client *client)
{
	const struct request *request = &client->request;
	const struct reply wanted = {.error = want};

	/* A clerk may retry at any time. clients.c checks that MAYBE has this reason. */
	if (client->reply.error != want && client->reply.error != MAYBE)
		fail("%s %s with version %d: expected %s, got %s",
			"%s %s，版本为 %d：应为 %s，实为 %s", request->op == GET ? "GET" : "PUT",
			request->key, request->version, reply_text(&put_request, &wanted),
			reply_text(&put_request, &client->reply));
}

static void put(
	struct client *client, const char *key, const char *value, int version, enum error want)
{
	client_put(client, key, value, version);
	expect(want, client);
}

static void reliable_put(void)
{
	struct client *client = client_new(cluster);

	narrate("A key is created, changed, and read", "创建、修改并读取一个键");
	client_get(client, "k");
	expect(NO_KEY, client);
	put(client, "k", "1", 1, NO_KEY);
	put(client, "k", "1", 0, OK);
	put(client, "k", "2", 0, WRONG_VERSION);
	put(client, "k", "2", 1, OK);
	put(client, "other", "3", 0, OK);
	client_get(client, "k");
	expect(OK, client);
	if (strcmp(client->reply.value, "2") != 0 || client->reply.version != 2)
		fail_safety(
			"GET returns \"%s\" with version %d, but \"2\" with version 2 was written",
			"GET 得到 \"%s\"（版本 %d），而写入的是 \"2\"（版本 2）",
			client->reply.value, client->reply.version);
}

/* race has a client read and write the same key again and again, with others that do the same. */
static long race_until;
static int won;

static void race(struct client *client)
{
	struct request request = {.op = client->request.op == GET ? PUT : GET, .key = "k"};

	won += client->request.op == PUT && client->reply.error == OK && client->calls > 0;
	if (clock_now() >= race_until)
		return;
	request.version = client->reply.error == OK ? client->reply.version : 0;
	snprintf(request.value, sizeof(request.value), "%d", client->id);
	client_ask(client, &request);
}

static void run_race(int n, long time)
{
	struct client *client[100];

	race_until = clock_now() + time;
	for (int i = 0; i < n; i++) {
		client[i] = client_new(cluster);
		client[i]->then = race;
		client[i]->request.op = PUT;
		race(client[i]);
	}
	pass_time(time);
	for (int i = 0; i < n; i++)
		while (client[i]->waits)
			client_wait(client[i]);
	history_judge();
}

static void concurrent_put(void)
{
	narrate("Ten clients change one key: its version counts the successful PUTs",
		"十个客户端修改同一个键：其版本就是成功的次数");
	run_race(10, SECOND);

	struct client *last = client_new(cluster);

	client_get(last, "k");
	if (last->reply.version < won || last->reply.version > won + history_maybes())
		fail_safety("%d PUTs returned OK and %d MAYBE, but the version is %d",
			"%d 次 PUT 返回 OK，%d 次返回 MAYBE，而版本为 %d", won, history_maybes(),
			last->reply.version);
}

#define MANY_CLIENTS 100000
#define MAX_BYTES_EACH 200

/* A server must keep nothing for each client, because it could never free that memory. */
static void many_clients(void)
{
	struct client *client = client_new(cluster);
	struct server *s = &cluster->server[1];
	long before;

	client_put(client, "k", "0", 0);
	before = heap_bytes();
	for (int i = 1; i <= MANY_CLIENTS; i++) {
		struct request request = {.op = PUT, .key = "k", .version = i};
		struct reply reply = {0};

		snprintf(request.value, sizeof(request.value), "%d", i);
		server_enter(s, "store_do");
		store_do(s->replica->store, &request, &reply);
		server_leave(s);
		if (reply.error != OK)
			fail("PUT k with version %d: expected %s, got %s",
				"PUT k，版本为 %d：应为 %s，实为 %s", i, "OK",
				reply_text(&request, &reply));
	}
	if (heap_bytes() - before > (long)MANY_CLIENTS * MAX_BYTES_EACH)
		fail("after %d clients with one PUT each the store has grown by %ld bytes",
			"%d 个客户端各执行一次 PUT 之后，存储增长了 %ld 字节", MANY_CLIENTS,
			heap_bytes() - before);
}

static void unreliable_net(void)
{
	struct client *client = client_new(cluster);
	int version = 0;

	narrate("One client writes a hundred times; calls and replies are lost",
		"一个客户端写一百次；调用和应答会丢失");
	for (int i = 1; i <= 100; i++) {
		char value[VALUE_ROOM];

		snprintf(value, sizeof(value), "%d", i);
		client_put(client, "k", value, version++);
		expect(OK, client);
		if (strcmp(client_get(client, "k")->value, value) != 0)
			fail_safety("GET returns \"%s\", but \"%s\" was written last",
				"GET 得到 \"%s\"，而最后写入的是 \"%s\"", client->reply.value,
				value);
	}
	if (history_maybes() == 0) {
		verdict->topic = "no MAYBE";
		fail("replies were lost, but no client received MAYBE",
			"应答丢失过，却没有客户端收到 MAYBE");
	}
	narrate("The calls of a PUT arrive, but all replies are lost for some time",
		"PUT 的调用都能到达，但应答在一段时间内全部丢失");
	client->loses_replies = true;
	client_ask(client, &(struct request){.op = PUT, .key = "k", .version = version});
	pass_long_time();
	client->loses_replies = false;
	client_wait(client);
	expect(OK, client);
	history_judge();
}

/* ---- The lock ---- */

static struct client *holder;
static long lock_until;
static long last_change;       /* when the lock was last acquired or released */
static int entered, returning; /* acquisitions so far; releases in progress */
static bool is_by_hand;        /* the test itself decides when a client acquires and releases */

#define FEWEST_ENTRIES 20

static void give_back(void *what)
{
	struct client *client = what;

	holder = NULL;
	returning++;
	CALL(client, lock_release, client->lock);
}

static void take(void *what)
{
	struct client *client = what;

	if (clock_now() >= lock_until && entered >= FEWEST_ENTRIES)
		return;
	client->wants_lock = true;
	CALL(client, lock_acquire, client->lock);
}

void lock_acquired(struct client *client)
{
	if (!client->wants_lock)
		violates(LOCK_1, "client %d is told that it has the lock, but did not ask for it",
			"客户端 %d 被告知得到了锁，而它并未请求", client->id);
	if (client->mock || is_by_hand) {
		client->wants_lock = false;
		if (client->mock)
			mock_ends(client, "lock_acquired", NULL);
		return;
	}
	if (holder)
		violates_safety(LOCK_1, "client %d gets the lock while client %d still holds it",
			"客户端 %d 得到了锁，而锁仍在客户端 %d 手中", client->id, holder->id);
	holder = client;
	client->wants_lock = false;
	last_change = clock_now();
	entered++;
	clock_plan((10 + any(10)) * MS, give_back, client);
}

void lock_released(struct client *client)
{
	if (client->wants_lock || (!client->mock && returning == 0))
		violates(DONE_1,
			"lock_released() is called, but client %d is not releasing the lock",
			"调用了 lock_released()，但客户端 %d 并没有在释放锁", client->id);
	if (client->mock) {
		mock_ends(client, "lock_released", NULL);
		return;
	}
	returning--;
	last_change = clock_now();
	if (!is_by_hand)
		clock_plan(any(10) * MS, take, client);
}

/* settle waits until the client has had the lock that it wants, and all releases are done. */
static void settle(const struct client *client)
{
	while (client->wants_lock || holder || returning > 0) {
		pass_time(TICK);
		if (clock_now() - last_change < LONGEST_WAIT)
			continue;
		if (returning > 0)
			stall_fail(NULL,
				"%d clients released the lock, but lock_released() was not called within a minute",
				"%d 个客户端释放了锁，但一分钟内 lock_released() 没有被调用",
				returning);
		debug_in(client->last);
		requests_focus(client);
		stall_fail(LOCK_2,
			"client %d waits for the lock, but nobody has held it for a minute",
			"客户端 %d 在等待锁，而锁已有一分钟无人持有", client->id);
	}
}

static void share_lock(int n)
{
	struct client *client[10];

	narrate("%d clients share a lock for at least five seconds",
		"%d 个客户端共用一把锁，至少五秒", n);
	lock_until = clock_now() + 5 * SECOND;
	for (int i = 0; i < n; i++) {
		client[i] = client_new(cluster);
		client_wants_lock(client[i], "lock");
		take(client[i]);
	}
	do {
		pass_time(5 * SECOND);
		for (int i = 0; i < n; i++)
			settle(client[i]);
	} while (entered < FEWEST_ENTRIES && clock_now() - last_change < LONGEST_WAIT);
}

/* by_hand has one client acquire (A, B) and release (a, b) two locks, in this order. */
static void by_hand(const char *steps)
{
	struct client *client = client_new(cluster);
	struct lock *locks[2];

	is_by_hand = true;
	for (int i = 0; i < 2; i++) {
		client_wants_lock(client, i ? "b" : "a");
		locks[i] = client->lock;
	}
	for (; *steps; steps++) {
		int i = *steps == 'B' || *steps == 'b';

		client->lock = locks[i];
		if (*steps == 'A' || *steps == 'B') {
			narrate("The client acquires lock %c", "客户端获取锁 %c", 'a' + i);
			client->wants_lock = true;
			CALL(client, lock_acquire, client->lock);
		} else {
			narrate("The client releases lock %c", "客户端释放锁 %c", 'a' + i);
			give_back(client);
		}
		settle(client);
	}
}

static void lock_once(void)
{
	by_hand("Aa");
}

static void nested_locks(void)
{
	by_hand("ABbaBAaAba");
}

static void one_client(void)
{
	share_lock(1);
}

static void ten_clients(void)
{
	share_lock(10);
}

#define UNREPLICATED(...)                                                                          \
	SERVERS(1, .application = &unreplicated_store, .without_raft = true, __VA_ARGS__)

const struct test tests_2[] = {
	{"TestStoreDo", {"store_do alone", "单独测试 store_do"}, UNREPLICATED(),
		.run = unit_store_do},
	{"TestClerk", {"the clerk alone", "单独测试 clerk"}, UNREPLICATED(), .run = unit_clerk},
	{"TestReliablePut", {"one client, one key", "一个客户端，一个键"}, UNREPLICATED(),
		.run = reliable_put},
	{"TestPutConcurrentReliable", {"many clients, one key", "多个客户端，一个键"},
		UNREPLICATED(), .run = concurrent_put},
	{"TestMemPutManyClientsReliable", {"memory for many clients", "大量客户端的内存占用"},
		UNREPLICATED(), .run = many_clients},
	{"TestUnreliableNet", {"one client, lost calls and replies", "一个客户端，调用与应答丢失"},
		UNREPLICATED(.unreliable = true), .run = unreliable_net},
	{"TestLock", {"the lock alone", "单独测试锁"}, UNREPLICATED(), .run = unit_lock},
	{"TestReliableBasic", {"a lock is acquired and released", "获取并释放一把锁"},
		UNREPLICATED(), .run = lock_once},
	{"TestReliableNested", {"one client, two locks", "一个客户端，两把锁"}, UNREPLICATED(),
		.run = nested_locks},
	{"TestOneClientReliable", {"a lock, one client", "锁，一个客户端"}, UNREPLICATED(),
		.run = one_client},
	{"TestManyClientsReliable", {"a lock, ten clients", "锁，十个客户端"}, UNREPLICATED(),
		.run = ten_clients},
	{"TestOneClientUnreliable",
		{"a lock, one client, lost replies", "锁，一个客户端，应答丢失"},
		UNREPLICATED(.unreliable = true), .run = one_client},
	{"TestManyClientsUnreliable",
		{"a lock, ten clients, lost replies", "锁，十个客户端，应答丢失"},
		UNREPLICATED(.unreliable = true), .run = ten_clients},
	{0},
};
