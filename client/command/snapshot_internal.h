/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of `snapshot`. */
#ifndef CLIENT_COMMAND_SNAPSHOT_INTERNAL_H
#define CLIENT_COMMAND_SNAPSHOT_INTERNAL_H

#include "client/command.h"

extern const struct command command_snapshot_save;
extern const struct command command_snapshot_restore;
extern const struct command command_snapshot_status;

/* snapshot_warn_missing warns of data that a member's database lacks (offline_save). If missing is
 * NULL, it does nothing. */
void snapshot_warn_missing(struct ctl *ctl, const char *missing);

/* snapshot_log writes a line of JSON to ctl->err, as etcdctl does: keys and values
 * follow msg, ended by NULL. A value is a text unless its key begins with '#'. */
void snapshot_log(struct ctl *ctl, const char *msg, ...) __attribute__((sentinel));

/* A progress line on a terminal. Nothing is printed into a pipe. */
struct snapshot_progress {
	struct ctl *ctl;
	const char *what;
	bool terminal, shown;
	int64_t next_ns; /* the earliest time of the next update */
};

void snapshot_progress_start(struct snapshot_progress *p, struct ctl *ctl, const char *what);
void snapshot_progress_update(struct snapshot_progress *p, uint64_t done, uint64_t total);
/* snapshot_progress_end removes the line, before something else is printed. */
void snapshot_progress_end(struct snapshot_progress *p);

/* snapshot_os_error formats errno as Go does: "open FILE: no such file or directory". */
const char *snapshot_os_error(struct pool *p, const char *what, const char *path);

#endif
