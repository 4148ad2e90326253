/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Random runs of a cluster whose members change. These runs vary more than those of schedule.h.
 * Nodes are voters or learners, and join or leave. Logs begin after a snapshot, sometimes at
 * numbers that do not fit into 32 bits. Entries vary in type and size, and windows and heartbeat
 * intervals in length. Messages may arrive twice.
 *
 * The seed decides everything. So both phases of a test have the same run until the student's step
 * departs from the reference.
 */
#ifndef LAB_MEMBERS_H
#define LAB_MEMBERS_H

#include <stdint.h>

/* LAB_MEMBERS_COME_AND_GO defines tests for the step with this id. They reach its blank in
 * situations that the step's other tests do not cover. Each test has four runs: with more, code
 * that prints a lot would look like an endless loop. */
#define LAB_MEMBERS_COME_AND_GO(id)                                                                \
	LAB_MEMBERS_RUNS(id, 1, 4)                                                                 \
	LAB_MEMBERS_RUNS(id, 5, 8)                                                                 \
	LAB_MEMBERS_RUNS(id, 9, 12)                                                                \
	LAB_MEMBERS_RUNS(id, 13, 16)                                                               \
	LAB_MEMBERS_RUNS(id, 17, 20)                                                               \
	LAB_MEMBERS_RUNS(id, 21, 24)                                                               \
	LAB_MEMBERS_RUNS(id, 25, 28)                                                               \
	LAB_MEMBERS_RUNS(id, 29, 32)
#define LAB_MEMBERS_RUNS(id, first, last)                                                          \
	LAB_TEST(id##_members_come_and_go_in_lives_##first##_to_##last)                            \
	{                                                                                          \
		lab_members_runs(__FILE__, __LINE__, first, last);                                 \
	}

/* lab_members_runs runs the seeds first..last, and fails the test at the first departure of
 * behaviour from the reference. */
void lab_members_runs(const char *file, int line, uint64_t first, uint64_t last);

#endif
