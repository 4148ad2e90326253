/* SPDX-License-Identifier: Apache-2.0 */
/* alarm_apply: applies an AlarmRequest, and refuses the requests that an active alarm forbids
 * (etcd's applierV3Capped and applierV3Corrupt). Runs in the apply thread. */
#ifndef SERVER_ETCDSERVER_ALARM_APPLY_H
#define SERVER_ETCDSERVER_ALARM_APPLY_H

#include "server/etcdserver/apply/applier.h"
#include "server/etcdserver/call.h"

/* alarm_propose proposes to raise an alarm for a member. The call ends with the result.
 * Ownership: the caller frees call->rewritten, as for any call. Any thread. */
void alarm_propose(
	struct etcdserver *s, struct rpc_call *call, uint64_t member, Etcdserverpb__AlarmType kind);

enum rpc_error alarm_apply(
	struct applier *a, const Etcdserverpb__AlarmRequest *r, struct applier_reply *reply);

/* alarm_apply_allows checks whether the active alarms allow r to be applied.
 * Returns: RPC_OK, or the error to refuse r with. */
enum rpc_error alarm_apply_allows(
	const struct applier *a, const Etcdserverpb__InternalRaftRequest *r);

#endif
