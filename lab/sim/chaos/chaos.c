/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A random run: clocks tick, messages travel, disks work, and faults happen.
 */
#include "lab/sim/chaos/chaos_internal.h"

#include <stdlib.h>

/* ---- The agenda ------------------------------------------------------------------------ */

void chaos_plan(struct sim_chaos *c, const struct due *d)
{
	struct due *one = raft_malloc(sizeof(*one));

	*one = *d;
	raft_event_queue_push(&c->events, d->at, one);
}

bool chaos_due(struct sim_chaos *c, uint64_t until, struct due *d)
{
	struct raft_event item;

	if (!raft_event_queue_pop(&c->events, until, &item))
		return false;
	*d = *(struct due *)item.arg;
	free(item.arg);
	return true;
}

/* ---- Choosing ----------------------------------------------------------------------- */

raft_id chaos_node(struct sim_chaos *c)
{
	return 1 + rng_below(&c->rng, c->sim->nodes);
}

raft_id chaos_up(struct sim_chaos *c)
{
	raft_id first = chaos_node(c);

	for (unsigned i = 0; i < c->sim->nodes; i++) {
		raft_id id = (first + i) % c->sim->nodes + 1;

		if (c->sim->node[id].rn)
			return id;
	}
	return RAFT_NONE;
}

void chaos_at(struct sim_chaos *c, uint64_t at, struct sim_action a)
{
	chaos_plan(c, &(struct due){.at = at, .kind = DUE_ACTION, .action = a});
}

void chaos_bounce(struct sim_chaos *c, raft_id id, uint64_t at)
{
	chaos_at(c, at, SIM_ACTION(SIM_CRASH, .node = id));
	chaos_at(c, at, SIM_ACTION(SIM_RESTART, .node = id));
	if (rng_chance(&c->rng, 500))
		chaos_at(c, at, SIM_ACTION(SIM_CAMPAIGN, .node = id));
}

/* ---- Messages ------------------------------------------------------------------------ */

static void plan_packet(struct sim_chaos *c, uint64_t at, enum sim_action_kind kind, raft_id from,
	raft_id to, uint64_t packet)
{
	chaos_plan(c, &(struct due){.at = at,
			      .kind = DUE_PACKET,
			      .packet = packet,
			      .action = {.kind = kind, .node = to, .peer = from}});
}

static uint64_t delay(struct sim_chaos *c, raft_id from, raft_id to)
{
	const struct sim_fault_profile *w = &c->profile;
	uint64_t d = w->min_delay + rng_below(&c->rng, w->max_delay - w->min_delay + 1);

	if (from == c->slow_from && to == c->slow_to)
		d *= 5;
	return rng_chance(&c->rng, w->slow) ? d * 10 : d;
}

/* break_promise may crash a node that has just sent a vote, an acknowledgement or entries. The node
 * must remember them after its restart. */
static void break_promise(struct sim_chaos *c, const struct raft_message *m)
{
	bool promise = m->type == MSG_VOTE_RESP || m->type == MSG_APP_RESP || m->type == MSG_APP;

	if (promise && !m->reject && rng_chance(&c->rng, c->profile.promise_crash))
		chaos_bounce(c, m->from, c->sim->now);
}

/* sent decides on the delivery of a message that was just sent. */
static void sent(void *arg, raft_id from, raft_id to, const struct sim_packet *p)
{
	struct sim_chaos *c = arg;
	const struct sim_fault_profile *w = &c->profile;
	const struct held *held = &c->held[from][to];
	uint64_t now = c->sim->now, arrives = now + delay(c, from, to);
	bool muted = now < c->mute_until && p->m.type == c->mute;

	if (c->over) /* the calm delivers by itself */
		return;
	if (now >= held->from && now < held->until)
		arrives = RAFT_MAX(arrives, held->until);
	if (p->m.type == MSG_PRE_VOTE_RESP && p->m.reject)
		early_election_refused(&c->early[from], now);
	break_promise(c, &p->m);
	if (muted || rng_chance(&c->rng, w->lose)) {
		plan_packet(c, arrives, SIM_DROP, from, to, p->id);
		return;
	}
	if (rng_chance(&c->rng, w->duplicate)) {
		plan_packet(c, arrives, SIM_COPY, from, to, p->id);
		arrives += delay(c, from, to);
	}
	plan_packet(c, arrives, SIM_DELIVER, from, to, p->id);
}

void chaos_report(struct sim_chaos *c, const struct sim_action *a)
{
	bool arrived = a->kind == SIM_DELIVER && c->sim->node[a->node].rn;
	uint64_t at = c->sim->now + c->profile.min_delay;

	if (a->type == MSG_SNAP)
		chaos_at(c, at,
			SIM_ACTION(SIM_REPORT, .node = a->peer, .peer = a->node, .ok = arrived));
	else if (!arrived && rng_chance(&c->rng, 200))
		chaos_at(c, at, SIM_ACTION(SIM_UNREACHABLE, .node = a->peer, .peer = a->node));
}

/* ---- Clocks and disks -------------------------------------------------------------------- */

static void plan_node(struct sim_chaos *c, enum due_kind kind, raft_id id, uint64_t at)
{
	chaos_plan(c, &(struct due){.at = at, .kind = kind, .action = {.node = id}});
}

