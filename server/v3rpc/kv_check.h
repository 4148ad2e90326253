/* SPDX-License-Identifier: Apache-2.0 */
/* kv_check: the checks that a KV request must pass before it enters the log. Their order and errors
 * are those of etcd's v3rpc/key.go. */
#ifndef SERVER_V3RPC_KV_CHECK_H
#define SERVER_V3RPC_KV_CHECK_H

#include <stdbool.h>

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/api/rpctypes.h"

enum rpc_error kv_check_range(const Etcdserverpb__RangeRequest *r);
enum rpc_error kv_check_put(const Etcdserverpb__PutRequest *r);
enum rpc_error kv_check_delete_range(const Etcdserverpb__DeleteRangeRequest *r);

/* kv_check_txn also looks into nested requests: at most max_ops operations on
 * any path from the outermost to the innermost, and no key that is put twice,
 * or put and deleted (kv_overlap_in).
 *
 * Requires:   a nesting that message_depth_check() allows. */
enum rpc_error kv_check_txn(const Etcdserverpb__TxnRequest *r, unsigned max_ops);

/* kv_overlap_in reports whether one operation puts a key that another puts or deletes, in any order
 * and at any depth of nesting. This is etcd's rule that a transaction changes a key at most once.
 * Deletions may overlap. So may the two branches of a transaction, because only one runs.
 *
 * For n operations it needs n log n comparisons of keys, and for each one step per level of
 * nesting. Requires: as kv_check_txn. */
bool kv_overlap_in(const Etcdserverpb__TxnRequest *txn);

#endif
