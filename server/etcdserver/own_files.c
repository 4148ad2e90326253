/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/own_files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#include "server/base/dirs.h"
#include "server/base/log.h"
#include "server/base/util.h"

bool own_files_open(struct own_files *f, const struct data_paths *p)
{
	f->snap = xstrdup(p->snap);
	f->db = xstrdup(p->db);
	f->snap_fd = TEMP_FAILURE_RETRY(open(p->snap, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
	return f->snap_fd >= 0;
}

void own_files_close(struct own_files *f)
{
	if (f->snap && f->snap_fd >= 0)
		close(f->snap_fd);
	free(f->snap);
	free(f->db);
}

/* Returns: a path that no longer names this member's file, or NULL. */
static const char *find_gone(const struct own_files *f, struct wal *w)
{
	if (!wal_is_in_place(w))
		return wal_tail_path(w);
	if (!dirs_leads_to(f->snap, f->snap_fd) || !dirs_exists(f->db))
		return f->db;
	return NULL;
}

void own_files_check(struct own_files *f, struct wal *w)
{
	const char *gone = find_gone(f, w);

	if ((gone != NULL) == f->are_gone)
		return;
	f->are_gone = gone != NULL;
	if (!gone) {
		log_info("the files of this member are back; it accepts writes again");
		return;
	}
	log_error("a file of this member was deleted, moved or replaced; it refuses all writes",
		LOG_STR("path", gone),
		LOG_STR("hint", "move the file back, or make a backup with `etcdctl snapshot save` "
				"before you stop this server"));
}
