/* SPDX-License-Identifier: Apache-2.0 */
/* downgrade: prepares a cluster for members of the previous minor version. */
#include "client/command/commands.h"
#include "client/session.h"
#include "server/api/etcdserverpb/rpc.pb-c.h"

static int downgrade_to(struct ctl *ctl, Etcdserverpb__DowngradeRequest__DowngradeAction action)
{
	Etcdserverpb__DowngradeRequest request = ETCDSERVERPB__DOWNGRADE_REQUEST__INIT;

	if (ctl->flags.n_args == 0)
		return ctl_fail(ctl, CTL_BAD_ARGS, "TARGET_VERSION not provided");
	if (ctl->flags.n_args > 1)
		return ctl_fail(ctl, CTL_BAD_ARGS, "too many arguments");
	if (!*ctl->flags.args[0])
		return ctl_fail(ctl, CTL_BAD_ARGS, "target version not provided");
	request.action = action;
	request.version = (char *)ctl->flags.args[0];
	return session_print(ctl, &rpc_downgrade, &request.base);
}

static int downgrade_validate_run(struct ctl *ctl)
{
	return downgrade_to(ctl, ETCDSERVERPB__DOWNGRADE_REQUEST__DOWNGRADE_ACTION__VALIDATE);
}

static int downgrade_enable_run(struct ctl *ctl)
{
	return downgrade_to(ctl, ETCDSERVERPB__DOWNGRADE_REQUEST__DOWNGRADE_ACTION__ENABLE);
}

static int downgrade_cancel_run(struct ctl *ctl)
{
	Etcdserverpb__DowngradeRequest request = ETCDSERVERPB__DOWNGRADE_REQUEST__INIT;

	request.action = ETCDSERVERPB__DOWNGRADE_REQUEST__DOWNGRADE_ACTION__CANCEL;
	return session_print(ctl, &rpc_downgrade, &request.base);
}

const struct command command_downgrade = {
	.name = "downgrade",
	.arguments = "<subcommand>",
	.summary = "Downgrade related commands",
	.children = COMMANDS(
		COMMAND(.name = "validate", .arguments = "<TARGET_VERSION>",
			.summary = "Tells whether the cluster could be downgraded to a version",
			.run = downgrade_validate_run),
		COMMAND(.name = "enable", .arguments = "<TARGET_VERSION>",
			.summary = "Starts a downgrade of the cluster",
			.run = downgrade_enable_run),
		COMMAND(.name = "cancel", .summary = "Cancels the downgrade that is under way",
			.run = downgrade_cancel_run)),
};
