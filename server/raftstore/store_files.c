/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/store_files.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/log.h"
#include "server/raftstore/store_internal.h"
#include "server/snapshot/stored_db.h"

/* --- the database --------------------------------------------------------------------- */

static void describe(struct strbuf *text, struct backend_value key, struct backend_value value)
{
	(void)value;
	strbuf_puts(text, "the key ");
	strbuf_quote(text, key.data, key.len);
}

static bool is_well_formed(struct backend_value key, struct backend_value value)
{
	Mvccpb__KeyValue *kv = mvccpb__key_value__unpack(NULL, value.len, value.data);

	(void)key;
	if (!kv)
		return false;
	mvccpb__key_value__free_unpacked(kv, NULL);
	return true;
}

const struct backend_schema store_schema = {SHARED_LOG_DAMAGE_ADVICE, describe, is_well_formed};

static bool is_data_dir(const char *dir)
{
	char *db = xasprintf("%s/db", dir);
	char *log = xasprintf("%s/log", dir);
	bool is = stored_db_kind_of(db) == STORED_DB_OURS && wal_exists(log);

	free(log);
	free(db);
	return is;
}

/* Returns: a data directory that is directly in dir, or NULL. The caller frees it. */
static char *find_data_dir_below(const char *dir)
{
	DIR *listing = opendir(dir);
	char *found = NULL;

	if (!listing)
		return NULL;
	for (const struct dirent *e; !found && (e = readdir(listing));) {
		char *path = xasprintf("%s/%s", dir, e->d_name);
		if (strcmp(e->d_name, "..") != 0 && is_data_dir(path))
			found = path;
		else
			free(path);
	}
	closedir(listing);
	return found;
}

/* A new node creates its database first. So a log without a database belongs to a damaged node, and
 * must not be overwritten. A node that replaces another gets its keys from the cluster, and may keep
 * the old node's files below its own. */
static char *check_without_database(const struct store *s, const char *db)
{
	const char *dir = s->o->dir;

	if (dirs_exists(s->log_dir))
		return xasprintf(
			"%s is gone or empty, and %s alone is not enough. " SHARED_LOG_DAMAGE_ADVICE,
			db, s->log_dir);
	if (wal_exists(dir))
		return xasprintf("%s holds the files of a log: give the data directory above it as "
				 "--data-dir",
			dir);
	char *below = s->o->replaces ? NULL : find_data_dir_below(dir);
	if (!below)
		return NULL;
	char *error = xasprintf("%s holds no node, but a directory below it does: start with "
				"--data-dir=%s to use that. For a new node without keys, give an "
				"empty directory",
		dir, below);
	free(below);
	return error;
}

char *store_files_open_database(struct store *s)
{
	char *path = xasprintf("%s/db", s->o->dir);
	char *error = stored_db_kind_of(path) == STORED_DB_NONE ? check_without_database(s, path)
								: stored_db_check_format(path);

	if (!error)
		backend_open(path, 0, &s->b, &error);
	free(path);
	return error;
}

/* --- the log -------------------------------------------------------------------------- */

/* A file, and not a flag: a flag would stay in the settings, and accept later losses, too. */
static char *acceptance_path(const struct store *s)
{
	return xasprintf("%s.accept-loss", s->log_dir);
}

static bool is_single_node(const struct store *s)
{
	for (raft_id id = 1; id <= s->table.n; id++)
		if (id != s->self && !node_table_is_removed(&s->table, id))
			return false;
	return true;
}

/* A log drops entries, and notes a snapshot, only after their effects are durable in the database. */
static bool database_is_behind(const struct store *s)
{
	for (size_t i = 0; i < s->n_replicas; i++) {
		const struct replica *r = s->replicas[i];
		if (r->range.id && replica_log_first(r) > r->applied + 1)
			return true;
	}
	return false;
}

/* A log can be whole in itself, and still lack writes. Returns: NULL, or what is wrong. */
static char *find_gap(struct store *s)
{
	if (s->log.lacks_newest ||
		s->log.last < backend_get_number(s->b, BACKEND_META, KEY_LOG_SYNCED))
		return xasprintf("the newest file in %s is gone, or is an older copy", s->log_dir);
	if (database_is_behind(s))
		return xasprintf("%s/db is older than the log, as in a copy of a running node, and "
				 "the writes between them are missing",
			s->o->dir);
	return NULL;
}

/* Keeps a log that can't be read, and begins an empty one. */
static char *replace_log(struct store *s, const struct wal_metadata *who)
{
	char *broken = xasprintf("%s.broken", s->log_dir);
	char *error = NULL;

	if (dirs_exists(s->log_dir) && rename(s->log_dir, broken) != 0)
		error = xasprintf("cannot rename %s to %s: %m", s->log_dir, broken);
	free(broken);
	return error ? error : shared_log_create(&s->log, s->log_dir, who);
}

/* A node of a cluster has forgotten votes, and entries that it has acknowledged. So it must never go
 * on. A single node harms no other, and its files are all that is left. */
static char *deal_with_loss(struct store *s, const struct wal_metadata *who, const char *loss)
{
	if (!is_single_node(s))
		return xasprintf("%s. " SHARED_LOG_DAMAGE_ADVICE, loss);
	char *acceptance = acceptance_path(s);
	char *error = NULL;
	if (!dirs_exists(acceptance))
		error = xasprintf(
			"%s. " SHARED_LOG_DAMAGE_ADVICE ". As a last resort, create the "
			"file %s and try again. The node then starts with the keys that it "
			"still has, and acknowledged writes may be lost",
			loss, acceptance);
	else if (s->log.wal)
		error = shared_log_begin_file(&s->log);
	else
		error = replace_log(s, who);
	if (!error)
		log_error(
			"this node starts with the keys that it still has; acknowledged writes may "
			"be lost",
			LOG_STR("reason", loss));
	free(acceptance);
	return error;
}

char *store_files_open_log(struct store *s, shared_log_saved *saved)
{
	const struct wal_metadata who = {s->self, s->cluster};
	char *loss = shared_log_open(&s->log, s->log_dir, &who, saved, s);

	if (loss && !s->log.is_damaged)
		return loss; /* another error */
	if (!loss)
		loss = find_gap(s);
	if (!loss)
		return NULL;
	char *error = deal_with_loss(s, &who, loss);
	free(loss);
	return error;
}

char *store_files_end_start(struct store *s)
{
	char *acceptance = acceptance_path(s);
	bool is_gone = unlink(acceptance) == 0 ? dirs_sync_name(acceptance) : errno == ENOENT;
	char *error = is_gone ? NULL : xasprintf("cannot remove %s: %m", acceptance);

	free(acceptance);
	return error;
}

/* --- while the node runs -------------------------------------------------------------- */

bool store_files_are_in_place(struct store *s)
{
	bool was_in_place = !s->counts.files_displaced;

	if (s->place_is_checked)
		return was_in_place;
	s->place_is_checked = true;
	bool is_in_place = backend_is_in_place(s->b) && wal_is_in_place(s->log.wal);
	if (is_in_place == was_in_place)
		return is_in_place;
	s->counts.files_displaced = !is_in_place;
	if (is_in_place)
		log_info("the node's files are back in place", LOG_STR("path", s->o->dir));
	else
		log_error(
			"the node's files were deleted, moved or replaced, so it acknowledges no "
			"write. If you have moved them, move them back, or stop the node. If they "
			"are deleted, download /backup before you stop the node: it may have the "
			"only copy of the keys",
			LOG_STR("path", s->o->dir));
	return is_in_place;
}
