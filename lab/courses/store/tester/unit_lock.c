/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests of the lock. The test plays the clerk and the store.
 */
#include "unit.h"
#include "model.h"
#include "specification.h"

#include <string.h>

static struct model *store;

static bool executes(struct client *client, const struct sent *sent, struct reply *reply)
{
	if (strncmp(sent->request.key, client->request.key, KEY_ROOM) != 0) {
		verdict_blame(NULL); /* only lock_make() is given the key */
		unmet(LOCK_3, "the lock at the key \"%s\" sends %s", "键 \"%s\" 上的锁发出了 %s",
			key_text(client->request.key), request_text(&sent->request));
	}
	*reply = model_do(store, &sent->request);
	return true;
}

static struct client *with_lock(int me, const char *key)
{
	static struct request lent;
	struct client *client = mock_new();

	client->request = lent = get_of(key);
	client_enter(cluster, client->id, "lock_make");
	client->lock = lock_make(client, me, lent.key);
	running_leave();
	lent = get_of(STALE);
	return client;
}

static void wants(struct client *client)
{
	mock_begin(client);
	client->wants_lock = true;
	CALL(client, lock_acquire, client->lock);
}

static void gives_back(struct client *client)
{
	mock_begin(client);
	client->wants_lock = false;
	CALL(client, lock_release, client->lock);
}

static void succeeds(struct client *client)
{
	const struct mock *mock = client->mock;

	mock_to_end(client, executes, client->wants_lock ? LOCK_2 : DONE_1);
	if (mock->next < mock->count && mock->sent[mock->next].request.op == PUT)
		unmet_safety(DONE_1, "the lock reports success, but its %s has no reply yet",
			"锁报告成功，但它的 %s 还没有应答",
			request_text(&mock->sent[mock->next].request));
}

static void acquire(struct client *client)
{
	wants(client);
	succeeds(client);
}

static void release(struct client *client)
{
	gives_back(client);
	succeeds(client);
}

static bool has_sent_put(const struct client *client)
{
	const struct mock *mock = client->mock;

	for (int i = mock->first; i < mock->count; i++)
		if (mock->sent[i].request.op == PUT)
			return true;
	return false;
}

static void has_to_wait(struct client *client, long time)
{
	mock_for(client, executes, time);
	if (client->waits)
		return;
	/* The lock may take the holder's name for its own, because lock_make() gives both the same. */
	if (!has_sent_put(client))
		verdict_blame(NULL);
	unmet_safety(LOCK_1, "lock_acquired() is called while another client holds the lock",
		"调用了 lock_acquired()，而锁仍在另一个客户端手中");
}

static int held_back; /* the number of a PUT that has no reply yet; -1: none */

static bool holds_puts_back(struct client *client, const struct sent *sent, struct reply *reply)
{
	if (sent->request.op != PUT)
		return executes(client, sent, reply);
	held_back = (int)(sent - client->mock->sent);
	return false;
}

/* next_put replies to GETs until the lock sends a PUT. Returns: that PUT, not yet executed. */
static struct sent next_put(struct client *client)
{
	held_back = -1;
	for (long t = 0; t < LONGEST_WAIT && client->waits && held_back < 0; t += TICK)
		mock_for(client, holds_puts_back, TICK);
	if (!client->waits)
		unmet_safety(LOCK_3, "the lock reports success before a PUT has taken place",
			"还没有 PUT 生效，锁就报告成功");
	if (held_back >= 0)
		return client->mock->sent[held_back];
	running_judged = NULL;
	unmet_in_time(LOCK_2, "the lock sends no PUT within a minute", "锁在一分钟内没有发出 PUT");
}

static void take_turns(int one, int other)
{
	struct client *a = with_lock(one, "turns"), *b = with_lock(other, "turns");

	scene("client %d holds the lock, and client %d wants it",
		"客户端 %d 持有锁，客户端 %d 请求它", one, other);
	acquire(a);
	wants(b);
	has_to_wait(b, SECOND);
	scene("client %d has released the lock, and client %d waits for it",
		"客户端 %d 释放了锁，客户端 %d 在等待它", one, other);
	release(a);
	succeeds(b);
	scene("client %d holds the lock, and client %d wants it again",
		"客户端 %d 持有锁，客户端 %d 再次请求它", other, one);
	wants(a);
	has_to_wait(a, SECOND);
	release(b);
	succeeds(a);
	release(a);
	mock_free(a);
	mock_free(b);
}

