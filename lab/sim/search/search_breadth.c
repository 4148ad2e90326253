/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Breadth first: the search tries every move from each state, and visits each state once. It stores
 * only a state's predecessor and move. To reach the state again, it replays all moves from the
 * beginning, which takes a few microseconds.
 */
#include "lab/sim/search/search_internal.h"

#include <stdlib.h>

struct state {
	uint32_t parent;
	struct search_move move;
};

struct breadth {
	struct search *search;
	struct search_probes *probes;
	const struct sim_options *options;
	const struct search_limits *limits;
	struct search_set seen;
	SIM_LIST(struct state, states); /* in the order in which they were met; [0] is the start */
};

/* way_to gives the *len moves from the start to a state, with room for one more. */
static struct search_move *way_to(const struct breadth *b, uint32_t place, size_t *len)
{
	struct search_move *way;

	*len = 0;
	for (uint32_t i = place; i != 0; i = b->states[i].parent)
		++*len;
	way = raft_calloc(*len + 1, sizeof(*way));
	for (size_t n = *len; n > 0; place = b->states[place].parent)
		way[--n] = b->states[place].move;
	return way;
}

/* look_at tries all moves from a state. */
static void look_at(struct breadth *b, uint32_t place)
{
	struct sim_found *found = &b->search->found;
	size_t len;
	struct search_move moves[SEARCH_MOVES], *way = way_to(b, place, &len);
	struct search_state w;
	unsigned n;

	search_state_begin(&w, b->search, b->options, b->limits);
	search_state_walk(&w, way, len);
	n = search_state_moves(&w, moves);
	search_state_end(&w);
	for (unsigned i = 0; i < n && !search_failed(b->search); i++) {
		way[len] = moves[i];
		search_state_begin(&w, b->search, b->options, b->limits);
		if (search_state_walk(&w, way, len + 1) &&
			search_set_add(&b->seen, search_hash(&w))) {
			*SIM_PUSH(b, states) = (struct state){place, moves[i]};
			search_probes_see(b->probes, &w, way, len + 1);
		}
		search_state_end(&w);
	}
	free(way);
	found->states++;
	found->depth = RAFT_MAX(found->depth, (unsigned)len);
}

void search_breadth(struct search *s, struct search_probes *p, const struct sim_options *o,
	const struct search_limits *limits, double until)
{
	struct breadth b = {.search = s, .probes = p, .options = o, .limits = limits};
	struct search_state w;

	search_state_begin(&w, s, o, limits);
	search_set_add(&b.seen, search_hash(&w));
	*SIM_PUSH(&b, states) = (struct state){0};
	search_state_end(&w);
	for (uint32_t i = 0; i < b.states_len && b.states_len < s->bounds->states; i++) {
		if (search_failed(s) || search_time_is_up(s, until))
			break;
		look_at(&b, i);
	}
	free(b.states);
	free(b.seen.slot);
}
