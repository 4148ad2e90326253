/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Playing runs.
 */
#include "lab/sim/play.h"
#include "lab/sim/driver/chaos.h"
#include "lab/sim/driver/drill.h"
#include "lab/cluster/trace.h"

struct sim *volatile play_sim;
volatile size_t play_steps;
volatile bool play_judged;

static struct sim *begin(struct run *run, uint64_t seed, const struct sim_options *o)
{
	run_begin(run, seed, o);
	play_sim = NULL;
	play_steps++;
	return play_sim = sim_new(o);
}

/* step does an action and notes it, if it can be done. */
static bool step(struct run *run, struct sim *sim, const struct sim_action *a)
{
	if (sim->failure.property || !sim_can(sim, a) || !run_add(run, a))
		return false;
	play_steps++;
	sim_do(sim, a);
	return true;
}

/* ---- The end -------------------------------------------------------------------------- */

static uint64_t digest_of(const struct sim *sim)
{
	struct dice rng = {sim->steps};

	for (raft_id id = 1; id <= sim->nodes; id++) {
		const struct sim_node *n = &sim->node[id];
		const struct raft *r = sim_raft(sim, id);

		rng.state ^= dice_next(&rng) + n->kv.digest;
		rng.state ^= dice_next(&rng) + n->applied;
		rng.state ^= dice_next(&rng) + (r ? r->term : 0);
	}
	rng.state ^= dice_next(&rng) + sim->packets;
	return dice_next(&rng);
}

static bool nobody_committed(const struct sim *sim)
{
	for (raft_id id = 1; id <= sim->nodes; id++)
		if (sim->node[id].applied > 1 || sim->node[id].restored > 1)
			return false;
	return true;
}

static void judge(struct sim *sim)
{
	play_judged = true;
	sim_finish(sim);
	play_judged = false;
}

static void end(struct run *run, struct sim *sim, bool whole)
{
	if (whole)
		judge(sim);
	run->failure = sim->failure;
	run->events = sim->events;
	run->digest = digest_of(sim);
	run->idle = nobody_committed(sim);
	play_sim = NULL;
	sim_free(sim);
	run->over = true;
}

/* ---- Whole runs ------------------------------------------------------------------------- */

/* A run of so many actions goes over to its calm end at once. */
#define STORM (RUN_ACTIONS / 2)

static void calm(struct run *run, struct sim *sim)
{
	sim->on_send = NULL;
	step(run, sim,
		&(struct sim_action){.kind = SIM_CALM,
			.at = sim->now,
			.times = 60 * sim->options.election_tick});
}

void play_seed(struct run *run, const struct sim_options *o, uint64_t seed, size_t limit)
{
	struct sim_weather w = sim_weather_draw(o, seed);
	struct sim *sim = begin(run, seed, o);
	struct sim_chaos *c = sim_chaos_new(sim, &w, seed);
	struct sim_action a;

	while (run->len < limit && run->len < STORM && sim_chaos_next(c, &a))
		step(run, sim, &a);
	if (run->len == STORM && run->len < limit)
		calm(run, sim);
	sim_chaos_free(c);
	end(run, sim, run->len < limit);
}

void play_schedule(struct run *run, const struct sim_schedule *s, size_t limit)
{
	struct sim *sim = begin(run, 0, &s->options);
	size_t i = 0;

	for (; i < s->actions.len && run->len < limit && !sim->failure.property; i++)
		step(run, sim, &s->actions.v[i]);
	end(run, sim, i == s->actions.len);
}

void play_drill(struct run *run, uint64_t number, size_t limit)
{
	struct drill d = drill_begin(number);
	struct sim *sim = begin(run, 0, &d.schedule->options);
	struct sim_action a;

	while (run->len < limit && !sim->failure.property && drill_next(&d, sim, &a))
		step(run, sim, &a);
	end(run, sim, run->len < limit);
	run->drill = number;
}

/* ---- With a record --------------------------------------------------------------------- */

/* last_words begins the last action, and leaves it at that: the process would not survive it. */
static void last_words(struct sim *sim, const struct sim_action *a)
{
	const struct sim_link *link = &sim->link[a->peer][a->node];
	int i;

	sim->now = RAFT_MAX(sim->now, a->at);
	if (a->kind == SIM_CALM)
		return;
	sim_trace_event(sim->trace, a);
	if (a->kind != SIM_DELIVER && a->kind != SIM_COPY)
		return;
	i = sim_find_packet(sim, a->peer, a->node, a->type, a->nth);
	if (i >= 0)
		sim_trace_arrived(sim->trace, &link->v[i], SIM_ARRIVED, a->kind == SIM_COPY);
}

struct sim_trace *play_traced(const struct run *run, void (*show)(const struct sim *sim))
{
	bool fatal = run->fatal && run->len > 0;
	size_t len = run->len - fatal;
	struct sim_trace *t = sim_trace_new();
	struct sim *sim = play_sim = sim_new(&run->options);

	sim_trace_begin(t, sim);
	for (size_t i = 0; i < len && !sim->failure.property; i++) {
		play_steps++;
		sim_do(sim, &run->v[i]);
	}
	if (fatal && !sim->failure.property) {
		last_words(sim, &run->v[len]);
		sim->failure = run->failure;
	}
	judge(sim);
	if (show)
		show(sim);
	play_sim = NULL;
	sim_trace_end(t, sim);
	/* sim is left to the end of the process: after such a run, freeing it may crash. */
	return t;
}
