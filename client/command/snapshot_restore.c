/* SPDX-License-Identifier: Apache-2.0 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "client/command/snapshot_internal.h"
#include "client/print/json.h"
#include "server/snapshot/offline.h"
#include "server/snapshot/restore_cluster.h"

static const struct flag_def restore_flags[] = {
	{"bump-revision", 0, FLAG_INT, "0",
		"How much to increase the latest revision after restore"},
	{"data-dir", 0, FLAG_STRING, "", "Path to the data directory"},
	{"initial-advertise-peer-urls", 0, FLAG_STRING, "http://localhost:2380",
		"List of this member's peer URLs to advertise to the rest of the cluster"},
	{"initial-cluster", 0, FLAG_STRING, "default=http://localhost:2380",
		"Initial cluster configuration for restore bootstrap"},
	{"initial-cluster-token", 0, FLAG_STRING, "etcd-cluster",
		"Initial cluster token for the etcd cluster during restore bootstrap"},
	/* accepted for compatibility: the database sizes its map itself */
	{"initial-memory-map-size", 0, FLAG_INT, "0",
		"Initial memory map size of the database in bytes (has no effect)"},
	{"mark-compacted", 0, FLAG_BOOL, "false",
		"Mark all revisions before the latest as compacted after restore (required if "
		"--bump-revision > 0, disallowed otherwise)"},
	{"name", 0, FLAG_STRING, "default", "Human-readable name for this member"},
	{"skip-hash-check", 0, FLAG_BOOL, "false",
		"Ignore snapshot integrity hash value (required if copied from data directory)"},
	{"wal-dir", 0, FLAG_STRING, "", "Path to the WAL directory (use --data-dir if none given)"},
	{0},
};

static void restore_progress(void *arg, uint64_t done, uint64_t total)
{
	snapshot_progress_update(arg, done, total);
}

static void restore_log(struct ctl *ctl, const struct offline_restore *r, const char *msg)
{
	snapshot_log(ctl, msg, "path", r->snapshot, "wal-dir", r->wal_dir, "data-dir", r->data_dir,
		"snap-dir", pool_printf(ctl->pool, "%s/member/snap", r->data_dir), NULL);
}

/* restore_log_members logs the members of the new cluster. */
static void restore_log_members(struct ctl *ctl, const struct offline_restore *r)
{
	struct restore_cluster c;

	free(restore_cluster_parse(r, &c)); /* can't fail: the restore has parsed the same text */
	for (size_t i = 0; i < c.n; i++) {
		const struct config_urls *urls = &c.v[i].initial->urls;
		struct strbuf *t = pool_text(ctl->pool);

		for (size_t u = 0; u < urls->n; u++) {
			strbuf_putc(t, u ? ',' : '[');
			json_string(t, urls->texts[u]);
		}
		strbuf_putc(t, ']');
		snapshot_log(ctl, "added member", "cluster-id",
			pool_printf(ctl->pool, "%" PRIx64, c.id), "local-member-id",
			pool_printf(ctl->pool, "%" PRIx64, c.self), "added-peer-id",
			pool_printf(ctl->pool, "%" PRIx64, c.v[i].id), "#added-peer-peer-urls",
			t->data, NULL);
	}
	restore_cluster_free(&c);
}

static int restore_fail(struct ctl *ctl, char *error)
{
	int code = ctl_fail(ctl, CTL_ERROR, "%s", error);

	free(error);
	return code;
}

static int restore_run(struct ctl *ctl)
{
	const struct flagset *fs = &ctl->flags;
	const struct flag *token = flagset_find(fs, "initial-cluster-token");
	struct snapshot_progress progress;
	struct offline_restore r = {
		.data_dir = flag_string(fs, "data-dir"),
		.wal_dir = flag_string(fs, "wal-dir"),
		.name = flag_string(fs, "name"),
		.initial_cluster = flag_string(fs, "initial-cluster"),
		.initial_cluster_token = token->changed ? token->string : NULL,
		.peer_urls = flag_string(fs, "initial-advertise-peer-urls"),
		.skip_hash_check = flag_bool(fs, "skip-hash-check"),
		.bump_revision = flag_int(fs, "bump-revision"),
		.progress = restore_progress,
		.arg = &progress,
	};
	struct offline_restored made;

	if (fs->n_args != 1)
		return ctl_fail(
			ctl, CTL_BAD_ARGS, "snapshot restore requires exactly one argument");
	if (r.bump_revision < 0)
		return ctl_fail(ctl, CTL_BAD_ARGS, "--bump-revision must not be negative");
	if ((r.bump_revision > 0) != flag_bool(fs, "mark-compacted"))
		return ctl_fail(ctl, CTL_BAD_ARGS,
			"--bump-revision and --mark-compacted are only possible together");
	r.snapshot = fs->args[0];
	if (!*r.data_dir)
		r.data_dir = pool_printf(ctl->pool, "%s.etcd", r.name);
	if (!*r.wal_dir)
		r.wal_dir = pool_printf(ctl->pool, "%s/member/wal", r.data_dir);
	char *error = offline_restore_check(&r);
	if (error)
		return restore_fail(ctl, error);
	restore_log(ctl, &r, "restoring snapshot");
	snapshot_progress_start(&progress, ctl, "restored");
	error = offline_restore(&r, &made);
	snapshot_progress_end(&progress);
	if (error)
		return restore_fail(ctl, error);
	if (!r.initial_cluster_token)
		snapshot_log(ctl,
			"the cluster is tied to this snapshot: restore all its members "
			"from the same file, with the same token",
			"initial-cluster-token", made.token, NULL);
	r.initial_cluster_token = made.token;
	restore_log_members(ctl, &r);
	restore_log(ctl, &r, "restored snapshot");
	snapshot_warn_missing(ctl, made.missing);
	offline_restored_free(&made);
	return CTL_OK;
}

const struct command command_snapshot_restore = {
	.name = "restore",
	.arguments = "<filename> [options]",
	.summary = "Restores an etcd member snapshot to an etcd directory",
	.flags = restore_flags,
	.run = restore_run,
};
