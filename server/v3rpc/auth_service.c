/* SPDX-License-Identifier: Apache-2.0 */
/* The Auth service: users, their roles, and what these allow. */
#include <stdlib.h>
#include <string.h>

#include "raft/raftpb/pb_wire.h"
#include "server/api/raft_request.h"
#include "server/auth/auth.h"
#include "server/etcdserver/apply/applier.h"
#include "server/etcdserver/auth_calls.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/v3rpc/service.h"

/* --- checking ------------------------------------------------------------------------ */

static bool is_text(const ProtobufCMessageDescriptor *d, uint64_t number)
{
	const ProtobufCFieldDescriptor *f =
		number < 100 ? protobuf_c_message_descriptor_get_field(d, (unsigned)number) : NULL;

	return f && f->type == PROTOBUF_C_TYPE_STRING;
}

/* Here, texts end at a NUL: a name with one in it would become another name. */
static bool has_nul(const ProtobufCMessageDescriptor *d, const uint8_t *p, size_t len)
{
	struct pb_reader r = pb_read_from(p, len);
	struct pb_field f;

	while (r.p < r.end) {
		if (!pb_read_next(&r, &f))
			return true; /* what cannot be looked into */
		if (f.data && is_text(d, pb_number(&f)) && memchr(f.data, 0, f.v))
			return true;
	}
	return false;
}

static enum rpc_error check(const struct rpc_call *call)
{
	return has_nul(call->method->request, call->request, call->request_len) ? RPC_NAME_WITH_NUL
										: RPC_OK;
}

/* --- requests ------------------------------------------------------------------------ */

static RPC_HANDLER(authenticate)
{
	auth_calls_authenticate(s, call, request);
	return RPC_OK;
}

static RPC_HANDLER(user_add)
{
	const Etcdserverpb__AuthUserAddRequest *r = request;
	enum rpc_error err = auth_check_user_name(r->name);

	if (err == RPC_OK)
		auth_calls_user_add(s, call, r);
	return err;
}

static RPC_HANDLER(user_change_password)
{
	auth_calls_user_change_password(s, call, request);
	return RPC_OK;
}

/* etcd has it go through the log, where members of 3.4 cannot bear it. */
static RPC_READ(read_status)
{
	Etcdserverpb__AuthStatusResponse resp = ETCDSERVERPB__AUTH_STATUS_RESPONSE__INIT;

	resp.enabled = auth_enabled(a->auth);
	resp.authrevision = auth_revision(a->auth);
	applier_answer(a, &resp.header, &resp.base, reply);
	return RPC_OK;
}

static RPC_HANDLER(status)
{
	etcdserver_read(s, call, read_status, true);
	return RPC_OK;
}

static RPC_HANDLER(role_add)
{
	enum rpc_error err =
		auth_check_role_name(((Etcdserverpb__AuthRoleAddRequest *)request)->name);

	return err == RPC_OK ? rpc_propose(s, call, request, arena) : err;
}

/* All members must apply a grant as etcd does, which may leave a higher permission for the same
 * range in place. So that permission is revoked first, by an entry of its own. */
struct regrant {
	struct rpc_call revoke; /* first */
	struct etcdserver *server;
	struct rpc_call *grant; /* the client's */
};

static void grant_after_revoke(struct rpc_call *revoke)
{
	struct regrant *g = (struct regrant *)revoke;

	if (revoke->error == RPC_OK || revoke->error == RPC_PERMISSION_NOT_GRANTED)
		etcdserver_propose(g->server, g->grant, RAFT_REQUEST_AUTH_ROLE_GRANT_PERMISSION);
	else
		rpc_call_fail(g->grant, revoke->error);
	free(revoke->response);
	free(revoke->rewritten);
	free(g);
}

static enum rpc_error propose_grant(struct etcdserver *s, struct rpc_call *call, void *arg)
{
	Etcdserverpb__AuthRoleGrantPermissionRequest *r =
		etcdserverpb__auth_role_grant_permission_request__unpack(
			NULL, call->request_len, call->request);

