/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/cluster.h"

#include "raft/simulation/rng.h"
#include "raft/simulation/network.h"
#include "raft/simulation/replica.h"

#include <assert.h>
#include <limits.h>
#include <stdlib.h>

struct raft_cluster {
	const struct raft_program *program;
	void *arg;
	struct raft_replica *replicas; /* NULL unless program is raft_replica_program */
	void **node;                   /* [id]; NULL: it is down; otherwise its host is up */
	unsigned lost, least, most;    /* per mille; the delay in ticks: least <= most */
	unsigned *cuts;                /* how often each link was cut: cuts_of() */
	struct rng rng;
	struct raft_clock clock; /* it counts ticks */
	struct raft_network net;
};

static void check_id(const struct raft_cluster *c, raft_id id, const char *function)
{
	if (id < 1 || id > c->net.nodes)
		raft_panicf(NULL, "%s: there is no node %llu; the ids are 1 to %u", function, id,
			c->net.nodes);
}

static void check_has_machine(const struct raft_cluster *c, const char *function)
{
	if (!c->replicas)
		raft_panicf(NULL, "%s: the cluster has a program, and no machine", function);
}

/* ---- The network ------------------------------------------------------------------ */

struct packet {
	struct raft_cluster *cluster;
	struct raft_message m;
	unsigned cuts; /* of its link when it was sent; a later cut drops the packet */
};

static unsigned *cuts_of(const struct raft_cluster *c, raft_id from, raft_id to)
{
	return &c->cuts[from * (c->net.nodes + 1) + to];
}

static void arrive(void *payload, bool lost)
{
	struct packet *p = payload;

	assert(p->cuts <= *cuts_of(p->cluster, p->m.from, p->m.to));
	if (lost || p->cuts != *cuts_of(p->cluster, p->m.from, p->m.to))
		raft_message_free(&p->m);
	else
		p->cluster->program->receive(p->cluster->node[p->m.to], &p->m);
	free(p);
}

bool raft_cluster_send(struct raft_cluster *c, struct raft_message *m)
{
	struct packet *p;
	unsigned delay = c->least;

	if (raft_network_route(&c->net, m->from, m->to) != RAFT_ROUTE_OPEN ||
		(c->lost > 0 && rng_chance(&c->rng, c->lost))) {
		raft_message_free(m);
		return false;
	}
	p = raft_malloc(sizeof(*p));
	*p = (struct packet){.cluster = c, .cuts = *cuts_of(c, m->from, m->to)};
	p->m = raft_message_move(m);
	if (c->most > c->least)
		delay += rng_below(&c->rng, c->most - c->least + 1);
	assert(c->least <= delay && delay <= c->most);
	raft_network_send(&c->net, (unsigned)p->m.to, delay, arrive, p);
	return true;
}

void raft_cluster_cut(struct raft_cluster *c, raft_id from, raft_id to, bool cut)
{
	if (from != RAFT_NONE)
		check_id(c, from, __func__);
	if (to != RAFT_NONE)
		check_id(c, to, __func__);
	for (raft_id a = 1; a <= c->net.nodes; a++)
		for (raft_id b = 1; b <= c->net.nodes; b++)
			if ((from == a || from == RAFT_NONE) && (to == b || to == RAFT_NONE)) {
				c->net.cut[a][b] = cut;
				*cuts_of(c, a, b) += cut;
			}
}

void raft_cluster_disturb(struct raft_cluster *c, unsigned lost, unsigned least, unsigned most)
{
	if (lost > 1000 || least > most || most == UINT_MAX)
		raft_panicf(NULL, "%s: lost must be at most 1000, and least <= most < UINT_MAX",
			__func__);
	c->lost = lost;
	c->least = least;
	c->most = most;
}

uint32_t raft_cluster_draw(struct raft_cluster *c, uint32_t n)
{
	if (n == 0)
		raft_panicf(NULL, "%s: no number is below 0", __func__);
	return rng_below(&c->rng, n);
}

/* ---- Time --------------------------------------------------------------------------- */

enum { LEADER_TIMEOUT_TICKS = 1000 }; /* see raft_cluster_leader() */

/* settle delivers the due packets and lets the nodes work, until the cluster is quiescent. */
static void settle(struct raft_cluster *c)
{
	for (bool more = true; more;) {
		more = raft_clock_run(&c->clock, c->clock.now);
		for (raft_id id = 1; id <= c->net.nodes; id++)
			more = (c->node[id] && c->program->work(c->node[id])) || more;
	}
}

