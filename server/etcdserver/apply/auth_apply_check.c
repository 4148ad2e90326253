/* SPDX-License-Identifier: Apache-2.0 */
/* Permission checks. A request is checked before it is proposed, and again when it is applied. */
#include <string.h>

#include "server/auth/auth.h"
#include "server/etcdserver/apply/auth_apply.h"
#include "server/etcdserver/auth_calls.h"
#include "server/lease/lessor.h"

static enum rpc_error may_range(struct applier *a, const struct auth_info *who,
	ProtobufCBinaryData key, ProtobufCBinaryData end)
{
	return auth_check_range(a->auth, who, key.data, key.len, end.data, end.len);
}

struct lease_keys {
	struct lessor *lessor;
	int64_t lease;
};

static bool seek_lease_key(void *set, const uint8_t **key, size_t *key_len)
{
	const struct lease_keys *keys = set;
	struct lessor_key from = {*key, *key_len};
	struct lessor_key found = lessor_seek_key(keys->lessor, keys->lease, from);

	*key = found.data;
	*key_len = found.len;
	return found.data != NULL;
}

/* Checks whether the user may read, or write, all keys of a lease. Root skips the check. */
static enum rpc_error may_each_key(
	struct applier *a, const struct auth_info *who, int64_t lease, bool write)
{
	if (!a->lessor || auth_check_admin(a->auth, who) == RPC_OK)
		return RPC_OK;
	struct lessor_key first = lessor_seek_key(a->lessor, lease, (struct lessor_key){0});
	if (!first.data)
		return RPC_OK;
	/* The check of one key also refuses an unknown user or an old token. */
	enum rpc_error err = (write ? auth_check_write : auth_check_range)(
		a->auth, who, first.data, first.len, NULL, 0);
	if (err != RPC_OK)
		return err;
	const struct auth_user *user = auth_user(a->auth, who->user ? who->user : "");
	const struct range_perm *perm = write ? &user->write : &user->read;
	struct lease_keys keys = {a->lessor, lease};
	if (user->root || range_perm_covers_set(perm, seek_lease_key, &keys))
		return RPC_OK;
	return RPC_PERMISSION_DENIED;
}

/* Revoking a lease deletes all its keys, so using a lease needs write permission for each. */
static enum rpc_error may_use_lease(struct applier *a, const struct auth_info *who, int64_t lease)
{
	return lease ? may_each_key(a, who, lease, true) : RPC_OK;
}

static enum rpc_error may_put(
	struct applier *a, const struct auth_info *who, const Etcdserverpb__PutRequest *r)
{
	enum rpc_error err = auth_check_write(a->auth, who, r->key.data, r->key.len, NULL, 0);

	if (err == RPC_OK)
		err = may_use_lease(a, who, r->lease);
	if (err == RPC_OK && r->prev_kv)
		err = may_range(a, who, r->key, (ProtobufCBinaryData){0});
	return err;
}

static enum rpc_error may_delete_range(
	struct applier *a, const struct auth_info *who, const Etcdserverpb__DeleteRangeRequest *r)
{
	enum rpc_error err = auth_check_write(
		a->auth, who, r->key.data, r->key.len, r->range_end.data, r->range_end.len);

	if (err == RPC_OK && r->prev_kv)
		err = may_range(a, who, r->key, r->range_end);
	return err;
}

/* --- transactions ----------------------------------------------------------------------- */

static enum rpc_error may_txn(
	struct applier *a, const struct auth_info *who, const Etcdserverpb__TxnRequest *r);

static enum rpc_error may_op(
	struct applier *a, const struct auth_info *who, const Etcdserverpb__RequestOp *op)
{
	switch (op->request_case) {
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_RANGE:
		return may_range(a, who, op->request_range->key, op->request_range->range_end);
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT:
		return may_put(a, who, op->request_put);
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE:
		return may_delete_range(a, who, op->request_delete_range);
	case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN:
		return may_txn(a, who, op->request_txn);
	default:
		return RPC_OK;
	}
}

static enum rpc_error may_txn(
	struct applier *a, const struct auth_info *who, const Etcdserverpb__TxnRequest *r)
{
	enum rpc_error err = RPC_OK;

