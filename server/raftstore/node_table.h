/* SPDX-License-Identifier: Apache-2.0 */
/* node_table: all nodes that have ever been in the cluster. A node's id is its position in the
 * list.
 *
 *	1 a
 *	2 b
 *	3 c                 is replaced; it is removed when no range has it any more
 *	4 d  replaces 3
 *
 * The list only grows, and the log of the first range decides how (join.h). So of two tables, the
 * longer one is the newer one, and any node may pass its table on. That matters for a node that was
 * away: it must know the new nodes before it can catch up from them.
 *
 * Each node decides from the members of its own replicas when a replaced node can be removed. From
 * then on it refuses the connections of that node, which makes it stop (transport.c). */
#ifndef SERVER_RAFTSTORE_NODE_TABLE_H
#define SERVER_RAFTSTORE_NODE_TABLE_H

#include "raft/raft.h"
#include "raft/strbuf.h"
#include "server/raftstore/raftstore.pb-c.h"

struct store;

/* The id of a node is one byte of a range's id (split.c). */
enum { NODE_ID_MAX = 255 };

struct node_info {
	char *name;
	char *label;       /* the name for output: escape_unprintable */
	char *urls;        /* the peer URLs with which it joined; "": it began the cluster */
	raft_id replaces;  /* 0: it began the cluster */
	raft_id successor; /* the node that replaces it; 0: none */
	uint64_t data_id;  /* of its data directory (identity.h); 0: unknown */
};

/* size <= NODES_MAX, size <= n <= NODE_ID_MAX, and settled <= n. The first `size` nodes began the
 * cluster. Each later node replaces an earlier one. */
struct node_table {
	struct node_info v[NODE_ID_MAX + 1]; /* by id */
	size_t n;
	size_t size;    /* of the cluster: the number of nodes without a successor */
	size_t settled; /* n when the ranges last finished moving */
	bool changed;   /* since store_options.update_peers was called */
};

static inline bool node_table_has_newcomers(const struct node_table *r)
{
	return r->n > r->size;
}

static inline bool node_table_is_replaced(const struct node_table *r, raft_id id)
{
	return id <= r->n && r->v[id].successor;
}

/* node_table_is_removed reports whether a node was replaced, and has left all ranges. Until then it
 * may still be needed for a majority. */
static inline bool node_table_is_removed(const struct node_table *r, raft_id id)
{
	return node_table_is_replaced(r, id) && r->v[id].successor <= r->settled;
}

/* escape_unprintable copies a name, or a text with names. Characters that are not printable are
 * escaped, as in a quoted key. Ownership: the caller frees the copy. */
char *escape_unprintable(const char *text);

/* node_table_find returns the id of the node with this name, or 0. */
raft_id node_table_find(const struct node_table *r, const char *name);

/* node_table_begin lists the nodes that begin a cluster. */
void node_table_begin(struct store *s);
void node_table_free(struct node_table *r);

/* node_table_can_append reports whether a node can be the next one in the node table. */
bool node_table_can_append(const struct node_table *r, const Raftstore__Node *node);

/* node_table_append adds a node, and node_table_settle notes that all ranges have moved. Both save
 * the node table. */
void node_table_append(struct store *s, const Raftstore__Node *node);
void node_table_settle(struct store *s);

/* node_table_save_data_id makes another node's data id durable. If the write fails, the id stays
 * unknown. */
void node_table_save_data_id(struct store *s, raft_id id, uint64_t data);

/* node_table_write encodes the table and the cluster's id. node_table_read appends the new nodes of
 * such an encoding to the table.
 * Returns: false if the encoding is malformed, or belongs to another cluster. */
void node_table_write(const struct store *s, struct strbuf *out);
bool node_table_read(struct store *s, const void *data, size_t len);

/* node_table_save writes the table into the database's write batch, together with format 2. */
void node_table_save(struct store *s);

/* These pass the node table from node to node, as the last item of a batch. */
void node_table_add_to_batch(const struct store *s, struct raft_entries *items);
void node_table_merge_from_batch(struct store *s, const struct raft_entries *items);

#endif
