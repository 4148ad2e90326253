/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Broken and refused connections. From them a node learns that its leader's process has ended, and
 * reacts as the server does (raft/extra/early_election.h). A crashed node refuses connections until
 * it restarts. Sometimes a network that is cut in both directions refuses them too.
 */
#include "lab/sim/chaos/chaos_internal.h"

/* ---- Connections ------------------------------------------------------------------ */

static bool reaches(const struct sim_chaos *c, raft_id from, raft_id to)
{
	const struct held *held = &c->held[from][to];
	bool stands_still = c->sim->now >= held->from && c->sim->now < held->until;

	return !c->sim->link[from][to].cut && !stands_still;
}

/* A node retries a broken connection for this long before it considers the process dead. */
#define RECONNECT_TIME_MAX SIM_TICK

/* try_again returns the result of a new connection. */
static struct early_link try_again(const struct sim_chaos *c, raft_id id, raft_id peer)
{
	bool there = reaches(c, id, peer), back = reaches(c, peer, id), up = c->sim->node[peer].rn;
	bool stands = there && back && up;

	return (struct early_link){.has_inbound = stands,
		.has_outbound = stands,
		.refused = there == back && (there || c->refuses[id][peer]),
		.closed = there && back ? !up : c->closed[id][peer],
		.down_time = c->sim->now - c->parted[id][peer]};
}

/* plan_disconnect_check lets a node notice soon that its connections to peer have ended. */
static void plan_disconnect_check(struct sim_chaos *c, raft_id id, raft_id peer)
{
	chaos_plan(c, &(struct due){.at = c->sim->now + 1 + 3 * c->profile.min_delay,
			      .kind = DUE_PARTED,
			      .action = {.node = id, .peer = peer}});
}

static void part(struct sim_chaos *c, raft_id id, raft_id peer)
{
	c->parted[id][peer] = c->sim->now;
	plan_disconnect_check(c, id, peer);
}

static void cut(struct sim_chaos *c, raft_id a, raft_id b)
{
	if (!c->sim->link[b][a].cut)
		return;
	c->refuses[a][b] = c->refuses[b][a] = rng_chance(&c->rng, c->profile.refuse);
	c->closed[a][b] = c->closed[b][a] = rng_chance(&c->rng, c->profile.close);
	part(c, a, b);
	part(c, b, a);
}

/* met: there may be a connection again. */
static void met(struct sim_chaos *c, raft_id id, raft_id peer)
{
	if (c->lost[id] == peer)
		early_election_wait(&c->early[id], c->sim->now);
}

void chaos_connections(struct sim_chaos *c, const struct sim_action *a)
{
	if (!c->profile.early_election)
		return;
	if (a->kind == SIM_CRASH)
		c->early[a->node] = (struct early_election){.next = EARLY_ELECTION_NEVER};
	if (a->kind == SIM_CUT)
		cut(c, a->peer, a->node);
	if (a->kind == SIM_HEAL) {
		met(c, a->peer, a->node);
		met(c, a->node, a->peer);
	}
	for (raft_id id = 1; id <= c->sim->nodes; id++) {
		if (a->kind == SIM_CRASH && id != a->node)
			part(c, id, a->node);
		if (a->kind == SIM_RESTART)
			met(c, id, a->node);
	}
}

/* ---- The reaction of a node -------------------------------------------------------- */

static void begin(struct sim_chaos *c, raft_id id, raft_id lost)
{
	const struct sim_options *o = &c->sim->options;
	uint64_t turn = o->heartbeat_tick * SIM_TICK + SIM_TICK / 2 + 4 * c->profile.min_delay;
	struct raft_status st;

	c->lost[id] = lost;
	raft_rawnode_status(c->sim->node[id].rn, &st);
	early_election_begin(
		&c->early[id], &st, lost, turn, (uint64_t)o->election_tick * SIM_TICK, c->sim->now);
	raft_status_free(&st);
}

static void forget(struct sim_chaos *c, raft_id id, raft_id leader, struct sim_action *a)
{
	begin(c, id, leader);
	*a = SIM_ACTION(SIM_FORGET, .node = id);
}

bool chaos_parted(struct sim_chaos *c, raft_id id, raft_id peer, struct sim_action *a)
{
	const struct raft *r = sim_raft(c->sim, id);
	struct early_link link = try_again(c, id, peer);

	if (!r || r->lead != peer || link.has_inbound || !link.refused)
		return false;
	/* A connection ends only after its messages have arrived. */
	if (c->sim->link[peer][id].len > 0 || !early_link_is_dead(&link, RECONNECT_TIME_MAX)) {
		plan_disconnect_check(c, id, peer);
		return false;
	}
	forget(c, id, peer, a);
	return true;
}

bool chaos_hears(struct sim_chaos *c, struct sim_action *a)
{
	const struct sim_link *link = &c->sim->link[a->peer][a->node];
	struct raft_rawnode *rn = c->sim->node[a->node].rn;

	if (!c->profile.early_election || a->kind != SIM_DELIVER || !rn)
		return false;
	struct raft_basic_status st = raft_rawnode_basic_status(rn);
	int at = sim_find_packet(c->sim, a->peer, a->node, a->type, a->nth);
	if (!early_election_leader_asks(&st, &link->v[at].m))
		return false;
	forget(c, a->node, a->peer, a);
	early_election_wait(&c->early[a->node], c->sim->now);
	return true;
}

static bool asks(struct sim_chaos *c, raft_id id)
{
	struct raft_basic_status st = raft_rawnode_basic_status(c->sim->node[id].rn);

	if (early_election_deposes(&c->early[id], &st))
		begin(c, id, RAFT_NONE);
	return early_election_asks(&c->early[id], &st, c->sim->now);
}

bool chaos_asks(struct sim_chaos *c, raft_id id, struct sim_action *a)
{
	*a = SIM_ACTION(SIM_CAMPAIGN, .node = id);
	return c->sim->now >= c->early[id].next && c->sim->node[id].rn && asks(c, id);
}

void chaos_plan_asking(struct sim_chaos *c)
{
	for (raft_id id = 1; id <= c->sim->nodes && c->profile.early_election; id++) {
		if (c->sim->now < c->early[id].next && c->sim->node[id].rn)
			asks(c, id); /* not yet; but an election may have changed its plan */
		if (c->early[id].next == c->planned[id])
			continue;
		c->planned[id] = c->early[id].next;
		if (c->planned[id] != EARLY_ELECTION_NEVER)
			chaos_plan(c, &(struct due){.at = c->planned[id],
					      .kind = DUE_ASK,
					      .action = {.node = id}});
	}
}
