/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unit tests of the coordinator, with any keys, ids, counts and delays. Its requests go straight to
 * one participant. transactions.c and participants.c check them.
 */
#include "unit.h"
#include "faults.h"
#include "groups.h"
#include "participants.h"
#include "transactions.h"

#include <string.h>

static struct model *values;

static struct reply execute(struct request request)
{
	struct replica *r = machine_ask(1, request);

	participants_judge(r, values, &request);
	return r->reply;
}

/* begin stops the servers and clients that the test has used so far. */
static void begin(void)
{
	transactions_without_raft(execute);
	clients_stop();
	for (int g = 1; g <= MAX_GROUPS && group[g]; g++)
		group_stop(g);
	machines_begin(PARTICIPANT, NO_COPY);
	facts_forget();
	values = model_new();
}

/* ---- Transactions ---- */

static void add_access(struct txn *txn, const char *key)
{
	bool is_put = any(3) > 0;

	for (int i = 0; i < txn->count; i++)
		if (strcmp(txn->access[i].key, key) == 0)
			return;
	txn->access[txn->count++] = is_put ? any_update(values, key) : get_of(key);
}

/* any_txn makes a transaction with two similar keys of this kind, and perhaps more keys. */
static struct txn any_txn(int kind)
{
	struct txn txn = {0};
	char one[KEY_ROOM], other[KEY_ROOM];

	similar_keys(kind, one, other);
	add_access(&txn, one);
	add_access(&txn, other);
	for (int more = any(TXN_KEYS - 1); more > 0; more--) {
		any_key(one);
		add_access(&txn, one);
	}
	return txn;
}

/* read_keys reads the keys of a transaction, which also removes the locks of its PUTs. */
static void read_keys(struct user *user, struct txn txn)
{
	for (int i = 0; i < txn.count; i++)
		txn.access[i] = get_of(txn.access[i].key);
	user_commits(user, txn);
}

static bool holds_one(struct user *user, const struct txn_request *request)
{
	(void)request;
	return user->passes-- == 0;
}

static enum txn_step held_step;

static bool holds_step(struct user *user, const struct txn_request *request)
{
	if (request->step != held_step)
		return false;
	user->passes = -1;
	return true;
}

/* stall starts a transaction, and runs it until user->holds has stopped a request. */
static void stall(struct user *user, struct txn txn, int passes)
{
	user->passes = passes;
	if (any(4) == 0)
		transactions_skip_ids();
	user_starts(user, txn);
	for (long t = 0; t < 10 * SECOND && user->waits && user->passes >= 0; t += TICK)
		pass_time(TICK);
	pass_time(TICK);
}

/* abandon has the coordinator of a transaction die at any step. */
static void abandon(struct txn txn)
{
	struct user *user = user_new();

	user->holds = holds_later_ones;
	stall(user, txn, 1 + any(2 * txn.count));
	user_dies(user);
	if (any(4) == 0)
		transactions_skip_ids();
}

/* ---- The tests ---- */

void unit_any_transactions(void)
{
	struct txn often = {.count = 1, .access = {put_of("often", "v", 0)}};
	int version = any_count(300, LONG_ROW);
	int count = any_count(100, MANY);
	struct user *user;

	begin();
	user = user_new();
	scene("a transaction uses a key with version %d", "事务使用版本为 %d 的键", version);
	for (; often.access[0].version < version; often.access[0].version++)
		execute(often.access[0]);
	user_commits(user, often);
	scene("transactions have any ids, and keys and values of any bytes",
		"事务带有任意的 id，以及任意字节的键和值");
	for (int kind = 0; kind < SIMILAR_KINDS && can_go_on(); kind++) {
		struct txn txn = any_txn(kind);

		transactions_skip_ids();
		user_commits(user, txn);
		read_keys(user, txn);
		txn.access[1] = put_of(
			txn.access[1].key, "too new", any_number_after(user->reads[1].version));
		user_starts(user, txn);
		user_wait(user);
	}
	scene("a coordinator runs %d more transactions", "协调者又执行 %d 个事务", count);
	for (int i = 0; i < count && can_go_on(); i++)
		read_keys(user, often);
	check_no_locks();
}

void unit_dead_holders(void)
{
	int count = any_count(SIMILAR_KINDS, 300);
	struct user *survivor;

	begin();
	survivor = user_new();
	scene("a coordinator meets the locks of %d dead ones, one after the other",
		"一个协调者先后遇到 %d 个已崩溃的协调者的锁", count);
	for (int i = 0; i < count && can_go_on(); i++) {
		struct txn txn = any_txn(i);

		abandon(txn);
		read_keys(survivor, txn);
	}
	check_no_locks();
}

/* long_delay delays one request of a transaction, all from that one on, or all of one kind. Another transaction may
 * be in the way, or overtake it. */
static void long_delay(struct user *slow, int passes, bool is_blocked)
{
	int kind = any(SIMILAR_KINDS);
	struct txn txn = any_txn(kind);
	struct user *fast = user_new();
	long time = any_wait();

	scene("requests of a transaction are delayed for %ld s", "事务的请求被延迟 %ld 秒",
		time / SECOND);
	if (is_blocked)
		abandon(txn);
	held_step = passes % (TXN_FINISH + 1);
	if (any(3) == 0)
		slow->holds = holds_step;
	else
		slow->holds = any(2) ? holds_one : holds_later_ones;
	stall(slow, txn, passes);
	for (int i = 0; i < 10; i++) {
		user_waits_long(slow, time / 10);
		pass_time(TICK);
	}
	if (any(2))
		read_keys(fast, txn);
	user_resume(slow);
	user_wait(slow);
	check_no_locks();
	read_keys(slow, txn);
	check_no_locks();
	user_dies(fast);
}

void unit_long_delays(void)
{
	struct user *slow;

	begin();
	slow = user_new();
	user_waits_long(slow, any_wait());
	for (int passes = 0; passes <= 2 * TXN_KEYS && can_go_on(); passes++) {
		long_delay(slow, passes, false);
		long_delay(slow, passes, true);
	}
}
