/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_KVSTORE_H
#define SERVER_MVCC_KVSTORE_H

/*
 * The store: every key with its history. An ordered index in memory (index.h) knows the revisions
 * of each key. The backend (backend.h) holds the pair of each revision. As etcd's mvcc/kvstore.go,
 * kvstore_txn.go.
 *
 * Every transaction that changes something makes one new main revision. Its changes are numbered by
 * sub, from 0. A new store is at revision 1.
 *
 * For each entry, the apply thread calls:
 *
 *     struct kvstore_write tw;
 *     kvstore_write_begin(s, &tw);
 *     kvstore_range(&tw.read, ...);  kvstore_put(&tw, ...);  ...
 *     ... build the reply while the values are valid ...
 *     kvstore_write_end(&tw);
 *     kvstore_set_consistent_index(s, entry index, entry term);
 *
 * After each batch of entries, and whenever kvstore_due_ms has passed, it calls:
 *
 *     kvstore_tick(s, util_mono_ns());
 *
 * Threads: only the apply thread calls the functions marked [write], which need exclusive access to
 * the store. Functions marked [read] may run in several threads at once, but not during a [write].
 * So the apply thread holds kvstore_lock while it writes; it needs no lock to read. Readers in
 * other threads hold kvstore_read_lock, for milliseconds at most, because applying waits for them.
 *
 * Ranges are as on the wire. An empty end means the single key. The end "\0" (one zero byte) means
 * all keys >= key. Any other end means all k with key <= k < end.
 */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "server/mvcc/backend.h"
#include "server/mvcc/revision.h"

enum mvcc_error {
	MVCC_OK,
	/* etcd's ErrCompacted: the revision asked for is compacted away. */
	MVCC_ERR_COMPACTED,
	/* etcd's ErrFutureRev: it does not exist yet. */
	MVCC_ERR_FUTURE_REV,
};

/* mvccpb.KeyValue. Each function that returns one documents who owns key and value. */
struct mvcc_kv {
	const void *key;
	size_t key_len;
	const void *value;
	size_t value_len;
	int64_t create_revision;
	int64_t mod_revision;
	int64_t version;
	int64_t lease;
};

struct kvstore;

/* kvstore_open builds the store of backend b. It creates a new store, or restores the index from
 * the backend's pairs and resumes an unfinished compaction.
 *
 * Ownership:  the caller keeps b, which must outlive the store. The caller frees *error.
 * Returns:    true, or false and *error if the pairs are malformed.
 * Source:     etcd mvcc.NewStore, store.restore. */
bool kvstore_open(struct backend *b, struct kvstore **s, char **error);

/* A kvstore_lease_fn is called with a key's new lease; 0 if it has none, or was deleted. */
typedef void kvstore_lease_fn(void *arg, const void *key, size_t key_len, int64_t lease);

/* kvstore_open_leased is kvstore_open for a store whose keys may have leases. It calls
 * on_lease(arg, ...) for the restored keys, and later for each change. */
bool kvstore_open_leased(
	struct backend *b, kvstore_lease_fn *on_lease, void *arg, struct kvstore **s, char **error);

/* kvstore_close hands the last writes to the backend and frees s. The backend
 * is to be closed next. [write] */
void kvstore_close(struct kvstore *s);

/* kvstore_reload rebuilds the store after the backend's file was replaced (backend_replace). Reload
 * the receiver of on_lease first. Watchers then receive the changes that they have missed, from the
 * new history.
 * Returns: false and *error if the new data is malformed; the store is unusable then. The caller
 *          frees *error. [write] */
bool kvstore_reload(struct kvstore *s, char **error);

/* The lock of the store; see above. A waiting writer goes first. */
void kvstore_lock(struct kvstore *s);
void kvstore_unlock(struct kvstore *s);
void kvstore_read_lock(struct kvstore *s);
void kvstore_read_unlock(struct kvstore *s);

/* kvstore_rev is the revision of the last transaction; kvstore_compact_rev
 * that of the last compaction, -1 if there was none. [read] */
int64_t kvstore_rev(const struct kvstore *s);
int64_t kvstore_compact_rev(const struct kvstore *s);

/* The revision that the cluster began with (etcdserver/log_fingerprint.h); 0: unknown. */
int64_t kvstore_origin(struct kvstore *s);
void kvstore_put_origin(struct backend *b, int64_t rev);

