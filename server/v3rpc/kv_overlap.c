/* SPDX-License-Identifier: Apache-2.0 */
/* Finds a key that a transaction may change twice. A transaction is a tree: each branch is a list
 * of operations, which may be transactions again. Take two changes of one key, and their lowest
 * common ancestor. If that is a list, both changes may run, so they conflict. If it is a
 * transaction, they are in different branches, and exclude each other.
 *
 * We sweep over the keys in order. Each node counts the changes below it that cover the current
 * key. A put conflicts if, on its path to the root, a list counts more changes than the child on
 * that path. */
#include "server/v3rpc/kv_check.h"

#include <stdlib.h>
#include <string.h>

#include "server/base/bytes.h"
#include "server/base/util.h"

enum { ROOT = 0 }; /* the outermost transaction */

/* A list, whose parent is its transaction; or a transaction, whose parent is the enclosing list. */
struct node {
	unsigned parent;
	unsigned held; /* changes below this node that cover the current key */
};

struct span {
	const uint8_t *data;
	size_t len;
};

/* A change of one key. */
struct point {
	struct span key;
	unsigned list;
	bool put;
};

/* A deletion of [begin, end); end empty: of all keys from begin on. */
struct range {
	struct span begin, end;
	unsigned list;
};

struct changes {
	struct strbuf nodes, points, ranges; /* arrays of these structures */
	size_t n_nodes, n_points, n_ranges, n_puts;
};

static struct node *node_at(const struct changes *c, unsigned i)
{
	return &((struct node *)(void *)c->nodes.data)[i];
}

/* --- finding the changes ---------------------------------------------------------------- */

static unsigned add_node(struct changes *c, unsigned parent)
{
	struct node node = {.parent = parent};

	strbuf_append(&c->nodes, &node, sizeof node);
	return (unsigned)c->n_nodes++;
}

static void add_point(struct changes *c, ProtobufCBinaryData key, unsigned list, bool put)
{
	struct point point = {{key.data, key.len}, list, put};

	strbuf_append(&c->points, &point, sizeof point);
	c->n_points++;
	c->n_puts += put;
}

static void add_deletion(
	struct changes *c, const Etcdserverpb__DeleteRangeRequest *r, unsigned list)
{
	struct range range = {
		{r->key.data, r->key.len}, {r->range_end.data, r->range_end.len}, list};

	if (r->range_end.len == 0) {
		add_point(c, r->key, list, false);
		return;
	}
	if (r->range_end.len == 1 && r->range_end.data[0] == 0)
		range.end.len = 0;
	else if (bytes_compare(r->key.data, r->key.len, r->range_end.data, r->range_end.len) >= 0)
		return; /* it deletes nothing */
	strbuf_append(&c->ranges, &range, sizeof range);
	c->n_ranges++;
}

static void add_txn(struct changes *c, const Etcdserverpb__TxnRequest *txn, unsigned parent);

static void add_list(struct changes *c, Etcdserverpb__RequestOp *const *ops, size_t n, unsigned txn)
{
	unsigned list = add_node(c, txn);

	for (size_t i = 0; i < n; i++) {
		switch (ops[i]->request_case) {
		case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_PUT:
			add_point(c, ops[i]->request_put->key, list, true);
			break;
		case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_DELETE_RANGE:
			add_deletion(c, ops[i]->request_delete_range, list);
			break;
		case ETCDSERVERPB__REQUEST_OP__REQUEST_REQUEST_TXN:
			add_txn(c, ops[i]->request_txn, list);
			break;
		default:
			break;
		}
	}
}

static void add_txn(struct changes *c, const Etcdserverpb__TxnRequest *txn, unsigned parent)
{
	unsigned node = add_node(c, parent);

	add_list(c, txn->success, txn->n_success, node);
	add_list(c, txn->failure, txn->n_failure, node);
}

/* --- the sweep ---------------------------------------------------------------------------- */

static int span_compare(struct span a, struct span b)
{
	return bytes_compare(a.data, a.len, b.data, b.len);
}

static int by_key(const void *a, const void *b)
{
	return span_compare(((const struct point *)a)->key, ((const struct point *)b)->key);
}

static int by_begin(const void *a, const void *b)
{
	return span_compare(((const struct range *)a)->begin, ((const struct range *)b)->begin);
}

static int by_end(const void *a, const void *b)
{
	struct span x = ((const struct range *)a)->end, y = ((const struct range *)b)->end;

	return x.len && y.len ? span_compare(x, y) : (x.len == 0) - (y.len == 0);
}

/* Updates the ancestors' counts when a change begins or ceases to cover the current key. */
static void hold(struct changes *c, unsigned list, bool begins)
{
	for (unsigned i = list; i != ROOT; i = node_at(c, i)->parent)
		node_at(c, i)->held += begins ? 1 : -1u;
}

static bool is_second(const struct changes *c, const struct point *put)
{
	unsigned held = 1, list = put->list;

	while (node_at(c, list)->held == held) {
		unsigned txn = node_at(c, list)->parent;
		if (txn == ROOT)
			return false;
		held = node_at(c, txn)->held;
		list = node_at(c, txn)->parent;
	}
	return true;
}

/* The points [from, end) have the same key. */
static bool has_second(struct changes *c, const struct point *from, const struct point *end)
{
	bool found = false;

	for (const struct point *p = from; p < end; p++)
		hold(c, p->list, true);
	for (const struct point *p = from; p < end && !found; p++)
		found = p->put && is_second(c, p);
	for (const struct point *p = from; p < end; p++)
		hold(c, p->list, false);
	return found;
}

static bool go_through(struct changes *c, const struct range *begins, const struct range *ends)
{
	const struct point *p = (void *)c->points.data, *end = p + c->n_points, *next;
	size_t begun = 0, ended = 0, n = c->n_ranges;

	for (; p < end; p = next) {
		for (; begun < n && span_compare(begins[begun].begin, p->key) <= 0; begun++)
			hold(c, begins[begun].list, true);
		for (; ended < n && ends[ended].end.len &&
			span_compare(ends[ended].end, p->key) <= 0;
			ended++)
			hold(c, ends[ended].list, false);
		for (next = p; next < end && span_compare(next->key, p->key) == 0; next++)
			;
		/* usually this is the key's only change, so skip the check */
		if ((next - p > 1 || begun > ended) && has_second(c, p, next))
			return true;
	}
	return false;
}

bool kv_overlap_in(const Etcdserverpb__TxnRequest *txn)
{
	struct changes c = {0};
	bool found = false;

	add_txn(&c, txn, ROOT);
	if (c.n_puts && c.n_points + c.n_ranges > 1) {
		struct range *begins = (void *)c.ranges.data;
		struct range *ends = xmalloc(c.ranges.len);

		qsort(c.points.data, c.n_points, sizeof(struct point), by_key);
		if (c.n_ranges) {
			memcpy(ends, begins, c.ranges.len);
			qsort(begins, c.n_ranges, sizeof *begins, by_begin);
			qsort(ends, c.n_ranges, sizeof *ends, by_end);
		}
		found = go_through(&c, begins, ends);
		free(ends);
	}
	strbuf_free(&c.nodes);
	strbuf_free(&c.points);
	strbuf_free(&c.ranges);
	return found;
}
