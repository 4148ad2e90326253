/* SPDX-License-Identifier: Apache-2.0 */
/* All runs with one change and few faults. Between the faults, events keep their order. */
#include "raft/simulation/rng.h"
#include "raft/test/checker/checker.h"

/* ---- The runs of one case -------------------------------------------------- */

static struct checkpoint before_fault[FAULTS_MAX + 1]; /* [the faults that are left] */

static void explore(unsigned faults);

/* Returns: false if the fault is not possible. */
static bool try_fault(struct move fault, unsigned faults)
{
	enum outcome outcome = run_try(fault);

	if (outcome == OUTCOME_IMPOSSIBLE)
		return false;
	if (outcome == OUTCOME_OK)
		explore(faults - 1);
	run_restore(&before_fault[faults]);
	return true;
}

/* try_faults tries the kinds from fault.kind on. */
static void try_faults(struct move fault, unsigned faults)
{
	run_save(&before_fault[faults]);
	for (; fault.kind < MOVE_CHANGE; fault.kind++) {
		fault.lost_entries = 0;
		while (try_fault(fault, faults) && fault.kind == MOVE_TEAR)
			fault.lost_entries++;
	}
}

/* When no event is left, a fault may strike any node. Time may also pass under the old faults. */
static void explore_quiet(unsigned faults)
{
	if (faults > 0)
		node_for_each(id)
			try_faults((struct move){.kind = MOVE_RESTART, .id = id}, faults);
	if (run_try((struct move){.kind = MOVE_WAIT}) == OUTCOME_OK)
		run_probe();
}

/* A fault strikes a node just before its next event. */
static void explore(unsigned faults)
{
	while (seen_add_state(faults) && run_probe()) {
		const struct event *e = events_next();

		if (!e) {
			explore_quiet(faults);
			return;
		}
		struct move move = {.kind = MOVE_DROP, .id = e->to, .from = e->from};
		if (faults > 0)
			try_faults(move, faults);
		move.kind = MOVE_DELIVER;
		if (run_try(move) != OUTCOME_OK)
			return;
	}
}

/* ---- All cases ------------------------------------------------------------- */

enum { APPLICATIONS = BEGINS * IOS * RESTARTS * 2 * 2 };

struct enumeration {
	unsigned faults, sample;
	struct rng rng; /* chooses the sample */
};

static unsigned take_digit(unsigned *number, unsigned base)
{
	unsigned digit = *number % base;

	*number /= base;
	return digit;
}

static void choose_application(unsigned number)
{
	setup.begin = take_digit(&number, BEGINS);
	setup.io = take_digit(&number, IOS);
	setup.restart = take_digit(&number, RESTARTS);
	setup.lease_reads = take_digit(&number, 2);
	setup.stops_removed = take_digit(&number, 2);
}

static void explore_start(const struct enumeration *en)
{
	for (unsigned number = 0; number < APPLICATIONS; number++) {
		choose_application(number);
		if (setup.stops_removed) /* no node is removed here */
			continue;
		if (run_begin())
			explore(en->faults);
	}
}

static void explore_change(struct enumeration *en, struct change change)
{
	struct move proposal = {.kind = MOVE_CHANGE, .id = 1, .change = change};

	for (unsigned first = 0; first < APPLICATIONS; first += en->sample) {
		choose_application(first + rng_below(&en->rng, en->sample));
		if (run_begin() && run_elect() && run_try(proposal) == OUTCOME_OK)
			explore(en->faults);
	}
}

static enum role first_role(unsigned id)
{
	if (id <= setup.voters)
		return ROLE_VOTER;
	return id <= setup.voters + setup.learners ? ROLE_LEARNER : ROLE_NONE;
}

/* is_redundant tells whether another case covers this role of the node. */
static bool is_redundant(struct change change, unsigned id)
{
	enum role role = change.role[id];
	bool is_unused = role == ROLE_UNCHANGED && first_role(id) == ROLE_NONE;
	bool has_twin = id > 2 && first_role(id) == first_role(id - 1); /* node 1 leads */

	if (role == first_role(id) || is_unused)
		return true;
	return has_twin && role < change.role[id - 1];
}

/* explore_roles tries all roles for the nodes from id on. So many nodes before id change. */
static void explore_roles(
	struct enumeration *en, struct change change, unsigned id, unsigned changed)
{
	if (id > setup.nodes) {
		if (changed > 0)
			explore_change(en, change);
		change.transition = RAFT_CONF_CHANGE_TRANSITION_JOINT_IMPLICIT;
		if (changed == 1) /* larger changes are always joint */
			explore_change(en, change);
		return;
	}
	for (enum role role = ROLE_UNCHANGED; role < ROLES; role++) {
		change.role[id] = role;
		if (!is_redundant(change, id))
			explore_roles(en, change, id + 1, changed + (role != ROLE_UNCHANGED));
	}
}

static void explore_clusters(struct enumeration *en)
{
	for (setup.voters = 1; setup.voters <= setup.nodes; setup.voters++) {
		unsigned others = setup.nodes - setup.voters;

		for (setup.learners = 0; setup.learners <= others; setup.learners++)
			explore_roles(en, (struct change){0}, 1, 0);
		if (others == 0)
			explore_start(en);
	}
}

void enumerate_runs(struct search search, unsigned faults, unsigned sample)
{
	struct enumeration en = {.faults = faults, .sample = sample};

	setup = (struct setup){
		.commit_in_votes = search.commit_in_votes ? ~0u : 0,
		.fast_clocks = ~BIT(1), /* the worst case for the lease of node 1 */
		.pre_vote = true,
		.check_quorum = true,
		.step_down_on_removal = true,
		.demands_progress = true,
	};
	for (setup.nodes = 1; setup.nodes <= search.nodes_max; setup.nodes++)
		explore_clusters(&en);
}