#define CLIENTS 34

/* No two of these clients may take each other for the holder. */
static void every_pair(void)
{
	for (int one = 1; one <= CLIENTS; one++) {
		struct client *holder;

		if (!IS_SHARE_OF_SEED(one))
			continue;
		scene("client %d wants a free lock", "客户端 %d 请求空闲的锁", one);
		store = model_new();
		holder = with_lock(one, "pairs");
		acquire(holder);
		for (int other = 1; other < one; other++) {
			struct client *rival = with_lock(other, "pairs");

			scene("client %d holds the lock, and client %d wants it",
				"客户端 %d 持有锁，客户端 %d 请求它", one, other);
			wants(rival);
			has_to_wait(rival, 10 * TICK);
			mock_free(rival);
		}
		mock_free(holder);
	}
}

/* `b` is faster than the PUT of `a`. If `b` is brief, it also releases the lock before that PUT. */
static void race(struct client *a, struct client *b, bool is_maybe, bool is_brief)
{
	struct sent put;
	struct reply reply;

	scene("two clients find the lock free, and the slower one's PUT ends with %s",
		"两个客户端都发现锁空闲，较慢者的 PUT 以 %s 结束",
		is_maybe ? "MAYBE" : "WRONG_VERSION");
	wants(a);
	put = next_put(a);
	acquire(b);
	if (is_brief)
		release(b);
	executes(a, &put, &reply);
	mock_reply(a, held_back, is_maybe ? (struct reply){.error = MAYBE} : reply);
	if (!is_brief) {
		has_to_wait(a, SECOND);
		release(b);
	}
	succeeds(a);
	wants(b);
	has_to_wait(b, SECOND);
	release(a);
	succeeds(b);
	release(b);
}

static int maybes_left;

/* The clerk reports MAYBE in place of WRONG_VERSION whenever it has sent a PUT twice. */
static bool refuses_with_maybe(struct client *client, const struct sent *sent, struct reply *reply)
{
	executes(client, sent, reply);
	if (reply->error == WRONG_VERSION && maybes_left > 0) {
		maybes_left--;
		*reply = (struct reply){.error = MAYBE};
	}
	return true;
}

static void maybes(struct client *a, struct client *b)
{
	struct sent put;
	struct reply reply;

	scene("the PUT that takes the lock succeeds, but ends with MAYBE",
		"加锁的 PUT 已经生效，却以 MAYBE 结束");
	wants(a);
	put = next_put(a);
	executes(a, &put, &reply);
	mock_reply(a, held_back, (struct reply){.error = MAYBE});
	succeeds(a);
	scene("the PUT that releases the lock ends with MAYBE, after another client has taken the lock",
		"释放锁的 PUT 以 MAYBE 结束，此时另一个客户端已经得到锁");
	gives_back(a);
	put = next_put(a);
	executes(a, &put, &reply);
	acquire(b);
	mock_reply(a, held_back, (struct reply){.error = MAYBE});
	maybes_left = 3;
	mock_to_end(a, refuses_with_maybe, DONE_1);
	succeeds(a);
	wants(a);
	has_to_wait(a, SECOND);
	release(b);
	succeeds(a);
	release(a);
}

/* ---- Any numbers, keys and durations ---- */

static struct client *one, *two;

/* any_two_clients makes `one` and `two`, for a free lock with any key and this version. */
static void any_two_clients(int version)
{
	int me = any_number();
	int other = any_number_after(me);
	char key[KEY_ROOM];

	if (me >= 10 && any(4) == 0)
		other = me / 10;
	any_key(key);
	scene("clients %d and %d take turns at the lock \"%s\", whose key has version %d",
		"客户端 %d 和 %d 轮流使用锁 \"%s\"，它的键的版本为 %d", me, other, key_text(key),
		version);
	if (one) {
		mock_free(one);
		mock_free(two);
	}
	store = model_new();
	one = with_lock(1 + (me > other ? me : other), key);
	one->mock->has_own_time = true;
	acquire(one);
	release(one);
	mock_free(one);
	model_set_version(store, key, version);
	one = with_lock(me, key);
	two = with_lock(other, key);
	one->mock->has_own_time = two->mock->has_own_time = true;
}

