/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_BACKEND_H
#define SERVER_MVCC_BACKEND_H

/*
 * The database under the store: named buckets of key -> value in one LMDB
 * file, written in batches.
 *
 *      put/delete          commit                    a thread of the backend
 *   ──────────────► current batch ──────► flushing batch ──────► LMDB file
 *                        ▲                     ▲                    ▲
 *                        └───────── get: the first that knows ──────┘
 *
 * The owner (the apply thread) never waits for the disk: writes go into the
 * current batch, in memory; backend_commit hands a whole batch to the
 * backend's thread, which writes it in one LMDB transaction while the next
 * batch fills. So a crash loses the last batches, never half of one: durable
 * is what the WAL holds, and the store keeps the index of the last applied
 * entry in the same batch as its effects, so that replay starts right there.
 *
 * The file survives power loss (data is synced before the page that points
 * to it is written; MDB_NOMETASYNC), but its last transaction may be undone
 * by one. Only backend_sync makes everything durable: call it before the WAL
 * may forget.
 *
 * Threads: functions marked [write] need the backend for themselves;
 * functions marked [read] may run in several threads at once, but not beside
 * a [write]. One thread alone needs no lock; reading in others takes a
 * readers-writer lock. A started read (backend_read) may go on
 * beside writers for what it has already got.
 *
 * If a commit fails (disk full), the batch stays in memory, still readable,
 * and is tried again every second; backend_failing tells, and backend_full if there
 * is no room for it.
 */

#include <protobuf-c/protobuf-c.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "server/base/disk.h"

/* The buckets, with etcd's names. */
#define BACKEND_BUCKETS(X)                                                                         \
	X(KEY, "key")                                                                              \
	X(META, "meta")                                                                            \
	X(MEMBERS, "members")                                                                      \
	X(MEMBERS_REMOVED, "members_removed")                                                      \
	X(CLUSTER, "cluster")                                                                      \
	X(ALARM, "alarm")                                                                          \
	X(AUTH, "auth")                                                                            \
	X(AUTH_USERS, "authUsers")                                                                 \
	X(AUTH_ROLES, "authRoles")                                                                 \
	X(LEASE, "lease")

enum backend_bucket {
#define X(id, name) BACKEND_##id,
	BACKEND_BUCKETS(X)
#undef X
		BACKEND_N_BUCKETS
};

enum {
	/* A commit is due when the oldest write is this old, or when this many
	 * are pending; etcd's --backend-batch-interval and -limit. */
	BACKEND_BATCH_INTERVAL_MS = 100,
	BACKEND_BATCH_LIMIT = 10000,
	/* The same for commits that may be late (backend_set_late). */
	BACKEND_LATE_INTERVAL_MS = 10000,
	BACKEND_LATE_BYTES = 4 << 20,
	/* LMDB's limit. */
	BACKEND_MAX_KEY = 511,
	BACKEND_ERROR_SIZE = 512,
};

#define DATABASE_DAMAGED "the database is damaged: " DISK_DAMAGE_ADVICE

struct backend;

/* A value or key that backend hands out. */
struct backend_value {
	const void *data;
	size_t len;
};

static inline bool backend_value_is(struct backend_value v, const char *text)
{
	return v.len == strlen(text) && memcmp(v.data, text, v.len) == 0;
}

/* The address space of a database to begin with, where backend_open is not told another:
 * more than one of ours ever needs. Nothing is allocated for it, and it grows by itself.
 * Tests set a smaller one. */
extern size_t backend_map_size;

/* backend_open opens or creates the database file at path (and path-lock
 * beside it) and starts the backend's thread. map_size is the address space
 * to begin with, or 0: backend_map_size.
 *
 * Ownership:  backend_close(*b); on failure *error is a text for the log that
 *             the caller frees.
 * Returns:    true, or false and *error. */
bool backend_open(const char *path, size_t map_size, struct backend **b, char **error);

/* backend_close writes and syncs what is pending, stops the thread and frees
 * b. Returns: false if the last writes could not be made durable. [write] */
bool backend_close(struct backend *b);

/* backend_remove removes a database file that is not open, and its lock file; none is fine. */
void backend_remove(const char *path);

/* backend_put sets key to value in bucket; both are copied.
 * Requires: 0 < key_len <= BACKEND_MAX_KEY. [write] */
void backend_put(struct backend *b, enum backend_bucket bucket, const void *key, size_t key_len,
	const void *value, size_t value_len);

/* backend_put_number puts a number as etcd has them, in eight bytes, big-endian; backend_number
 * reads one. Returns: 0 if it is none. */
void backend_put_number(struct backend *b, enum backend_bucket bucket, const char *key, uint64_t v);
uint64_t backend_number(struct backend_value v);

/* backend_put_message puts the encoding of m. [write] */
void backend_put_message(struct backend *b, enum backend_bucket bucket, const void *key,
	size_t key_len, const ProtobufCMessage *m);

/* backend_reserve is backend_put with a value that the caller fills in: it
 * returns where the value_len bytes go, to be written before the next call. */
