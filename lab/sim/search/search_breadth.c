/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Breadth first: from each state every move, each state once. A state is not kept, only the
 * move that led to it and where from; it is reached again by all moves from the beginning,
 * which takes a few microseconds.
 */
#include "lab/sim/search/search_internal.h"

#include <stdlib.h>
#include <string.h>

struct state {
	uint64_t hash;
	uint32_t parent;
	struct search_move move;
};

/* The states met, in that order; [0] is the beginning. slot is a hash table of their places,
 * with open addressing; 0 is an empty slot. */
struct states {
	struct state *v;
	uint32_t len, cap;
	uint32_t *slot;
	size_t slots; /* a power of two */
};

static void fill_slot(struct states *st, uint64_t hash, uint32_t place)
{
	size_t i = hash & (st->slots - 1);

	while (st->slot[i])
		i = (i + 1) & (st->slots - 1);
	st->slot[i] = place;
}

static void grow(struct states *st)
{
	free(st->slot);
	st->slots = st->slots ? 2 * st->slots : 1 << 12;
	st->slot = raft_calloc(st->slots, sizeof(*st->slot));
	for (uint32_t i = 1; i < st->len; i++)
		fill_slot(st, st->v[i].hash, i);
}

/* meet adds a state that is new. Returns: whether it is. */
static bool meet(struct states *st, struct state s)
{
	size_t i;

	if (2 * (size_t)st->len >= st->slots)
		grow(st);
	if (st->len > 0 && s.hash == st->v[0].hash)
		return false;
	for (i = s.hash & (st->slots - 1); st->slot[i]; i = (i + 1) & (st->slots - 1))
		if (st->v[st->slot[i]].hash == s.hash)
			return false;
	st->v = raft_grow(st->v, &st->cap, (size_t)st->len + 1, sizeof(*st->v));
	if (st->len > 0)
		st->slot[i] = st->len;
	st->v[st->len++] = s;
	return true;
}

/* way gives the moves from the beginning to a place, of which there are *len. */
static struct search_move *way(const struct states *st, uint32_t place, size_t *len)
{
	struct search_move *moves;

	*len = 0;
	for (uint32_t i = place; i != 0; i = st->v[i].parent)
		++*len;
	moves = raft_calloc(*len + 1, sizeof(*moves));
	for (size_t n = *len; n > 0; place = st->v[place].parent)
		moves[--n] = st->v[place].move;
	return moves;
}

struct breadth {
	struct search *search;
	struct search_probes *probes;
	const struct sim_options *options;
	const struct search_limits *limits;
	struct states states;
};

/* try does a move more, behind a way of so many, which has room for it. */
static void try(struct breadth *b, uint32_t from, struct search_move *way, size_t len)
{
	struct search_world w;
	bool ok = true;

	search_world_begin(&w, b->search, b->options, b->limits);
	for (size_t i = 0; i <= len && ok; i++)
		ok = search_world_do(&w, way[i]);
	if (ok &&
		meet(&b->states,
			(struct state){.hash = search_hash(&w), .parent = from, .move = way[len]}))
		search_probes_see(b->probes, &w, way, len + 1);
	search_world_end(&w);
}

/* look_at tries all moves from a state. */
static void look_at(struct breadth *b, uint32_t place)
{
	struct sim_found *found = &b->search->found;
	struct search_move moves[SEARCH_MOVES], *moves_here;
	struct search_world w;
	unsigned n;
	size_t len;

	moves_here = way(&b->states, place, &len);
	search_world_begin(&w, b->search, b->options, b->limits);
	for (size_t i = 0; i < len; i++)
		search_world_do(&w, moves_here[i]);
	n = search_world_moves(&w, moves);
	search_world_end(&w);
	for (unsigned i = 0; i < n && !search_failed(b->search); i++) {
		moves_here[len] = moves[i];
		try(b, place, moves_here, len);
	}
	free(moves_here);
	found->states++;
	found->depth = RAFT_MAX(found->depth, (unsigned)len);
}

void search_breadth(struct search *s, struct search_probes *p, const struct sim_options *o,
	const struct search_limits *limits, double until)
{
	struct breadth b = {.search = s, .probes = p, .options = o, .limits = limits};
	struct search_world w;

	search_world_begin(&w, s, o, limits);
	meet(&b.states, (struct state){.hash = search_hash(&w)});
	search_world_end(&w);
	for (uint32_t i = 0; i < b.states.len && b.states.len < s->bounds->states; i++) {
		if (search_failed(s) || search_time_is_up(s, until))
			break;
		look_at(&b, i);
	}
	free(b.states.v);
	free(b.states.slot);
}
