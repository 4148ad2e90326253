/* SPDX-License-Identifier: Apache-2.0 */
/* roster: all nodes that have ever been in the cluster. A node's id is its position in the list.
 *
 *	1 a
 *	2 b
 *	3 c                 is replaced; it is removed when no range has it any more
 *	4 d  replaces 3
 *
 * The list only grows, and the log of the first range decides how (join.h). So of two rosters, the
 * longer one is the newer one, and any node may pass its roster on. That matters for a node that
 * was away: it must know the new nodes before it can catch up from them.
 *
 * Each node sees in its own ranges when a replaced node can be removed. From then on it refuses the
 * connections of that node, which makes it stop (transport.c). */
#ifndef SERVER_RAFTSTORE_ROSTER_H
#define SERVER_RAFTSTORE_ROSTER_H

#include "raft/raft.h"
#include "raft/strbuf.h"
#include "server/raftstore/raftstore.pb-c.h"

struct store;

/* The id of a node is one byte of a range's id (split.c). */
enum { ROSTER_MAX = 255 };

struct roster_node {
	char *name;
	char *label;       /* the name for output: roster_printable */
	char *urls;        /* the peer URLs with which it joined; "": it began the cluster */
	raft_id replaces;  /* 0: it began the cluster */
	raft_id successor; /* the node that replaces it; 0: none */
	uint64_t data;     /* the permanent id of its data; 0: unknown */
};

struct roster {
	struct roster_node v[ROSTER_MAX + 1]; /* by id */
	size_t n;
	size_t size;    /* of the cluster: the number of nodes without a successor */
	size_t settled; /* the roster had this length when the ranges last finished moving */
	bool changed;   /* since store_options.meet was called */
};

static inline bool roster_has_newcomers(const struct roster *r)
{
	return r->n > r->size;
}

static inline bool roster_is_replaced(const struct roster *r, raft_id id)
{
	return id <= r->n && r->v[id].successor;
}

/* roster_is_removed reports whether a node was replaced, and has left all ranges. Until then it may
 * still be needed for a majority. */
static inline bool roster_is_removed(const struct roster *r, raft_id id)
{
	return roster_is_replaced(r, id) && r->v[id].successor <= r->settled;
}

/* roster_printable copies a name, or a text with names. Characters that are not printable are
 * escaped, as in a quoted key. Ownership: the caller frees the copy. */
char *roster_printable(const char *text);

/* roster_find returns the id of the node with this name, or 0. */
raft_id roster_find(const struct roster *r, const char *name);

/* roster_begin lists the nodes that begin a cluster. */
void roster_begin(struct store *s);
void roster_free(struct roster *r);

/* roster_may_follow reports whether a node can be the next one in the roster. */
bool roster_may_follow(const struct roster *r, const Raftstore__Node *node);

/* roster_append adds a node, and roster_settle notes that all ranges have moved. Both save the
 * roster. */
void roster_append(struct store *s, const Raftstore__Node *node);
void roster_settle(struct store *s);

/* roster_remember durably saves the id of a node's data, unless the disk refuses. */
void roster_remember(struct store *s, raft_id id, uint64_t data);

/* roster_write encodes the roster and the cluster's id. roster_read adds the news in such an
 * encoding to the roster. Returns: false if it is malformed, or belongs to another cluster. */
void roster_write(const struct store *s, struct strbuf *out);
bool roster_read(struct store *s, const void *data, size_t len);

/* roster_save writes the roster into the database's batch. The directory has format 2 then. */
void roster_save(struct store *s);

/* These pass the roster from node to node, as the last item of a parcel. */
void roster_add_to_parcel(const struct store *s, struct raft_entries *items);
void roster_take_from_parcel(struct store *s, const struct raft_entries *items);

#endif
