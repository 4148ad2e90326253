/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Deep random probes. Plain random moves seldom get far, because most moves lead from a rare state
 * to a common one. Two methods help, and neither knows which failure to look for.
 *
 * Swarms (Groce et al. 2012): each probe chooses which moves may happen in it, and how often. So
 * some probes have no crashes, and others have many. Within a probe the weights change every few
 * moves: some nodes exchange messages, and the others are isolated.
 *
 * Rare places: states are grouped by their outlines (of the logs, and of the elections). The search
 * keeps the first path to each outline, and most probes begin at a rarely tried outline.
 */
#include "lab/sim/search/search_internal.h"

#include <stdlib.h>
#include <string.h>

/* ---- Places ------------------------------------------------------------------------- */

struct place {
	struct search_move *way;
	size_t way_len;
	unsigned on_link, tried;
};

/* No more places are kept than this, of one kind of cluster. */
#define MANY_PLACES (1 << 16)

/* Clusters of one kind, and the places that are known of them. */
struct field {
	struct sim_options options;
	struct search_set outlines;
	SIM_LIST(struct place, places);
};

static void see_outline(struct field *f, uint64_t outline, const struct search_move *way,
	size_t len, unsigned on_link)
{
	struct place p = {.way_len = len, .on_link = on_link};

	if (f->places_len == MANY_PLACES || !search_set_add(&f->outlines, outline))
		return;
	p.way = raft_calloc(len + 1, sizeof(*way));
	memcpy(p.way, way, len * sizeof(*way));
	*SIM_PUSH(f, places) = p;
}

/* see records w's outline and the path to it, if the outline is new. */
static void see(
	struct field *f, const struct search_state *w, const struct search_move *way, size_t len)
{
	see_outline(f, search_outline_of_logs(w), way, len, w->limits->on_link);
	see_outline(f, search_outline_of_votes(w), way, len, w->limits->on_link);
}

/* rare samples a few places, and chooses the least tried. */
static struct place *rare(struct field *f, struct rng *rng)
{
	struct place *best = NULL;

	for (int i = 0; i < 4; i++) {
		struct place *p = &f->places[rng_below(rng, (uint32_t)f->places_len)];

		if (!best || p->tried < best->tried)
			best = p;
	}
	best->tried++;
	return best;
}

/* ---- Weights ---------------------------------------------------------------------------- */

struct probe {
	struct search_limits limits;
	unsigned weight[MOVE_KINDS]; /* of a move of that kind */
	unsigned newest;             /* of the delivery of a newest message */
	unsigned outside;            /* of deliveries not within the group, against 16 */
	unsigned change;             /* chance that the weights change, in a thousand */
	raft_id star;                /* campaigns more than others */
	unsigned group;              /* bit set of nodes that hear each other */
};

static unsigned one_of(struct rng *rng, unsigned a, unsigned b, unsigned c)
{
	return (unsigned[]){a, b, c}[rng_below(rng, 3)];
}

static void draw_weights(struct probe *p, struct rng *rng, unsigned nodes)
{
	p->star = 1 + rng_below(rng, nodes);
	p->group = 1u << p->star;
	for (raft_id id = 1; id <= nodes; id++)
		if (rng_chance(rng, 500))
			p->group |= 1u << id;
}

static void draw(struct probe *p, struct rng *rng, const struct sim_bounds *b, unsigned nodes)
{
	*p = (struct probe){.limits = {
				    .terms = b->terms,
				    .puts = rng_below(rng, b->puts + 1),
				    .gets = one_of(rng, 0, 0, 3),
				    .crashes = rng_below(rng, b->crashes + 1),
				    .copies = one_of(rng, 0, 0, 2),
				    .transfers = one_of(rng, 0, 0, 1),
				    .changes = one_of(rng, 0, 0, 3),
				    .on_link = 1 + rng_below(rng, b->on_link),
				    .beats = rng_chance(rng, 500),
				    .compact = rng_chance(rng, 250),
			    }};
	for (int kind = 0; kind < MOVE_KINDS; kind++)
		p->weight[kind] = one_of(rng, 2, 8, 24);
	p->weight[MOVE_DELIVER] = 32;
	p->newest = one_of(rng, 0, 8, 32);
	p->outside = one_of(rng, 0, 1, 8);
	p->change = one_of(rng, 50, 100, 200);
	draw_weights(p, rng, nodes);
}

static unsigned weigh(const struct probe *p, struct search_move m)
{
	unsigned w = p->weight[m.kind];

	switch (m.kind) {
	case MOVE_DELIVER:
	case MOVE_COPY:
		if (m.place > 0)
			w = p->newest;
		if ((p->group >> m.node & p->group >> m.peer & 1) == 0)
			return w * p->outside / 16;
		return w;
	case MOVE_CAMPAIGN:
		return m.node == p->star ? w : w / 8;
	default:
		return w;
	}
}

