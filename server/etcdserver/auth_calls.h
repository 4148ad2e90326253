/* SPDX-License-Identifier: Apache-2.0 */
/* auth_calls: the checks that services make on a caller before anything goes into the log, and the
 * calls that hash or compare a password. Hashing takes about 60 ms, so worker threads do it
 * (work_pool.h), never the apply thread or the thread of a frontend. */
#ifndef SERVER_ETCDSERVER_AUTH_CALLS_H
#define SERVER_ETCDSERVER_AUTH_CALLS_H

#include "server/etcdserver/call.h"
#include "server/etcdserver/wait.h"
#include "server/api/etcdserverpb/raft_internal.pb-c.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/base/work_pool.h"

struct auth_identity;
struct etcdserver;

struct auth_calls {
	struct work_pool workers; /* for passwords */
	struct wait hashing;      /* calls that wait for a worker, or for its result */
};

struct auth_calls *etcdserver_auth_calls(struct etcdserver *s);

/* auth_calls_identify identifies the caller (auth_identify). cert_user comes from the frontend with
 * --client-cert-auth, or from a stream that knows its user. Any thread. */
enum rpc_error auth_calls_identify(
	struct etcdserver *s, const char *token, const char *cert_user, struct auth_identity *who);

/* auth_calls_user checks whether the caller is a user. token and cert_user are those of an rpc_call
 * or an rpc_stream. Any thread.
 * Returns: RPC_OK, RPC_INVALID_AUTH_TOKEN, RPC_USER_EMPTY or RPC_PERMISSION_DENIED. */
enum rpc_error auth_calls_user(struct etcdserver *s, const char *token, const char *cert_user);

/* auth_calls_admin checks whether the caller may do things that need the role root, such as
 * changing members or taking a snapshot. Any thread.
 * Returns: RPC_OK, RPC_INVALID_AUTH_TOKEN, RPC_USER_EMPTY, RPC_USER_NOT_FOUND or
 *          RPC_PERMISSION_DENIED. */
enum rpc_error auth_calls_admin(struct etcdserver *s, const char *token, const char *cert_user);

/* auth_calls_range checks whether the caller may read [key, end), for a watch. The range has the
 * same form as on the wire. Any thread.
 * Returns: RPC_OK, RPC_INVALID_AUTH_TOKEN, RPC_USER_EMPTY, RPC_AUTH_OLD_REVISION or
 *          RPC_PERMISSION_DENIED. */
enum rpc_error auth_calls_range(struct etcdserver *s, const char *token, const char *cert_user,
	const void *key, size_t key_len, const void *end, size_t end_len);

/* auth_calls_request checks whether the caller may make the request r: a put, a deletion or a txn.
 * Applying r checks again (auth_apply_check), and also checks the keys of leases. This early check
 * keeps a refused request from filling the log or raising an alarm. Any thread. */
enum rpc_error auth_calls_request(struct etcdserver *s, const struct rpc_call *call,
	const Etcdserverpb__InternalRaftRequest *r);

/* A simple token ends with the index of the entry that created it or, since etcd 3.5, with the
 * index before that. auth_calls_token_offset returns the difference. auth_calls_token_pending
 * reports whether this member may soon apply the token's entry: its index is ahead of the applied
 * index by at most ETCDSERVER_MAX_APPLY_GAP. Any thread. */
unsigned auth_calls_token_offset(struct etcdserver *s);
bool auth_calls_token_pending(struct etcdserver *s, const char *token);

/* auth_calls_issue_token issues a token through the log, for a user who is authenticated already.
 * `at` is the auth revision of that authentication. step->done() gets an AuthenticateResponse, and
 * frees step->rewritten. Any thread.
 * Returns: RPC_OK, or why no token can be issued; then step is not answered. */
enum rpc_error auth_calls_issue_token(
	struct etcdserver *s, struct rpc_call *step, const char *user, uint64_t at);

/* auth_calls_authenticate checks a password and answers with a token. It copies the fields of r. */
void auth_calls_authenticate(
	struct etcdserver *s, struct rpc_call *call, const Etcdserverpb__AuthenticateRequest *r);

/* These replace the password with its hash, then propose the request. */
void auth_calls_user_add(
	struct etcdserver *s, struct rpc_call *call, const Etcdserverpb__AuthUserAddRequest *r);
void auth_calls_user_change_password(struct etcdserver *s, struct rpc_call *call,
	const Etcdserverpb__AuthUserChangePasswordRequest *r);

#endif
