/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Random states of one node. The node starts as a follower, candidate or leader with a random log.
 * It then gets a few messages that another node or its application could have sent. This reaches
 * situations that occur in one of thousands of whole runs (schedule.h, members.h), such as a late
 * vote request when the leader of that term is already known.
 */
#ifndef LAB_RANDOM_STATES_H
#define LAB_RANDOM_STATES_H

#include <stdint.h>

/* The input that the node gets besides ticks. */
enum lab_states_kind {
	LAB_STATES_ELECTION, /* requests for votes, votes, heartbeats */
	LAB_STATES_LOG,      /* also entries, responses to them, proposals, reports */
	LAB_STATES_SNAPSHOT, /* also snapshots; the log is compacted */
};

/* lab_random_states runs the seeds first..last. It fails the test at the first departure of
 * behaviour from the reference, or if raft_step returns a different result. */
void lab_random_states(
	const char *file, int line, enum lab_states_kind kind, uint64_t first, uint64_t last);

#endif
