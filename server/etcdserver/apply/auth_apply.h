/* SPDX-License-Identifier: Apache-2.0 */
/* auth_apply: applies and answers the requests of the Auth service, and checks the permissions of
 * all requests (etcd's apply_auth.go, and doSerialize of v3_server.go). Everything here runs in the
 * apply thread. */
#ifndef SERVER_ETCDSERVER_AUTH_APPLY_H
#define SERVER_ETCDSERVER_AUTH_APPLY_H

#include "server/etcdserver/apply/applier.h"
#include "server/etcdserver/call.h"

/* auth_apply_check checks whether the user in the request's header may make this request. While
 * auth is off, it costs one atomic load. */
enum rpc_error auth_apply_check(struct applier *a, const Etcdserverpb__InternalRaftRequest *r);

/* auth_apply carries out r if it is a request of the Auth service.
 * Returns: the same as applier_apply. */
enum rpc_error auth_apply(struct applier *a, const Etcdserverpb__InternalRaftRequest *r,
	struct applier_reply *reply, bool *known);

/* auth_apply_renew checks whether a client may keep a lease alive, and so the keys of that lease.
 * token and cert_user are as in struct rpc_call. */
enum rpc_error auth_apply_renew(
	struct applier *a, const char *token, const char *cert_user, int64_t lease);

/* auth_apply_read_leases checks whether the call's client may see all keys of these leases. */
enum rpc_error auth_apply_read_leases(
	struct applier *a, const struct rpc_call *call, const int64_t *leases, size_t n);

/* These check whether the call's client may read the keys that r asks for. */
enum rpc_error auth_apply_read_range(
	struct applier *a, const struct rpc_call *call, const Etcdserverpb__RangeRequest *r);
enum rpc_error auth_apply_read_txn(
	struct applier *a, const struct rpc_call *call, const Etcdserverpb__TxnRequest *r);

#endif
