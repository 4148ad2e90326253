/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SERVER_MVCC_BACKEND_INTERNAL_H
#define SERVER_MVCC_BACKEND_INTERNAL_H

/* Shared by the files backend*.c. */

#include <lmdb.h>
#include <pthread.h>

#include "server/mvcc/backend.h"
#include "server/mvcc/batch.h"

/* A reader's hold on one state of the database: an LMDB read transaction, and
 * the batches that it does not include yet. Kept for reuse in b->idle. */
struct backend_snapshot {
	MDB_txn *txn;
	struct batch *current;
	struct batch *flushing;
	struct backend_snapshot *next;
};

struct backend {
	char *path;
	/* The backend's thread may put another in its place, under the lock: other
	 * threads take the lock, or hold the environment (backend_env_hold). */
	MDB_env *env;
	MDB_dbi dbi[BACKEND_N_BUCKETS]; /* the same in all environments */

	/* The owner's. */
	struct batch *current;
	void (*on_commit)(void *arg);
	void *on_commit_arg;
	int batch_ms;        /* when a commit is due, ... */
	size_t batch_limit;  /* ... or with so many writes */
	uint64_t late_until; /* the size of the file up to which it may be late; 0: never */
	bool late;           /* the current batch may */
	bool awaited;        /* but somebody waits for it to be durable */

	/* The thread's. */
	pthread_t thread;
	bool unsure;    /* the disk may lack what the system takes for saved: backend_env_mend */
	bool unnamed;   /* the file has come to its place, which the disk may not know */
	bool read_only; /* env is good for reading only: backend_reopen */

	pthread_mutex_t lock; /* for all below */
	pthread_cond_t work;  /* there is something to do */
	pthread_cond_t done;  /* something has been done */
	/* The batch being committed. It is dropped only after the commit, so a
	 * reader that takes it and then begins an LMDB transaction, both under
	 * the lock, sees its writes in one of them. Read atomically elsewhere. */
	struct batch *flushing;
	bool stop;
	/* The thread works in rounds. Who wants something of it says what, asks for one, and
	 * waits until that has ended. */
	uint64_t asked, begun, ended;
	uint64_t attempts; /* to commit */
	uint64_t commits;
	int error; /* of the last attempt; LMDB's or errno's. Read atomically elsewhere */
	struct backend_snapshot *idle;
	struct backend_view *views_flushing; /* that wait for the batch being committed, ... */
	struct backend_view *views;          /* ... and for the current one */
	struct backend_view *views_open;     /* that have what they waited for */
	MDB_env *leaving;                    /* replaced; nothing is written before all have left */
	bool sync; /* somebody wants all that is committed to be durable */
	/* Whom to tell, once so many commits have been made, that they are durable; NULL:
	 * nobody. */
	void (*on_durable)(void *arg);
	void *on_durable_arg;
	uint64_t durable_after;
	bool defragment;         /* somebody wants it */
	int defragment_error;    /* of the last time */
	const char *replacement; /* somebody wants this file in the place of ours */
	int replacement_error;
};

/* --- backend_error.c: what goes wrong ------------------------------------------------ */

/* backend_error puts an error of LMDB's, or the system's, into words. Returns: text. */
const char *backend_error(const char *path, int rc, char text[BACKEND_ERROR_SIZE]);

/* backend_die logs that the database cannot be read, and ends the process: there
 * is no answer that would not be a lie. */
_Noreturn void backend_die(const struct backend *b, const char *what, int rc);
_Noreturn void backend_damaged(const char *path, const char *what, const char *error);

/* backend_reason finds out why a commit of so many bytes failed with rc: LMDB says EIO of
 * a disk that has taken a part only. No transaction may be under way. */
int backend_reason(MDB_env *env, int rc, size_t bytes);

/* --- backend_env.c: environments ------------------------------------------------------- */

/* The users of an environment: it is closed when it has been replaced and the last has
 * gone. Kept as its user context; changed under the lock. */
struct backend_users {
	size_t n;
	bool replaced;
};

/* backend_env_open opens or creates a database file at path, in an address space of
 * map_size bytes (0: as much as it may ever need), or, if the process cannot have that,
 * of half of it, and so on, but not less than `least`.
 * Returns: 0 and *env; or LMDB's or errno's error. */
int backend_env_open(
	const char *path, size_t map_size, size_t least, unsigned flags, MDB_env **env);
void backend_env_close(MDB_env *env);