/* A disk with a backlog takes time for this many writes, and batches the others with them. */
#define UNBATCHED_WRITES_MAX 8

/* plan_work puts the work of one node's storage threads into the event queue. */
static void plan_work(struct sim_chaos *c, raft_id id)
{
	const struct sim_node *n = &c->sim->node[id];

	for (; c->appends[id] < n->append_work.len; c->appends[id]++) {
		uint64_t at = RAFT_MAX(c->disk_busy[id], c->sim->now);

		if (c->appends[id] < UNBATCHED_WRITES_MAX)
			at += rng_below(&c->rng, c->profile.max_disk_delay + 1);
		c->disk_busy[id] = at;
		plan_node(c, DUE_APPEND, id, at);
	}
	for (; c->applies[id] < n->apply_work.len; c->applies[id]++)
		plan_node(c, DUE_APPLY, id,
			c->sim->now + rng_below(&c->rng, c->profile.max_disk_delay + 1));
}

void chaos_plan_work(struct sim_chaos *c)
{
	for (raft_id id = 1; id <= c->sim->nodes && c->sim->options.async; id++)
		plan_work(c, id);
}

/* ---- One after another ----------------------------------------------------------------------- */

bool chaos_take(struct sim_chaos *c, const struct due *d, struct sim_action *a)
{
	raft_id id = d->action.node;

	switch (d->kind) {
	case DUE_ACTION:
		*a = d->action;
		return true;
	case DUE_PACKET:
		if (!sim_packet_action(c->sim, d->action.peer, id, d->packet, d->action.kind, a))
			return false;
		if (chaos_hears(c, a)) {
			chaos_plan(c, d);
			return true;
		}
		chaos_report(c, a);
		return true;
	case DUE_TICK:
		plan_node(c, DUE_TICK, id, d->at + c->period[id]);
		*a = SIM_ACTION(SIM_TICK_CLOCK, .node = id, .times = 1);
		return true;
	case DUE_APPEND:
		c->appends[id] -= c->appends[id] > 0;
		*a = SIM_ACTION(SIM_APPEND, .node = id);
		return true;
	case DUE_APPLY:
		c->applies[id] -= c->applies[id] > 0;
		*a = SIM_ACTION(SIM_APPLY, .node = id);
		return true;
	case DUE_PARTED:
		return chaos_parted(c, id, d->action.peer, a);
	case DUE_ASK:
		return chaos_asks(c, id, a);
	default:
		chaos_inject_fault(c, d->fault);
		return false;
	}
}

/* The calm fails after this many election timeouts. It also has a minimum in ticks, because nearly
 * equal timeouts split the vote again and again. */
#define CALM_TIMEOUTS 60
#define CALM_TICKS 900

struct sim_action sim_chaos_calm(const struct sim_options *o)
{
	return SIM_ACTION(
		SIM_CALM, .times = RAFT_MAX(CALM_TIMEOUTS * o->election_tick, CALM_TICKS));
}

bool sim_chaos_next(struct sim_chaos *c, struct sim_action *a)
{
	struct due d;

	if (c->over || c->sim->failure.property)
		return false;
	chaos_plan_work(c);
	chaos_plan_asking(c);
	while (chaos_due(c, c->end - 1, &d)) {
		c->sim->now = d.at;
		if (chaos_take(c, &d, a) && sim_can(c->sim, a)) {
			a->at = d.at;
			chaos_connections(c, a);
			return true;
		}
		chaos_plan_asking(c);
	}
	c->over = true;
	*a = sim_chaos_calm(&c->sim->options);
	a->at = c->end;
	a->ok = c->profile.change_every == 0 && rng_chance(&c->rng, 400);
	return true;
}

/* ---- Whole runs ----------------------------------------------------------------------------- */

struct sim_chaos *sim_chaos_new(struct sim *sim, const struct sim_fault_profile *w, uint64_t seed)
{
	struct sim_chaos *c = raft_calloc(1, sizeof(*c));

	c->sim = sim;
	c->profile = *w;
	c->rng.state = seed;
	c->end = sim->now + (uint64_t)w->ticks * SIM_TICK;
	if (sim->nodes > 1 && rng_chance(&c->rng, 300)) {
		c->slow_from = (unsigned)chaos_node(c);
		c->slow_to = (unsigned)chaos_node(c);
	}
	for (raft_id id = 1; id <= sim->nodes; id++) {
		c->period[id] = SIM_TICK - w->skew + rng_below(&c->rng, 2 * w->skew + 1);
		plan_node(c, DUE_TICK, id, sim->now + rng_below(&c->rng, SIM_TICK));
	}
	chaos_plan_faults(c);
	for (raft_id id = 1; id <= sim->nodes; id++)
		c->planned[id] = c->early[id].next = EARLY_ELECTION_NEVER;
	for (raft_id from = 1; from <= sim->nodes; from++)
		for (raft_id to = 1; to <= sim->nodes; to++)
			for (uint32_t i = 0; i < sim->link[from][to].len; i++)
				sent(c, from, to, &sim->link[from][to].v[i]);
	sim->on_send = sent;
	sim->on_send_arg = c;
	return c;
}

void sim_chaos_free(struct sim_chaos *c)
{
	c->sim->on_send = NULL;
	while (chaos_due(c, UINT64_MAX, &(struct due){0}))
		;
	free(c->events.v);
	free(c);
}