/* The id of the last forced start of this data (etcdserver/forced_record.h); 0: none. */
uint64_t kvstore_forced_start(struct kvstore *s);
void kvstore_put_forced_start(struct backend *b, uint64_t id);

/* kvstore_set_consistent_index records that all raft entries up to and including {index, term} are
 * applied. The index is written with the next batch, in the same transaction as the effects of
 * these entries. Call it between transactions. [write] */
void kvstore_set_consistent_index(struct kvstore *s, uint64_t index, uint64_t term);

/* The last applied entry that has a payload, and the member whose WAL holds it. It ties the
 * database to that WAL (takeover/wal_match.h). The format does not require it to be current, so it
 * may be an earlier entry. */
struct kvstore_last_entry {
	uint64_t cluster_id, member_id;
	uint64_t index; /* 0: unknown */
	uint64_t crc;   /* CRC-32C of the payload */
};

/* kvstore_set_last_entry records e, which is written with the consistent index. [write]
 * kvstore_put_last_entry writes it to a database without a store. kvstore_decode_last_entry decodes
 * the stored value, and returns zeros for any other. */
void kvstore_set_last_entry(struct kvstore *s, struct kvstore_last_entry e);
void kvstore_put_last_entry(struct backend *b, struct kvstore_last_entry e);
struct kvstore_last_entry kvstore_decode_last_entry(struct backend_value v);

/* kvstore_save_index writes both into the batch that holds the entries' effects. [write] */
void kvstore_save_index(struct kvstore *s);

/* kvstore_consistent_index returns the last index set, and its term in *term (which may be NULL).
 * After kvstore_open, it is the index stored in the backend, or 0 if there is none. [read] */
uint64_t kvstore_consistent_index(const struct kvstore *s, uint64_t *term);

/* kvstore_due_ms returns in how many milliseconds kvstore_tick has work to do: 0 for now, and -1 if
 * there is no work until the next write. [read] */
int kvstore_due_ms(const struct kvstore *s, uint64_t now_ns);

/* kvstore_tick hands the pending writes to the backend if they are due, and
 * does a slice (about a millisecond) of a compaction under way. Cheap when
 * there is nothing to do. Call it between transactions. [write] */
void kvstore_tick(struct kvstore *s, uint64_t now_ns);

/* kvstore_sync makes everything applied so far durable, and waits for that. It takes kvstore_lock,
 * but does not hold it while it waits. Call it in the thread that writes.
 * Returns: false if writing to the disk fails; see backend_failing. */
[[nodiscard]] bool kvstore_sync(struct kvstore *s);

/* kvstore_when_durable is kvstore_sync without waiting; see backend_when_durable. A snapshot record
 * may be saved in the WAL only after fn is called. [write] */
bool kvstore_when_durable(struct kvstore *s, void (*fn)(void *arg), void *arg);

/* --- reading ------------------------------------------------------------ */

/* A read transaction: the store at one revision. */
struct kvstore_read {
	struct kvstore *s;
	struct backend_read backend;
	int64_t rev;
	unsigned operations;
	size_t steps; /* the work so far: keys and summaries read in the index */
	size_t loads; /* and pairs read from the backend */
};

/* kvstore_read_begin starts a read at the current revision. It costs nothing;
 * kvstore_read_end must follow in the same thread. [read] */
void kvstore_read_begin(struct kvstore *s, struct kvstore_read *tr);

/* kvstore_read_end ends the read. All values that kvstore_range returned for tr become invalid. */
void kvstore_read_end(struct kvstore_read *tr);

struct kvstore_range_options {
	int64_t limit;   /* at most that many pairs; <= 0: all */
	int64_t rev;     /* the store as it was at rev; <= 0: now */
	bool count_only; /* no pairs */
	bool uncounted;  /* the caller does not need res->count */

	struct revision_filter filter; /* only the pairs that pass; res->count ignores it */
	bool descending;
	/* The caller will sort by the revisions of this kind, and needs only the first `limit`
	 * pairs. If the limit leaves nothing out, or two of these pairs have equal revisions, the
	 * result has all pairs instead, in ascending order of keys. */
	bool by_revision;
	enum revision_kind kind;
};

struct kvstore_range_result {
	struct mvcc_kv *kvs; /* in the order of keys, but see by_revision */
	size_t n;
	int64_t count;      /* keys in the range, whatever the limit */
	int64_t rev;        /* the store's revision, for the response header */
	struct mvcc_kv one; /* kvs points here if n == 1: don't copy the struct */
};

