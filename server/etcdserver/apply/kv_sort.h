/* SPDX-License-Identifier: Apache-2.0 */
/* kv_sort: the order of the pairs in the answer to a Range. */
#ifndef SERVER_ETCDSERVER_KV_SORT_H
#define SERVER_ETCDSERVER_KV_SORT_H

#include <stddef.h>

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/mvcc/kvstore.h"

/* kv_sort sorts n pairs by target. Pairs with equal targets get the same order as in etcd, because
 * with a limit this order decides which pairs are in the answer.
 * Requires: the pairs are sorted by key, or no two targets are equal. */
void kv_sort(struct mvcc_kv *kvs, size_t n, Etcdserverpb__RangeRequest__SortTarget target,
	bool descending);

#endif
