/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Drills: short runs that begin as runs in which a wrong Raft is known to fail, such as the
 * paper's figures, and then go other ways. Chance alone takes long to come so far.
 *
 * A drill is known by its number, from 1. The first ones are the schedules of lab/runs/gallery/ and
 * lab/runs/drills/, unchanged. Each of the others is a random variation of one of them.
 */
#ifndef LAB_SIM_SCHEDULE_DRILL_H
#define LAB_SIM_SCHEDULE_DRILL_H

#include "lab/sim/schedule/schedule.h"
#include "raft/simulation/dice.h"

/* So many for each seed take less time than it does; with the usual 1000 seeds they are enough for
 * the mistakes that are known best. */
#define DRILLS 24

struct drill {
	const struct sim_schedule *schedule; /* how it begins; its options are the cluster's */
	size_t at;                           /* the next of its actions */
	struct dice rng;
	unsigned other;   /* chance that something else happens, in a thousand */
	unsigned more;    /* actions behind the last one */
	raft_id down;     /* has crashed, and will come back */
	bool calm;        /* at the end */
	uint64_t written; /* values so far */
};

struct drill drill_begin(uint64_t number);

/* drill_next chooses what happens next; it may be impossible. Returns: false at the end. */
bool drill_next(struct drill *d, const struct sim *sim, struct sim_action *a);

/* drill_title says how it begins: "A vote, a crash, and another candidate". */
void drill_title(uint64_t number, bool zh, char *buf, size_t size);

#endif
