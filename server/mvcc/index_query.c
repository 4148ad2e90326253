/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/index_query.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

#include "server/base/arena.h"
#include "server/base/bytes.h"
#include "server/base/due_heap.h"
#include "server/base/util.h"
#include "server/mvcc/index_internal.h"

static bool key_exists(struct index_query *q, const struct key_index *ki, struct key_state *state)
{
	q->steps++;
	return key_index_state(ki, q->rev, state);
}

static bool key_passes(struct index_query *q, const struct key_index *ki, struct key_state *state)
{
	return key_exists(q, ki, state) &&
	       revision_filter_overlaps(q->filter, state->revs, state->revs);
}

/* --- summaries ------------------------------------------------------------------------------- */

void index_summary_free(struct index_summary *s)
{
	for (int kind = 0; kind < REVISION_KINDS; kind++)
		free(s->sorted[kind]);
}

static void summary_add(
	struct index_summary *s, int64_t count, const int64_t *min, const int64_t *max)
{
	if (count == 0)
		return;
	for (int kind = 0; kind < REVISION_KINDS; kind++) {
		if (s->count == 0 || min[kind] < s->min[kind])
			s->min[kind] = min[kind];
		if (s->count == 0 || max[kind] > s->max[kind])
			s->max[kind] = max[kind];
	}
	s->count += count;
}

/* A subtree is the same at all revisions from its last change on. */
static bool summary_holds_at(const struct index_summary *s, int64_t rev)
{
	return rev == s->rev || (rev >= s->last_change && s->rev >= s->last_change);
}

/* Returns the summary of a subtree at the query's revision. */
static struct index_summary *summarize(struct index_query *q, struct index_node *node)
{
	struct index_summary *s = &node->summary;

	q->steps++;
	if (node->summarized && summary_holds_at(s, q->rev))
		return s;
	index_summary_free(s);
	*s = (struct index_summary){.rev = q->rev};
	for (int i = 0; i < node->n; i++) {
		struct key_state state;
		int64_t last_change = key_index_last_change(node->items[i]);

		s->last_change = MAX(s->last_change, last_change);
		if (key_exists(q, node->items[i], &state))
			summary_add(s, 1, state.revs, state.revs);
	}
	for (int i = 0; !node->leaf && i <= node->n; i++) {
		const struct index_summary *child = summarize(q, node->children[i]);

		s->last_change = MAX(s->last_change, child->last_change);
		summary_add(s, child->count, child->min, child->max);
	}
	node->summarized = true;
	return s;
}

/* Returns false only if no key of the subtree passes the filter. */
static bool summary_may_pass(const struct index_query *q, const struct index_summary *s)
{
	return s->count > 0 && revision_filter_overlaps(q->filter, s->min, s->max);
}

/* --- the part of a node that is in the range ------------------------------------------------- */

/* The items [lo, hi) and the children [lo, hi] of a node. */
struct span {
	struct index_node *node;
	int lo, hi;
	bool cut_left, cut_right; /* the range may begin, or end, inside this subtree */
};

static struct span span_of(
	const struct index_query *q, struct index_node *node, bool cut_left, bool cut_right)
{
	return (struct span){
		.node = node,
		.lo = cut_left ? index_node_position(node, q->key, q->key_len) : 0,
		.hi = cut_right ? index_node_position(node, q->end, q->end_len) : node->n,
		.cut_left = cut_left,
		.cut_right = cut_right,
	};
}

static struct span span_of_root(const struct index_query *q, const struct index *idx)
{
	return span_of(q, idx->root, q->key_len > 0, q->end_len > 0);
}

static struct span span_of_child(const struct index_query *q, struct span parent, int i)
{
	bool cut_left = parent.cut_left && i == parent.lo;
	bool cut_right = parent.cut_right && i == parent.hi;

	return span_of(q, parent.node->children[i], cut_left, cut_right);
}

static bool span_is_whole(struct span span)
{
	return !span.cut_left && !span.cut_right;
}

/* --- counting -------------------------------------------------------------------------------- */

static int64_t count_span(struct index_query *q, struct span span)
{
	struct key_state state;
	int64_t count = 0;

	if (span_is_whole(span))
		return summarize(q, span.node)->count;
	for (int i = span.lo; i < span.hi; i++)
		if (key_exists(q, span.node->items[i], &state))
			count++;
	for (int i = span.lo; !span.node->leaf && i <= span.hi; i++)
		count += count_span(q, span_of_child(q, span, i));
	return count;
}

int64_t index_query_count(struct index *idx, struct index_query *q)
{
	return idx->root ? count_span(q, span_of_root(q, idx)) : 0;
}

/* --- in the order of keys -------------------------------------------------------------------- */

/* Returns false if on_key has ended the walk. */
static bool walk_span(struct index_query *q, struct span span)
{
	int n_items = span.hi - span.lo;

	if (span_is_whole(span) && !summary_may_pass(q, summarize(q, span.node)))
		return true;
	for (int i = 0; i <= n_items; i++) {
		int child = q->descending ? span.hi - i : span.lo + i;
		int item = q->descending ? child - 1 : child;
		struct key_state state;

		if (!span.node->leaf && !walk_span(q, span_of_child(q, span, child)))
			return false;
		if (i == n_items || !key_passes(q, span.node->items[item], &state))
			continue;
		if (!q->on_key(q->arg, &state))
			return false;
	}
	return true;
}

