/* SPDX-License-Identifier: Apache-2.0 */
/* quota: limits the size of the database (etcd's quota.go).
 *
 * A request that adds data is checked before it goes into the log. The first request that would not
 * fit raises the alarm NOSPACE. While the alarm is active, applying refuses such requests too,
 * including those already under way.
 *
 * Concurrent requests may each fit, but not all together, so they are checked again when they are
 * applied. As in etcd, the request that exceeds the quota is carried out. It raises the alarm, and
 * its client gets the error. Requests that remove data still work. To recover: compact, defragment,
 * and disarm the alarm. */
#ifndef SERVER_ETCDSERVER_QUOTA_H
#define SERVER_ETCDSERVER_QUOTA_H

#include "server/etcdserver/etcdserver.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"

/* quota_bytes returns the configured quota, or a negative number if there is none. quota_limit is
 * the same, but returns UINT64_MAX if there is none. */
int64_t quota_bytes(const struct config *cfg);
uint64_t quota_limit(const struct config *cfg);

/* The estimated number of bytes that a request adds to the database; 0 if it adds nothing. A txn
 * costs as much as its larger branch, including nested txns. */
uint64_t quota_cost_put(const Etcdserverpb__PutRequest *r);
uint64_t quota_cost_txn(const Etcdserverpb__TxnRequest *r);
enum { QUOTA_COST_LEASE = 64 };

/* quota_propose is etcdserver_propose for a request of this cost. If the request does not fit, it
 * proposes the alarm instead, and the call ends with RPC_NO_SPACE. */
void quota_propose(struct etcdserver *s, struct rpc_call *call, unsigned field, uint64_t cost);

/* quota_exceeded_by reports whether r, the next request to be applied, exceeds the quota. After r
 * is applied, quota_answer ends its call with RPC_NO_SPACE. It raises the alarm first, unless a
 * member has raised it already. Apply thread. */
bool quota_exceeded_by(struct etcdserver *s, const Etcdserverpb__InternalRaftRequest *r);
void quota_answer(struct etcdserver *s, struct rpc_call *call, bool is_raised);

/* quota_log logs the quota at startup. */
void quota_log(const struct config *cfg);

#endif
