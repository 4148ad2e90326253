/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Faults of each kind. Faults hurt most if they hit leaders, elections, or several nodes at once,
 * so these are the most frequent.
 */
#include "lab/sim/chaos/chaos_internal.h"

/* a_while is a time in which elections can happen: a fraction of an election timeout, up to
 * four of them. */
static uint64_t a_while(struct sim_chaos *c)
{
	uint64_t timeout = (uint64_t)c->sim->options.election_tick * SIM_TICK;

	return timeout / 4 + rng_below(&c->rng, (uint32_t)(timeout * 4));
}

/* ---- Links ------------------------------------------------------------------------ */

/* cut blocks a link for a time. Its messages are lost, or arrive late, as on a connection that
 * stalls and then goes on. */
static void cut(struct sim_chaos *c, raft_id from, raft_id to, uint64_t at, uint64_t until)
{
	if (from == to)
		return;
	if (rng_chance(&c->rng, c->profile.hold)) {
		c->held[from][to] =
			(struct held){.from = at, .until = until + rng_below(&c->rng, SIM_TICK)};
		return;
	}
	chaos_at(c, at, SIM_ACTION(SIM_CUT, .peer = from, .node = to));
	chaos_at(c, until, SIM_ACTION(SIM_HEAL, .peer = from, .node = to));
}

/* isolate cuts a node off, in one direction or both; some others may stay within reach. */
static void isolate(struct sim_chaos *c, raft_id id, unsigned reach)
{
	uint64_t until = c->sim->now + a_while(c);
	unsigned how = rng_below(&c->rng, 4);

	for (raft_id other = 1; other <= c->sim->nodes; other++) {
		if (rng_chance(&c->rng, reach))
			continue;
		if (how != 1)
			cut(c, id, other, c->sim->now, until);
		if (how != 2)
			cut(c, other, id, c->sim->now, until);
	}
}

/* split makes two parts of the cluster, after a delay. */
static void split(struct sim_chaos *c, uint64_t delay)
{
	uint64_t at = c->sim->now + delay, until = at + a_while(c);
	uint32_t side = (uint32_t)rng_next(&c->rng);

	for (raft_id from = 1; from <= c->sim->nodes; from++)
		for (raft_id to = 1; to <= c->sim->nodes; to++)
			if (((side >> from) ^ (side >> to)) & 1)
				cut(c, from, to, at, until);
}

/* ---- Nodes ------------------------------------------------------------------------- */

/* hang stops a node's disk until that time. */
static void hang(struct sim_chaos *c, raft_id id, uint64_t until)
{
	c->disk_busy[id] = RAFT_MAX(c->disk_busy[id], until);
}

static void crash(struct sim_chaos *c, raft_id id)
{
	uint64_t at = c->sim->now + rng_below(&c->rng, 2 * SIM_TICK);

	if (rng_chance(&c->rng, 500))
		hang(c, id, at + 1);
	chaos_at(c, at, SIM_ACTION(SIM_CRASH, .node = id));
	chaos_at(c, at + (rng_chance(&c->rng, 400) ? 1 : a_while(c)),
		SIM_ACTION(SIM_RESTART, .node = id));
}

static void crash_some(struct sim_chaos *c)
{
	bool all = rng_chance(&c->rng, 100);

	if (!all) {
		crash(c, chaos_node(c));
		return;
	}
	for (raft_id id = 1; id <= c->sim->nodes; id++)
		crash(c, id);
}

static void campaign(struct sim_chaos *c, raft_id id)
{
	if (id)
		chaos_at(c, c->sim->now + rng_below(&c->rng, SIM_TICK / 4),
			SIM_ACTION(SIM_CAMPAIGN, .node = id));
}

static void put(struct sim_chaos *c, raft_id id)
{
	unsigned writes = rng_chance(&c->rng, 150) ? 2 + rng_below(&c->rng, 3) : 1;

	chaos_at(c, c->sim->now,
		SIM_ACTION(SIM_PUT, .node = id, .client = 1 + rng_below(&c->rng, SIM_CLIENTS),
			.key = 1 + rng_below(&c->rng, SIM_KEYS), .value = c->value + 1,
			.times = writes));
	c->value += writes;
}

