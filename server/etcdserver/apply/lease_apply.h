/* SPDX-License-Identifier: Apache-2.0 */
/* lease_apply: applies and answers the requests of the Lease service, and revokes expired leases.
 * Everything here runs in the apply thread. */
#ifndef SERVER_ETCDSERVER_LEASE_APPLY_H
#define SERVER_ETCDSERVER_LEASE_APPLY_H

#include "server/etcdserver/apply/applier.h"

/* Each of these fills in *reply if it returns RPC_OK and reply is not NULL. */
enum rpc_error lease_apply_grant(
	struct applier *a, const Etcdserverpb__LeaseGrantRequest *r, struct applier_reply *reply);

/* lease_apply_revoke deletes the lease, and all its keys in one revision. */
enum rpc_error lease_apply_revoke(
	struct applier *a, const Etcdserverpb__LeaseRevokeRequest *r, struct applier_reply *reply);

enum rpc_error lease_apply_checkpoint(struct applier *a,
	const Etcdserverpb__LeaseCheckpointRequest *r, struct applier_reply *reply);

/* lease_apply_exists reports whether a key may be put with this lease. Lease 0 is always
 * allowed. */
bool lease_apply_exists(const struct applier *a, int64_t lease);

struct lease_rounds {
	struct etcdserver *server;
	struct lessor *lessor;
	uint64_t last_ns; /* when leases were last checked for expiry */
	uint64_t term;    /* in which this member began to check them */
};

/* lease_apply_leading is called at each empty entry, when all earlier entries are applied. At the
 * first one of a term, the leader restarts the time of all leases. */
void lease_apply_leading(struct lease_rounds *l, uint64_t term);

/* lease_apply_check_leading demotes the lessor if this member no longer leads, and tells it how
 * late renewals may be. The apply thread gets no message about either, so it must check before it
 * renews a lease or tells a time to live. */
void lease_apply_check_leading(struct lease_rounds *l);

/* lease_apply_tick periodically proposes to revoke expired leases, if this member leads.
 * lease_apply_due_ns returns when to call it next. */
void lease_apply_tick(struct lease_rounds *l, uint64_t now_ns);
uint64_t lease_apply_due_ns(const struct lease_rounds *l);

#endif
