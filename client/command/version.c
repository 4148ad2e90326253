/* SPDX-License-Identifier: Apache-2.0 */
#include "client/version.h"
#include "client/command/commands.h"
#include "server/base/version.h"

int version_run(struct ctl *ctl)
{
	/* Scripts read the first two lines, which are those of etcd. */
	fprintf(ctl->out, "%s version: %s\nAPI version: %s\nRaftLab Version: %s\n", ctl->root->name,
		ETCDCTL_VERSION, ETCDCTL_API_VERSION, version_text);
	return CTL_OK;
}

const struct command command_version = {
	.name = "version",
	.summary = "Prints the version of etcdctl",
	.run = version_run,
};
