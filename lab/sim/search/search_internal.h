/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The files of the search:
 *
 *	search.c            the order of the search's parts
 *	search_state.c      moves: the actions of a search, and a cluster that remembers its budgets
 *	search_hash.c       hashes that recognise states
 *	search_breadth.c    all states, nearest first
 *	search_probe.c      random runs, from the beginning or from rarely seen states
 */
#ifndef LAB_SIM_SEARCH_SEARCH_INTERNAL_H
#define LAB_SIM_SEARCH_SEARCH_INTERNAL_H

#include "lab/sim/search/search.h"
#include "raft/simulation/rng.h"

/* ---- Moves (search_state.c) ------------------------------------------------------- */

enum search_move_kind {
	MOVE_CAMPAIGN,
	MOVE_DELIVER, /* place: of the message on its link */
	MOVE_COPY,    /* the same, and it stays there */
	MOVE_PUT,
	MOVE_GET,
	MOVE_BEAT,
	MOVE_REBOOT, /* a crash and a restart (lost messages stand in for downtime) */
	MOVE_APPEND,
	MOVE_APPLY,
	MOVE_COMPACT,
	MOVE_TRANSFER, /* peer: to whom */
	MOVE_CHANGE,   /* peer: of which member; place: how */
	MOVE_LEAVE,
	MOVE_TIMEOUT, /* ticks, until its election timeout is over */
	MOVE_CALM,    /* only as the last move: checks progress after all faults end */
	MOVE_KINDS
};

/* A step of the search: one action, or a few that belong together. */
struct search_move {
	uint8_t kind, node, peer, place;
};

/* The limits of a part of the search. */
struct search_limits {
	raft_term terms;
	unsigned puts, gets, crashes, copies, transfers, changes;
	unsigned on_link;
	bool beats, compact;
};

/* No more moves than this are possible in any state. */
#define SEARCH_MOVES 1024

/* A cluster, and its remaining budgets. */
struct search_state {
	struct sim *sim;
	const struct search_limits *limits;
	unsigned puts, gets, crashes, copies, transfers, changes; /* so far */
	struct search *search;
};

void search_state_begin(struct search_state *w, struct search *s, const struct sim_options *o,
	const struct search_limits *limits);
void search_state_end(struct search_state *w);
/* search_state_walk performs a sequence of moves. Returns: false after a failure. */
bool search_state_walk(struct search_state *w, const struct search_move *way, size_t len);
/* search_state_moves lists the possible moves. Returns: their number. */
unsigned search_state_moves(const struct search_state *w, struct search_move *moves);
/* search_state_do performs a move. If a link then has too many messages, the oldest are lost.
 * Returns: false after a failure. */
bool search_state_do(struct search_state *w, struct search_move m);
/* search_state_finish judges the clients' history. */
void search_state_finish(struct search_state *w);

/* ---- Hashes (search_hash.c) ------------------------------------------------------- */

/* search_hash is equal for states that allow the same futures, even if the node ids differ. It
 * covers all state that raft or the judge use, except clocks and payloads. In a correct run, an
 * entry's index and term determine its payload. */
uint64_t search_hash(const struct search_state *w);

/* Outlines are coarse hashes. One covers the leaders, the logs and the commit indexes, and the
 * other covers the state of elections. Only the order of terms matters, so the same situation in
 * later terms has the same outline. */
uint64_t search_outline_of_logs(const struct search_state *w);
uint64_t search_outline_of_votes(const struct search_state *w);

/* A set of hashes. All zeros is an empty set. To free the set, free slot. */
struct search_set {
	uint64_t *slot;    /* with open addressing; 0 is an empty slot */
	size_t len, slots; /* slots is a power of two */
};

/* search_set_add adds a hash. Returns: whether it is new. */
bool search_set_add(struct search_set *set, uint64_t hash);

/* ---- The search under way (search.c) ------------------------------------------------ */

struct search {
	struct run *run; /* has the actions of the current state */
	const struct sim_bounds *bounds;
	struct sim_found found;
	double began, now, told; /* seconds */
	unsigned countdown;
};

/* search_time_is_up reads the clock, but not at every call. until is in seconds since the search
 * began. */
bool search_time_is_up(struct search *s, double until);

/* search_failed tells whether a run has failed. Then search_state_begin() must not be called
 * again. */
static inline bool search_failed(const struct search *s)
{
	return s->run->failure.property != SIM_NO_PROPERTY;
}

/* ---- Probes (search_probe.c) ---------------------------------------------------------- */

struct search_probes;

struct search_probes *search_probes_new(struct search *s, const struct sim_options *o);
void search_probes_free(struct search_probes *p);
/* search_probes_see is told that these moves lead to w. If w looks new, probes may begin there. */
void search_probes_see(struct search_probes *p, const struct search_state *w,
	const struct search_move *way, size_t len);
/* search_probe makes probes, up to a time or a failure. */
void search_probe(struct search_probes *p, double until);

/* ---- Breadth first (search_breadth.c) ------------------------------------------------ */

/* search_breadth looks at all states within limits, up to a time or a failure. */
void search_breadth(struct search *s, struct search_probes *p, const struct sim_options *o,
	const struct search_limits *limits, double until);

#endif
