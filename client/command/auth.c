/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "client/command/commands.h"
#include "client/session.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* auth_root creates the role root, and grants it to the user root. */
static const char *auth_root(struct ctl *ctl, struct rpc *rpc)
{
	Etcdserverpb__AuthRoleAddRequest add = ETCDSERVERPB__AUTH_ROLE_ADD_REQUEST__INIT;
	Etcdserverpb__AuthUserGrantRoleRequest grant =
		ETCDSERVERPB__AUTH_USER_GRANT_ROLE_REQUEST__INIT;
	ProtobufCMessage *reply;
	const char *error;

	add.name = (char *)"root";
	error = rpc_call(rpc, &rpc_role_add, &add.base, session_timeout(ctl), &reply);
	if (error)
		return error;
	grant.user = grant.role = (char *)"root";
	return rpc_call(rpc, &rpc_user_grant_role, &grant.base, session_timeout(ctl), &reply);
}

static const char *auth_enable_call(struct ctl *ctl, struct rpc *rpc)
{
	Etcdserverpb__AuthEnableRequest request = ETCDSERVERPB__AUTH_ENABLE_REQUEST__INIT;
	ProtobufCMessage *reply;
	const char *error =
		rpc_call(rpc, &rpc_auth_enable, &request.base, session_timeout(ctl), &reply);

	if (!error || strcmp(error, "etcdserver: root user does not have root role") != 0)
		return error;
	error = auth_root(ctl, rpc);
	if (error)
		return error;
	return rpc_call(rpc, &rpc_auth_enable, &request.base, session_timeout(ctl), &reply);
}

static int auth_enable_run(struct ctl *ctl)
{
	const char *error;
	struct rpc *rpc;
	int code;

	if (ctl->flags.n_args)
		return ctl_fail(
			ctl, CTL_BAD_ARGS, "auth enable command does not accept any arguments");
	code = session_connect(ctl, &rpc);
	if (code)
		return code;
	error = auth_enable_call(ctl, rpc);
	session_close(rpc);
	if (error)
		return ctl_fail(ctl, CTL_ERROR, "%s", error);
	fputs("Authentication Enabled\n", ctl->out);
	return CTL_OK;
}

static int auth_disable_run(struct ctl *ctl)
{
	Etcdserverpb__AuthDisableRequest request = ETCDSERVERPB__AUTH_DISABLE_REQUEST__INIT;
	ProtobufCMessage *reply;
	int code;

	if (ctl->flags.n_args)
		return ctl_fail(
			ctl, CTL_BAD_ARGS, "auth disable command does not accept any arguments");
	code = session_call(ctl, &rpc_auth_disable, &request.base, &reply);
	if (!code)
		fputs("Authentication Disabled\n", ctl->out);
	return code;
}

const struct command command_auth = {
	.name = "auth",
	.arguments = "<enable or disable>",
	.summary = "Enable or disable authentication",
	.children = COMMANDS(COMMAND(.name = "enable", .summary = "Enables authentication",
				     .run = auth_enable_run),
		COMMAND(.name = "disable", .summary = "Disables authentication",
			.run = auth_disable_run),
		COMMAND(.name = "status", .summary = "Tells whether authentication is enabled",
			.run = session_run, .method = &rpc_auth_status,
			.misuse = "auth status command does not accept any arguments")),
};
