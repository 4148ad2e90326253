/* SPDX-License-Identifier: Apache-2.0 */
/* packed: recognises backups that are still compressed, encrypted or in an archive. */
#ifndef SERVER_SNAPSHOT_PACKED_H
#define SERVER_SNAPSHOT_PACKED_H

#include <stddef.h>

/* packed_refuse returns advice for a file that may hold a packed database, or that can't be
 * examined, such as a pipe. Returns: NULL for any other file. The caller frees the text. */
char *packed_refuse(const char *path);

/* packed_by names the program that made a file, from the file's first bytes. *undo is the command
 * that unpacks it. Returns: NULL if the format is unknown. */
const char *packed_by(const void *head, size_t len, const char **undo);

#endif
