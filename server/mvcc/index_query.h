/* SPDX-License-Identifier: Apache-2.0 */
/* index_query: counts and searches a range of the index without visiting each of its keys.
 *
 * Each node of the B-tree caches a summary of its subtree: the number of keys, and their lowest and
 * highest revisions. A write only marks the summaries on its path as stale. The next query that
 * needs them computes them again.
 *
 * Queries write to this cache, so only one may run at a time. Other readers may run beside it. */
#ifndef SERVER_MVCC_INDEX_QUERY_H
#define SERVER_MVCC_INDEX_QUERY_H

#include "server/mvcc/index.h"

struct index_query {
	/* The keys of [key, end) that exist at rev. A length of 0 means no bound on that side. */
	const void *key, *end;
	size_t key_len, end_len;
	int64_t rev;

	/* Only for the two walks. on_key returns false to end a walk. */
	const struct revision_filter *filter;
	bool descending;
	bool (*on_key)(void *arg, const struct key_state *state);
	void *arg;

	size_t steps; /* each function adds the number of keys and summaries that it has read */
};

/* index_query_count returns the number of keys. It ignores the filter. */
int64_t index_query_count(struct index *idx, struct index_query *q);

/* index_query_by_key visits the keys that pass the filter, in the order of keys. */
void index_query_by_key(struct index *idx, struct index_query *q);

/* index_query_by_revision visits the first `limit` keys that pass the filter, in the order of their
 * create or mod revisions. Keys with equal revisions come in no special order. If the walk starts
 * at a bound of the filter, it reads the summary of each leaf with revisions on both sides.
 *
 * A waiter for a lock finds its predecessor in this way. The waiters' keys are sorted by their lease
 * ids. If the ids grow with time, the walk skips most leaves. If they are random, it reads the
 * summary of each leaf, which is one for about fifty waiters. */
void index_query_by_revision(
	struct index *idx, struct index_query *q, enum revision_kind kind, int64_t limit);

#endif
