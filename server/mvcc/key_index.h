/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_KEY_INDEX_H
#define SERVER_MVCC_KEY_INDEX_H

/*
 * The history of one key: the revisions that changed it. As etcd's key_index.go.
 *
 * A generation lasts from the put that created the key to the deletion (tombstone) that ended it.
 * For put(1.0) put(2.0) delete(3.0) put(4.0) delete(5.0):
 *
 *     older: {1.0, 2.0, 3.0(t)} {4.0, 5.0(t)}    cur: {}
 *
 * Compacting at a revision drops the changes that only earlier reads could see. It keeps the last
 * change at or before that revision, unless this change is a tombstone of an earlier revision. A
 * tombstone of exactly that revision stays, for watchers that start there.
 *
 *     compact(2): {2.0, 3.0(t)} {4.0, 5.0(t)} {}
 *     compact(4): {4.0, 5.0(t)} {}
 *     compact(5): {5.0(t)} {}
 *     compact(6): nothing, and the key is removed
 *
 * Each key has one of these structs, so they are packed. A key that was written once takes 48 bytes
 * plus its own length.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/mvcc/revision.h"

/* Invariants: revisions ascend; an older generation ends in a tombstone; cur
 * is empty if the key does not exist now. */
struct key_generation {
	int64_t created; /* main revision of its first put */
	int64_t version; /* number of all changes, including compacted ones */
	uint32_t n;      /* number of changes still stored */
	uint32_t sub;    /* n == 1: the revision's sub; else the capacity of revs */
	union {
		int64_t main;          /* n == 1; if n == 0, the last deletion of the key, or 0 */
		struct revision *revs; /* n >= 2 */
	};
};

struct key_index {
	struct key_generation cur;
	struct key_generation *older;
	uint32_t n_older;
	uint32_t key_len;
	unsigned char key[];
};

/* key_index_new makes the index of a key without any revision yet. */
struct key_index *key_index_new(const void *key, size_t key_len);
void key_index_free(struct key_index *ki);

/* key_index_put notes a put. Requires: rev is newer than all before. */
void key_index_put(struct key_index *ki, struct revision rev);

/* key_index_restore records a change that was read from the database. created and version come from
 * the pair. Earlier changes may have been compacted. */
void key_index_restore(struct key_index *ki, struct revision rev, bool tombstone, int64_t created,
	int64_t version);

/* key_index_tombstone notes a deletion.
 * Returns: false if the key does not exist (etcd: ErrRevisionNotFound). */
bool key_index_tombstone(struct key_index *ki, struct revision rev);

/* key_index_get finds the last put at or before the main revision at_rev.
 * Returns: false if the key did not exist then; else *rev, and if not NULL
 *          *created (main revision) and *version. */
bool key_index_get(const struct key_index *ki, int64_t at_rev, struct revision *rev,
	int64_t *created, int64_t *version);

/* A key as it was at some revision. */
struct key_state {
	const struct key_index *ki;
	int64_t revs[REVISION_KINDS];
	int64_t sub; /* of the mod revision */
	int64_t version;
};

/* key_index_state is key_index_get with all results in *state. */
bool key_index_state(const struct key_index *ki, int64_t at_rev, struct key_state *state);

/* key_index_last_change returns the main revision of the last put or deletion; 0: there is none. */
int64_t key_index_last_change(const struct key_index *ki);

/* key_index_live tells whether the key exists now; *created, *version are
 * those of its last put. */
bool key_index_live(const struct key_index *ki, int64_t *created, int64_t *version);

/* A position in a history: after `lives` generations, and `changes` changes of the next one. It
 * stays valid while the history grows. */
struct key_place {
	uint32_t lives, changes;
};

/* key_index_outdated calls fn, in order, for the revisions that key_index_compact will drop. A key
 * may have a million, so it starts at *at, reports at most `most`, and advances *at.
 * Returns: the number reported. Fewer than `most` means that there are no more. */
size_t key_index_outdated(const struct key_index *ki, int64_t at_rev, struct key_place *at,
	size_t most, void (*fn)(void *arg, struct revision rev, bool tombstone), void *arg);

/* key_index_compact compacts the history, as described above.
 * Returns: true if no revision is left; the caller then removes the key. */
bool key_index_compact(struct key_index *ki, int64_t at_rev);

#endif
