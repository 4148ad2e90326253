/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order of a search. Small bounds come first, because they finish soon. Probes run between the
 * breadth-first parts, so that deep failures need not wait for the broad search.
 */
#include "lab/sim/search/search_internal.h"
#include "lab/sim/run/clock.h"

struct sim_bounds sim_bounds_default(void)
{
	return (struct sim_bounds){
		.terms = 8,
		.puts = 2,
		.crashes = 2,
		.on_link = 3,
		.depth = 60,
		.states = 2000000,
		.seconds = 60,
		.seed = 1,
		.vary = true,
	};
}

/* ---- Time --------------------------------------------------------------------------- */

/* Processor time, so that a busy machine visits as many states as an idle one. */
#define CLOCK CLOCK_THREAD_CPUTIME_ID

bool search_time_is_up(struct search *s, double until)
{
	const struct sim_bounds *b = s->bounds;

	if (s->countdown-- == 0) {
		s->countdown = 16;
		s->now = clock_seconds(CLOCK) - s->began;
		s->found.seconds = s->now;
		if (b->progress && s->now >= s->told + 1) {
			s->told = s->now;
			b->progress(b->progress_arg, &s->found);
		}
	}
	return s->now >= until;
}

/* ---- The search ------------------------------------------------------------------------- */

/* The parts. Each stops when its percentage of the total time is reached. */
static const struct part {
	struct search_limits limits; /* of the states; terms 0: these are probes */
	double until;
} parts[] = {
	/* Two elections in a row, or at once; done within a second. */
	{{.terms = 3, .on_link = 1}, 5},
	{{0}, 20},
	{{.terms = 3, .on_link = 2}, 27},
	{{0}, 50},
	{{.terms = 4, .on_link = 1, .crashes = 1, .puts = 1, .beats = true}, 60},
	{{0}, 75},
	{{.terms = 5, .on_link = 1}, 82},
	{{0}, 100},
};

static struct search_limits within(struct search_limits l, const struct sim_bounds *b)
{
	l.terms = RAFT_MIN(l.terms, b->terms);
	l.puts = RAFT_MIN(l.puts, b->puts);
	l.crashes = RAFT_MIN(l.crashes, b->crashes);
	l.on_link = RAFT_MIN(l.on_link, b->on_link);
	return l;
}

struct sim_found sim_search(struct run *run, const struct sim_bounds *b)
{
	struct search s = {.run = run, .bounds = b, .began = clock_seconds(CLOCK)};
	struct search_probes *p = search_probes_new(&s, &run->options);
	struct sim_options o = run->options;

	/* There are more states if entries don't travel together. */
	if (b->vary)
		o.entries_per_msg = 1;
	run->failure.property = SIM_NO_PROPERTY;
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts) && !search_failed(&s); i++) {
		struct search_limits limits = within(parts[i].limits, b);
		double until = b->seconds * parts[i].until / 100;

		if (limits.terms > 0)
			search_breadth(&s, p, &o, &limits, until);
		else
			search_probe(p, until);
	}
	s.found.seconds = clock_seconds(CLOCK) - s.began;
	search_probes_free(p);
	return s.found;
}
