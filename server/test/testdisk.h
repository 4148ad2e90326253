/* SPDX-License-Identifier: Apache-2.0 */
/* testdisk: a disk that a test can slow down or break. It intercepts the test program's calls to
 * libc, including LMDB's. */
#ifndef SERVER_TEST_TESTDISK_H
#define SERVER_TEST_TESTDISK_H

#include <stdbool.h>
#include <sys/types.h>

/* testdisk_hold blocks the n-th fdatasync from now until testdisk_go. testdisk_held waits until
 * that call is blocked. One at a time. */
void testdisk_hold(int n);
void testdisk_held(void);
void testdisk_go(void);

/* testdisk_break makes each sync of the file at path fail, until it is called with NULL. */
void testdisk_break(const char *path);

/* testdisk_has reports whether the names in the directory at path would survive a power loss: none
 * was added or removed since its last fsync. */
bool testdisk_has(const char *path);

/* testdisk_refuse makes writes to the file at path fail with err when they reach [from, to). The
 * bytes before that range are written. A NULL path ends this. */
void testdisk_refuse(const char *path, off_t from, off_t to, int err);

/* testdisk_interrupt makes half of the interruptible calls fail as if a signal had arrived. */
void testdisk_interrupt(bool on);

/* testdisk_keep tracks the durable contents of the file at path: the data that a successful sync
 * has covered. A failed sync loses its data, because Linux then marks the pages clean. As on ext4,
 * later writes to such a page are lost too if the page never reached the disk, until the file is
 * truncated there or the system forgets the page.
 *
 * testdisk_lose_power resets all tracked files to their durable contents. Forked processes share
 * the disk. */
void testdisk_keep(const char *path);
void testdisk_lose_power(void);

/* testdisk_before_syncs makes each fsync and fdatasync call fn first. NULL ends this. */
void testdisk_before_syncs(void (*fn)(int fd));

/* testdisk_synced is for the file that stands in for libc's fdatasync. */
void testdisk_synced(int fd, bool ok);
bool testdisk_interrupted(void);

#endif
