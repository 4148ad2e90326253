/* SPDX-License-Identifier: Apache-2.0 */
/* keys: the data of a range, and etcd's requests on it. Each key is stored in the database's bucket
 * KEY, with its current value as one of etcd's KeyValue messages. There is no history. */
#ifndef SERVER_RAFTSTORE_KEYS_H
#define SERVER_RAFTSTORE_KEYS_H

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/raftstore/replica.h"

/* Longer keys do not fit into the database. */
enum { KEYS_MAX_LEN = 500 };

/* Each of these carries out the encoded `request`, and fills in *a except for its recipient. The
 * pointers in *a lead into the store's arena. If the keys are not in the range, or no longer,
 * nothing is done and the outcome is AGAIN. */
void keys_get(const struct replica *r, ProtobufCBinaryData request, bool revision_only,
	Raftstore__Answer *a);
void keys_put(struct replica *r, ProtobufCBinaryData request, Raftstore__Answer *a);
void keys_delete_range(struct replica *r, ProtobufCBinaryData request, Raftstore__Answer *a);

/* In a Subrequest, range_end is always set: a single key ends at that key plus a NUL. As in etcd,
 * "\0" means no end. keys_end converts "\0" to an empty end, and keys_range_end converts it
 * back. */
static inline range_key keys_end(range_key range_end)
{
	return range_end.len == 1 && range_end.data[0] == 0 ? (range_key){0} : range_end;
}

static inline range_key keys_range_end(range_key end)
{
	return end.len ? end : (range_key){1, (uint8_t *)(uintptr_t)""};
}

/* keys_size counts the bytes of all keys from start up to end, with their stored values. */
uint64_t keys_size(struct store *s, range_key start, range_key end);

/* keys_clear deletes all keys from start up to end. */
void keys_clear(struct store *s, range_key start, range_key end);

#endif
