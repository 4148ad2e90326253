/* SPDX-License-Identifier: Apache-2.0 */
/* Clients write, delete and read while nodes crash at the worst moment, pause, are cut off, lose
 * messages, split ranges, compact their logs, and are lost and replaced. Many clients use the same
 * keys at the same time, and reads span several ranges. The simulator's judge checks that the
 * history of each key is linearizable. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lab/judge/linearizable.h"
#include "server/base/log.h"
#include "server/raftstore/cluster_testing.h"
#include "server/raftstore/report.h"

enum { KEYS = 30, STEPS = 200, AT_ONCE = 24, JUDGE_STEPS = 2000000, RECOVERY_TICKS = 95 };

/* A client's request. It writes, reads or deletes the keys [first, last]. */
struct operation {
	struct asked *asked;
	enum { READ, WRITE, DELETE } kind;
	unsigned first, last;
	uint64_t value;   /* the value to write: its own number, so it is unique */
	int64_t revision; /* at which that value was read; 0: never */
};

/* Values are numbers; 0 means that the key does not exist. */
struct history {
	struct operation operations[STEPS * AT_ONCE + RECOVERY_TICKS + NODES + 1];
	size_t n;
	struct lin_op *ops;
	size_t n_ops, cap;
};

static unsigned draw(struct cluster *c, unsigned below)
{
	return raft_cluster_draw(c->net, below);
}

/* Draws one of the nodes that are not lost. */
static int draw_node(struct cluster *c)
{
	int node;

	do
		node = draw(c, c->n);
	while (c->nodes[node].lost);
	return node;
}

/* --- clients -------------------------------------------------------------------------- */

/* A value that contains its number, and is long enough to make ranges split. */
static const char *text_of(uint64_t value)
{
	static char text[256];

	memset(text, '.', sizeof text - 1);
	text[sprintf(text, "%d", (int)value)] = ' ';
	return text;
}

static void ask(struct cluster *c, struct history *h, int node, struct operation q)
{
	char first[8], end[8];

	sprintf(first, "%02u", q.first);
	sprintf(end, "%02u", q.last + 1);
	if (q.kind == READ)
		q.asked = cluster_ask_get(c, node, first, end);
	else if (q.kind == DELETE)
		q.asked = cluster_ask_delete(c, node, first, end);
	else
		q.asked = cluster_ask_put(c, node, first, text_of(q.value));
	h->operations[h->n++] = q;
}

/* Half of the reads go over many keys, and so over several ranges. */
static void ask_at_random(struct cluster *c, struct history *h)
{
	int node = draw_node(c), what = draw(c, 20);
	struct operation q = {.kind = what < 10 ? READ : what < 19 ? WRITE : DELETE};

	q.first = q.last = draw(c, KEYS);
	if (q.kind == WRITE)
		q.value = h->n + 1;
	else if (what % 2)
		q.last += draw(c, KEYS - q.first) / (q.kind == READ ? 1 : 5);
	if (c->nodes[node].s)
		ask(c, h, node, q);
}

/* --- answers -------------------------------------------------------------------------- */

static void note(struct history *h, const struct operation *q, unsigned key, uint64_t value)
{
	h->ops = xgrow(h->ops, h->n_ops, &h->cap, sizeof *h->ops);
	h->ops[h->n_ops++] = (struct lin_op){.kind = q->kind == READ ? LIN_GET : LIN_PUT,
		.key = key,
		.value = value,
		.call = q->asked->began,
		.ret = q->asked->call.error == RPC_OK ? q->asked->ended : LIN_PENDING};
}

/* A value that appears at two revisions was written twice. */
static uint64_t value_of(struct history *h, const Mvccpb__KeyValue *kv)
{
	uint64_t value = (uint64_t)atoi((const char *)kv->value.data);
	struct operation *q = &h->operations[value - 1];

	EXPECT(!q->revision || q->revision == kv->mod_revision);
	q->revision = kv->mod_revision;
	return value;
}

/* Expects each key at most once, in order, and only the requested keys. */
static void note_found(struct history *h, const struct operation *q)
{
	Etcdserverpb__RangeResponse *found = asked_found(q->asked);
	unsigned next = q->first;

	EXPECT_EQ(found->count, found->n_kvs);
	for (size_t i = 0; i < found->n_kvs; i++) {
		const uint8_t *digits = found->kvs[i]->key.data;
		unsigned key = (digits[0] - '0') * 10u + (digits[1] - '0');
		EXPECT(key >= next && key <= q->last);
		while (next < key)
			note(h, q, next++, 0);
		note(h, q, next++, value_of(h, found->kvs[i]));
	}
	while (next <= q->last)
		note(h, q, next++, 0);
	etcdserverpb__range_response__free_unpacked(found, NULL);
}

