/* SPDX-License-Identifier: Apache-2.0 */
/* data_paths: the layout of a data directory, which is the same as etcd's. */
#ifndef SERVER_BASE_DATA_PATHS_H
#define SERVER_BASE_DATA_PATHS_H

#include <stdbool.h>

struct data_paths {
	char *member;
	char *snap;      /* member/snap */
	char *db;        /* member/snap/db, the database */
	char *wal;       /* a directory; member/wal by default */
	char *restoring; /* member/restoring, a file that marks an unfinished restore */
	char *forced;    /* member/forced, the record of a start with --force-new-cluster */
};

/* data_paths_of returns the paths in data_dir. wal_dir is a separate WAL directory, or NULL or
 * empty.
 * Ownership: data_paths_free. */
struct data_paths data_paths_of(const char *data_dir, const char *wal_dir);

/* data_paths_in is the same for a member directory other than data_dir/member. */
struct data_paths data_paths_in(const char *member, const char *wal_dir);
void data_paths_free(struct data_paths *p);

/* data_paths_has_log reports whether the directory has a WAL, so that a member has run in it. */
bool data_paths_has_log(const char *data_dir, const char *wal_dir);

#endif
