/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "client/prompt.h"
#include "client/command/commands.h"
#include "client/print/printer.h"
#include "client/session.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

/* user_argument reads the one argument, a user's name. */
static int user_argument(struct ctl *ctl, const char *command, char **name)
{
	if (ctl->flags.n_args != 1)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"user %s command requires user name as its argument", command);
	*name = (char *)ctl->flags.args[0];
	return CTL_OK;
}

/* --- passwords -------------------------------------------------------------------- */

/* user_ask asks twice for the password of name. */
static int user_ask(struct ctl *ctl, const char *name, const char **password)
{
	const char *again;

	*password = prompt_password(ctl, pool_printf(ctl->pool, "Password of %s: ", name));
	if (!**password)
		return ctl_fail(ctl, CTL_BAD_ARGS, "empty password");
	again = prompt_password(
		ctl, pool_printf(ctl->pool, "Type password of %s again for confirmation: ", name));
	if (strcmp(*password, again) != 0)
		return ctl_fail(ctl, CTL_BAD_ARGS, "given passwords are different");
	return CTL_OK;
}

/* user_password reads the password of name from standard input: its first word,
 * or what is typed twice. */
static int user_password(struct ctl *ctl, const char *name, const char **password)
{
	char word[4096];

	if (flag_bool(&ctl->flags, "interactive"))
		return user_ask(ctl, name, password);
	*password = "";
	if (fscanf(ctl->in, "%*[ \t]") != EOF && fscanf(ctl->in, "%4095[^ \t\r\n]", word) == 1)
		*password = pool_strndup(ctl->pool, word, strlen(word));
	return CTL_OK;
}

/* --- add -------------------------------------------------------------------------- */

/* user_add_password takes the password from the flag, from name:password, or from stdin. */
static int user_add_password(
	struct ctl *ctl, Etcdserverpb__AuthUserAddRequest *r, const char **password)
{
	char *colon = strchr(r->name, ':');
	const char *given = flag_string(&ctl->flags, "new-user-password");

	*password = "";
	if (r->options->no_password)
		return CTL_OK;
	if (*given) {
		*password = given;
		return CTL_OK;
	}
	if (!colon)
		return user_password(ctl, r->name, password);
	*password = colon + 1;
	r->name = pool_strndup(ctl->pool, r->name, (size_t)(colon - r->name));
	ctl->flags.args[0] = r->name; /* the printer shows this argument */
	if (!*r->name)
		return ctl_fail(ctl, CTL_BAD_ARGS, "empty user name is not allowed");
	return CTL_OK;
}

static int user_add_run(struct ctl *ctl)
{
	Etcdserverpb__AuthUserAddRequest request = ETCDSERVERPB__AUTH_USER_ADD_REQUEST__INIT;
	Authpb__UserAddOptions options = AUTHPB__USER_ADD_OPTIONS__INIT;
	const char *password;
	int code = user_argument(ctl, "add", &request.name);

	if (code)
		return code;
	options.no_password = flag_bool(&ctl->flags, "no-password");
	request.options = &options;
	code = user_add_password(ctl, &request, &password);
	request.password = (char *)password;
	return code ? code : session_print(ctl, &rpc_user_add, &request.base);
}

static const struct command user_add = {
	.name = "add",
	.arguments = "<user name or user:password> [options]",
	.summary = "Adds a new user",
	.flags = FLAGS({"interactive", 0, FLAG_BOOL, "true",
			       "Read password from stdin instead of interactive terminal"},
		{"new-user-password", 0, FLAG_STRING, "",
			"Supply password from the command line flag"},
		{"no-password", 0, FLAG_BOOL, "false",
			"Create a user without password (CN based auth only)"}),
	.run = user_add_run,
	.no_timeout = true,
};

/* --- passwd ----------------------------------------------------------------------- */

static int user_passwd_run(struct ctl *ctl)
{
	Etcdserverpb__AuthUserChangePasswordRequest request =
		ETCDSERVERPB__AUTH_USER_CHANGE_PASSWORD_REQUEST__INIT;
	const char *password = "";
	int code = user_argument(ctl, "passwd", &request.name);

	if (!code)
		code = user_password(ctl, request.name, &password);
	request.password = (char *)password;
	return code ? code : session_print(ctl, &rpc_user_change_password, &request.base);
}

