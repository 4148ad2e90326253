/* SPDX-License-Identifier: Apache-2.0 */
/* disk: why a file system refuses a write, room that is set aside, and small files read whole. */
#ifndef SERVER_BASE_DISK_H
#define SERVER_BASE_DISK_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

struct strbuf;

enum { DISK_ERROR_SIZE = 512 };

/* What to do about a member whose files are damaged. A snapshot is restored to all members at once,
 * and an older copy of a directory is of no use: the member has promised the others more since. */
#define DISK_DAMAGE_ADVICE                                                                         \
	"if there are other members, remove this one (etcdctl member remove), and add it as a "    \
	"new one with an empty data directory; if it is alone, restore a snapshot"

/* disk_full tells whether an error number means that there is no room: on the file
 * system, in somebody's quota, or in a file, whose size is limited. */
bool disk_full(int err);

/* disk_error puts an error number into words. If there is no room at path, which need not
 * be there, they name the file system and what of it is used up; and if it cannot map files, they
 * say so. Returns: text. */
const char *disk_error(const char *path, int err, char text[DISK_ERROR_SIZE]);

/* disk_read appends a file to text, but stops after max + 1 bytes: then you know that it is too
 * large. text->data is never NULL afterwards.
 * Returns: NULL; or the step that has failed, "open" or "read", and errno. */
const char *disk_read(const char *path, size_t max, struct strbuf *text);

/* disk_allocate makes the file at least end bytes long, with the room for [from, end) set
 * aside. Signals do not stop it. Returns: 0, or an error number. */
int disk_allocate(int fd, off_t from, off_t end);

/* disk_forget_failures has what is written to a file from now on reach the disk, also where a
 * write has failed before. ext4 notes for new blocks that they have no data yet, until they
 * are written. If that fails, it forgets to change its mind when they are written once more:
 * after a power loss they are zeros, though they were synced.
 *
 * Requires: fd was just synced, and nobody needs what is in blocks that were never synced.
 * Returns:  0, or an error number. */
int disk_forget_failures(int fd);

#endif