/* topple hits the leader with a fault, ideally just after it has accepted a write. */
static void topple(struct sim_chaos *c)
{
	raft_id lead = sim_leader(c->sim);

	if (!lead) {
		campaign(c, chaos_up(c));
		return;
	}
	if (rng_chance(&c->rng, 600))
		put(c, lead);
	switch (rng_below(&c->rng, 5)) {
	case 0:
		crash(c, lead);
		break;
	case 1: /* with some of its followers, as at the start of figure 8 */
		isolate(c, lead, 300);
		break;
	case 2:
		isolate(c, lead, 0);
		campaign(c, chaos_up(c));
		break;
	case 3:
		chaos_at(c, c->sim->now, SIM_ACTION(SIM_FORGET, .node = chaos_node(c)));
		campaign(c, chaos_up(c));
		break;
	default:
		campaign(c, chaos_up(c));
		break;
	}
}

/* rivals makes several nodes campaign at once. A voter that crashes and restarts meanwhile may have
 * forgotten its vote before the next candidate asks. */
static void rivals(struct sim_chaos *c)
{
	unsigned n = 2 + rng_below(&c->rng, 2);
	bool crashes = rng_chance(&c->rng, 400);

	while (n-- > 0)
		campaign(c, chaos_up(c));
	for (raft_id id = 1; id <= c->sim->nodes && crashes; id++) {
		uint64_t at = c->sim->now + rng_below(&c->rng, 2 * SIM_TICK);

		if (!rng_chance(&c->rng, 400))
			continue;
		if (rng_chance(&c->rng, 500))
			hang(c, id, at + 1);
		chaos_bounce(c, id, at);
	}
}

static void mute(struct sim_chaos *c)
{
	static const enum raft_message_type types[] = {MSG_APP, MSG_APP_RESP, MSG_VOTE_RESP,
		MSG_HEARTBEAT, MSG_HEARTBEAT_RESP, MSG_SNAP, MSG_VOTE, MSG_PRE_VOTE_RESP};

	c->mute = types[rng_below(&c->rng, sizeof(types) / sizeof(*types))];
	c->mute_until = c->sim->now + a_while(c);
}

/* ---- Members and leaders -------------------------------------------------------------- */

/* exchange replaces as many voters as it can, so that the old and the new majority may share no
 * node. Then the cluster may split. */
static void exchange(struct sim_chaos *c, struct sim_action *a)
{
	const struct raft_ids *voters = &c->sim->node[a->node].conf_state.voters;
	bool votes[SIM_MAX_NODES + 1] = {false};

	for (uint32_t i = 0; i < voters->len; i++)
		votes[voters->id[i]] = true;
	for (raft_id id = 1; id <= c->sim->nodes && a->changes_len < SIM_CHANGES / 2; id++)
		if (!votes[id])
			a->changes[a->changes_len++] = (struct raft_conf_change_single){
				.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = id};
	for (unsigned n = a->changes_len, i = 0; n > 0 && i < voters->len; n--, i++)
		a->changes[a->changes_len++] = (struct raft_conf_change_single){
			.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = voters->id[i]};
	if (rng_chance(&c->rng, 500))
		split(c, rng_below(&c->rng, 3 * SIM_TICK));
}

static void change(struct sim_chaos *c)
{
	static const enum raft_conf_change_type types[] = {RAFT_CONF_CHANGE_ADD_NODE,
		RAFT_CONF_CHANGE_ADD_NODE, RAFT_CONF_CHANGE_ADD_LEARNER_NODE,
		RAFT_CONF_CHANGE_REMOVE_NODE};
	struct sim_action a = {.kind = SIM_CHANGE, .node = sim_leader(c->sim)};

	if (!a.node || rng_chance(&c->rng, 100))
		a.node = chaos_node(c);
	a.transition = (enum raft_conf_change_transition)rng_below(&c->rng, 3);
	if (rng_chance(&c->rng, 400)) {
		exchange(c, &a);
	} else {
		a.changes_len = 1 + (rng_chance(&c->rng, 500) ? rng_below(&c->rng, 3) : 0);
		for (unsigned i = 0; i < a.changes_len; i++)
			a.changes[i] = (struct raft_conf_change_single){
				.type = types[rng_below(&c->rng, sizeof(types) / sizeof(*types))],
				.node_id = chaos_node(c)};
	}
	if (a.changes_len == 0)
		return;
	chaos_at(c, c->sim->now, a);
	/* Only a request leaves an explicit joint configuration. Ask twice, as one may be lost. */
	for (int i = 0; i < 2 && a.transition == RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT; i++)
		chaos_at(c, c->sim->now + a_while(c), SIM_ACTION(SIM_LEAVE, .node = a.node));
}

