/* SPDX-License-Identifier: Apache-2.0 */
/* data_dir: what --data-dir may turn out to be other than an empty directory or one of
 * ours. Whoever starts a server there is told what it is, and what to do. */
#ifndef SERVER_TAKEOVER_DATA_DIR_H
#define SERVER_TAKEOVER_DATA_DIR_H

#include "server/base/data_paths.h"

/* data_dir_check looks at a directory before a server starts in it. What is only odd goes
 * to the log.
 * Requires: what an etcd left there has been taken over.
 * Returns:  NULL; or why no server can start there, to be freed. */
char *data_dir_check(const char *data_dir, const struct data_paths *p);

/* data_dir_make is dirs_make. Returns: NULL; or what is wrong, to be freed. */
char *data_dir_make(const char *path);

/* data_dir_owner tells whose a path is, if it is not this process's and may be the reason why
 * it cannot be opened: ": it belongs to the user NAME: ...", or "".
 * Returns: a text until the next call. */
const char *data_dir_owner(const char *path);

#endif