/* kvstore_range finds the pairs of [key, end) at a revision. Sorting by other fields
 * than the key is the caller's, as in etcd.
 *
 * Ownership:  kvstore_range_free(res) releases the array; the bytes of keys
 *             and values live until kvstore_read_end or kvstore_write_end and
 *             must not be written to.
 * Returns:    MVCC_OK; MVCC_ERR_FUTURE_REV if opts->rev is newer than the
 *             store; MVCC_ERR_COMPACTED if it is older than the last
 *             compaction. On error res is empty, with count -1 and rev set.
 * [read]      Source: etcd storeTxnRead.rangeKeys. */
enum mvcc_error kvstore_range(struct kvstore_read *tr, const void *key, size_t key_len,
	const void *end, size_t end_len, const struct kvstore_range_options *opts,
	struct kvstore_range_result *res);

/* These are the two halves of kvstore_range. kvstore_find finds the pairs, and is quick however
 * large they are. kvstore_load reads their contents. It may run later, in any thread and during a
 * [write]. Until then, the pairs have only their revisions and versions. You may reorder or drop
 * pairs in between. */
enum mvcc_error kvstore_find(struct kvstore_read *tr, const void *key, size_t key_len,
	const void *end, size_t end_len, const struct kvstore_range_options *opts,
	struct kvstore_range_result *res);
void kvstore_load(struct kvstore_read *tr, struct kvstore_range_result *res);

void kvstore_range_free(struct kvstore_range_result *res);

/* --- writing ------------------------------------------------------------ */

/* A write transaction. Its own reads (through .read) see its changes at once. Other readers see
 * them when it ends. It cannot be undone, so check before you write. */
struct kvstore_write {
	struct kvstore_read read;
	int64_t begin_rev;
	int64_t changes;
};

/* kvstore_write_begin starts a write transaction. Only one may be open, and no other function of
 * the store may be used until kvstore_write_end. [write] */
void kvstore_write_begin(struct kvstore *s, struct kvstore_write *tw);

/* kvstore_put sets key to value; lease 0 is none.
 * Requires:   key_len > 0.
 * Ownership:  key and value are copied.
 * Returns:    the revision of the transaction. Source: storeTxnWrite.Put. */
int64_t kvstore_put(struct kvstore_write *tw, const void *key, size_t key_len, const void *value,
	size_t value_len, int64_t lease);

/* kvstore_delete_range deletes the keys of [key, end) that exist.
 * Returns: how many. Source: storeTxnWrite.DeleteRange. */
int64_t kvstore_delete_range(
	struct kvstore_write *tw, const void *key, size_t key_len, const void *end, size_t end_len);

/* kvstore_write_rev is the revision for the response header: that of the
 * transaction if it has changed something, else that of the store. */
int64_t kvstore_write_rev(const struct kvstore_write *tw);

/* kvstore_write_end ends the transaction. */
void kvstore_write_end(struct kvstore_write *tw);

/* --- compaction --------------------------------------------------------- */

/* kvstore_compact drops the history that no read at rev or later can see. From now on, reads before
 * rev are refused. The space is freed gradually by kvstore_tick, or at once by
 * kvstore_compact_finish. A compaction survives a crash.
 *
 * Returns:    MVCC_OK; MVCC_ERR_COMPACTED if rev is not newer than the last compaction;
 *             MVCC_ERR_FUTURE_REV.
 * [write]     Source: etcd store.Compact, scheduleCompaction. */
enum mvcc_error kvstore_compact(struct kvstore *s, int64_t rev);

/* kvstore_set_compact_batch limits how many revisions a compaction deletes at a time,
 * between transactions. 0: the default, that of etcd's
 * --experimental-compaction-batch-limit. */
enum { KVSTORE_COMPACT_BATCH = 1000 };
void kvstore_set_compact_batch(struct kvstore *s, size_t deletes);

/* kvstore_compacting tells whether a compaction is still under way. [read] */
bool kvstore_compacting(const struct kvstore *s);

/* kvstore_compact_hold keeps the compaction that was just requested from deleting anything, so a
 * view of the backend that is requested now still has all data. [write]
 * kvstore_compact_go_on lets the compaction start. Any thread. */
void kvstore_compact_hold(struct kvstore *s);
void kvstore_compact_go_on(struct kvstore *s);

/* kvstore_compact_finish completes the compaction now. [write] */
void kvstore_compact_finish(struct kvstore *s);

#endif
