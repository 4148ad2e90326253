/* SPDX-License-Identifier: Apache-2.0 */
/* disk: explains failed writes, reserves space, and reads small files whole. */
#ifndef SERVER_BASE_DISK_H
#define SERVER_BASE_DISK_H

#include <stddef.h>
#include <sys/types.h>

struct strbuf;

enum { DISK_ERROR_SIZE = 512 };

/* Advice for a member whose files are damaged. A snapshot can only be restored to all members at
 * once. An older copy of the directory is unsafe, because the member has voted and acknowledged
 * entries since. */
#define DISK_DAMAGE_ADVICE                                                                         \
	"if there are other members, remove this one (etcdctl member remove), and add it as a "    \
	"new one with an empty data directory; if it is alone, restore a snapshot"

/* Advice for the log of a server that can't write. */
#define DISK_FULL_ADVICE                                                                           \
	"if the disk is full, free some space, but delete none of this server's files, except "    \
	"those that end in .broken: the others hold acknowledged writes"

/* disk_full reports whether an error number means that space has run out: on the file system, in a
 * quota, or by the limit on file size. */
bool disk_full(int err);

/* disk_error describes an error number. If space has run out at path, which need not exist, the
 * text names the file system and the exhausted resource. It also reports a file system that can't
 * map files. Returns: text. */
const char *disk_error(const char *path, int err, char text[DISK_ERROR_SIZE]);

/* disk_read appends a file to text, but stops after max + 1 bytes: then you know that it is too
 * large. text->data is never NULL afterwards.
 * Returns: NULL; or the step that has failed, "open" or "read", and errno. */
const char *disk_read(const char *path, size_t max, struct strbuf *text);

/* disk_allocate makes the file at least `end` bytes long, and reserves the space for [from, end).
 * Signals do not interrupt it. Returns: 0, or an error number. */
[[nodiscard]] int disk_allocate(int fd, off_t from, off_t end);

/* disk_forget_failures ensures that future writes to a file reach the disk, even in blocks where a
 * write has failed. ext4 marks new blocks as unwritten until their first write. If that write
 * fails, later writes don't clear the mark. After a power loss, the blocks then read as zeros
 * although they were synced.
 *
 * Requires: fd was just synced, and the data in blocks that were never synced is not needed.
 * Returns:  0, or an error number. */
int disk_forget_failures(int fd);

#endif
