/* SPDX-License-Identifier: Apache-2.0 */
/* backup: one file with all ranges. It begins with the line "raftstore backup 1". A record for each
 * range follows, in key order, and a last record with a summary:
 *
 *	length        4 bytes, little-endian
 *	BackupRecord  see raftstore.proto
 *	checksum      4 bytes, little-endian: CRC-32C of the records so far, with their lengths
 *
 * So a reader notices a record that is damaged, missing or out of place, and a file that ends too
 * early. The file says nothing about nodes or logs, and fits a cluster of any size. */
#ifndef SERVER_RAFTSTORE_BACKUP_H
#define SERVER_RAFTSTORE_BACKUP_H

#include <stdio.h>

#include "server/raftstore/scan.h"

/* --- writing -------------------------------------------------------------------------- */

struct backup {
	struct scan scan;  /* first */
	struct strbuf out; /* the next bytes of the file; the caller takes them after each piece */
	uint32_t crc;
	uint64_t began_ns;
	void (*paused)(struct backup *b);
};

/* backup_begin prepares b. Call scan_continue(s, &b->scan) until the scan has ended. Each of these
 * calls ends with paused(b). */
void backup_begin(struct backup *b, void (*paused)(struct backup *b));
void backup_free(struct backup *b);

/* --- reading -------------------------------------------------------------------------- */

struct backup_summary {
	uint64_t ranges, keys;
	uint64_t began_ns, ended_ns; /* of util_real_ns() */
	bool point_in_time;
	uint32_t crc; /* of all records */
};

/* Returns: NULL, or an error message, which ends the reading. */
typedef char *backup_range_fn(void *arg, const Raftstore__BackupRecord *range);

/* backup_read checks a file, and calls take() for each range. The ranges cover all keys without a
 * gap, and each has only its own keys, in order.
 * Returns: NULL, or what is wrong with the file, which the caller frees. take() may have been
 *          called for the ranges before the damage. */
char *backup_read(FILE *f, backup_range_fn *take, void *arg, struct backup_summary *summary);

#endif
