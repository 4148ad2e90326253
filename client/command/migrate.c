/* SPDX-License-Identifier: Apache-2.0 */
/* migrate: converts the keys of etcd 2 to etcd 3. Our server has no v2 store, so the command only
 * prints an error. */
#include "client/command/commands.h"

static int migrate_v2_run(struct ctl *ctl)
{
	return ctl_fail(ctl, CTL_BAD_FEATURE, "etcdctl migrate is not supported");
}

const struct command command_migrate = {
	.name = "migrate",
	.summary = "Migrates keys in a v2 store to a mvcc store",
	.flags = FLAGS({"data-dir", 0, FLAG_STRING, "", "Path to the data directory"},
		{"no-ttl", 0, FLAG_BOOL, "false", "Do not convert TTL keys"},
		{"transformer", 0, FLAG_STRING, "",
			"Path to the user-provided transformer program"},
		{"wal-dir", 0, FLAG_STRING, "", "Path to the WAL directory"}),
	.run = migrate_v2_run,
};