void raft_cluster_tick(struct raft_cluster *c, unsigned ticks)
{
	settle(c);
	for (; ticks > 0; ticks--) {
		c->clock.now++; /* nodes tick before the messages of this tick arrive */
		for (raft_id id = 1; id <= c->net.nodes; id++)
			if (c->node[id])
				c->program->tick(c->node[id]);
		settle(c);
	}
}

/* ---- Nodes ---------------------------------------------------------------------------- */

void raft_cluster_start(struct raft_cluster *c, raft_id id)
{
	check_id(c, id, __func__);
	if (c->node[id])
		return;
	c->node[id] = c->program->start(c, id, c->arg);
	raft_network_start(&c->net, (unsigned)id);
}

void raft_cluster_crash(struct raft_cluster *c, raft_id id)
{
	void *node;

	check_id(c, id, __func__);
	node = c->node[id];
	assert(!node || c->net.host[id].up);
	c->node[id] = NULL;
	raft_network_stop(&c->net, (unsigned)id);
	if (node)
		c->program->stop(node);
}

static void check_options(const struct raft_cluster_options *o)
{
	const struct raft_machine *m = o->machine;
	const struct raft_program *p = o->program;
	unsigned voters = o->voters ? o->voters : o->nodes;

	if (o->nodes == 0 || !m == !p)
		raft_panicf(NULL, "a cluster needs nodes, and a machine or a program for them");
	if (p && !(p->start && p->stop && p->tick && p->receive && p->work))
		raft_panicf(NULL, "a cluster's program needs all of its five functions");
	if (m && (!m->apply || !m->save != !m->restore))
		raft_panicf(NULL,
			"a cluster's machine needs apply, and both or none of save and restore");
	if (m && (voters > o->nodes || voters > RAFT_MAX_MEMBERS))
		raft_panicf(NULL, "a cluster of %u nodes cannot have %u voters; the limit is %u",
			o->nodes, voters, RAFT_MIN(o->nodes, RAFT_MAX_MEMBERS));
}

struct raft_cluster *raft_cluster_new(const struct raft_cluster_options *o)
{
	struct raft_cluster *c;

	check_options(o);
	c = raft_malloc(sizeof(*c));
	*c = (struct raft_cluster){.program = o->program, .arg = o->arg, .rng.state = o->seed};
	if (!c->program) {
		c->program = &raft_replica_program;
		c->arg = c->replicas = raft_replicas_new(o);
	}
	c->node = raft_calloc(o->nodes + 1, sizeof(*c->node));
	c->cuts = raft_calloc(((size_t)o->nodes + 1) * (o->nodes + 1), sizeof(*c->cuts));
	raft_network_init(&c->net, &c->clock, o->nodes);
	for (raft_id id = 1; id <= o->nodes; id++)
		raft_cluster_start(c, id);
	return c;
}

void raft_cluster_free(struct raft_cluster *c)
{
	for (raft_id id = 1; id <= c->net.nodes; id++)
		raft_cluster_crash(c, id);
	if (c->replicas)
		raft_replicas_free(c->replicas, c->net.nodes);
	raft_network_free(&c->net);
	free(c->cuts);
	free(c->node);
	free(c);
}

struct raft_rawnode *raft_cluster_rawnode(struct raft_cluster *c, raft_id id)
{
	check_has_machine(c, __func__);
	check_id(c, id, __func__);
	return c->replicas[id].app.rn;
}

void *raft_cluster_state(struct raft_cluster *c, raft_id id)
{
	check_has_machine(c, __func__);
	check_id(c, id, __func__);
	return c->replicas[id].state;
}

void raft_cluster_compact(struct raft_cluster *c, raft_id id)
{
	check_has_machine(c, __func__);
	check_id(c, id, __func__);
	if (c->node[id])
		raft_replica_compact(c->node[id]);
}

/* current_leader returns the leader with the highest term, or RAFT_NONE. */
static raft_id current_leader(struct raft_cluster *c)
{
	raft_id leader = RAFT_NONE;
	raft_term term = 0;

	for (raft_id id = 1; id <= c->net.nodes; id++) {
		struct raft_basic_status s;

		if (!c->node[id])
			continue;
		s = raft_rawnode_basic_status(raft_cluster_rawnode(c, id));
		if (s.soft_state.raft_state == RAFT_STATE_LEADER && s.hard_state.term > term) {
			leader = id;
			term = s.hard_state.term;
		}
	}
	return leader;
}

raft_id raft_cluster_leader(struct raft_cluster *c)
{
	raft_id leader;

	check_has_machine(c, __func__);
	leader = current_leader(c);
	for (int ticks = 0; !leader && ticks < LEADER_TIMEOUT_TICKS; ticks++) {
		raft_cluster_tick(c, 1);
		leader = current_leader(c);
	}
	return leader;
}
