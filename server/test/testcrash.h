/* SPDX-License-Identifier: Apache-2.0 */
/* testcrash: the states in which a power cut can leave a server's directory.
 *
 * While it records, it copies each file that is synced. An image of the directory has these copies,
 * and the log as it is written. The log's unsynced records may or may not survive, so an image
 * stands for several states. Names of files always survive.
 *
 * A test takes images while the server works, between testcrash_begin and testcrash_end. Then it
 * restores each cut of each image, and starts the server there. testready_test.c does that. */
#ifndef SERVER_TEST_TESTCRASH_H
#define SERVER_TEST_TESTCRASH_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The place and the format of a server's log. */
struct testcrash_log {
	const char *folder; /* below the server's directory */
	const char *files;  /* a shell pattern; the server appends to the last file that matches */
	/* Returns: the size of the record with these first 8 bytes; 0: the log ends here. */
	size_t (*record_size)(const uint8_t *head);
	bool is_preallocated; /* a lost write leaves zeros, and not a shorter file */
};

/* The record_size of wal.h. */
size_t testcrash_wal_record_size(const uint8_t *head);

/* testcrash_begin records the syncs in dir, whose files count as synced now. It keeps its copies
 * in the empty directory `scratch`. It calls before_sync() before each sync in the log's folder, in
 * the thread that syncs.
 * Ownership: the arguments must stay valid until testcrash_end. */
void testcrash_begin(const char *dir, const char *scratch, const struct testcrash_log *log,
	void (*before_sync)(void));
void testcrash_end(void);

/* Between these two calls, the syncs of other threads wait. The calls may nest. */
void testcrash_lock(void);
void testcrash_unlock(void);

struct testcrash_image {
	char *dir;
	/* The ends of the synced records, and of all records, in the last file of the log. */
	size_t synced, written;
};

/* testcrash_take takes an image. Requires: no other thread writes the log.
 * Ownership: the caller frees image.dir. The files are in `scratch`. */
struct testcrash_image testcrash_take(void);

/* testcrash_restore replaces dir with one state of the image. Cut 0 keeps the synced records, and
 * each further cut keeps one record more. Half of the next record survives, too, if there is one.
 * Returns: false if the image has no such cut. */
bool testcrash_restore(const struct testcrash_image *image, const struct testcrash_log *log,
	size_t cut, const char *dir);

#endif