static void end_operation(struct cluster *c, struct history *h, const struct operation *q)
{
	enum rpc_error err = cluster_answered(c, q->asked);

	for (unsigned key = q->first; q->kind != READ && key <= q->last; key++)
		note(h, q, key, q->value);
	if (q->kind == READ && err == RPC_OK)
		note_found(h, q);
	asked_free(q->asked);
}

static void judge(const struct history *h)
{
	size_t culprit;

	if (linearizable(h->ops, h->n_ops, JUDGE_STEPS, &culprit) != LIN_NO)
		return;
	unsigned key = h->ops[culprit].key;
	for (size_t i = 0; i < h->n_ops; i++) {
		const struct lin_op *op = &h->ops[i];
		if (op->key == key)
			printf("%s %s %d, from %d to %d\n", i == culprit ? "*" : " ",
				op->kind == LIN_GET ? "read" : "write", (int)op->value,
				(int)op->call, (int)op->ret);
	}
	FAIL("no order explains what clients were told of key %u, up to the one with *", key);
}

/* --- faults --------------------------------------------------------------------------- */

static bool all_run(const struct cluster *c)
{
	for (int i = 0; i < c->n; i++)
		if (!c->nodes[i].lost && (!c->nodes[i].s || c->nodes[i].crash_on_send))
			return false;
	return true;
}

/* Resumes a paused node. Its connections may have been closed meanwhile. */
static void resume(struct cluster *c, int node)
{
	if (c->nodes[node].paused && draw(c, 2))
		cluster_disconnect(c, node);
	c->nodes[node].paused = c->nodes[node].clock_frozen = false;
}

static void start_all(struct cluster *c)
{
	for (int i = 0; i < c->n; i++) {
		resume(c, i);
		if (!c->nodes[i].s && !c->nodes[i].lost)
			cluster_start(c, i);
	}
}

/* Drops the messages from a node, or to it, or both. */
static void isolate(struct cluster *c, int node)
{
	unsigned how = draw(c, 3);

	if (how != 0)
		raft_cluster_cut(c->net, (raft_id)node + 1, RAFT_NONE, true);
	if (how != 1)
		raft_cluster_cut(c->net, RAFT_NONE, (raft_id)node + 1, true);
}

/* Injects a fault, or ends one. */
static void inject_fault(struct cluster *c)
{
	int a = draw_node(c), b = draw_node(c);
	unsigned late = draw(c, 3);

	switch (draw(c, 12)) {
	case 0:
	case 1:
		if (all_run(c))
			cluster_crash_on_send(c, a);
		break;
	case 2:
		raft_cluster_cut(c->net, (raft_id)a + 1, (raft_id)b + 1, true);
		break;
	case 3:
		isolate(c, a);
		c->nodes[a].clock_frozen = draw(c, 2); /* it believes that it still leads */
		break;
	case 4:
	case 5:
		c->nodes[a].paused = true;
		break;
	case 6:
		cluster_tick(c, draw(c, 40));
		break;
	case 7:
		resume(c, a);
		break;
	case 8:
	case 9:
		start_all(c);
		break;
	default:
		raft_cluster_cut(c->net, RAFT_NONE, RAFT_NONE, false);
		raft_cluster_disturb(c->net, 100 * draw(c, 3), 0, late);
	}
}

/* Replaces a node, which is usually lost, but may run on. While ranges move, the cluster can't lose
 * one of the other nodes. It can lose the new node. */
static void replace(struct cluster *c)
{
	int node = c->n - 1;
	const struct store *newest = c->nodes[node].s;

	if (c->n == MOST_NODES || !newest || !newest->self)
		return;
	if (cluster_moved(c)) {
		for (int i = 0; i < c->n; i++)
			if (c->nodes[i].replaced)
				cluster_lose(c, i);
		node = draw_node(c);
	} else if (draw(c, 3)) {
		return;
	}
	if (draw(c, 3))
		cluster_lose(c, node);
	cluster_replace(c, node);
}

/* Kills a node just after it has split a range, installed a snapshot or restarted its log. Any
 * state that is only in memory is lost then. */
