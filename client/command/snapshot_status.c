/* SPDX-License-Identifier: Apache-2.0 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "client/command/offline.h"
#include "client/command/snapshot_internal.h"
#include "client/print/printer.h"
#include "server/snapshot/bbolt_status.h"
#include "server/snapshot/offline.h"
#include "server/snapshot/packed.h"

/* status_print prints the status. Only etcdutl prints a version; NULL: none. */
static int status_print(struct ctl *ctl, const struct bbolt_status *st, const char *version)
{
	struct pool *p = ctl->pool;
	const char *revision = pool_printf(p, "%" PRId64, st->revision);
	const char *keys = pool_printf(p, "%" PRIu64, st->total_keys);
	const struct printer_value values[] = {
		{"hash", pool_printf(p, "%" PRIx32, st->hash), "Hash", "hash",
			pool_printf(p, "%" PRIu32, st->hash)},
		{"revision", revision, "Revision", "revision", revision},
		{"total keys", keys, "Keys", "totalKey", keys},
		{"total size", printer_size(p, st->total_size), "Size", "totalSize",
			pool_printf(p, "%" PRIu64, st->total_size)},
		{"version", version, "Version", "version", version},
	};

	return printer_record(ctl, values, ARRAY_SIZE(values) - !version);
}

/* status_read reads the status of a file: a snapshot in etcd's format, or a copy of our
 * member/snap/db. */
static int status_read(struct ctl *ctl, const char *path, struct bbolt_status *status)
{
	char error[BBOLT_ERROR_SIZE], *ours, *packed;
	struct bbolt *b;
	struct stat st;
	int code;

	if (stat(path, &st) != 0)
		return ctl_fail(ctl, CTL_ERROR, "%s", snapshot_os_error(ctl->pool, "stat", path));
	if (offline_is_ours(path)) {
		ours = offline_status(path, status);
		code = ours ? ctl_fail(ctl, CTL_ERROR, "%s", ours) : CTL_OK;
		free(ours);
		return code;
	}
	if (!bbolt_open(path, &b, error)) {
		packed = packed_refuse(path);
		code = packed ? ctl_fail(ctl, CTL_ERROR, "%s", packed) : CTL_OK;
		free(packed);
		if (code)
			return code;
		if (strcmp(error, "invalid database") == 0 ||
			strcmp(error, "file size too small") == 0)
			return ctl_fail(ctl, CTL_ERROR, "%s", error);
		return ctl_fail(ctl, CTL_ERROR,
			"snapshot file integrity check failed. 1 errors found.\n%s", error);
	}
	bbolt_status_read(b, status);
	bbolt_close(b);
	return CTL_OK;
}

static int status_begin(struct ctl *ctl, struct bbolt_status *status)
{
	if (ctl->flags.n_args != 1)
		return ctl_fail(ctl, CTL_BAD_ARGS, "snapshot status requires exactly one argument");
	ctl->printer = printer_find(flag_string(&ctl->flags, "write-out"));
	if (!ctl->printer)
		return ctl_fail(ctl, CTL_BAD_FEATURE, "unsupported output format");
	return status_read(ctl, ctl->flags.args[0], status);
}

static int status_run(struct ctl *ctl)
{
	struct bbolt_status status;
	int code = status_begin(ctl, &status);

	return code ? code : status_print(ctl, &status, NULL);
}

/* offline_status_run: etcdutl counts the keys that exist, where etcdctl counts all pairs of the
 * database. */
static int offline_status_run(struct ctl *ctl)
{
	struct bbolt_status status;
	struct offline_content content;
	int code = status_begin(ctl, &status);
	char *error;

	if (code)
		return code;
	error = offline_content(ctl->flags.args[0], &content);
	status.total_keys = content.keys;
	code = error ? ctl_fail(ctl, CTL_ERROR, "%s", error)
		     : status_print(ctl, &status, content.version);
	free(error);
	return code;
}

const struct command command_snapshot_status = {
	.name = "status",
	.arguments = "<filename>",
	.summary = "Gets backend snapshot status of a given file",
	.description = "When --write-out is set to simple, this command prints out "
		       "comma-separated status lists for each endpoint.\n"
		       "The items in the lists are hash, revision, total keys, total size.",
	.run = status_run,
};

const struct command command_offline_snapshot_status = {
	.name = "status",
	.arguments = "<filename>",
	.summary = "Tells what a snapshot holds: hash, revision, keys, size, version",
	.run = offline_status_run,
};
