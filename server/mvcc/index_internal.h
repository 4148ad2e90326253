/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by index.c (the B-tree) and index_query.c (the summaries of its subtrees). */
#ifndef SERVER_MVCC_INDEX_INTERNAL_H
#define SERVER_MVCC_INDEX_INTERNAL_H

#include "server/mvcc/index.h"

enum { MAX_ITEMS = 63 };

/* Describes the keys of a subtree that exist at one revision. */
struct index_summary {
	int64_t rev;
	int64_t last_change; /* of any key in the subtree; it may be later than rev */
	int64_t count;
	int64_t min[REVISION_KINDS], max[REVISION_KINDS]; /* only valid if count > 0 */
	/* In a leaf: the `count` revisions in ascending order. NULL until a query needs them. */
	int64_t *sorted[REVISION_KINDS];
};

/* Invariants: items ascend; skip is the length of the prefix that the first
 * and the last key share, so all share it; heads[i] is the four bytes behind
 * it, zero-padded, as a number; an inner node has n + 1 children, between
 * whose keys its items stand; all leaves are equally deep. */
struct index_node {
	uint16_t n;
	bool leaf;
	bool summarized; /* Invariant: false if the subtree has changed since `summary` was made. */
	uint32_t skip;
	uint32_t heads[MAX_ITEMS];
	struct key_index *items[MAX_ITEMS];
	struct index_summary summary;
	struct index_node *children[]; /* MAX_ITEMS + 1 in an inner node */
};

/* index_node_position returns the position of the first item >= key. */
int index_node_position(const struct index_node *node, const void *key, size_t key_len);

/* index_summary_free frees the arrays of s. */
void index_summary_free(struct index_summary *s);

#endif
