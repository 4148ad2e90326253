/* SPDX-License-Identifier: Apache-2.0 */
/* parcel: combines the messages of many Raft groups into one. In each round, every other node gets
 * one parcel, and so does the log. So ten thousand groups need no more messages and syncs than one
 * group.
 *
 * A parcel is itself a raft message, whose entries are the items. So the code that sends and saves
 * raft messages also sends and saves parcels. */
#ifndef SERVER_RAFTSTORE_MSG_BATCH_H
#define SERVER_RAFTSTORE_MSG_BATCH_H

#include <protobuf-c/protobuf-c.h>

#include "raft/raft.h"
#include "raft/strbuf.h"

enum item_kind {
	ITEM_RAFT,       /* a raft message */
	ITEM_SLEEP,      /* a raft message: the leader sends the group to sleep */
	ITEM_SUBREQUEST, /* raftstore.Subrequest */
	ITEM_ANSWER,     /* raftstore.Answer */
	ITEM_NODE_TABLE, /* raftstore.NodeTable; only as the last item */
};

/* msg_batch_add_raft adds a raft message, or a MsgStorageAppend with the state that a replica saves.
 * The caller keeps m. msg_batch_add adds a protobuf message, and msg_batch_add_bytes an encoded one. */
void msg_batch_add_raft(struct raft_entries *items, uint64_t range, enum item_kind kind,
	const struct raft_message *m);
void msg_batch_add(struct raft_entries *items, enum item_kind kind, const ProtobufCMessage *m);
void msg_batch_add_bytes(
	struct raft_entries *items, enum item_kind kind, const struct strbuf *bytes);

/* pb_append appends the encoding of m. Concatenated protobuf messages decode as one message. */
void pb_append(struct strbuf *out, const ProtobufCMessage *m);

static inline uint64_t item_range(const struct raft_entry *item)
{
	return item->index;
}

static inline enum item_kind item_kind(const struct raft_entry *item)
{
	return (enum item_kind)item->term;
}

/* item_decode_raft decodes a raft message. Ownership: free m with raft_message_free.
 * Returns: false if the item is not a raft message. */
bool item_decode_raft(const struct raft_entry *item, struct raft_message *m);

#endif
