/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A schedule is a random run of a net. Its seed decides which nodes tick, propose, crash or are cut
 * off, and which messages are lost or late. Decisions depend only on behaviour that both phases
 * have shared so far, and the run ends at the first departure. So a seed gives the same run for
 * every solution, until that solution does something wrong.
 *
 *     for (uint64_t seed = 1; seed <= 50; seed++) {
 *             struct lab_schedule s = lab_schedule(seed);
 *
 *             s.n = 3;
 *             lab_schedule_run(&s);
 *     }
 */
#ifndef LAB_SCHEDULE_H
#define LAB_SCHEDULE_H

#include <stdbool.h>
#include <stdint.h>

struct lab_schedule {
	uint64_t seed;
	int n;      /* nodes, 1..5 */
	int rounds; /* the length of the run; a tick is two to three rounds */
	bool pre_vote, check_quorum;

	/* Chances out of 1000; 0 means never. lose applies to each message, the others to each
	 * round. cut: a node or a link is cut off, or all are repaired. propose: the leader gets a
	 * proposal. forward: any node gets one (a follower forwards it). transfer: leadership is
	 * transferred. restart: a node restarts. */
	int lose, cut, propose, forward, transfer, restart;
};

/* lab_schedule draws all these fields from the seed. */
struct lab_schedule lab_schedule(uint64_t seed);

/* The totals of a run. */
struct lab_schedule_tally {
	int elections; /* terms that had a leader */
	int committed; /* entries */
};

/* lab_schedule_run runs the schedule. It fails the test at the first departure of behaviour from
 * the reference, or if a safety property is violated. */
#define lab_schedule_run(s) lab_schedule_live(__FILE__, __LINE__, (s))
struct lab_schedule_tally lab_schedule_live(
	const char *file, int line, const struct lab_schedule *s);

#endif