/* backend_env_buckets opens, and creates, all buckets. */
int backend_env_buckets(MDB_env *env, unsigned flags, MDB_dbi dbi[BACKEND_N_BUCKETS]);

/* backend_env_match opens them in an environment that is to take the place of b's. LMDB counts them
 * up, so they get the same numbers. Returns: MDB_BAD_DBI if not. */
int backend_env_match(const struct backend *b, MDB_env *env, unsigned flags);

/* backend_env_sync is mdb_env_sync, which a signal does not end. */
int backend_env_sync(MDB_env *env);

/* backend_env_lock_anew puts a new lock file into the place of the one at path. */
int backend_env_lock_anew(const char *path);

/* backend_env_mend writes the pages anew that say where the data is, and syncs. LMDB
 * relies on it that what it wrote there is on the disk when the next transaction but one
 * begins: that one uses the pages again which only an older state needs. After a sync, or a
 * write, that failed, it need not be there, nor would the next sync bring it: Linux takes
 * the page for clean. Who opens a file cannot know what has been before.
 * In the backend's thread, between two transactions. */
int backend_env_mend(MDB_env *env);

/* backend_env_hold keeps the present environment from being closed until
 * backend_env_drop. Both with the lock held. */
MDB_env *backend_env_hold(struct backend *b);
void backend_env_drop(struct backend *b, MDB_env *env);

/* backend_env_users is how many hold it. */
size_t backend_env_users(MDB_env *env);

/* backend_env_replace has everybody use env from now on. In the backend's thread, with
 * the lock held. Returns: the old one, if somebody still uses it. */
MDB_env *backend_env_replace(struct backend *b, MDB_env *env);

/* --- backend_thread.c: writing ----------------------------------------------------------- */

void *backend_main(void *b);

/* backend_ask has the thread do a round that begins now, and waits for its end. With the
 * lock held. */
void backend_ask(struct backend *b);

/* backend_wait_committed hands the current batch over and waits for it.
 * Returns: false if the attempt failed. */
bool backend_wait_committed(struct backend *b);

/* backend_reopen takes up the same file in a new environment: because a write of LMDB's own
 * has failed, after which it refuses to go on in the old one, or because that is too small.
 * In the backend's thread, without the lock.
 * Returns: 0, or why it cannot be written yet. It can be read in any case. */
int backend_reopen(struct backend *b);
int backend_grow(struct backend *b);

/* backend_defragment_now does it, in the backend's thread, without the lock. */
int backend_defragment_now(struct backend *b);

/* backend_replace.c: backend_put_in_place has the file at path, which env has open, become the
 * database; backend_replace_now does so with b->replacement. In the backend's thread, without the
 * lock. Returns: 0, or why not: all is as before. */
int backend_put_in_place(struct backend *b, const char *path, MDB_env *env);
int backend_replace_now(struct backend *b);

/* --- reading ------------------------------------------------------------------------------- */

/* backend_snapshot_take takes a snapshot; backend_snapshot_release gives it
 * back. */
struct backend_snapshot *backend_snapshot_take(struct backend *b);
void backend_snapshot_release(struct backend *b, struct backend_snapshot *snap);

/* backend_try_walk calls fn for the pairs of a database from a key on, until fn returns false.
 * Returns: 0 if fn did; MDB_NOTFOUND after the last pair; or LMDB's error, with which backend_walk
 *          ends the process. */
int backend_try_walk(
	MDB_txn *txn, MDB_dbi dbi, struct backend_value from, backend_pair_fn *fn, void *arg);
void backend_walk(const struct backend *b, MDB_txn *txn, MDB_dbi dbi, struct backend_value from,
	backend_pair_fn *fn, void *arg);

/* backend_snapshots_free frees the idle ones. */
void backend_snapshots_free(struct backend *b);

/* backend_views_serve gives the views of a list what they wait for, with the lock
 * held; backend_views_ready tells them, without it. */
void backend_views_serve(struct backend *b, struct backend_view *list, bool ok);
void backend_views_ready(struct backend_view *list);

/* backend_views_waiting takes out all that wait for a commit; with the lock held. */
struct backend_view *backend_views_waiting(struct backend *b);

/* backend_views_end takes from all views of env what they have, as soon as they don't look
 * at it; with the lock held. */
void backend_views_end(struct backend *b, MDB_env *env);

/* backend_file_size is backend_size for who has the lock. */
uint64_t backend_file_size(struct backend *b);

#endif
