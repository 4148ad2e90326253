/* SPDX-License-Identifier: Apache-2.0 */
/* A read of several ranges shows one moment, and finishes beside steady writes. */
#include <stdio.h>
#include <stdlib.h>

#include "server/raftstore/cluster_testing.h"
#include "server/raftstore/serve.h"

enum { RANGES = 20, READERS = 4, READS = 24 };

/* Writes a number to the key 01, then to 99, and then the next number. Each put is sent when the
 * last one is answered, so writes go on within a tick. */
static struct {
	struct cluster *cluster;
	struct asked *put;
	unsigned puts, puts_left;
	bool is_waiting;
} writer;

static void put_next(void);

static void on_put(struct rpc_call *call)
{
	EXPECT_EQ(RPC_OK, call->error);
	writer.is_waiting = false;
	if (writer.puts_left)
		put_next();
}

static void put_next(void)
{
	char value[16];

	if (writer.put)
		asked_free(writer.put);
	snprintf(value, sizeof value, "%u", writer.puts / 2 + 1);
	writer.put = cluster_ask_put(writer.cluster, 1, writer.puts % 2 ? "99" : "01", value);
	writer.put->call.done = on_put;
	writer.is_waiting = true;
	writer.puts++;
	writer.puts_left--;
}

static struct cluster *make_cluster(void)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = RANGES});

	EXPECT_EQ(RPC_OK, cluster_put(c, 0, "01", "0"));
	EXPECT_EQ(RPC_OK, cluster_put(c, 0, "99", "0"));
	cluster_until(c, cluster_led);
	writer.cluster = c;
	return c;
}

static long number_of(const Mvccpb__KeyValue *kv)
{
	char *text = xmemdup(kv->value.data, kv->value.len);
	long number = strtol(text, NULL, 10);

	free(text);
	return number;
}

static unsigned reads_left, reads_done;
static struct asked *reads[READS];

static void get_next(int node);

static void on_get(struct rpc_call *call)
{
	struct asked *get = (struct asked *)call;

	EXPECT_EQ(RPC_OK, call->error);
	Etcdserverpb__RangeResponse *r = asked_found(get);
	EXPECT_EQ(2, r->n_kvs);
	long ahead = number_of(r->kvs[0]) - number_of(r->kvs[1]);
	if (ahead != 0 && ahead != 1)
		FAIL("the key 01 is %ld ahead of 99", ahead);
	etcdserverpb__range_response__free_unpacked(r, NULL);
	reads_done++;
	if (reads_left)
		get_next((int)(get->node - writer.cluster->nodes));
	else if (reads_done == READS)
		writer.puts_left = 0;
}

static void get_next(int node)
{
	struct asked *get = cluster_ask_get(writer.cluster, node, "0", ":");

	get->call.done = on_get;
	reads[--reads_left] = get;
}

/* No tick passes, so no hold ends by time, and the readers can't have waited in a cycle. */
TEST(wide_reads_are_atomic_beside_steady_writes)
{
	struct cluster *c = make_cluster();

	reads_left = READS;
	writer.puts_left = 1000;
	put_next();
	for (int i = 0; i < READERS; i++)
		get_next(i % NODES);
	cluster_tick(c, 0);
	EXPECT_EQ(READS, reads_done);
	EXPECT(!writer.is_waiting);
	/* The reads ended before the writer, and did not starve it. */
	EXPECT(writer.puts > READS / READERS && writer.puts < 1000);
	for (int i = 0; i < READS; i++)
		asked_free(reads[i]);
	asked_free(writer.put);
	cluster_free(c);
}

/* The reader has died, so it never releases the range. */
TEST(wide_read_holds_a_range_only_for_a_while)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.nodes = 1, .ranges = 1});
	Raftstore__Subrequest get = RAFTSTORE__SUBREQUEST__INIT;

	cluster_until(c, cluster_led);
	struct store *s = c->nodes[0].s;
	get.range = s->replicas[0]->group.id;
	get.reader = 1;
	get.hold_ticks = ELECTION_TICKS;
	EXPECT(serve_subrequest(s, s->self, &get));

	struct asked *put = cluster_ask_put(c, 0, "key", "value");
	struct asked *read = cluster_ask_get(c, 0, "key", "");
	cluster_tick(c, ELECTION_TICKS - 1);
	EXPECT(read->ended && !put->ended);
	EXPECT_EQ(RPC_OK, cluster_answered(c, put));
	asked_free(put);
	asked_free(read);
	cluster_free(c);
}
