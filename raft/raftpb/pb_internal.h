/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shared by the files of raftpb/.
 */
#ifndef RAFT_RAFTPB_PB_INTERNAL_H
#define RAFT_RAFTPB_PB_INTERNAL_H

#include "raft/raft_internal.h"
#include "raft/raftpb/pb_wire.h"
#include "raft/raftpb/raftpb.h"

/* pb_entry_read reads an entry whose payload lies in block. It does *not* take a reference to
 * block, so that a caller can take the references of many entries at once.
 * Returns: false if the entry is malformed. */
bool pb_entry_read(struct raft_buf *block, struct pb_reader r, struct raft_entry *e);

/* pb_snapshot_merge reads a snapshot into *snap. As everywhere in protobuf, fields that are missing
 * from the input keep their values, and lists are appended to.
 * Requires: snap has no other owner. */
enum raft_error pb_snapshot_merge(
	struct raft_buf *block, struct pb_reader r, struct raft_snapshot *snap);

/* pb_conf_state_merge: the same for a configuration. */
enum raft_error pb_conf_state_merge(struct pb_reader r, struct raft_conf_state *cs);

#endif
