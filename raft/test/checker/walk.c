/* SPDX-License-Identifier: Apache-2.0 */
/* Random runs. Each has its own mixture of faults, and lacks some kinds altogether. */
#include "raft/simulation/rng.h"
#include "raft/test/checker/checker.h"

enum { STEPS = 400, WEIGHT_MAX = 4, ENTRIES_MAX = 60, EVENTS_MAX = 200 };

static struct rng rng;

static unsigned below(unsigned n)
{
	return rng_below(&rng, n);
}

static bool one_in(unsigned n)
{
	return below(n) == 0;
}

static unsigned draw_node(void)
{
	return 1 + below(setup.nodes);
}

static unsigned draw_set(void)
{
	return below(BIT(NODES_MAX + 1));
}

/* A check of progress costs as much as a hundred steps, so most runs check only safety. Half of
 * those have options for which no progress is promised, as in a cluster with etcd's members. */
static void draw_options(struct search search)
{
	setup.demands_progress = one_in(16);
	bool is_promised = setup.demands_progress || one_in(2);

	setup.pre_vote = is_promised || one_in(2);
	setup.check_quorum = is_promised || one_in(2);
	setup.step_down_on_removal = is_promised || one_in(2);
	setup.commit_in_votes = is_promised ? ~0u : draw_set();
	if (!search.commit_in_votes)
		setup.commit_in_votes = 0;
	setup.lease_reads = setup.check_quorum && one_in(3);
	setup.single_entries = one_in(4);
}

static void draw_setup(struct search search)
{
	setup.nodes = 2 + below(search.nodes_max - 1);
	setup.voters = draw_node();
	setup.learners = below(setup.nodes - setup.voters + 1);
	setup.begin = below(BEGINS);
	setup.io = below(IOS);
	setup.restart = below(RESTARTS);
	setup.stops_removed = one_in(3);
	setup.compacts_at_once = one_in(4);
	setup.fast_clocks = draw_set();
	draw_options(search);
}

/* A kind occurs as often as its weight says. */
struct mixture {
	enum move_kind kinds[MOVE_RECOVER * WEIGHT_MAX];
	unsigned len;
	unsigned events_per_fault;
};

static struct mixture draw_mixture(void)
{
	struct mixture mixture = {.events_per_fault = 2u << below(4)};

	for (enum move_kind kind = MOVE_DROP; kind < MOVE_RECOVER; kind++) {
		bool is_needed = kind == MOVE_CHANGE || kind == MOVE_TIME_OUT || kind == MOVE_TICK;

		if (!is_needed && one_in(3))
			continue;
		unsigned weight = kind == MOVE_WAIT ? 1 : 1 + below(WEIGHT_MAX);
		for (unsigned i = 0; i < weight; i++)
			mixture.kinds[mixture.len++] = kind;
	}
	return mixture;
}

/* The change may be invalid. */
static struct change draw_change(struct members members)
{
	struct change change = {0};
	unsigned size = one_in(2) ? 1 : 1 + below(NODES_MAX);

	if (members.outgoing && !one_in(4))
		return change;
	if (one_in(4))
		change.transition = below(RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT + 1);
	for (unsigned i = 0; i < size; i++) {
		unsigned id = draw_node();
		enum role opposite = members.voters & BIT(id) ? ROLE_NONE : ROLE_VOTER;

		change.role[id] = one_in(2) ? opposite : ROLE_VOTER + below(ROLES - 1);
	}
	return change;
}

/* Returns: the next leader from id on, or id if no node leads. */
static unsigned find_leader(unsigned id)
{
	for (unsigned i = 0; i < setup.nodes && !is_leader(id); i++)
		id = id % setup.nodes + 1;
	return id;
}

static void choose_stalled_channel(struct move *move)
{
	node_for_each(id) {
		if (!state.stalled[id])
			continue;
		move->id = id;
		move->from = (unsigned)__builtin_ctz(state.stalled[id]);
	}
}

static struct move draw_move(const struct mixture *mixture)
{
	const struct event *e = events_next();
	struct move move = {.kind = MOVE_DELIVER};

	if (!e || one_in(mixture->events_per_fault))
		move.kind = mixture->kinds[below(mixture->len)];
	move.id = draw_node();
	move.from = below(SOURCES);
	if (e && (move.kind <= MOVE_STALL || move.kind == MOVE_TEAR)) {
		move.id = e->to;
		move.from = e->from;
	}
	if (move.kind == MOVE_STALL && one_in(2))
		choose_stalled_channel(&move);
	if (move.kind == MOVE_TEAR && one_in(3))
		move.lost_entries = 1 + below(3);
	bool is_proposal = move.kind == MOVE_WRITE || move.kind == MOVE_CHANGE;
	if (is_proposal && !one_in(4))
		move.id = find_leader(move.id);
	if (move.kind == MOVE_CHALLENGE_LEASE)
		move.id = find_leader(move.id);
	if (move.kind == MOVE_CHANGE)
		move.change = draw_change(members_in_force(move.id));
	return move;
}

static bool is_too_large(void)
{
	unsigned events = 0;

	for (const struct event *e = state.events; e; e = e->next)
		events++;
	node_for_each(id)
		if (last_index_of(id) > ENTRIES_MAX)
			return true;
	return events > EVENTS_MAX;
}

void walk_run(struct search search, uint64_t seed)
{
	rng.state = splitmix_spread(seed);
	draw_setup(search);
	struct mixture mixture = draw_mixture();
	bool has_faults_at_start = one_in(8);

	if (!run_begin())
		return;
	if (!has_faults_at_start && !run_elect())
		return;
	if (one_in(3))
		run_try((struct move){.kind = MOVE_STALL, .id = draw_node(), .from = FROM_APPLY});
	for (unsigned step = 0; step < STEPS && !is_too_large(); step++) {
		enum outcome outcome = run_try(draw_move(&mixture));

		if (outcome == OUTCOME_FAILED)
			return;
		if (outcome == OUTCOME_OK && !run_probe())
			return;
	}
}