/* choose draws a move by its weight. Returns: false if none has any. */
static bool choose(
	const struct probe *p, struct rng *rng, const struct search_state *w, struct search_move *m)
{
	struct search_move moves[SEARCH_MOVES];
	unsigned weight[SEARCH_MOVES], sum = 0, n = search_state_moves(w, moves), at;

	for (unsigned i = 0; i < n; i++)
		sum += weight[i] = weigh(p, moves[i]);
	if (sum == 0)
		return false;
	at = rng_below(rng, sum);
	for (n = 0; at >= weight[n]; n++)
		at -= weight[n];
	*m = moves[n];
	return true;
}

/* ---- Kinds of clusters ------------------------------------------------------------------ */

#define FIELDS 8

struct search_probes {
	struct search *search;
	struct rng rng;
	struct field fields[FIELDS]; /* [0] as asked for */
	unsigned fields_len;
	size_t far;              /* longer ways are not kept: little could follow */
	struct search_move *way; /* of the probe under way */
};

static void add_field(struct search_probes *p, struct sim_options o)
{
	if (!sim_options_check(&o))
		p->fields[p->fields_len++].options = o;
}

struct search_probes *search_probes_new(struct search *s, const struct sim_options *o)
{
	struct search_probes *p = raft_calloc(1, sizeof(*p));
	struct sim_options one = *o, other;

	p->search = s;
	p->rng.state = s->bounds->seed;
	p->far = s->bounds->depth * 2 / 3;
	p->way = raft_calloc(s->bounds->depth + 1, sizeof(*p->way));
	add_field(p, *o);
	if (!s->bounds->vary)
		return p;
	one.entries_per_msg = 1;
	add_field(p, one);
	other = one;
	other.voters = 5;
	add_field(p, other);
	other.voters = 4; /* half of them are no majority */
	add_field(p, other);
	other = one;
	other.learners = other.spares = 1;
	add_field(p, other);
	other = one;
	other.pre_vote = 1;
	add_field(p, other);
	other.check_quorum = 1;
	add_field(p, other);
	other = one;
	other.async = 1;
	other.inflight = 1;
	add_field(p, other);
	return p;
}

void search_probes_free(struct search_probes *p)
{
	for (unsigned i = 0; i < p->fields_len; i++) {
		for (size_t k = 0; k < p->fields[i].places_len; k++)
			free(p->fields[i].places[k].way);
		free(p->fields[i].places);
		free(p->fields[i].outlines.slot);
	}
	free(p->way);
	free(p);
}

void search_probes_see(struct search_probes *p, const struct search_state *w,
	const struct search_move *way, size_t len)
{
	for (unsigned i = 0; i < p->fields_len && len <= p->far; i++)
		if (memcmp(&p->fields[i].options, &w->sim->options, sizeof(w->sim->options)) == 0)
			see(&p->fields[i], w, way, len);
}

/* draw_field: half of the probes are of clusters like those that are searched breadth first. */
static struct field *draw_field(struct search_probes *p)
{
	if (p->fields_len > 1 && rng_chance(&p->rng, 400))
		return &p->fields[1];
	return &p->fields[rng_below(&p->rng, p->fields_len)];
}

/* ---- Probes --------------------------------------------------------------------------------- */

/* The moves of a probe after its starting place. */
#define STEPS 30

/* begin goes to where a probe starts. Returns: the length of the way. */
static size_t begin(
	struct search_probes *ps, struct field *f, struct probe *p, struct search_state *w)
{
	struct place *from = NULL;

	if (f->places_len > 0 && rng_chance(&ps->rng, 800)) {
		from = rare(f, &ps->rng);
		p->limits.on_link = from->on_link;
	}
	search_state_begin(w, ps->search, &f->options, &p->limits);
	if (!from)
		return 0;
	memcpy(ps->way, from->way, from->way_len * sizeof(*ps->way));
	search_state_walk(w, ps->way, from->way_len);
	return from->way_len;
}

/* choose_or_wait chooses a move. If the weights allow none, it draws new weights. */
static bool choose_or_wait(struct search_probes *ps, struct probe *p, const struct search_state *w,
	struct search_move *m)
{
	if (!rng_chance(&ps->rng, p->change) && choose(p, &ps->rng, w, m))
		return true;
	draw_weights(p, &ps->rng, w->sim->nodes);
	return choose(p, &ps->rng, w, m);
}

/* probe makes one probe. */
static void probe(struct search_probes *ps, struct field *f)
{
	struct search_state w;
	struct probe p;
	size_t len, end;

	draw(&p, &ps->rng, ps->search->bounds, sim_options_nodes(&f->options));
	len = begin(ps, f, &p, &w);
	end = RAFT_MIN(ps->search->bounds->depth, len + STEPS);
	while (len < end && choose_or_wait(ps, &p, &w, &ps->way[len])) {
		if (!search_state_do(&w, ps->way[len++]))
			break;
		if (len <= ps->far)
			see(f, &w, ps->way, len);
	}
	if (!w.sim->failure.property && rng_chance(&ps->rng, 20))
		search_state_do(&w, (struct search_move){.kind = MOVE_CALM});
	search_state_finish(&w);
	search_state_end(&w);
}

void search_probe(struct search_probes *p, double until)
{
	while (!search_failed(p->search) && !search_time_is_up(p->search, until)) {
		p->search->found.probes++;
		probe(p, draw_field(p));
	}
}
