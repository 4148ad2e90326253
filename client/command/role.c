/* SPDX-License-Identifier: Apache-2.0 */
#include <strings.h>

#include "client/command/commands.h"
#include "client/kv_request.h"
#include "client/session.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* --- permissions ------------------------------------------------------------------ */

/* role_range reads key, endkey, --prefix and --from-key. An empty key becomes a single NUL byte,
 * the smallest key. As a range end, a single NUL means that the range has no end. */
static int role_range(
	struct ctl *ctl, size_t first, ProtobufCBinaryData *key, ProtobufCBinaryData *end)
{
	static const ProtobufCBinaryData nul = {1, (uint8_t *)""};
	bool prefix = flag_bool(&ctl->flags, "prefix"), from = flag_bool(&ctl->flags, "from-key");
	const char *const *args = ctl->flags.args + first;
	bool empty = !*args[0], range = ctl->flags.n_args - first > 1;

	*key = empty ? nul : pool_bytes(args[0]);
	*end = (ProtobufCBinaryData){0};
	if ((empty || !range) && prefix && from)
		return ctl_fail(
			ctl, CTL_BAD_ARGS, "--from-key and --prefix flags are mutually exclusive");
	if (empty) {
		if (prefix || from)
			*end = nul;
		return CTL_OK;
	}
	if (range && (prefix || from))
		return ctl_fail(ctl, CTL_BAD_ARGS, "unexpected endkey argument with --%s flag",
			prefix ? "prefix" : "from-key");
	if (range)
		*end = pool_bytes(args[1]);
	else if (prefix)
		*end = kv_request_prefix_end(ctl->pool, *key);
	else if (from)
		*end = nul;
	return CTL_OK;
}

static int role_permission(struct ctl *ctl, const char *name, Authpb__Permission__Type *type)
{
	static const char *const names[] = {
		[AUTHPB__PERMISSION__TYPE__READ] = "READ",
		[AUTHPB__PERMISSION__TYPE__WRITE] = "WRITE",
		[AUTHPB__PERMISSION__TYPE__READWRITE] = "READWRITE",
	};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		if (strcasecmp(names[i], name) == 0) {
			*type = (Authpb__Permission__Type)i;
			return CTL_OK;
		}
	}
	return ctl_fail(ctl, CTL_BAD_ARGS, "invalid permission type: %s", name);
}

static int role_grant_permission_run(struct ctl *ctl)
{
	Etcdserverpb__AuthRoleGrantPermissionRequest request =
		ETCDSERVERPB__AUTH_ROLE_GRANT_PERMISSION_REQUEST__INIT;
	Authpb__Permission permission = AUTHPB__PERMISSION__INIT;
	int code;

	if (ctl->flags.n_args < 3)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"role grant command requires role name, permission type, and key [endkey] "
			"as its argument");
	request.name = (char *)ctl->flags.args[0];
	request.perm = &permission;
	code = role_permission(ctl, ctl->flags.args[1], &permission.permtype);
	if (!code)
		code = role_range(ctl, 2, &permission.key, &permission.range_end);
	return code ? code : session_print(ctl, &rpc_role_grant_permission, &request.base);
}

static int role_revoke_permission_run(struct ctl *ctl)
{
	Etcdserverpb__AuthRoleRevokePermissionRequest request =
		ETCDSERVERPB__AUTH_ROLE_REVOKE_PERMISSION_REQUEST__INIT;
	int code;

	if (ctl->flags.n_args < 2)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"role revoke-permission command requires role name and key [endkey] as its "
			"argument");
	request.role = (char *)ctl->flags.args[0];
	code = role_range(ctl, 1, &request.key, &request.range_end);
	ctl->subject.end = request.range_end;
	return code ? code : session_print(ctl, &rpc_role_revoke_permission, &request.base);
}

/* --- the commands ----------------------------------------------------------------- */

#define ROLE_COMMAND(name_, summary_, method_)                                                     \
	COMMAND(.name = name_, .arguments = "<role name>", .summary = summary_,                    \
		.run = session_run, .method = method_, .no_timeout = true,                         \
		.misuse = "role " name_ " command requires role name as its argument")

#define ROLE_RANGE_FLAGS(verb_)                                                                    \
	FLAGS({"from-key", 0, FLAG_BOOL, "false",                                                  \
		      verb_ " a permission of keys that are greater than or equal to the given "   \
			    "key using byte compare"},                                             \
		{"prefix", 0, FLAG_BOOL, "false", verb_ " a prefix permission"})

const struct command command_role = {
	.name = "role",
	.arguments = "<subcommand>",
	.summary = "Role related commands",
	.children = COMMANDS(ROLE_COMMAND("add", "Adds a new role", &rpc_role_add),
		ROLE_COMMAND("delete", "Deletes a role", &rpc_role_delete),
		ROLE_COMMAND("get", "Gets detailed information of a role", &rpc_role_get),
		COMMAND(.name = "list", .summary = "Lists all roles", .run = session_run,
			.method = &rpc_role_list, .no_timeout = true,
			.misuse = "role list command requires no arguments"),
		COMMAND(.name = "grant-permission",
			.arguments = "[options] <role name> <permission type> <key> [endkey]",
			.summary = "Grants a key to a role", .flags = ROLE_RANGE_FLAGS("grant"),
			.run = role_grant_permission_run, .no_timeout = true),
		COMMAND(.name = "revoke-permission", .arguments = "<role name> <key> [endkey]",
			.summary = "Revokes a key from a role", .flags = ROLE_RANGE_FLAGS("revoke"),
			.run = role_revoke_permission_run, .no_timeout = true)),
};
