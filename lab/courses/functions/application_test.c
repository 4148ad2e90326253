/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Part 2B: the student's application (raft/extra/app.c) in simulated clusters, whose judge knows what
 * Raft promises, and whose clients what they wrote. The names are those of TinyKV's tests that have
 * many clients, and the same trouble.
 */
#include "lab/labkit/call.h"
#include "lab/labkit/labkit.h"
#include "lab/sim/chaos/chaos.h"
#include "lab/cluster/escape.h"
#include "raft/simulation/dice.h"
#include "lab/cluster/sim_internal.h"
#include "raft/extra/app.h"

#include <stddef.h>

/* --- power ---------------------------------------------------------------------------------- */

enum { POWER_CUTS = 4 }; /* in a thousand moments */

static struct {
	struct dice dice;
	bool may_fail;
	raft_id fallen; /* the node that has none */
} power;

/* The power may fail before anything that an application does: nothing after it takes place. */
static void moment(const struct sim_node *n)
{
	if (!power.may_fail || !dice_chance(&power.dice, POWER_CUTS))
		return;
	power.fallen = n->id;
	sim_escape();
}

/* --- the application's world ------------------------------------------------------------------ */

struct place {
	struct raft_app app;
	struct sim *sim;
	struct sim_node *n;
};

/* place_of is where the application does something. */
static struct place *place_of(struct raft_app *a)
{
	struct place *p = (struct place *)((char *)a - offsetof(struct place, app));

	moment(p->n);
	return p;
}

static void install(struct raft_app *a, struct raft_snapshot *snap)
{
	struct place *p = place_of(a);

	sim_node_install(p->sim, p->n, snap);
}

static void save(struct raft_app *a, struct raft_hard_state hs, const struct raft_entry *ents,
	size_t len, bool sync)
{
	struct place *p = place_of(a);

	sim_node_save(p->sim, p->n, hs, ents, len, sync);
}

static void send(struct raft_app *a, struct raft_message *m)
{
	struct place *p = place_of(a);

	sim_post(p->sim, m);
}

static void take_in(struct raft_app *a, const struct raft_entry *e, bool change)
{
	struct place *p = place_of(a);

	if (change != (e->type != RAFT_ENTRY_NORMAL))
		raft_panicf(NULL, "entry %llu %s a change of members", e->index,
			change ? "is not" : "is");
	if (!p->sim->failure.property)
		sim_node_take_in(p->sim, p->n, e, change);
}

static void apply(struct raft_app *a, const struct raft_entry *e)
{
	take_in(a, e, false);
}

static void change(struct raft_app *a, const struct raft_entry *e)
{
	take_in(a, e, true);
}

static void answer_read(struct raft_app *a, const struct raft_read_state *rs)
{
	struct place *p = place_of(a);

	sim_clients_read(p->sim, p->n, rs);
}

static void handle_ready(struct sim *sim, struct sim_node *n)
{
	static const struct raft_app_world world = {
		.install = install,
		.save = save,
		.send = send,
		.apply = apply,
		.change = change,
		.read = answer_read,
	};
	struct place p = {.app = {.rn = n->rn, .world = &world}, .sim = sim, .n = n};

	raft_app_handle_ready(&p.app);
	moment(n);
}

/* --- what happens to it ----------------------------------------------------------------------- */

/* restart: the power is back. What was not safe on the disk is gone. */
static void restart(struct sim *sim, uint64_t at)
{
	raft_id id = power.fallen;

	power.fallen = RAFT_NONE;
	power.may_fail = false;
	sim_do(sim, &(struct sim_action){.kind = SIM_CRASH, .node = id, .at = at});
	sim_do(sim, &(struct sim_action){.kind = SIM_RESTART, .node = id, .at = at});
}

static int reads_answered(const struct sim *sim)
{
	int n = 0;

	for (size_t i = 0; i < sim->ops_len; i++)
		n += sim->ops[i].kind == SIM_OP_GET && sim->ops[i].ret != UINT64_MAX;
	return n;
}

/* rule is what was broken, as it should be. */
static const char *rule(enum sim_property p)
{
	if (p == SIM_PANIC || p == SIM_HANG)
		return SAY("each node goes on", "每个节点都继续运行");
	return lab_say("%s", sim_property_text(p, lab_chinese()));
}

