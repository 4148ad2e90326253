/* SPDX-License-Identifier: Apache-2.0 */
/* parcel: what many Raft groups have to say at the same time, as one message. Another node gets
 * one a round, and so does the log: that is why ten thousand groups cost it no more messages and
 * syncs than one.
 *
 * A parcel is a message of raft's itself, whose entries are the items: so what carries and saves
 * those carries and saves parcels, too. */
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
};

/* parcel_add_raft adds a message, or what a replica saves, which is said by a MsgStorageAppend; m
 * stays the caller's. parcel_add adds another one. */
void parcel_add_raft(struct raft_entries *items, uint64_t range, enum parcel_kind kind,
	const struct raft_message *m);
void parcel_add(struct raft_entries *items, enum parcel_kind kind, const ProtobufCMessage *m);

/* parcel_pack appends the encoding of m. Messages of protobuf that follow each other are one. */
void parcel_pack(struct strbuf *out, const ProtobufCMessage *m);

static inline uint64_t parcel_range(const struct raft_entry *item)
{
	return item->index;
}

static inline enum parcel_kind parcel_kind(const struct raft_entry *item)
{
	return (enum parcel_kind)item->term;
}

/* parcel_raft takes a raft message out. Ownership: raft_message_free(m).
 * Returns: false if it is none. */
bool parcel_raft(const struct raft_entry *item, struct raft_message *m);

#endif
