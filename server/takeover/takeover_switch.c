/* SPDX-License-Identifier: Apache-2.0 */
#include "server/takeover/takeover_switch.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/shell_quote.h"
#include "server/base/util.h"

/* --- the places -------------------------------------------------------------------- */

/* Resolves symbolic links, even a dangling one. We rename the target, so the link stays valid and
 * the data stays on its disk. */
static char *resolve(const char *path)
{
	char *full = realpath(path, NULL), target[PATH_MAX + 1] = "";

	if (full)
		return full;
	if (readlink(path, target, PATH_MAX) > 0 && *target == '/')
		return xstrdup(target);
	size_t len = strlen(path);
	while (len > 1 && path[len - 1] == '/')
		len--;
	return xmemdup(path, len);
}

struct takeover_places takeover_places_of(const char *data_dir, const char *wal_dir)
{
	struct data_paths given = data_paths_of(data_dir, wal_dir);
	char *member = resolve(given.member), *wal = resolve(given.wal), *made_wal;
	char *made = xasprintf("%s.new", member);
	size_t len = strlen(member);
	/* --wal-dir may also name a path inside member/ */
	bool inside = !wal_dir || !*wal_dir || (strncmp(wal, member, len) == 0 && wal[len] == '/');

	if (inside && wal_dir && *wal_dir)
		made_wal = xasprintf("%s%s", made, wal + len);
	else
		made_wal = inside ? NULL : xasprintf("%s.new", wal);
	struct takeover_places p = {
		.old = data_paths_in(member, wal_dir && *wal_dir ? wal : NULL),
		.made = data_paths_in(made, made_wal),
		.separate_wal = !inside,
	};
	free(made_wal);
	free(made);
	free(member);
	free(wal);
	data_paths_free(&given);
	return p;
}

void takeover_places_free(struct takeover_places *p)
{
	data_paths_free(&p->old);
	data_paths_free(&p->made);
}

/* --- the steps --------------------------------------------------------------------- */

/* Returns an unused name for etcd's files: PATH.etcd, PATH.etcd.2, ... */
static char *name_for(const char *path)
{
	char *name = xasprintf("%s.etcd", path);

	for (int i = 2; dirs_exists(name); i++) {
		free(name);
		name = xasprintf("%s.etcd.%d", path, i);
	}
	return name;
}

/* Renames durably, or not at all. Requires: both names are in one directory. */
static char *put(const char *from, const char *to)
{
	if (rename(from, to) != 0)
		return xasprintf("cannot rename %s to %s: %s", from, to, strerror(errno));
	if (dirs_try_sync_name(to))
		return NULL;
	char *error = xasprintf("cannot sync the directory of %s: %s", to, strerror(errno));
	rename(to, from);
	return error;
}

/* Renames path to an unused name. *kept is that name, or NULL if path does not exist.
 * Returns: NULL, or an error. */
static char *keep(const char *path, char **kept)
{
	*kept = dirs_exists(path) ? name_for(path) : NULL;
	char *error = *kept ? put(path, *kept) : NULL;
	if (error) {
		free(*kept);
		*kept = NULL;
	}
	return error;
}

/* Switches a separate WAL directory. While WAL.new exists, WAL still holds etcd's files. */
static char *switch_wal(const struct takeover_places *p, char **kept)
{
	*kept = NULL;
	if (!p->separate_wal || !dirs_exists(p->made.wal))
		return NULL;
	char *error = keep(p->old.wal, kept);
	if (!error)
		error = put(p->made.wal, p->old.wal);
	return error;
}

bool takeover_switch_pending(const struct takeover_places *p)
{
	return !dirs_exists(p->old.member) && dirs_exists(p->made.member) &&
	       !dirs_exists(p->made.restoring);
}

/* --- the way back ------------------------------------------------------------------ */

static void put_move(struct strbuf *out, const char *kept, const char *path)
{
	if (!kept)
		return;
	char *from = shell_quote(kept), *to = shell_quote(path);
	strbuf_printf(out, "%srm -r %s && mv %s %s", out->len ? " && " : "", to, from, to);
	free(to);
	free(from);
}

static void undo(const struct takeover_places *p, const char *member, const char *wal)
{
	if (wal) {
		rename(p->old.wal, p->made.wal); /* fails harmlessly if step 3 was not made */
		rename(wal, p->old.wal);
		(void)dirs_sync_name(p->old.wal);
	}
	if (member)
		rename(member, p->old.member);
	(void)dirs_sync_name(p->old.member); /* the caller already has an error to report */
}

char *takeover_switch(const struct takeover_places *p, char **way_back)
{
	char *member, *wal = NULL, *error = keep(p->old.member, &member);
	struct strbuf commands = {0};

	*way_back = NULL;
	if (error)
		return error;
	error = switch_wal(p, &wal);
	if (!error)
		error = put(p->made.member, p->old.member);
	if (error) {
		undo(p, member, wal);
	} else {
		put_move(&commands, member, p->old.member);
		put_move(&commands, wal, p->old.wal);
		*way_back = strbuf_take(&commands);
	}
	free(member);
	free(wal);
	return error;
}