void *backend_reserve(struct backend *b, enum backend_bucket bucket, const void *key,
	size_t key_len, size_t value_len);

/* backend_delete removes key from bucket; it need not be there. [write] */
void backend_delete(struct backend *b, enum backend_bucket bucket, const void *key, size_t key_len);

/* A backend_pair_fn is told of one pair. Returns: false if it wants no more. */
typedef bool backend_pair_fn(void *arg, struct backend_value key, struct backend_value value);

/* One reader's view. Zero it before the first backend_read_get. */
struct backend_read {
	struct backend *b;
	struct backend_snapshot *snapshot;
};

/* backend_read_get finds the value of key. The first call takes a snapshot of
 * the database; the current batch is always looked into as it is now.
 *
 * Requires:   r->b is set; backend_read_end comes later in the same thread.
 * Ownership:  value->data stays valid until backend_read_end(r), whatever is
 *             written meanwhile, and must not be written to.
 * Returns:    false if there is none. [read] */
bool backend_read_get(struct backend_read *r, enum backend_bucket bucket, const void *key,
	size_t key_len, struct backend_value *value);

/* backend_read_pending and backend_read_stored are its two halves: what is not in the file yet,
 * and what is. The second may be called later, in any thread, and beside a [write].
 * Returns:    of the first: true if it is known; value->data is NULL if the key is deleted. */
bool backend_read_pending(struct backend_read *r, enum backend_bucket bucket, const void *key,
	size_t key_len, struct backend_value *value);
bool backend_read_stored(struct backend_read *r, enum backend_bucket bucket, const void *key,
	size_t key_len, struct backend_value *value);

/* backend_read_end gives the view back; it can be used anew. Don't keep one
 * open for long: LMDB cannot reuse the pages that it might still see. */
void backend_read_end(struct backend_read *r);

/* backend_get copies a value out: for the few that are read once.
 * Ownership: the caller frees *value. Returns: false if there is none. [read] */
bool backend_get(struct backend *b, enum backend_bucket bucket, const void *key, size_t key_len,
	void **value, size_t *value_len);

/* backend_get_number reads a number that backend_put_number has put; 0: there is none. [read] */
uint64_t backend_get_number(struct backend *b, enum backend_bucket bucket, const char *key);

/* backend_for_each calls fn for all pairs of bucket, in the order of keys, until fn
 * returns false. What is pending for it is committed first and waited for.
 *
 * Requires:   not inside a transaction of the store, half of which would be committed.
 * Ownership:  keys and values are valid in fn only.
 * Returns:    false if pending writes could not be committed. [write] */
bool backend_for_each(
	struct backend *b, enum backend_bucket bucket, backend_pair_fn *fn, void *arg);

/* backend_read_each is the same, but keys and values are valid until backend_read_end(r), which
 * the caller calls in any case. Requires: r->b is set, and nothing was read through r yet. */
bool backend_read_each(
	struct backend_read *r, enum backend_bucket bucket, backend_pair_fn *fn, void *arg);

/* backend_read_from calls fn for the pairs of bucket from the key `from` on, in the order of keys,
 * until fn, which must not write, returns false: as they are now, with what is not in the file yet,
 * without waiting for that.
 * Ownership: keys and values are valid until backend_read_end(r). [read] */
void backend_read_from(struct backend_read *r, enum backend_bucket bucket,
	struct backend_value from, backend_pair_fn *fn, void *arg);

/* A view: the database as it is at one moment, for a thread of its own that takes
 * its time: applying and committing go on beside it. What is written meanwhile
 * makes the file grow, as the view's pages are not used again. */
struct backend_view {
	/* Called once, when the view is there or is not to be had (ok); in any
	 * thread, and must not wait. */
	void (*ready)(struct backend_view *v);
	bool ok;
	/* The view was gone when it was last looked at: take another one. */
	bool lost;

	/* The backend's own. */
	struct backend *b;
	struct MDB_txn *txn; /* NULL when it is lost */
	struct backend_view *next, *next_open;
	bool looking;
};

/* backend_view_take asks for a view of everything written so far; that is in the
 * file soon.
 *
 * Requires:   v->ready is set; not inside a transaction of the store.
 * Ownership:  v is the backend's until ready(v). If v->ok, backend_view_release(v)
 *             comes before backend_close. [write]
 *
 * It may be lost before that: when the database has to be opened anew, because LMDB has
 * failed to write, or the process has too little address space, nobody may go on looking
 * at an old state for long. */
void backend_view_take(struct backend *b, struct backend_view *v);

/* backend_view_for_each calls fn for all pairs of bucket in the order of keys, and
 * between(arg), which may wait, after each few hundred kilobytes; until one of
 * them returns false. between may be NULL. Keys and values are valid in fn only,
 * which must not wait: writing may wait for it. One thread at a time for each view.
 * Returns: false if fn or between did, or if v->lost. */
bool backend_view_for_each(struct backend_view *v, enum backend_bucket bucket, backend_pair_fn *fn,
	bool (*between)(void *arg), void *arg);

