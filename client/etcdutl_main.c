/* SPDX-License-Identifier: Apache-2.0 */
/*
 * etcdutl: works on snapshots and data directories while no server runs. Its commands are the
 * offline commands in command/.
 */
#include "client/command.h"
#include "client/command/commands.h"
#include "client/command/offline.h"
#include "client/command/snapshot_internal.h"

static const struct command etcdutl_snapshot = {
	.name = "snapshot",
	.summary = "Looks at snapshots, and restores them",
	.children = COMMANDS(&command_snapshot_restore, &command_offline_snapshot_status),
};

static const struct command etcdutl_version = {
	.name = "version",
	.summary = "Prints the version of etcdutl",
	.run = version_run,
};

static const struct command etcdutl_root = {
	.name = "etcdutl",
	.summary = "An administrative command line tool for etcd3.",
	.persistent = FLAGS({"write-out", 'w', FLAG_STRING, "simple",
		"set the output format (fields, json, protobuf, simple, table)"}),
	.children = COMMANDS(&command_offline_defrag, &etcdutl_snapshot, &command_offline_hashkv,
		&etcdutl_version, &command_completion, &command_offline_migrate,
		&command_help_topic),
	.help = help_usage,
	.help_is_error = true,
};

int main(int argc, char **argv)
{
	return ctl_main(&etcdutl_root, argc, argv);
}
