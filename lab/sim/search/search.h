/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A breadth-first search through everything that can happen to a small cluster. There is no time:
 * elections and heartbeats happen whenever they can. The search recognises states by their hashes,
 * so it visits each only once. It alternates with deep random probes.
 */
#ifndef LAB_SIM_SEARCH_SEARCH_H
#define LAB_SIM_SEARCH_SEARCH_H

#include "lab/sim/run/run.h"

struct sim_found;

struct sim_bounds {
	raft_term terms; /* no campaign beyond this term */
	unsigned puts;   /* client writes */
	unsigned crashes;
	unsigned on_link; /* messages in flight on a link; beyond that, the oldest is lost */
	unsigned depth;   /* moves of a probe */
	size_t states;    /* of the breadth first part */
	double seconds;   /* of processor time, of both together */
	uint64_t seed;    /* of the probes */
	bool vary;        /* also look at clusters with other options than those given */

	/* Called about once a second; or NULL. */
	void (*progress)(void *arg, const struct sim_found *so_far);
	void *progress_arg;
};

/* sim_bounds_default allows a minute. That is enough for the three best-known mistakes: voting
 * twice, voting without comparing logs, and counting replicas of earlier terms. */
struct sim_bounds sim_bounds_default(void);

struct sim_found {
	size_t states;  /* visited, breadth first */
	unsigned depth; /* the longest path to such a state */
	size_t probes;
	size_t actions; /* done, in all */
	double seconds;
};

/* sim_search looks for a failing run of a cluster with run->options. With b->vary it also tries
 * other clusters, such as one with five voters. It records each run in *run, and stops at the first
 * failure. So run->failure tells whether it found a failing run, and *run is that run. */
struct sim_found sim_search(struct run *run, const struct sim_bounds *b);

#endif