/* hand_over requires that `from` holds the lock. Afterwards `to` holds it. */
static void hand_over(struct client *from, struct client *to)
{
	wants(to);
	has_to_wait(to, 10 * TICK);
	release(from);
	succeeds(to);
}

static void any_numbers(void)
{
	any_two_clients(1 + any_number());
	acquire(one);
	hand_over(one, two);
	hand_over(two, one);
	release(one);
	maybes(one, two);
	race(one, two, any(2), false);
}

static void long_hold(long time)
{
	any_two_clients(2);
	scene("two clients don't use their lock for %ld s", "两个客户端 %ld 秒没有使用锁",
		time / SECOND);
	mock_long_wait(one, executes, time);
	mock_long_wait(two, executes, time);
	scene("a client holds the lock for %ld s, and another one waits for it",
		"一个客户端持有锁 %ld 秒，另一个客户端在等待", time / SECOND);
	acquire(one);
	wants(two);
	mock_long_wait(one, executes, time);
	mock_long_wait(two, executes, time);
	has_to_wait(two, TICK);
	release(one);
	succeeds(two);
	mock_long_wait(one, executes, time);
	hand_over(two, one);
}

static void slow_clerk(long time)
{
	any_two_clients(2);
	scene("the clerk needs %ld s for each request of the lock",
		"锁的每个请求都要等 clerk %ld 秒", time / SECOND);
	wants(one);
	for (int i = 0; i < 3 && one->waits; i++) {
		mock_long_wait(one, NULL, time);
		if (one->waits)
			mock_step(one, executes);
	}
	succeeds(one);
	wants(two);
	has_to_wait(two, SECOND);
	gives_back(one);
	mock_long_wait(one, NULL, time);
	succeeds(one);
	succeeds(two);
}

static void lost_races(int races)
{
	bool is_maybe = any(2);

	any_two_clients(2);
	scene("a client loses the race for a free lock %d times in a row",
		"一个客户端连续 %d 次在争夺空闲的锁时落败", races);
	wants(one);
	for (int i = 0; i < races; i++) {
		struct sent put = next_put(one);
		struct reply reply;

		acquire(two);
		executes(one, &put, &reply);
		mock_reply(one, held_back, is_maybe ? (struct reply){.error = MAYBE} : reply);
		has_to_wait(one, any(3) * TICK);
		release(two);
	}
	succeeds(one);
	hand_over(one, two);
}

static void many_turns(int turns)
{
	any_two_clients(2);
	scene("two clients take %d turns each at a lock", "两个客户端轮流使用锁，各 %d 次", turns);
	acquire(one);
	for (int i = 0; i < turns; i++) {
		hand_over(one, two);
		hand_over(two, one);
		mock_forget(one);
		mock_forget(two);
	}
	release(one);
	maybes(one, two);
}

void unit_lock(void)
{
	static const int pairs[][2] = {{1, 2}, {11, 1}, {12, 21}, {2, 258}, {100000, 100001},
		{3, 3 + BEYOND_16_BITS}, {2000000000, 2000000001}};
	struct client *a = with_lock(1, LONGEST_KEY), *b = with_lock(2, LONGEST_KEY),
		      *other = with_lock(2, "other");

	store = model_new();
	scene("a client acquires and releases a free lock, twice", "客户端两次获取并释放空闲的锁");
	for (int i = 0; i < 2; i++) {
		acquire(a);
		pass_time(SECOND);
		release(a);
		pass_time(SECOND);
	}
	scene("two clients want locks with different keys", "两个客户端请求键不同的锁");
	acquire(a);
	acquire(other);
	release(a);
	release(other);
	for (size_t i = 0; i < sizeof(pairs) / sizeof(*pairs); i++)
		take_turns(pairs[i][0], pairs[i][1]);
	for (int i = 0; i < 4; i++)
		race(a, b, i % 2, i / 2);
	maybes(a, b);
	every_pair();
	for (int i = 0; i < 40; i++)
		any_numbers();
	long_hold(any_wait());
	slow_clerk(any_wait());
	lost_races(any_count(300, MANY));
	many_turns(any_count(300, LONG_ROW));
}