/* live is the life of one cluster, up to its end or the first thing that goes wrong. Returns: how
 * many reads were answered. */
static int live(const struct sim_options *o, const struct sim_weather *w)
{
	struct sim *sim = sim_new(o);
	struct sim_chaos *chaos = sim_chaos_new(sim, w, o->seed);
	struct sim_action a;
	int reads;

	power.dice.state = o->seed;
	while (sim_chaos_next(chaos, &a)) {
		power.may_fail = w->crash_every > 0 && a.kind != SIM_CALM;
		sim_do(sim, &a);
		if (power.fallen)
			restart(sim, a.at);
	}
	sim_finish(sim);
	LAB_EXPECT(!sim->failure.property, rule(sim->failure.property),
		lab_say("%s", sim_failure_text(&sim->failure, lab_chinese())));
	reads = reads_answered(sim);
	sim_chaos_free(chaos);
	sim_free(sim);
	return reads;
}

static void clusters(unsigned voters, const struct sim_weather *w, const char *about)
{
	struct sim_options o = sim_options_default();
	int reads = 0;

	lab_about(about);
	lab_think(SAY("What has to be done before what, if the power may fail in between?",
		"如果中间随时可能断电，什么必须先于什么完成？"));
	lab_call_ignore();
	sim_node_application = handle_ready;
	o.voters = voters;
	o.careful = true;
	o.spares = w->change_every > 0;
	for (o.seed = 1; o.seed <= 12; o.seed++)
		reads += live(&o, w);
	LAB_EXPECT(reads > 0, SAY("clients get answers to reads", "客户端的读取得到回答"),
		SAY("not one read was answered", "没有一次读取得到回答"));
}

/* CLUSTERS is a test; the rest are fields of struct sim_weather. */
#define CLUSTERS(name, voters, en, zh, ...)                                                        \
	LAB_TEST(name)                                                                             \
	{                                                                                          \
		static const struct sim_weather weather = {.ticks = 150,                           \
			.min_delay = 100,                                                          \
			.max_delay = 400,                                                          \
			.put_every = 1000,                                                         \
			.get_every = 1500,                                                         \
			__VA_ARGS__};                                                              \
		clusters(voters, &weather, SAY(en, zh));                                           \
	}

CLUSTERS(TestConcurrent2B, 5, "Clients write and read in a cluster of five; nothing is wrong.",
	"客户端在五个节点的集群里读写；一切正常。")
CLUSTERS(TestUnreliable2B, 5, "Clients write and read while messages are lost, late and doubled.",
	"客户端读写，同时消息会丢失、迟到、重复。", .lose = 100, .duplicate = 50, .slow = 50)
CLUSTERS(TestManyPartitionsManyClients2B, 5,
	"Clients write and read while the cluster falls apart again and again.",
	"客户端读写，同时集群反复分裂。", .split_every = 40)
CLUSTERS(TestPersistConcurrent2B, 5,
	"Clients write and read while nodes crash, also in the middle of their work, and start again with what is on their disks.",
	"客户端读写，同时节点会崩溃，哪怕工作只做到一半，然后从磁盘上的内容重新启动。",
	.crash_every = 15, .promise_crash = 20)
CLUSTERS(TestPersistPartitionUnreliable2B, 3,
	"Nodes crash, the cluster falls apart, messages are lost.",
	"节点崩溃，集群分裂，消息丢失。", .crash_every = 20, .promise_crash = 20, .split_every = 40,
	.lose = 50)
CLUSTERS(TestSnapshotRecover2B, 3,
	"Nodes crash and are cut off, and logs are cut short: who comes back needs a snapshot.",
	"节点崩溃或被隔离，日志被截短：回来的节点需要快照。", .crash_every = 30,
	.promise_crash = 20, .cut_every = 20, .compact_every = 5)
CLUSTERS(TestConfChangeRecover2B, 3, "Members come and go, and nodes crash.",
	"成员加入和离开，节点也会崩溃。", .crash_every = 40, .change_every = 15,
	.compact_every = 10)
