/* SPDX-License-Identifier: Apache-2.0 */
/* The recorder's part for bin/etcd, which has only group 0. */
#include "server/test/faults/recorder/recorder.h"

uint64_t recorder_group_of(const struct raft_config *c)
{
	(void)c;
	return 0;
}

void recorder_unpack(const struct raft_message *m)
{
	recorder_note_sent(0, m);
}