void index_query_by_key(struct index *idx, struct index_query *q)
{
	if (idx->root)
		walk_span(q, span_of_root(q, idx));
}

/* --- in the order of revisions: a best-first search ------------------------------------------ */

/* A key or a whole subtree in the priority queue. Invariant: no key of a subtree that passes the
 * filter ranks before the subtree. */
struct candidate {
	struct due rank;         /* first */
	struct index_node *node; /* NULL: the candidate is a key */
	struct key_state state;
};

struct search {
	struct index_query *q;
	enum revision_kind kind;
	struct due_heap queue;
	struct arena candidates;
	/* Keys are pushed in groups of `limit`. A candidate that ranks after a whole group cannot
	 * be among the first `limit` keys, so it is not pushed. */
	int64_t limit, group_size;
	uint64_t group_max, cutoff;
};

static uint64_t rank_of(const struct search *search, int64_t rev)
{
	return search->q->descending ? UINT64_MAX - (uint64_t)rev : (uint64_t)rev;
}

static void push(struct search *search, uint64_t rank, struct candidate candidate)
{
	struct candidate *c = arena_alloc(&search->candidates, sizeof *c);

	*c = candidate;
	due_heap_set(&search->queue, &c->rank, rank);
}

static void push_key(struct search *search, const struct key_index *ki)
{
	struct key_state state;

	if (!key_passes(search->q, ki, &state))
		return;
	uint64_t rank = rank_of(search, state.revs[search->kind]);
	if (rank > search->cutoff)
		return;
	push(search, rank, (struct candidate){.state = state});
	search->group_max = MAX(search->group_max, rank);
	search->group_size++;
	if (search->group_size == search->limit) {
		search->cutoff = search->group_max;
		search->group_max = 0;
		search->group_size = 0;
	}
}

/* Requires: the leaf is summarized at the query's revision. */
static const int64_t *sorted_revisions(struct search *search, struct index_node *leaf)
{
	struct index_summary *s = &leaf->summary;
	struct key_state state;
	size_t n = 0;

	if (s->sorted[search->kind])
		return s->sorted[search->kind];
	int64_t *revs = xcalloc(leaf->n, sizeof *revs);
	for (int i = 0; i < leaf->n; i++)
		if (key_exists(search->q, leaf->items[i], &state))
			revs[n++] = state.revs[search->kind];
	assert(n == (size_t)s->count);
	qsort(revs, n, sizeof *revs, id_order);
	s->sorted[search->kind] = revs;
	return revs;
}

/* Returns the first revision of a leaf that a walk from `start` reaches.
 * Requires: start is between the leaf's lowest and highest revision. */
static int64_t nearest_revision(struct search *search, struct index_node *leaf, int64_t start)
{
	const int64_t *revs = sorted_revisions(search, leaf);
	int64_t lo = 0;
	int64_t hi = leaf->summary.count - 1;

	assert(revs[lo] <= start && start <= revs[hi]);
	while (lo < hi) {
		int64_t mid = (lo + hi) / 2;

		if (revs[mid] < start)
			lo = mid + 1;
		else
			hi = mid;
	}
	return search->q->descending && revs[lo] > start ? revs[lo - 1] : revs[lo];
}

static void push_subtree(struct search *search, struct index_node *node)
{
	struct index_query *q = search->q;
	const struct index_summary *s = summarize(q, node);

	if (!summary_may_pass(q, s))
		return;
	int64_t min = s->min[search->kind];
	int64_t max = s->max[search->kind];
	int64_t first = q->descending ? max : min;
	int64_t start = q->descending ? q->filter->max[search->kind] : q->filter->min[search->kind];

	/* A waiter for a lock searches for its predecessor. Lease ids may be random, and then each
	 * leaf holds both older and newer waiters. The exact rank saves reading all their keys. */
	if (node->leaf && start && min <= start && start <= max)
		first = nearest_revision(search, node, start);
	uint64_t rank = rank_of(search, first);
	if (rank <= search->cutoff)
		push(search, rank, (struct candidate){.node = node});
}

/* Pushes the items and the children of a span. */
static void expand(struct search *search, struct span span)
{
	for (int i = span.lo; i < span.hi; i++)
		push_key(search, span.node->items[i]);
	for (int i = span.lo; !span.node->leaf && i <= span.hi; i++) {
		struct span child = span_of_child(search->q, span, i);

		if (span_is_whole(child))
			push_subtree(search, child.node);
		else
			expand(search, child);
	}
}

void index_query_by_revision(
	struct index *idx, struct index_query *q, enum revision_kind kind, int64_t limit)
{
	struct search search = {.q = q, .kind = kind, .limit = limit, .cutoff = UINT64_MAX};
	int64_t found = 0;

	if (!idx->root)
		return;
	arena_init(&search.candidates);
	expand(&search, span_of_root(q, idx));
	while (search.queue.n > 0 && found < limit) {
		struct candidate *c = (struct candidate *)due_heap_first(&search.queue);

		due_heap_remove(&search.queue, &c->rank);
		if (c->node) {
			expand(&search, span_of(q, c->node, false, false));
			continue;
		}
		found++;
		if (!q->on_key(q->arg, &c->state))
			break;
	}
	due_heap_free(&search.queue);
	arena_free(&search.candidates);
}
