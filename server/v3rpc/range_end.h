/* SPDX-License-Identifier: Apache-2.0 */
/* range_end: etcd distinguishes an empty range_end from a missing one. Go decodes the first as a
 * non-nil slice, and the index tests for nil (mvcc/index.go). So an empty range_end means all
 * following keys, like "\0". The npm package etcd3 sends it for Range.from(key). protobuf-c can't
 * tell the two apart, so this file scans the encoded message.
 *
 * This applies only to reads. A request that passes through the log loses the difference. */
#ifndef SERVER_V3RPC_RANGE_END_H
#define SERVER_V3RPC_RANGE_END_H

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/base/arena.h"

/* These unpack a request, and replace each empty range_end that was sent by "\0", at any depth.
 * Requires:   a txn is no deeper than kv_check_txn allows.
 * Returns:    NULL if the bytes are invalid. The result lives in arena; don't free it with
 *             protobuf-c. */
Etcdserverpb__RangeRequest *range_end_unpack(const uint8_t *data, size_t len, struct arena *arena);
Etcdserverpb__TxnRequest *range_end_unpack_txn(
	const uint8_t *data, size_t len, struct arena *arena);

#endif
