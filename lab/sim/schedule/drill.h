/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Drills are short runs that begin like a run in which a wrong Raft is known to fail, such as a
 * figure of the paper, and then continue at random. Purely random runs rarely reach such states.
 *
 * Drills are numbered from 1. The first drills are the unchanged schedules of lab/runs/gallery/ and
 * lab/runs/drills/. Each later drill is a random variation of one of these schedules.
 */
#ifndef LAB_SIM_SCHEDULE_DRILL_H
#define LAB_SIM_SCHEDULE_DRILL_H

#include "lab/sim/schedule/schedule.h"
#include "raft/simulation/rng.h"

/* Drills for each seed. Together they take less time than the seed's run. With the default of 1000
 * seeds, they find the best-known mistakes. */
#define DRILLS 24

struct drill {
	const struct sim_schedule *schedule; /* how it begins; its options are the cluster's */
	size_t at;                           /* the next of its actions */
	struct rng rng;
	unsigned other;   /* chance of a different action, in thousandths */
	unsigned more;    /* actions after the end of the schedule */
	raft_id down;     /* has crashed, and will restart */
	bool calm;        /* at the end */
	uint64_t written; /* values so far */
};

struct drill drill_begin(uint64_t number);

/* drill_next chooses the next action, which may be impossible. Returns: false at the end. */
bool drill_next(struct drill *d, const struct sim *sim, struct sim_action *a);

/* drill_title gives the title of its schedule: "A vote, a crash, and another candidate". */
void drill_title(uint64_t number, bool zh, char *buf, size_t size);

#endif
