/* SPDX-License-Identifier: Apache-2.0 */
/* LMDB trusts its file. It follows a damaged offset to any address, and divides by a damaged page
 * size. A guard turns such a crash into an error, so that the user gets advice. */
#include <setjmp.h>
#include <signal.h>

#include "server/mvcc/backend_internal.h"

static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE};
enum { N_FAULTS = sizeof faults / sizeof *faults };

static thread_local sigjmp_buf *guard;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for the two below */
static unsigned n_guards;
static struct sigaction usual[N_FAULTS];

void backend_guard_escape(void)
{
	if (guard)
		siglongjmp(*guard, 1);
}

static void restore_handlers(void)
{
	for (int i = 0; i < N_FAULTS; i++)
		sigaction(faults[i], &usual[i], NULL);
}

static void on_fault(int sig)
{
	(void)sig;
	backend_guard_escape();
	restore_handlers(); /* this thread has no guard; its fault comes again */
}

static void add_guard(void)
{
	const struct sigaction ours = {.sa_handler = on_fault};

	pthread_mutex_lock(&lock);
	for (int i = 0; n_guards == 0 && i < N_FAULTS; i++)
		sigaction(faults[i], &ours, &usual[i]);
	n_guards++;
	pthread_mutex_unlock(&lock);
}

static void drop_guard(void)
{
	pthread_mutex_lock(&lock);
	n_guards--;
	if (n_guards == 0)
		restore_handlers();
	pthread_mutex_unlock(&lock);
}

int backend_guard(int (*fn)(void *arg), void *arg)
{
	sigjmp_buf *outer = guard;
	volatile int rc = MDB_CORRUPTED;
	sigjmp_buf back;

	add_guard();
	if (sigsetjmp(back, true) == 0) {
		guard = &back;
		rc = fn(arg);
	}
	guard = outer;
	drop_guard();
	return rc;
}

struct guarded_open {
	MDB_env *env;
	const char *path;
	unsigned flags;
};

static int open_now(void *arg)
{
	const struct guarded_open *o = arg;

	return mdb_env_open(o->env, o->path, o->flags, 0600);
}

int backend_guard_open(MDB_env *env, const char *path, unsigned flags)
{
	struct guarded_open o = {env, path, flags};

	return backend_guard(open_now, &o);
}

struct guarded_walk {
	MDB_txn *txn;
	const char *name;
	MDB_dbi dbi;
	MDB_cursor *cursor;
	MDB_cursor_op step;
	backend_pair_fn *fn;
	void *arg;
};

static int walk_now(void *arg)
{
	struct guarded_walk *w = arg;
	MDB_val key, value;
	int rc = mdb_cursor_open(w->txn, w->dbi, &w->cursor);

	while (!rc) {
		rc = mdb_cursor_get(w->cursor, &key, &value, w->step);
		if (!rc && !w->fn(w->arg, backend_value_of(key), backend_value_of(value)))
			break;
	}
	return rc;
}

int backend_guard_walk(
	MDB_txn *txn, MDB_dbi dbi, MDB_cursor_op step, backend_pair_fn *fn, void *arg)
{
	struct guarded_walk w = {.txn = txn, .dbi = dbi, .step = step, .fn = fn, .arg = arg};
	int rc = backend_guard(walk_now, &w);

	if (w.cursor)
		mdb_cursor_close(w.cursor);
	return rc;
}

static int open_bucket_now(void *arg)
{
	struct guarded_walk *w = arg;

	return mdb_dbi_open(w->txn, w->name, 0, &w->dbi);
}

int backend_guard_bucket(MDB_txn *txn, enum backend_bucket bucket, MDB_dbi *dbi)
{
	struct guarded_walk w = {.txn = txn, .name = backend_bucket_name(bucket)};
	int rc = backend_guard(open_bucket_now, &w);

	*dbi = w.dbi;
	return rc;
}