static const struct command user_passwd = {
	.name = "passwd",
	.arguments = "<user name> [options]",
	.summary = "Changes password of user",
	.flags = FLAGS({"interactive", 0, FLAG_BOOL, "true",
		"If true, read password from stdin instead of interactive terminal"}),
	.run = user_passwd_run,
	.no_timeout = true,
};

/* --- get -------------------------------------------------------------------------- */

/* user_roles prints what each role of the user allows. */
static int user_roles(
	struct ctl *ctl, struct rpc *rpc, const Etcdserverpb__AuthUserGetResponse *user)
{
	fprintf(ctl->out, "User: %s\n", ctl->flags.args[0]);
	for (size_t i = 0; i < user->n_roles; i++) {
		Etcdserverpb__AuthRoleGetRequest request =
			ETCDSERVERPB__AUTH_ROLE_GET_REQUEST__INIT;
		ProtobufCMessage *reply;
		const char *error;
		int code;

		request.role = user->roles[i];
		/* the printer of `role get` shows this argument */
		ctl->flags.args[0] = request.role;
		fputc('\n', ctl->out);
		error = rpc_call(rpc, &rpc_role_get, &request.base, session_timeout(ctl), &reply);
		if (error)
			return ctl_fail(ctl, CTL_ERROR, "%s", error);
		code = printer_reply(ctl, reply);
		if (code)
			return code;
	}
	return CTL_OK;
}

static int user_get_run(struct ctl *ctl)
{
	Etcdserverpb__AuthUserGetRequest request = ETCDSERVERPB__AUTH_USER_GET_REQUEST__INIT;
	ProtobufCMessage *reply;
	const char *error;
	struct rpc *rpc;
	int code = user_argument(ctl, "get", &request.name);

	if (!code)
		code = session_connect(ctl, &rpc);
	if (code)
		return code;
	error = rpc_call(rpc, &rpc_user_get, &request.base, session_timeout(ctl), &reply);
	if (error)
		code = ctl_fail(ctl, CTL_ERROR, "%s", error);
	else if (flag_bool(&ctl->flags, "detail"))
		code = user_roles(ctl, rpc, (const void *)reply);
	else
		code = printer_reply(ctl, reply);
	session_close(rpc);
	return code;
}

static const struct command user_get = {
	.name = "get",
	.arguments = "<user name> [options]",
	.summary = "Gets detailed information of a user",
	.flags = FLAGS(
		{"detail", 0, FLAG_BOOL, "false", "Show permissions of roles granted to the user"}),
	.run = user_get_run,
	.no_timeout = true,
};

/* --- the others ------------------------------------------------------------------- */

const struct command command_user = {
	.name = "user",
	.arguments = "<subcommand>",
	.summary = "User related commands",
	.children = COMMANDS(&user_add, &user_get, &user_passwd,
		COMMAND(.name = "delete", .arguments = "<user name>", .summary = "Deletes a user",
			.run = session_run, .method = &rpc_user_delete, .no_timeout = true,
			.misuse = "user delete command requires user name as its argument"),
		COMMAND(.name = "list", .summary = "Lists all users", .run = session_run,
			.method = &rpc_user_list, .no_timeout = true,
			.misuse = "user list command requires no arguments"),
		COMMAND(.name = "grant-role", .arguments = "<user name> <role name>",
			.summary = "Grants a role to a user", .run = session_run,
			.method = &rpc_user_grant_role, .no_timeout = true,
			.misuse = "user grant command requires user name and role name as its "
				  "argument"),
		COMMAND(.name = "revoke-role", .arguments = "<user name> <role name>",
			.summary = "Revokes a role from a user", .run = session_run,
			.method = &rpc_user_revoke_role, .no_timeout = true,
			.misuse = "user revoke-role requires user name and role name as its "
				  "argument")),
};
