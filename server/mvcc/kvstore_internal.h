/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_KVSTORE_INTERNAL_H
#define SERVER_MVCC_KVSTORE_INTERNAL_H

/* Shared by the files kvstore*.c. */

#include <pthread.h>
#include <stdatomic.h>

#include "server/mvcc/index.h"
#include "server/mvcc/kvstore.h"
#include "server/mvcc/page_counts.h"
#include "server/mvcc/revision_sorter.h"
#include "server/base/util.h"

struct kvstore {
	pthread_rwlock_t lock;
	struct backend *b;
	kvstore_lease_fn *on_lease; /* NULL: keys have no leases */
	void *on_lease_arg;
	struct index index;
	size_t live;               /* keys of the index that exist at the last revision */
	int64_t rev;               /* of the last transaction */
	uint64_t compact_begin_ns; /* when that was */
	size_t compact_batch;      /* deletions in a slice */
	int64_t compact_rev;       /* of the last compaction asked for, or -1 */
	int64_t whole_from;        /* no change of a revision from here on is lost */

	uint64_t consistent_index;
	uint64_t consistent_term;
	bool index_changed; /* since it was last put into a batch */

	/* The compaction under way: up to compact_rev. The index is done with all keys
	 * before compact_next, and in the history of that one up to compact_place. */
	bool compacting;
	bool compact_walked; /* with all keys */
	struct strbuf compact_next;
	struct key_place compact_place;
	/* Revisions that the index has forgotten and the database has yet to delete; while it
	 * does, the index waits. */
	struct revision_sorter compact_list;
	bool compact_deleting;
	size_t compact_unwritten; /* deletions in the backend's current batch */
	atomic_bool compact_held; /* nothing is deleted yet */

	struct page_counts pages;

	struct watch_feed *feed; /* what is changed goes there; NULL: nobody cares */
};

/* kvstore_restore fills a fresh s from the backend.
 * Returns: false and *error. Source: etcd store.restore. */
bool kvstore_restore(struct kvstore *s, char **error);

/* kvstore_compact_slice does some more of the compaction under way. */
void kvstore_compact_slice(struct kvstore *s);

/* kvstore_compact_waits tells whether the compaction is ahead of the disk, or held, and should
 * not go on before the current batch is handed over. */
bool kvstore_compact_waits(const struct kvstore *s);

/* kvstore_meta_rev reads a revision from the bucket meta.
 * Returns: its main part, -1 if it is not there. */
int64_t kvstore_meta_rev(struct kvstore *s, const char *name);

/* kvstore_find_compaction is for a walk over the bucket meta. It raises the int64_t at arg to the
 * revision of the last compaction, finished or not. */
backend_pair_fn kvstore_find_compaction;

/* kvstore_put_meta_rev writes one. */
void kvstore_put_meta_rev(struct backend *b, const char *name, int64_t main);

/* The names in the bucket meta, etcd's. */
#define KVSTORE_CONSISTENT_INDEX "consistent_index"
#define KVSTORE_TERM "term"
#define KVSTORE_SCHEDULED_COMPACT "scheduledCompactRev"
#define KVSTORE_FINISHED_COMPACT "finishedCompactRev"
/* Ours: from this revision on a restored store goes on. Nothing has changed at it. */
#define KVSTORE_BUMPED "bumpedRev"
/* Ours: kvstore_origin. No snapshot has it. */
#define KVSTORE_ORIGIN "origin"

#endif
