/* SPDX-License-Identifier: Apache-2.0 */
/* migrate: etcd must convert its files for another minor version. Our format is the same for all
 * versions, so this command only reports that. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "client/command/offline.h"
#include "client/go_text.h"
#include "server/snapshot/offline.h"

/* migrate_version checks --target-version, as X.Y. */
static int migrate_version(struct ctl *ctl, const char *version)
{
	unsigned major, minor;
	char end;

	if (sscanf(version, "%u.%u%c", &major, &minor, &end) != 2)
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"wrong target version format, expected \"X.Y\", got %s",
			go_quoted(ctl->pool, version));
	if (major < 3 || (major == 3 && minor < 5))
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"target version %s not supported. Minimal \"3.5\"",
			go_quoted(ctl->pool, version));
	return CTL_OK;
}

static int migrate_run(struct ctl *ctl)
{
	const struct flag *dir = flagset_find(&ctl->flags, "data-dir");
	const struct flag *version = flagset_find(&ctl->flags, "target-version");
	const char *db;
	struct stat st;
	int code;

	if (!dir->changed || !version->changed)
		return ctl_bad_usage(ctl, pool_printf(ctl->pool, "required flag(s) %s%s%s not set",
						  dir->changed ? "" : "\"data-dir\"",
						  dir->changed || version->changed ? "" : ", ",
						  version->changed ? "" : "\"target-version\""));
	code = migrate_version(ctl, version->string);
	if (code)
		return code;
	db = pool_printf(ctl->pool, "%s/member/snap/db", dir->string);
	if (stat(db, &st) != 0)
		return ctl_fail(ctl, CTL_ERROR, "stat %s: %s", db,
			errno == ENOENT ? "no such file or directory" : strerror(errno));
	if (!offline_is_ours(db))
		return ctl_fail(ctl, CTL_ERROR,
			"%s is the data directory of an etcd: this server can use it unchanged. "
			"To migrate it for another etcd, use that etcd's etcdutl",
			dir->string);
	fprintf(ctl->out,
		"%s needs no migration: the files are the same for all versions. To go to an "
		"etcd, take a snapshot and restore it there.\n",
		dir->string);
	return CTL_OK;
}

const struct command command_offline_migrate = {
	.name = "migrate",
	.summary = "Tells why a data directory needs no migration between versions",
	.flags = FLAGS({"data-dir", 0, FLAG_STRING, "", "Required. The data directory"},
		{"force", 0, FLAG_BOOL, "false", "Has no effect"},
		{"target-version", 0, FLAG_STRING, "",
			"Required. The version to migrate to, like 3.6"}),
	.run = migrate_run,
};
