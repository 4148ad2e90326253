/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A random run of a cluster under load, in which messages are late, lost, doubled
 * and out of order, links are cut, nodes crash, clocks differ, members come and go. All of
 * it is drawn from one seed. At the end all faults cease, and it must recover.
 */
#ifndef LAB_SIM_CHAOS_CHAOS_H
#define LAB_SIM_CHAOS_CHAOS_H

#include "lab/sim/schedule/schedule.h"
#include "raft/simulation/dice.h"

/* The faults and the load of a run. A calm follows them. Chances are in a thousand. A field named
 * _every is an average in ticks, and 0 means never. */
struct sim_weather {
	unsigned ticks;                /* how long, before the calm at the end */
	unsigned min_delay, max_delay; /* of a message, in thousandths of a tick */
	unsigned lose, duplicate;      /* chance, of each message */
	unsigned slow;                 /* chance that one takes ten times as long */
	unsigned cut_every;            /* one node, or one direction, is cut off for a while */
	unsigned split_every;          /* the cluster falls into two parts for a while */
	unsigned hold;                 /* chance that a link which is cut off loses nothing: what is
	                                  * sent arrives when that is over */
	unsigned crash_every;
	unsigned promise_crash; /* chance that a node crashes that has just sent a vote,
	                                  * entries or an acknowledgement, and comes back at once */
	unsigned topple_every;  /* something happens to the leader, of all nodes */
	unsigned rival_every;   /* two nodes campaign at once */
	unsigned mute_every;    /* all messages of one type are lost for a while */
	unsigned change_every;  /* a member is added, promoted, demoted or removed */
	unsigned transfer_every;
	unsigned compact_every;
	unsigned put_every, get_every; /* thousandths of a tick */
	unsigned skew;                 /* clocks differ by up to so many thousandths */
	unsigned max_disk_delay;       /* async: thousandths of a tick */
	bool early_election;           /* a node that its leader's machine refuses campaigns */
	unsigned refuse;               /* chance that a network refuses what is cut off, ... */
	unsigned close;                /* ... and that it closes connections before, like a machine
	                                  * whose process ends */
};

/* No faults, and a message takes a part of a tick. */
#define SIM_FAIR_WEATHER                                                                           \
	((struct sim_weather){.min_delay = 300, .max_delay = 500, .max_disk_delay = 200})

/* sim_weather_draw chooses weather for a run of such a cluster; the same for the same seed. */
struct sim_weather sim_weather_draw(const struct sim_options *o, uint64_t seed);

struct sim_chaos;

/* sim_chaos_new begins to choose the actions of sim. A cluster has only one at a time. Free it
 * before sim. */
struct sim_chaos *sim_chaos_new(struct sim *sim, const struct sim_weather *w, uint64_t seed);
void sim_chaos_free(struct sim_chaos *c);

/* sim_chaos_next chooses what happens next. The caller does it (sim_do) before it asks again.
 * Returns: false when the run is over. */
bool sim_chaos_next(struct sim_chaos *c, struct sim_action *a);

/* sim_chaos_calm is the calm that ends a run of such a cluster. */
struct sim_action sim_chaos_calm(const struct sim_options *o);

/* sim_chaos_run_seed draws options and weather from seed, and then the run, and writes it into s.
 * Returns: the failure. */
struct sim_failure sim_chaos_run_seed(uint64_t seed, struct sim_schedule *s);

#endif