static void kill_after_transitions(struct cluster *c, uint64_t transitions[MOST_NODES])
{
	for (int i = 0; i < c->n; i++) {
		const struct store *s = c->nodes[i].s;
		uint64_t now =
			s ? s->counts.splits + s->counts.snapshots_installed + s->counts.checkpoints
			  : 0;
		if (now > transitions[i] && all_run(c) && draw(c, 10) == 0) {
			cluster_kill(c, i);
			now = 0;
		}
		transitions[i] = now;
	}
}

static void print_ranges(const struct cluster *c)
{
	for (int i = 0; i < c->n; i++) {
		struct strbuf text = {0};
		if (!c->nodes[i].s)
			continue;
		report_nodes(c->nodes[i].s, &text);
		report_ranges(c->nodes[i].s, &text);
		printf("Node %s sees:\n%s", c->nodes[i].o.name, text.data);
		strbuf_free(&text);
	}
}

/* Reads all keys through a node, again and again. Returns: the ticks until a read succeeded. */
static unsigned read_all(struct cluster *c, struct history *h, int node, unsigned most)
{
	const struct asked *read = NULL;

	for (unsigned ticks = 0; ticks <= most; ticks++) {
		if (!read || read->ended) {
			ask(c, h, node, (struct operation){.kind = READ, .last = KEYS - 1});
			read = h->operations[h->n - 1].asked;
		}
		cluster_tick(c, ticks > 0);
		if (read->ended && read->call.error == RPC_OK)
			return ticks;
	}
	print_ranges(c);
	FAIL("node %s does not serve all keys in time", c->nodes[node].o.name);
}

/* Soon after the faults end, each node must serve all keys. A node that has missed several splits
 * may need an election for each. */
static void heal(struct cluster *c, struct history *h)
{
	unsigned ticks_left = RECOVERY_TICKS;

	raft_cluster_cut(c->net, RAFT_NONE, RAFT_NONE, false);
	raft_cluster_disturb(c->net, 0, 0, 0);
	for (int i = 0; i < c->n; i++)
		c->nodes[i].crash_on_send = false;
	start_all(c);
	for (int i = 0; i < c->n; i++)
		if (!c->nodes[i].replaced)
			ticks_left -= read_all(c, h, i, ticks_left);
	cluster_until(c, cluster_moved);
	for (int i = 0; i < c->n; i++)
		if (c->nodes[i].replaced)
			cluster_lose(c, i);
	cluster_until(c, cluster_led);
	cluster_until(c, cluster_asleep);
}

/* Returns: the number of nodes that were replaced. */
static int run_seed(unsigned seed)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 3,
		.range_bytes = 1000,
		.log_bytes = 2000,
		.move_bytes = 300000,
		.seed = seed});
	struct history h = {0};
	uint64_t transitions[MOST_NODES] = {0};

	raft_cluster_disturb(c->net, 0, 0, 1);
	for (int step = 0; step < STEPS; step++) {
		for (int i = draw(c, AT_ONCE); i >= 0; i--)
			ask_at_random(c, &h);
		if (draw(c, 4) == 0)
			inject_fault(c);
		if (seed % 4 != 0 && draw(c, 20) == 0)
			replace(c);
		cluster_tick(c, draw(c, 4));
		for (int i = 0; i < c->n; i++)
			if (c->nodes[i].s)
				cluster_expect_sizes(c->nodes[i].s);
		kill_after_transitions(c, transitions);
	}
	heal(c, &h);
	cluster_expect_same(c);
	ask(c, &h, c->n - 1, (struct operation){.kind = READ, .last = KEYS - 1});
	for (size_t i = 0; i < h.n; i++)
		end_operation(c, &h, &h.operations[i]);
	judge(&h);
	free(h.ops);
	int replaced = c->n - NODES;
	cluster_free(c);
	return replaced;
}

/* The seed decides the faults. The threads of the databases can still vary a run a little.
 * SEED=1 SEEDS=100 build/server_test --timeout 600 store_keeps_its_promises */
TEST_TIMEOUT(store_keeps_its_promises, 60)
{
	const char *seed = getenv("SEED"), *seeds = getenv("SEEDS");
	unsigned first = seed ? (unsigned)atoi(seed) : 1, n = seeds ? (unsigned)atoi(seeds) : 4;

	log_threshold = LOG_ERROR;
	for (unsigned i = 0; i < n; i++) {
		printf("SEED=%u\n", first + i);
		printf("%d nodes were replaced\n", run_seed(first + i));
	}
}
