/* SPDX-License-Identifier: Apache-2.0 */
/* The requests of the Auth service. */
#include "server/etcdserver/apply/auth_apply.h"

#include <stdlib.h>
#include <string.h>

#include "server/auth/password.h"
#include "server/auth/auth.h"
#include "server/etcdserver/auth_calls.h"
#include "server/etcdserver/members/old_release.h"
#include "server/base/util.h"

static enum rpc_error authenticate(struct applier *a,
	const Etcdserverpb__InternalAuthenticateRequest *r, struct applier_reply *reply)
{
	Etcdserverpb__AuthenticateResponse resp = ETCDSERVERPB__AUTHENTICATE_RESPONSE__INIT;
	char *token;
	uint64_t index = a->index - auth_calls_token_offset(a->server);
	/* Tokens are not replicated state, so they may depend on the local clock. */
	enum rpc_error err =
		auth_authenticate(a->auth, r->name, r->simple_token, index, util_mono_ns(), &token);

	if (err != RPC_OK)
		return err;
	resp.token = token;
	applier_answer(a, &resp.header, &resp.base, reply);
	free(token);
	return RPC_OK;
}

/* --- queries of users and roles -------------------------------------------------------------- */

static enum rpc_error user_get(
	struct applier *a, const Etcdserverpb__AuthUserGetRequest *r, struct applier_reply *reply)
{
	Etcdserverpb__AuthUserGetResponse resp = ETCDSERVERPB__AUTH_USER_GET_RESPONSE__INIT;
	const struct auth_user *u = auth_user(a->auth, r->name);

	if (!u)
		return RPC_USER_NOT_FOUND;
	resp.n_roles = u->n_roles;
	resp.roles = u->roles;
	applier_answer(a, &resp.header, &resp.base, reply);
	return RPC_OK;
}

static enum rpc_error role_get(
	struct applier *a, const Etcdserverpb__AuthRoleGetRequest *r, struct applier_reply *reply)
{
	Etcdserverpb__AuthRoleGetResponse resp = ETCDSERVERPB__AUTH_ROLE_GET_RESPONSE__INIT;
	const struct auth_role *role = auth_role(a->auth, r->role);

	if (!role)
		return RPC_ROLE_NOT_FOUND;
	/* The role root may do everything, whatever was granted to it. */
	static uint8_t all_keys_end[] = {0};
	Authpb__Permission all = AUTHPB__PERMISSION__INIT, *of_root[] = {&all};
	bool is_root = strcmp(r->role, "root") == 0;
	all.permtype = AUTHPB__PERMISSION__TYPE__READWRITE;
	all.range_end = (ProtobufCBinaryData){1, all_keys_end};
	resp.n_perm = is_root ? 1 : role->n_perms;
	resp.perm = is_root ? of_root : role->perms;
	applier_answer(a, &resp.header, &resp.base, reply);
	return RPC_OK;
}

static enum rpc_error user_list(struct applier *a, struct applier_reply *reply)
{
	Etcdserverpb__AuthUserListResponse resp = ETCDSERVERPB__AUTH_USER_LIST_RESPONSE__INIT;
	const struct auth_named *const *users = auth_users(a->auth, &resp.n_users);

	resp.users = arena_alloc(a->arena, resp.n_users * sizeof *resp.users + 1);
	for (size_t i = 0; i < resp.n_users; i++)
		resp.users[i] = users[i]->name;
	applier_answer(a, &resp.header, &resp.base, reply);
	return RPC_OK;
}

static enum rpc_error role_list(struct applier *a, struct applier_reply *reply)
{
	Etcdserverpb__AuthRoleListResponse resp = ETCDSERVERPB__AUTH_ROLE_LIST_RESPONSE__INIT;
	size_t n;
	const struct auth_named *const *roles = auth_roles(a->auth, &n);

