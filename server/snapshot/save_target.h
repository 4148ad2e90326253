/* SPDX-License-Identifier: Apache-2.0 */
/* save_target: the output of `snapshot save`.
 *
 * A regular file is first written as FILE.part, and renamed when all of it is on disk. Until then,
 * an existing FILE stays as it is. Links are followed: their target is replaced or created. A
 * replaced file keeps its owner and mode.
 *
 * Any other kind of file is written to directly, and never replaced: a pipe, a device, or a file
 * descriptor such as a shell's `>(...)`. "-" is standard output. */
#ifndef SERVER_SNAPSHOT_SAVE_TARGET_H
#define SERVER_SNAPSHOT_SAVE_TARGET_H

#include <stddef.h>

struct save_target {
	char *path; /* of the final regular file; NULL for other kinds */
	char *name; /* of the file being written, for errors */
	int fd;     /* -1: not open */
};

/* save_target_open opens the target. For a pipe, it waits for a reader.
 * Ownership: call save_target_close(t), even after an error.
 * Returns:   NULL, or an error message, which the caller frees. So do the functions below. */
char *save_target_open(struct save_target *t, const char *name);

[[nodiscard]] char *save_target_write(struct save_target *t, const void *data, size_t len);

/* save_target_finish makes the written data durable, and gives the file its final name. */
[[nodiscard]] char *save_target_finish(struct save_target *t);

/* save_target_close removes a file that was not finished. */
void save_target_close(struct save_target *t);

/* save_target_is_output reports whether text on standard output would mix with the data. */
bool save_target_is_output(const struct save_target *t);

#endif
