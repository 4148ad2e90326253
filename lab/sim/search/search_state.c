/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The moves of a search. Only the oldest and the newest message of a link can arrive, and a full
 * link loses its oldest. That is enough for late, lost and reordered messages.
 */
#include "lab/sim/search/search_internal.h"

/* note_failure tells the search if w has failed. */
static void note_failure(const struct search_state *w)
{
	if (w->sim->failure.property)
		w->search->run->failure = w->sim->failure;
}

void search_state_begin(struct search_state *w, struct search *s, const struct sim_options *o,
	const struct search_limits *limits)
{
	run_begin(s->run, o);
	*w = (struct search_state){.sim = sim_new(o), .limits = limits, .search = s};
	note_failure(w);
}

void search_state_end(struct search_state *w)
{
	sim_free(w->sim);
	w->sim = NULL;
}

/* ---- Possible moves ---------------------------------------------------------------- */

static unsigned link_moves(
	const struct search_state *w, raft_id from, raft_id to, struct search_move *moves)
{
	uint32_t len = w->sim->link[from][to].len;
	unsigned n = 0;
	struct search_move m = {.node = (uint8_t)to, .peer = (uint8_t)from};

	if (len == 0)
		return 0;
	m.kind = MOVE_DELIVER;
	moves[n++] = m;
	if (len > 1) {
		m.place = (uint8_t)(len - 1);
		moves[n++] = m;
	}
	if (w->copies < w->limits->copies) {
		m.kind = MOVE_COPY;
		moves[n++] = m;
	}
	return n;
}

/* How a change of the members is made; a move's place. */
enum { SIMPLE, IMPLICIT, EXPLICIT, TRANSITIONS };

/* make_change turns a node that votes into one that does not, and the other way round; in a
 * joint change, its neighbour as well. Returns: false if nobody would be left to vote. */
static bool make_change(const struct sim *sim, struct search_move m, struct sim_action *a)
{
	const struct raft_ids *voters = &sim_raft(sim, m.node)->trk.config.voters.v[0];
	raft_id id = m.peer;
	int left = (int)voters->len;

	*a = SIM_ACTION(SIM_CHANGE, .node = m.node, .changes_len = 1);
	if (m.place != SIMPLE) {
		a->changes_len = 2;
		a->transition = m.place == IMPLICIT ? RAFT_CONF_CHANGE_TRANSITION_JOINT_IMPLICIT
						    : RAFT_CONF_CHANGE_TRANSITION_JOINT_EXPLICIT;
	}
	for (unsigned i = 0; i < a->changes_len; i++, id = id % sim->nodes + 1) {
		bool votes = raft_ids_has(voters, id);

		left += votes ? -1 : 1;
		a->changes[i].node_id = id;
		a->changes[i].type = votes ? (id % 2 ? RAFT_CONF_CHANGE_ADD_LEARNER_NODE
						     : RAFT_CONF_CHANGE_REMOVE_NODE)
					   : RAFT_CONF_CHANGE_ADD_NODE;
	}
	return left > 0;
}

/* member_moves are what the leader n may be asked to do about a member. */
static unsigned member_moves(const struct search_state *w, const struct sim_node *n, raft_id id,
	struct search_move *moves)
{
	struct search_move m = {.node = (uint8_t)n->id, .peer = (uint8_t)id};
	struct sim_action a;
	unsigned len = 0;

	m.kind = MOVE_TRANSFER;
	if (w->transfers < w->limits->transfers && id != n->id)
		moves[len++] = m;
	m.kind = MOVE_CHANGE;
	for (m.place = SIMPLE; m.place < TRANSITIONS && w->changes < w->limits->changes; m.place++)
		if (make_change(w->sim, m, &a))
			moves[len++] = m;
	return len;
}

static unsigned node_moves(
	const struct search_state *w, const struct sim_node *n, struct search_move *moves)
{
	const struct search_limits *l = w->limits;
	const struct raft *r = n->rn->raft;
	raft_term skipped = n->sim->options.start_term + n->sim->options.start_gap - 1;
	unsigned len = 0;

#define MAY(what, condition)                                                                       \
	do {                                                                                       \
		if (condition)                                                                     \
			moves[len++] = (struct search_move){.kind = what, .node = (uint8_t)n->id}; \
	} while (0)
	if (r->state == RAFT_STATE_LEADER) {
		MAY(MOVE_PUT, w->puts < l->puts);
		MAY(MOVE_BEAT, l->beats);
		MAY(MOVE_TIMEOUT, r->check_quorum);
		MAY(MOVE_LEAVE, w->changes > 0 && r->trk.config.voters.v[1].len > 0);
	} else if (r->term < skipped + l->terms) {
		MAY(MOVE_CAMPAIGN, true);
		MAY(MOVE_TIMEOUT, r->check_quorum);
	}
	MAY(MOVE_GET, w->gets < l->gets);
	MAY(MOVE_REBOOT, w->crashes < l->crashes);
	MAY(MOVE_APPEND, n->append_work.len > 0);
	MAY(MOVE_APPLY, n->apply_work.len > 0);
	MAY(MOVE_COMPACT, l->compact && n->applied > n->disk.cached->ents.v[0].index);
#undef MAY
	if (r->state == RAFT_STATE_LEADER)
		for (raft_id id = 1; id <= w->sim->nodes; id++)
			len += member_moves(w, n, id, moves + len);
	return len;
}