/* backend_view_from is the same from the key `from` on. */
bool backend_view_from(struct backend_view *v, enum backend_bucket bucket,
	struct backend_value from, backend_pair_fn *fn, bool (*between)(void *arg), void *arg);

/* backend_view_last copies the last key of bucket.
 * Returns: its length, 0 if bucket is empty or v->lost. */
size_t backend_view_last(
	struct backend_view *v, enum backend_bucket bucket, unsigned char key[BACKEND_MAX_KEY]);

void backend_view_release(struct backend_view *v);

/* backend_defragment writes the database anew, without holes, and puts the new file
 * in the old one's place, which a crash leaves whole. Waits until it is done; reads and
 * writes go on meanwhile, but commits wait.
 *
 * Ownership:  *error is a text that the caller frees.
 * Returns:    false and *error if it could not be written: all is as before. Any
 *             thread but the owner's. */
bool backend_defragment(struct backend *b, char **error);

/* backend_replace makes the file at path the database, and that file is no more under its own name.
 * Writes that are not in the file yet are forgotten. Reads that have begun go on in the old one.
 *
 * Requires:   path is on the same file system, closed, and has the buckets of backend_open.
 * Ownership:  *error is a text that the caller frees.
 * Returns:    false and *error: all is as before. [write] */
bool backend_replace(struct backend *b, const char *path, char **error);

/* backend_bucket_name is the name of a bucket in the file; backend_by_name lists the
 * buckets in the order of their names, which is that of etcd's file. */
const char *backend_bucket_name(enum backend_bucket bucket);
extern const enum backend_bucket backend_by_name[BACKEND_N_BUCKETS];

/* backend_on_commit has fn called each time the current batch is about to be
 * handed over, whoever causes it, to put in what must be committed with it.
 * fn NULL ends that. */
void backend_on_commit(struct backend *b, void (*fn)(void *arg), void *arg);

/* backend_set_batch says when a commit is due: interval_ms after the oldest write,
 * or with so many writes. 0: the default. [write] */
void backend_set_batch(struct backend *b, int interval_ms, size_t limit);

/* backend_set_late lets commits come late: when 4 MiB are pending, or after ten seconds.
 * The WAL makes writes durable, and each commit writes some pages anew, however little
 * has changed: a few writes a second would wear a flash disk out. When the file comes near
 * max_size, by which its owner decides what may still be written, backend_set_batch holds
 * again. [write] */
void backend_set_late(struct backend *b, uint64_t max_size);

/* backend_pending is the number of writes in the current batch. [read] */
size_t backend_pending(const struct backend *b);

/* backend_commit_due tells how many milliseconds remain until the current
 * batch should be committed: 0 if it should be now, -1 if it is empty.
 * now_ns is util_mono_ns(). [read] */
int backend_commit_due(const struct backend *b, uint64_t now_ns);

/* backend_commit hands the current batch to the backend's thread. If that is
 * still busy with the one before, the batch goes on growing and the call is
 * to be repeated: see backend_make_room.
 * Returns: true if nothing is left in the current batch. [write] */
bool backend_commit(struct backend *b);

/* backend_make_room waits, if more than 64 MiB are pending, until the thread can take
 * them. To be called by the owner before it writes more, and not with a lock that a
 * reader may want: the thread may have to wait for readers.
 * Returns: false if the disk takes nothing: then it does not wait, and further writes
 * fill the memory. */
bool backend_make_room(struct backend *b);

/* backend_wait waits until the thread has committed what was handed to it.
 * Returns: false if the attempt failed. */
bool backend_wait(struct backend *b);

/* backend_sync commits the current batch and waits until everything is
 * durable, power loss included. Returns: false if it failed; see
 * backend_failing. [write] */
bool backend_sync(struct backend *b);

/* backend_save makes durable what is committed, and waits for that. Any thread.
 * Returns: false if it failed. */
bool backend_save(struct backend *b);

/* backend_when_durable is backend_sync without the waiting: fn(arg) is called in the
 * backend's thread as soon as everything put so far is durable. It is not called if
 * that does not come about until backend_close has returned.
 * Returns: false if an earlier one is still waited for: try again later. [write] */
bool backend_when_durable(struct backend *b, void (*fn)(void *arg), void *arg);

/* backend_failing tells whether the last attempt to write failed, and why.
 * Returns: true and the reason in text, which size 0 leaves out. Any thread. */
bool backend_failing(struct backend *b, char *text, size_t size);

/* backend_full tells whether it failed because there is no room. Any thread, and cheap. */
bool backend_full(struct backend *b);

/* backend_retry has what has failed tried again at once, and waits for that.
 * Returns: whether all is well now. Not with a lock that a reader may want. */
bool backend_retry(struct backend *b);

/* backend_size is the size of the file in bytes, backend_size_in_use the part
 * that holds data. Any thread. */
uint64_t backend_size(struct backend *b);
uint64_t backend_size_in_use(struct backend *b);

#endif
