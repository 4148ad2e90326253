/* SPDX-License-Identifier: Apache-2.0 */
/* own_files: notices that the member's files were deleted, moved or replaced while it runs. The next
 * start would not find what it saves now, and the paths may name the files of a restored member.
 *
 * Such a member acknowledges no write of its clients, and receives no snapshot. But it may have the
 * only copy of the data, in its open files. So it does not exit, and raft goes on: a backup may need
 * a login and a leader. If the files return to their place, it accepts writes again. */
#ifndef SERVER_ETCDSERVER_OWN_FILES_H
#define SERVER_ETCDSERVER_OWN_FILES_H

#include <stdatomic.h>

#include "server/base/data_paths.h"
#include "server/wal/wal.h"

struct own_files {
	char *snap, *db; /* as in data_paths */
	int snap_fd;     /* the directory that snap named at the start */
	atomic_bool are_gone;
};

/* Returns: false, and errno. Ownership: call own_files_close in either case. */
bool own_files_open(struct own_files *f, const struct data_paths *p);
void own_files_close(struct own_files *f);

/* own_files_check updates are_gone, and logs a change. The WAL thread calls it before it reports
 * entries as saved, and once a second. */
void own_files_check(struct own_files *f, struct wal *w);

#endif