	resp.roles = arena_alloc(a->arena, n * sizeof *resp.roles + 1);
	for (size_t i = 0; i < n; i++)
		/* etcd lists the range from "\0" to "\377" */
		if (roles[i]->name[0] != '\377')
			resp.roles[resp.n_roles++] = (char *)(uintptr_t)roles[i]->name;
	applier_answer(a, &resp.header, &resp.base, reply);
	return RPC_OK;
}

/* --- changes, and dispatch ------------------------------------------------------------------- */

/* Returns the password's hash, which the caller frees. Since etcd 3.5, the entry holds the hash. In
 * a 3.4 cluster it holds the plain password, and each member hashes it. */
static char *hash_of(struct applier *a, const char *hashed, const char *password)
{
	char *hash = password_hash_unpack(hashed, strlen(hashed));

	if (hash)
		return hash;
	if (password_hash_valid(password))
		return xstrdup(password);
	hash = auth_hash_password(a->auth, password);
	return hash ? hash : xstrdup("");
}

static enum rpc_error user_add(struct applier *a, const Etcdserverpb__AuthUserAddRequest *r)
{
	bool no_password = r->options && r->options->no_password;
	char *hash = no_password ? xstrdup("") : hash_of(a, r->hashedpassword, r->password);
	enum rpc_error err = auth_user_add(a->auth, r->name, hash, no_password);

	free(hash);
	return err;
}

static enum rpc_error change_password(
	struct applier *a, const Etcdserverpb__AuthUserChangePasswordRequest *r)
{
	char *hash = hash_of(a, r->hashedpassword, r->password);
	enum rpc_error err = auth_user_change_password(a->auth, r->name, hash);

	free(hash);
	return err;
}

static enum rpc_error enable(struct applier *a)
{
	enum rpc_error err = auth_enable(a->auth);

	if (err == RPC_OK && a->server)
		old_release_warn(a->server, true);
	return err;
}

/* Applies a change of users or roles. Its response has only a header. */
static enum rpc_error change(
	struct applier *a, const Etcdserverpb__InternalRaftRequest *r, bool *known)
{
	struct auth_store *s = a->auth;

	if (r->auth_enable)
		return enable(a);
	if (r->auth_user_add)
		return user_add(a, r->auth_user_add);
	if (r->auth_user_delete)
		return auth_user_delete(s, r->auth_user_delete->name);
	if (r->auth_user_change_password)
		return change_password(a, r->auth_user_change_password);
	if (r->auth_user_grant_role)
		return auth_user_grant_role(
			s, r->auth_user_grant_role->user, r->auth_user_grant_role->role);
	if (r->auth_user_revoke_role)
		return auth_user_revoke_role(
			s, r->auth_user_revoke_role->name, r->auth_user_revoke_role->role);
	if (r->auth_role_add)
		return auth_role_add(s, r->auth_role_add->name);
	if (r->auth_role_delete)
		return auth_role_delete(s, r->auth_role_delete->role);
	if (r->auth_role_grant_permission)
		return auth_role_grant_permission(s, r->auth_role_grant_permission->name,
			r->auth_role_grant_permission->perm);
	if (r->auth_role_revoke_permission)
		return auth_role_revoke_permission(s, r->auth_role_revoke_permission->role,
			r->auth_role_revoke_permission->key,
			r->auth_role_revoke_permission->range_end);
	if (r->auth_disable)
		auth_disable(s);
	else
		*known = false;
	return RPC_OK;
}

enum rpc_error auth_apply(struct applier *a, const Etcdserverpb__InternalRaftRequest *r,
	struct applier_reply *reply, bool *known)
{
	*known = true;
	if (r->authenticate)
		return authenticate(a, r->authenticate, reply);
	if (r->auth_user_get)
		return user_get(a, r->auth_user_get, reply);
	if (r->auth_user_list)
		return user_list(a, reply);
	if (r->auth_role_get)
		return role_get(a, r->auth_role_get, reply);
	if (r->auth_role_list)
		return role_list(a, reply);
	enum rpc_error err = change(a, r, known);
	return *known ? applier_done(a, err, reply) : err;
}
