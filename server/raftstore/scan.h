/* SPDX-License-Identifier: Apache-2.0 */
/* scan: reads any number of keys, a few megabytes at a time. Backups and KV.RangeStream are scans.
 * The reader asks for each piece when it is ready, so a scan has no limit of size or time.
 *
 * Each range is read atomically, but the ranges share no clock. So at the end, the scan asks all
 * ranges for their revisions again (a double collect). If none has changed, the scan is a
 * point-in-time snapshot: between the two passes, all keys had the values that were read. */
#ifndef SERVER_RAFTSTORE_SCAN_H
#define SERVER_RAFTSTORE_SCAN_H

#include "server/api/etcdserverpb/rpc.pb-c.h"
#include "server/raftstore/requests.h"

struct scan {
	struct rpc_call call; /* first; asks for the current piece */

	/* Set by the reader. The two functions run in the store's thread. take gets the answer of
	 * each range, in key order. paused ends each scan_continue. */
	const Etcdserverpb__RangeRequest *asked;
	void (*take)(struct scan *scan, const struct subrequest *range);
	void (*paused)(struct scan *scan);

	/* The outcome, for paused() and afterwards. */
	enum { SCAN_READING, SCAN_CHECKING, SCAN_ENDED } phase; /* only advances */
	enum rpc_error error;
	int64_t count;    /* of keys so far, including those beyond asked->limit */
	int64_t revision; /* the highest one of the ranges */
	bool point_in_time;

	struct range_tally read, checked;
	range_key next; /* the first key of the next piece; empty: this is the first piece */
	bool more;
	struct strbuf request;
};

/* scan_continue reads the next piece. s is NULL if the store is closing.
 * Requires: the scan has not ended, and is paused or new. */
void scan_continue(struct store *s, struct scan *scan);

/* scan_take is called by the request with the answer of each range. */
void scan_take(struct scan *scan, const struct subrequest *range);

/* Requires: the scan is paused, or has not begun. */
void scan_free(struct scan *scan);

#endif
