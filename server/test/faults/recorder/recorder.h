/* SPDX-License-Identifier: Apache-2.0 */
/* recorder: notes how a simulated server uses libraft, for check_duties.py.
 *
 * The programs in build/points/bin are linked with `ld --wrap` for each function that has a
 * WRAPPER, so the servers have no code for this. The notes go into the journal of the simulated disk,
 * in order with writes and syncs. recorder_notes.py describes them. Recording does not change a run. */
#ifndef SERVER_TEST_FAULTS_RECORDER_RECORDER_H
#define SERVER_TEST_FAULTS_RECORDER_RECORDER_H

#include "raft/raft.h"

/* Declares wrap_NAME, which gets the calls of a function, and real_NAME, which is that function. */
#define WRAPPER(name)                                                                              \
	__typeof__(name) wrap_##name __asm__("__wrap_" #name);                                     \
	__typeof__(name) real_##name __asm__("__real_" #name)

/* recorder_note_sent notes a message that a group has passed to the transport. */
void recorder_note_sent(uint64_t group, const struct raft_message *m);

/* Each program implements these two. recorder_group_of returns the id of a node's group.
 * recorder_unpack calls recorder_note_sent for each Raft message in a message of rafthttp. */
uint64_t recorder_group_of(const struct raft_config *c);
void recorder_unpack(const struct raft_message *m);

#endif