	(void)arg;
	if (auth_grant_is_void(etcdserver_auth(s), r->name, r->perm)) {
		Etcdserverpb__AuthRoleRevokePermissionRequest revoke =
			ETCDSERVERPB__AUTH_ROLE_REVOKE_PERMISSION_REQUEST__INIT;
		struct regrant *g = xmalloc(sizeof *g);

		revoke.role = r->name;
		revoke.key = r->perm->key;
		revoke.range_end = r->perm->range_end;
		*g = (struct regrant){rpc_call_again(call, grant_after_revoke), s, call};
		rpc_call_rewrite(&g->revoke, &revoke.base);
		etcdserver_propose(s, &g->revoke, RAFT_REQUEST_AUTH_ROLE_REVOKE_PERMISSION);
	} else {
		etcdserver_propose(s, call, RAFT_REQUEST_AUTH_ROLE_GRANT_PERMISSION);
	}
	etcdserverpb__auth_role_grant_permission_request__free_unpacked(r, NULL);
	return RPC_OK;
}

static RPC_HANDLER(role_grant_permission)
{
	const Etcdserverpb__AuthRoleGrantPermissionRequest *r = request;
	enum rpc_error err = auth_check_permission(r->perm);

	if (err == RPC_OK) /* first catch up with the role's earlier grants */
		rpc_try_first(s, call, etcdserver_read_nothing, propose_grant, NULL);
	return err;
}

/* --- the table ----------------------------------------------------------------------- */

#define METHOD(name, message, access, path, handler, ...)                                          \
	{RPC_METHOD(name, etcdserverpb__##message, access, "/v3/auth/" path), .check = check,      \
		.handle = handler, __VA_ARGS__}

/* One whose request goes into the log. */
#define PROPOSAL(name, message, access, path, handler, field, ...)                                 \
	{RPC_METHOD(name, etcdserverpb__auth_##message, access, "/v3/auth/" path), .check = check, \
		.handle = handler, .raft_request = RAFT_REQUEST_AUTH_##field, __VA_ARGS__}

static const struct rpc_method methods[] = {
	PROPOSAL("AuthEnable", enable, ACCESS_ROOT, "enable", rpc_propose, ENABLE),
	PROPOSAL("AuthDisable", disable, ACCESS_ROOT, "disable", rpc_propose, DISABLE),
	/* programs that sign their own tokens have to learn which revision a new one is for */
	{RPC_METHOD("AuthStatus", etcdserverpb__auth_status, ACCESS_ANYBODY, "/v3/auth/status"),
		.handle = status, .reads = true},
	METHOD("Authenticate", authenticate, ACCESS_ANYBODY, "authenticate", authenticate),
	METHOD("UserAdd", auth_user_add, ACCESS_ROOT, "user/add", user_add),
	PROPOSAL(
		"UserGet", user_get, ACCESS_SELF, "user/get", rpc_propose, USER_GET, .reads = true),
	PROPOSAL("UserList", user_list, ACCESS_ROOT, "user/list", rpc_propose, USER_LIST,
		.reads = true),
	PROPOSAL("UserDelete", user_delete, ACCESS_ROOT, "user/delete", rpc_propose, USER_DELETE),
	METHOD("UserChangePassword", auth_user_change_password, ACCESS_ROOT, "user/changepw",
		user_change_password),
	PROPOSAL("UserGrantRole", user_grant_role, ACCESS_ROOT, "user/grant", rpc_propose,
		USER_GRANT_ROLE),
	PROPOSAL("UserRevokeRole", user_revoke_role, ACCESS_ROOT, "user/revoke", rpc_propose,
		USER_REVOKE_ROLE),
	PROPOSAL("RoleAdd", role_add, ACCESS_ROOT, "role/add", role_add, ROLE_ADD),
	PROPOSAL(
		"RoleGet", role_get, ACCESS_SELF, "role/get", rpc_propose, ROLE_GET, .reads = true),
	PROPOSAL("RoleList", role_list, ACCESS_ROOT, "role/list", rpc_propose, ROLE_LIST,
		.reads = true),
	PROPOSAL("RoleDelete", role_delete, ACCESS_ROOT, "role/delete", rpc_propose, ROLE_DELETE),
	PROPOSAL("RoleGrantPermission", role_grant_permission, ACCESS_ROOT, "role/grant",
		role_grant_permission, ROLE_GRANT_PERMISSION),
	PROPOSAL("RoleRevokePermission", role_revoke_permission, ACCESS_ROOT, "role/revoke",
		rpc_propose, ROLE_REVOKE_PERMISSION),
};

const struct rpc_service rpc_auth_service = {
	"etcdserverpb.Auth", methods, sizeof methods / sizeof *methods};
