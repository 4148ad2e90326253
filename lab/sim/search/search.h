/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Systematic search: everything that can happen to a small cluster, breadth first. There is no time:
 * elections and heartbeats happen whenever they can. The search knows states by their hashes, so it
 * visits each only once. In turn with that, it makes deep random probes.
 */
#ifndef LAB_SIM_SEARCH_SEARCH_H
#define LAB_SIM_SEARCH_SEARCH_H

#include "lab/sim/run.h"

struct sim_found;

struct sim_bounds {
	raft_term terms; /* no campaign beyond this term */
	unsigned puts;   /* client writes */
	unsigned crashes;
	unsigned on_link; /* messages on their way on one link; more, and the oldest is lost */
	unsigned depth;   /* moves of a probe */
	size_t states;    /* of the breadth first part */
	double seconds;   /* of processor time, of both together */
	uint64_t seed;    /* of the probes */
	bool vary;        /* also look at clusters with other options than those given */

	/* Called about once a second; or NULL. */
	void (*progress)(void *arg, const struct sim_found *so_far);
	void *progress_arg;
};

/* sim_bounds_default: a minute, enough for the three mistakes that are known best: a node that
 * votes twice, votes without a look at the log, and counting replicas of earlier terms. */
struct sim_bounds sim_bounds_default(void);

struct sim_found {
	size_t states;  /* visited, breadth first */
	unsigned depth; /* the longest way to one of them */
	size_t probes;
	size_t actions; /* done, in all */
	double seconds;
};

/* sim_search looks for a run that fails, of a cluster with run->options; with b->vary, also of others,
 * such as one with five voters. It notes each run in *run, and stops at the first that fails. So
 * run->failure tells whether it found one, and *run is that run. */
struct sim_found sim_search(struct run *run, const struct sim_bounds *b);

#endif
