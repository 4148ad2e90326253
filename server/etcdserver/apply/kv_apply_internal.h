/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by kv_apply.c (single requests), kv_apply_txn.c (transactions) and kv_apply_page.c. */
#ifndef SERVER_ETCDSERVER_KV_APPLY_INTERNAL_H
#define SERVER_ETCDSERVER_KV_APPLY_INTERNAL_H

#include "server/etcdserver/apply/kv_apply.h"

/* kv_apply_new_header makes the short header of an answer inside a txn: the
 * revision alone. */
Etcdserverpb__ResponseHeader *kv_apply_new_header(struct applier *a, int64_t rev);

/* kv_apply_pairs builds the pairs of an answer in the arena. They borrow keys and values.
 * kv_apply_error converts an error of the store to the error that clients see. */
Mvccpb__KeyValue **kv_apply_pairs(struct applier *a, const struct mvcc_kv *kvs, size_t n);
enum rpc_error kv_apply_error(enum mvcc_error err);

/* The operations, inside a transaction that the caller has begun. *resp is made
 * in the arena and borrows keys and values from the transaction. */
enum rpc_error kv_apply_op_range(struct applier *a, struct kvstore_read *tr,
	const Etcdserverpb__RangeRequest *r, Etcdserverpb__RangeResponse **resp);
enum rpc_error kv_apply_op_put(struct applier *a, struct kvstore_write *tw,
	const Etcdserverpb__PutRequest *r, Etcdserverpb__PutResponse **resp);
void kv_apply_op_delete_range(struct applier *a, struct kvstore_write *tw,
	const Etcdserverpb__DeleteRangeRequest *r, Etcdserverpb__DeleteRangeResponse **resp);

#endif
