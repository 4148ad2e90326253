/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_HISTORY_H
#define SERVER_MVCC_HISTORY_H

/*
 * Reads the changes of the store in order, in slices, from the bucket of pairs. The store is locked
 * for only microseconds, to take a snapshot and to read the current batch. The rest is read while
 * writers continue.
 */

#include "server/mvcc/kvstore.h"
#include "server/mvcc/watch_feed.h"

struct history {
	struct backend_read read;
	struct change *changes; /* their bytes live until history_end */
	size_t n, cap, bytes;
	int64_t last;       /* all changes up to this revision are included */
	int64_t whole_from; /* changes before this revision may be missing: compacted */
};

/* history_read reads the changes of the revisions from .. to. It reads whole revisions, and stops
 * once it has max_changes changes or max_bytes bytes. Compacted changes are missing; see
 * h->whole_from. Any thread.
 *
 * Requires:   to <= the store's revision, and the caller holds no lock of the store.
 * Ownership:  release h with history_end. */
void history_read(struct kvstore *s, int64_t from, int64_t to, size_t max_changes, size_t max_bytes,
	struct history *h);

void history_end(struct history *h);

#endif
