/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/data_paths.h"

#include <stdlib.h>

#include "server/base/dirs.h"
#include "server/base/util.h"

struct data_paths data_paths_of(const char *data_dir, const char *wal_dir)
{
	char *member = xasprintf("%s/member", data_dir);
	struct data_paths p = data_paths_in(member, wal_dir);

	free(member);
	return p;
}

struct data_paths data_paths_in(const char *member, const char *wal_dir)
{
	struct data_paths p = {.member = xstrdup(member)};

	p.snap = xasprintf("%s/snap", p.member);
	p.db = xasprintf("%s/db", p.snap);
	p.wal = wal_dir && *wal_dir ? xstrdup(wal_dir) : xasprintf("%s/wal", p.member);
	p.restoring = xasprintf("%s/restoring", p.member);
	p.forced = xasprintf("%s/forced", p.member);
	return p;
}

void data_paths_free(struct data_paths *p)
{
	free(p->member);
	free(p->snap);
	free(p->db);
	free(p->wal);
	free(p->restoring);
	free(p->forced);
}

bool data_paths_has_log(const char *data_dir, const char *wal_dir)
{
	struct data_paths p = data_paths_of(data_dir, wal_dir);
	bool has = dirs_has_file(p.wal, ".wal");

	data_paths_free(&p);
	return has;
}
