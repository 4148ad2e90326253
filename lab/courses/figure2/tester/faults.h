/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The faults of the tests in tests_long.c. Several can be active at once.
 */
#ifndef FIGURE2_FAULTS_H
#define FIGURE2_FAULTS_H

enum fault {
	NO_FAULT,
	LEADER_ISOLATED,
	FOLLOWER_ISOLATED,
	ALL_ISOLATED,
	PARTITION,
	CANNOT_SEND,
	CANNOT_RECEIVE,
	LOST_VOTES,
	LOST_APPENDS, /* or their answers */
	NO_APPENDS,
	/* From 3C on: */
	UNRELIABLE,
	CRASH,
	/* In 3D: */
	LOST_SNAPSHOTS,
	FAULTS
};

/* fault_count returns how many of the faults fit the part of the course. */
int fault_count(void);

/* fault_begin chooses the servers that the fault hits. */
void fault_begin(enum fault fault);

/* faults_end repairs the network, and restarts the servers that are down. */
void faults_end(void);

#endif
