/* SPDX-License-Identifier: Apache-2.0 */
/* file_lock: opens a file or a directory, and takes its flock.
 *
 * Four locks protect a member's data. Each excludes a program that the others miss. Other releases
 * and etcd take them, too, so none may change its file or its kind.
 *
 *   on                   kind    excludes                                        see
 *   the data directory   flock   our programs, even before it has any files      here
 *   the database         flock   an etcd, while we read or take over its file    here
 *   the database         OFD     our programs, even behind links                 mvcc/backend_lock.h
 *   the WAL's segments   OFD     any server with the same --wal-dir              wal/segment.c */
#ifndef SERVER_BASE_FILE_LOCK_H
#define SERVER_BASE_FILE_LOCK_H

enum file_lock_mode { FILE_LOCK_SHARED, FILE_LOCK_EXCLUSIVE };

enum file_lock_result {
	FILE_LOCK_HELD,
	FILE_LOCK_BUSY,        /* another process holds it */
	FILE_LOCK_CANNOT_OPEN, /* see errno */
	FILE_LOCK_UNSUPPORTED, /* the file system refuses to lock; see errno */
};

/* file_lock opens path with these flags of open(), and locks it. It does not wait.
 * Ownership: close *fd, which releases the lock. It is -1 only after FILE_LOCK_CANNOT_OPEN. */
enum file_lock_result file_lock(const char *path, int flags, enum file_lock_mode mode, int *fd);

#endif