unsigned search_state_moves(const struct search_state *w, struct search_move *moves)
{
	const struct sim *sim = w->sim;
	unsigned n = 0;

	if (sim->failure.property)
		return 0;
	for (raft_id from = 1; from <= sim->nodes; from++)
		for (raft_id to = 1; to <= sim->nodes; to++)
			n += link_moves(w, from, to, moves + n);
	for (raft_id id = 1; id <= sim->nodes; id++)
		n += node_moves(w, &sim->node[id], moves + n);
	return n;
}

/* ---- Doing it ------------------------------------------------------------------------ */

static void act(struct search_state *w, struct sim_action a)
{
	struct run *run = w->search->run;

	if (w->sim->failure.property)
		return;
	if (!run_add(run, &a))
		sim_fail(w->sim, (struct sim_failure){.property = SIM_HANG},
			"the nodes send so many messages that the run exceeds %u actions",
			"节点发送的消息太多，这次运行超过了 %u 个动作", RUN_ACTIONS);
	else if (sim_do(w->sim, &a))
		w->search->found.actions++;
	else
		run->len--;
	note_failure(w);
}

static void act_on_message(
	struct search_state *w, enum sim_action_kind kind, raft_id from, raft_id to, unsigned place)
{
	struct sim_action a;

	sim_packet_action(w->sim, from, to, w->sim->link[from][to].v[place].id, kind, &a);
	act(w, a);
}

/* overflow: only the node of the last move has sent anything. */
static void overflow(struct search_state *w, raft_id from)
{
	for (raft_id to = 1; to <= w->sim->nodes; to++)
		while (w->sim->link[from][to].len > w->limits->on_link && !w->sim->failure.property)
			act_on_message(w, SIM_DROP, from, to, 0);
}

/* timeout: a follower's timeout is random, but less than twice the election timeout. */
static void timeout(struct search_state *w, raft_id id)
{
	unsigned ticks = w->sim->options.election_tick;
	bool leads = sim_raft(w->sim, id)->state == RAFT_STATE_LEADER;

	act(w, SIM_ACTION(SIM_TICK_CLOCK, .node = id, .times = leads ? ticks : 2 * ticks));
}

/* More than any cluster needs to recover, in election timeouts. */
#define CALM_TIMEOUTS 50

/* simple performs a move that is one action of a node, without further arguments. */
static void simple(struct search_state *w, struct search_move m)
{
	static const enum sim_action_kind kinds[MOVE_KINDS] = {
		[MOVE_CAMPAIGN] = SIM_CAMPAIGN,
		[MOVE_PUT] = SIM_PUT,
		[MOVE_GET] = SIM_GET,
		[MOVE_BEAT] = SIM_BEAT,
		[MOVE_APPEND] = SIM_APPEND,
		[MOVE_APPLY] = SIM_APPLY,
		[MOVE_COMPACT] = SIM_COMPACT,
		[MOVE_TRANSFER] = SIM_TRANSFER,
		[MOVE_LEAVE] = SIM_LEAVE,
	};
	struct sim_action a = {.kind = kinds[m.kind], .node = m.node, .peer = m.peer};

	if (m.kind == MOVE_PUT || m.kind == MOVE_GET)
		a.client = a.key = 1;
	if (m.kind == MOVE_PUT)
		a.value = ++w->puts;
	if (m.kind == MOVE_GET)
		a.client = 1 + ++w->gets;
	act(w, a);
}

bool search_state_do(struct search_state *w, struct search_move m)
{
	struct sim_action a;

	switch (m.kind) {
	case MOVE_DELIVER:
	case MOVE_COPY:
		w->copies += m.kind == MOVE_COPY;
		act_on_message(
			w, m.kind == MOVE_COPY ? SIM_COPY : SIM_DELIVER, m.peer, m.node, m.place);
		break;
	case MOVE_REBOOT:
		w->crashes++;
		act(w, SIM_ACTION(SIM_CRASH, .node = m.node));
		act(w, SIM_ACTION(SIM_RESTART, .node = m.node));
		break;
	case MOVE_CHANGE:
		w->changes++;
		make_change(w->sim, m, &a);
		act(w, a);
		break;
	case MOVE_TIMEOUT:
		timeout(w, m.node);
		break;
	case MOVE_CALM:
		act(w, SIM_ACTION(
			       SIM_CALM, .times = CALM_TIMEOUTS * w->sim->options.election_tick));
		return !w->sim->failure.property;
	default:
		w->transfers += m.kind == MOVE_TRANSFER;
		simple(w, m);
		break;
	}
	overflow(w, m.node);
	return !w->sim->failure.property;
}

bool search_state_walk(struct search_state *w, const struct search_move *way, size_t len)
{
	for (size_t i = 0; i < len; i++)
		if (!search_state_do(w, way[i]))
			return false;
	return true;
}

void search_state_finish(struct search_state *w)
{
	if (w->gets > 0)
		sim_finish(w->sim);
	note_failure(w);
}
