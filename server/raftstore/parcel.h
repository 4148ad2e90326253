/* SPDX-License-Identifier: Apache-2.0 */
/* parcel: combines the messages of many Raft groups into one. In each round, every other node gets
 * one parcel, and so does the log. So ten thousand groups need no more messages and syncs than one
 * group.
 *
 * A parcel is itself a raft message, whose entries are the items. So the code that sends and saves
 * raft messages also sends and saves parcels. */
#ifndef SERVER_RAFTSTORE_PARCEL_H
#define SERVER_RAFTSTORE_PARCEL_H

#include <protobuf-c/protobuf-c.h>

#include "raft/raft.h"
#include "raft/strbuf.h"

enum parcel_kind {
	PARCEL_RAFT,   /* a raft message */
	PARCEL_REST,   /* a raft message: the leader sends the group to sleep */
	PARCEL_PART,   /* raftstore.Part */
	PARCEL_ANSWER, /* raftstore.Answer */
	PARCEL_ROSTER, /* raftstore.Roster; only as the last item */
};

/* parcel_add_raft adds a raft message, or a MsgStorageAppend with the state that a replica saves.
 * The caller keeps m. parcel_add adds a protobuf message, and parcel_add_bytes an encoded one. */
void parcel_add_raft(struct raft_entries *items, uint64_t range, enum parcel_kind kind,
	const struct raft_message *m);
void parcel_add(struct raft_entries *items, enum parcel_kind kind, const ProtobufCMessage *m);
void parcel_add_bytes(
	struct raft_entries *items, enum parcel_kind kind, const struct strbuf *bytes);

/* parcel_pack appends the encoding of m. Concatenated protobuf messages decode as one message. */
void parcel_pack(struct strbuf *out, const ProtobufCMessage *m);

static inline uint64_t parcel_range(const struct raft_entry *item)
{
	return item->index;
}

static inline enum parcel_kind parcel_kind(const struct raft_entry *item)
{
	return (enum parcel_kind)item->term;
}

/* parcel_raft decodes a raft message. Ownership: free m with raft_message_free.
 * Returns: false if the item is not a raft message. */
bool parcel_raft(const struct raft_entry *item, struct raft_message *m);

#endif
