/* SPDX-License-Identifier: Apache-2.0 */
/* LMDB trusts its file. It follows a damaged offset to any address, and divides by a damaged page
 * size. A guard turns such a crash into an error, so that the user gets advice. A running server
 * can't go on after such a crash, so it only gives that advice, and exits. */
#include <setjmp.h>
#include <signal.h>

#include "server/mvcc/backend_internal.h"

static const int faults[] = {SIGSEGV, SIGBUS, SIGFPE};
enum { N_FAULTS = sizeof faults / sizeof *faults };

static thread_local sigjmp_buf *guard;
static thread_local const struct backend *volatile entered;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* for the two below */
static unsigned n_users;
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

const struct backend *backend_enter(const struct backend *b)
{
	const struct backend *outer = entered;

	entered = b;
	return outer;
}

void backend_leave(const struct backend *outer)
{
	entered = outer;
}

static void on_fault(int sig, siginfo_t *info, void *context)
{
	bool was_sent = info->si_code <= 0; /* by kill(), and not by the processor */

	(void)context;
	if (!was_sent)
		backend_guard_escape();
	if (!was_sent && entered)
		backend_crashed(entered, sig);
	restore_handlers(); /* the database is not the cause; a fault comes again by itself */
	if (was_sent)
		raise(sig);
}

void backend_catch_faults(void)
{
	/* SA_ONSTACK: the fault may be the overflow of a stack, which the usual handler reports. */
	const struct sigaction ours = {
		.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};

	pthread_mutex_lock(&lock);
	for (int i = 0; n_users == 0 && i < N_FAULTS; i++)
		sigaction(faults[i], &ours, &usual[i]);
	n_users++;
	pthread_mutex_unlock(&lock);
}

void backend_release_faults(void)
{
	pthread_mutex_lock(&lock);
	n_users--;
	if (n_users == 0)
		restore_handlers();
	pthread_mutex_unlock(&lock);
}

int backend_guard(int (*fn)(void *arg), void *arg)
{
	sigjmp_buf *outer = guard;
	volatile int rc = MDB_CORRUPTED;
	sigjmp_buf back;

	backend_catch_faults();
	if (sigsetjmp(back, true) == 0) {
		guard = &back;
		rc = fn(arg);
	}
	guard = outer;
	backend_release_faults();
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
		if (rc)
			break;
		backend_prefetch_after(key, value);
		if (!w->fn(w->arg, backend_value_of(key), backend_value_of(value)))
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