static void transfer(struct sim_chaos *c)
{
	raft_id lead = sim_leader(c->sim);

	if (lead)
		chaos_at(c, c->sim->now,
			SIM_ACTION(SIM_TRANSFER, .node = lead, .peer = chaos_node(c)));
}

/* ---- Clients ------------------------------------------------------------------------------ */

/* asked chooses the node that a client asks: mostly one that believes it leads, perhaps wrongly. */
static raft_id asked(struct sim_chaos *c)
{
	raft_id any = chaos_node(c);
	bool leads = rng_chance(&c->rng, 800);

	for (unsigned i = 0; i < c->sim->nodes && leads; i++) {
		raft_id id = (any + i) % c->sim->nodes + 1;
		const struct raft *r = sim_raft(c->sim, id);

		if (r && r->state == RAFT_STATE_LEADER)
			return id;
	}
	return any;
}

static void get(struct sim_chaos *c)
{
	chaos_at(c, c->sim->now,
		SIM_ACTION(SIM_GET, .node = asked(c), .client = 1 + rng_below(&c->rng, SIM_CLIENTS),
			.key = 1 + rng_below(&c->rng, SIM_KEYS)));
}

/* ---- All kinds ---------------------------------------------------------------------------- */

static void cut_off(struct sim_chaos *c)
{
	/* Drawn first, not as an argument: compilers evaluate arguments in different orders. */
	unsigned reach = rng_chance(&c->rng, 500) ? 500 : 0;

	isolate(c, chaos_node(c), reach);
}

static void split_now(struct sim_chaos *c)
{
	split(c, 0);
}

static void compact(struct sim_chaos *c)
{
	chaos_at(c, c->sim->now, SIM_ACTION(SIM_COMPACT, .node = chaos_node(c)));
}

static void write_something(struct sim_chaos *c)
{
	put(c, asked(c));
}

#define EVERY(field) offsetof(struct sim_fault_profile, field)

static const struct {
	size_t every;  /* how often: a field of the fault profile, ... */
	uint64_t unit; /* ... in these units */
	void (*make)(struct sim_chaos *c);
} fault_kinds[] = {
	{EVERY(cut_every), SIM_TICK, cut_off},
	{EVERY(split_every), SIM_TICK, split_now},
	{EVERY(crash_every), SIM_TICK, crash_some},
	{EVERY(topple_every), SIM_TICK, topple},
	{EVERY(rival_every), SIM_TICK, rivals},
	{EVERY(mute_every), SIM_TICK, mute},
	{EVERY(change_every), SIM_TICK, change},
	{EVERY(transfer_every), SIM_TICK, transfer},
	{EVERY(compact_every), SIM_TICK, compact},
	{EVERY(put_every), 1, write_something},
	{EVERY(get_every), 1, get},
};

static void plan(struct sim_chaos *c, size_t kind)
{
	uint64_t every = *(unsigned *)(void *)((char *)&c->profile + fault_kinds[kind].every) *
			 fault_kinds[kind].unit;

	if (every > 0)
		chaos_plan(c, &(struct due){.at = c->sim->now + 1 +
						  rng_below(&c->rng, (uint32_t)(2 * every)),
				      .kind = DUE_FAULT,
				      .fault = kind});
}

void chaos_plan_faults(struct sim_chaos *c)
{
	for (size_t kind = 0; kind < sizeof(fault_kinds) / sizeof(*fault_kinds); kind++)
		plan(c, kind);
}

void chaos_inject_fault(struct sim_chaos *c, size_t kind)
{
	fault_kinds[kind].make(c);
	plan(c, kind);
}
