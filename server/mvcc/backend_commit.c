/* SPDX-License-Identifier: Apache-2.0 */
/* Writes one batch in one LMDB transaction, and keeps the sums and the known pairs in step. */
#include "server/base/crash_point.h"
#include "server/base/util.h"
#include "server/metrics/metrics.h"
#include "server/mvcc/backend_internal.h"

struct commit {
	const struct backend *b;
	const struct batch *batch;
	MDB_txn *txn;
	MDB_cursor *append; /* in the bucket KEY */
	MDB_cursor *remove; /* there, too; a compaction's next key is mostly on the same page */
	struct backend_sums sums;
	struct known_pairs *known;
};

static void count_put(struct commit *c, const struct batch_op *op)
{
	const struct backend_value key = {op->key, op->key_len};
	const struct backend_value value = {op->value, op->value_len};
	struct pair_crc crc = pair_crc_of(key, value);

	bucket_sum_add(&c->sums.of[op->bucket], crc);
	known_pairs_add(c->known, crc);
}

static void count_removal(struct commit *c, enum backend_bucket bucket, MDB_val key, MDB_val old)
{
	struct pair_crc crc = backend_verify(c->txn, key, old);

	bucket_sum_remove(&c->sums.of[bucket], crc);
	known_pairs_retire(c->known, crc);
}

static int remove_key(struct commit *c, MDB_val key)
{
	MDB_val old;
	int rc = mdb_cursor_get(c->remove, &key, &old, MDB_SET);

	if (rc)
		return rc == MDB_NOTFOUND ? 0 : rc;
	count_removal(c, BACKEND_KEY, key, old);
	return mdb_cursor_del(c->remove, 0);
}

static int write_op(struct commit *c, const struct batch_op *op)
{
	MDB_val key = {op->key_len, (void *)(uintptr_t)op->key};
	MDB_val value = {op->value_len, (void *)(uintptr_t)op->value};
	MDB_dbi dbi = c->b->dbi[op->bucket];
	MDB_val old;
	int rc;

	if (!op->value && op->bucket == BACKEND_KEY)
		return remove_key(c, key);
	/* Revisions arrive in ascending order. MDB_APPEND fills pages completely, while a normal
	 * insert splits them and leaves them half empty. */
	if (op->value && op->bucket == BACKEND_KEY) {
		rc = mdb_cursor_put(c->append, &key, &value, MDB_APPEND);
		if (!rc)
			count_put(c, op);
		if (rc != MDB_KEYEXIST)
			return rc;
	}
	/* Only the last op on a key is written. Many equal CRCs would slow the known pairs down. */
	if (batch_find(c->batch, op->bucket, op->key, op->key_len) != op)
		return 0;
	rc = mdb_get(c->txn, dbi, &key, &old);
	if (rc && rc != MDB_NOTFOUND)
		return rc;
	if (!rc)
		count_removal(c, op->bucket, key, old);
	if (!op->value)
		return rc ? 0 : mdb_del(c->txn, dbi, &key, NULL);
	count_put(c, op);
	return mdb_put(c->txn, dbi, &key, &value, 0);
}

static int write_all(struct commit *c)
{
	int rc = mdb_cursor_open(c->txn, c->b->dbi[BACKEND_KEY], &c->append);

	if (!rc)
		rc = mdb_cursor_open(c->txn, c->b->dbi[BACKEND_KEY], &c->remove);
	for (size_t i = 0; !rc && i < c->batch->n; i++)
		rc = write_op(c, &c->batch->ops[i]);
	if (rc) {
		mdb_txn_abort(c->txn);
		return rc;
	}
	/* The commit point: LMDB writes the data pages, syncs, and then writes the meta page. The
	 * commit also frees the cursors. */
	uint64_t begin_ns = util_mono_ns();
	CRASH_POINT(before_commit);
	rc = backend_sums_commit(c->txn, &c->sums);
	CRASH_POINT(after_commit);
	metrics_observe_since(METRICS_BACKEND_COMMIT, begin_ns);
	return rc;
}

int backend_write_now(struct backend *b, const struct batch *batch)
{
	struct commit c = {.b = b, .batch = batch, .known = backend_env_known(b->env)};
	int rc = mdb_txn_begin(b->env, NULL, 0, &c.txn);

	if (rc)
		return rc;
	/* A commit that has failed may have reached the file anyway. */
	backend_sums_get(c.txn, mdb_txn_id(c.txn) - 1, &b->sums);
	c.sums = b->sums;
	c.sums.unclosed = b->records_crashes;
	rc = write_all(&c);
	if (!rc) {
		b->sums = c.sums;
		known_pairs_end(c.known, KNOWN_PAIRS_COMMITTED);
	} else if (backend_env_has_given_up(b->env)) { /* it has tried to write the meta page */
		known_pairs_end(c.known, KNOWN_PAIRS_UNSURE);
	} else {
		known_pairs_end(c.known, KNOWN_PAIRS_ABORTED);
	}
	return rc;
}

void backend_mark_closed(struct backend *b)
{
	const struct backend *outer = backend_enter(b);
	MDB_txn *txn;

	b->sums.unclosed = 0;
	if (mdb_txn_begin(b->env, NULL, 0, &txn) == 0)
		(void)backend_sums_commit(txn, &b->sums); /* or else it looks like a crash */
	backend_leave(outer);
}
