/* SPDX-License-Identifier: Apache-2.0 */
/* The recorder's part for bin/raftstore, which has a group for each range. */
#include "server/base/util.h"
#include "server/raftstore/msg_batch.h"
#include "server/raftstore/replica.h"
#include "server/test/faults/recorder/recorder.h"

uint64_t recorder_group_of(const struct raft_config *c)
{
	return container_of(c->storage, struct replica, storage)->group.id;
}

void recorder_unpack(const struct raft_message *m)
{
	for (uint32_t i = 0; i < m->entries.len; i++) {
		const struct raft_entry *item = &m->entries.v[i];
		struct raft_message inner;

		if (item_kind(item) != ITEM_RAFT || !item_decode_raft(item, &inner))
			continue;
		recorder_note_sent(item_range(item), &inner);
		raft_message_free(&inner);
	}
}