	for (size_t i = 0; i < r->n_compare && err == RPC_OK; i++)
		err = may_range(a, who, r->compare[i]->key, r->compare[i]->range_end);
	for (size_t i = 0; i < r->n_success && err == RPC_OK; i++)
		err = may_op(a, who, r->success[i]);
	for (size_t i = 0; i < r->n_failure && err == RPC_OK; i++)
		err = may_op(a, who, r->failure[i]);
	return err;
}

/* --- requests in the log --------------------------------------------------------------------- */

static bool needs_admin(const Etcdserverpb__InternalRaftRequest *r)
{
	return r->auth_enable || r->auth_disable || r->auth_user_add || r->auth_user_delete ||
	       r->auth_user_change_password || r->auth_user_grant_role ||
	       r->auth_user_revoke_role || r->auth_role_add || r->auth_role_grant_permission ||
	       r->auth_role_revoke_permission || r->auth_role_delete || r->auth_user_list ||
	       r->auth_role_list;
}

enum rpc_error auth_apply_check(struct applier *a, const Etcdserverpb__InternalRaftRequest *r)
{
	if (!a->auth || !auth_enabled(a->auth))
		return RPC_OK;
	struct auth_info who = {r->header->username, r->header->auth_revision};
	if (r->put)
		return may_put(a, &who, r->put);
	if (r->txn)
		return may_txn(a, &who, r->txn);
	if (r->delete_range)
		return may_delete_range(a, &who, r->delete_range);
	if (r->range)
		return may_range(a, &who, r->range->key, r->range->range_end);
	if (r->lease_revoke)
		return may_use_lease(a, &who, r->lease_revoke->id);
	/* Users may read their own record and their own roles. */
	if (r->auth_user_get && strcmp(r->auth_user_get->name, who.user) == 0)
		return RPC_OK;
	if (r->auth_role_get && auth_has_role(a->auth, who.user, r->auth_role_get->role))
		return RPC_OK;
	if (needs_admin(r) || r->auth_user_get || r->auth_role_get)
		return auth_check_admin(a->auth, &who);
	return RPC_OK;
}

/* --- leases ------------------------------------------------------------------------------- */

enum rpc_error auth_apply_renew(
	struct applier *a, const char *token, const char *cert_user, int64_t lease)
{
	struct auth_identity who;
	enum rpc_error err = auth_calls_identify(a->server, token, cert_user, &who);

	if (err == RPC_OK)
		err = auth_check_user(a->auth, &who.info);
	return err == RPC_OK ? may_use_lease(a, &who.info, lease) : err;
}

enum rpc_error auth_apply_read_leases(
	struct applier *a, const struct rpc_call *call, const int64_t *leases, size_t n)
{
	struct auth_identity who;
	enum rpc_error err = auth_calls_identify(a->server, call->token, call->cert_user, &who);

	if (err != RPC_OK || auth_check_admin(a->auth, &who.info) == RPC_OK)
		return err;
	for (size_t i = 0; i < n && err == RPC_OK; i++)
		err = may_each_key(a, &who.info, leases[i], false);
	return err;
}

/* --- reads ----------------------------------------------------------------------------------- */

enum rpc_error auth_apply_read_range(
	struct applier *a, const struct rpc_call *call, const Etcdserverpb__RangeRequest *r)
{
	struct auth_identity who;
	enum rpc_error err = auth_calls_identify(a->server, call->token, call->cert_user, &who);

	return err == RPC_OK ? may_range(a, &who.info, r->key, r->range_end) : err;
}

enum rpc_error auth_apply_read_txn(
	struct applier *a, const struct rpc_call *call, const Etcdserverpb__TxnRequest *r)
{
	struct auth_identity who;
	enum rpc_error err = auth_calls_identify(a->server, call->token, call->cert_user, &who);

	if (err != RPC_OK || !auth_enabled(a->auth))
		return err;
	err = may_txn(a, &who.info, r);
	/* a txn may ask for nothing, and etcd refuses an old token that, too */
	if (err == RPC_OK && who.info.revision && who.info.revision < auth_revision(a->auth))
		return RPC_AUTH_OLD_REVISION;
	return err;
}
