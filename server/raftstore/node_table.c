/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/node_table.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/raftstore/msg_batch.h"
#include "server/raftstore/store_internal.h"

char *escape_unprintable(const char *text)
{
	struct strbuf quoted = {0}, out = {0};

	strbuf_quote(&quoted, text, strlen(text));
	/* Without the quotes around it, quotes and backslashes need no escape. */
	for (size_t i = 1; i + 1 < quoted.len; i++) {
		i += quoted.data[i] == '\\' && strchr("\"\\", quoted.data[i + 1]);
		strbuf_putc(&out, quoted.data[i]);
	}
	strbuf_free(&quoted);
	return strbuf_take(&out);
}

raft_id node_table_find(const struct node_table *r, const char *name)
{
	for (raft_id id = 1; id <= r->n; id++)
		if (strcmp(r->v[id].name, name) == 0)
			return id;
	return RAFT_NONE;
}

void node_table_free(struct node_table *r)
{
	for (raft_id id = 1; id <= r->n; id++) {
		free(r->v[id].name);
		free(r->v[id].label);
		free(r->v[id].urls);
	}
}

/* --- nodes ---------------------------------------------------------------------------- */

/* The key, in the bucket META, of the id of a node's data. */
static const char *data_key(raft_id id, char key[32])
{
	snprintf(key, 32, "data of %llu", id);
	return key;
}

void node_table_save_data_id(struct store *s, raft_id id, uint64_t data)
{
	char key[32];

	assert(id != RAFT_NONE && id <= s->table.n && id != s->self && data);
	backend_put_number(s->b, BACKEND_META, data_key(id, key), data);
	if (backend_sync(s->b)) /* after a failure, the next batch tries again */
		s->table.v[id].data_id = data;
}

bool node_table_can_append(const struct node_table *r, const Raftstore__Node *node)
{
	if (!node->replaces)
		return !node_table_has_newcomers(r) && r->size < NODES_MAX;
	return r->n < NODE_ID_MAX && node->replaces <= r->n && !r->v[node->replaces].successor;
}

static void add_node(struct store *s, const Raftstore__Node *node)
{
	struct node_table *r = &s->table;
	raft_id id = r->n + 1;
	char key[32];
	uint64_t data = backend_get_number(s->b, BACKEND_META, data_key(id, key));

	assert(node_table_can_append(r, node));
	r->v[++r->n] = (struct node_info){.name = xstrdup(node->name),
		.label = escape_unprintable(node->name),
		.urls = xstrdup(node->urls),
		.replaces = node->replaces,
		.data_id = data ? data : node->data};
	if (node->replaces)
		r->v[node->replaces].successor = id;
	else
		r->settled = ++r->size;
	assert(r->size <= NODES_MAX && r->size <= r->n && r->settled <= r->n);
	r->changed = true;
}

void node_table_begin(struct store *s)
{
	Raftstore__Node node = RAFTSTORE__NODE__INIT;

	assert(s->table.n == 0);
	for (size_t i = 0; i < s->o->n_names; i++) {
		node.name = (char *)(uintptr_t)s->o->names[i];
		add_node(s, &node);
	}
}

/* Acts on the nodes that have been added after the first `known`. */
static void on_nodes_added(struct store *s, size_t known)
{
	const struct node_table *r = &s->table;

	assert(known > 0 && known < r->n);
	for (raft_id id = known + 1; id <= r->n; id++)
		log_info("a new node replaces another; the ranges begin to move",
			LOG_STR("name", r->v[id].label),
			LOG_STR("replaces", r->v[r->v[id].replaces].label));
	nodes_add_neighbours(s);
	node_table_save(s);
}

void node_table_append(struct store *s, const Raftstore__Node *node)
{
	add_node(s, node);
	on_nodes_added(s, s->table.n - 1);
}

void node_table_settle(struct store *s)
{
	assert(s->table.settled < s->table.n);
	s->table.settled = s->table.n;
	s->table.changed = true;
	node_table_save(s);
}

/* --- encoding ------------------------------------------------------------------------- */

void node_table_write(const struct store *s, struct strbuf *out)
{
	Raftstore__NodeTable part = RAFTSTORE__NODE_TABLE__INIT;
	Raftstore__Node node = RAFTSTORE__NODE__INIT, *nodes = &node;

	assert(s->table.n > 0); /* or the encoding would be empty */
	part.settled = s->table.settled;
	part.cluster = s->cluster;
	part.n_nodes = 1;
	part.nodes = &nodes;
	for (raft_id id = 1; id <= s->table.n; id++) {
		node.name = s->table.v[id].name;
		node.urls = s->table.v[id].urls;
		node.replaces = s->table.v[id].replaces;
		node.data = id == s->self && s->data_id ? s->data_id : s->table.v[id].data_id;
		pb_append(out, &part.base);
	}
}

bool node_table_read(struct store *s, const void *data, size_t len)
{
	Raftstore__NodeTable *theirs = raftstore__node_table__unpack(NULL, len, data);
	struct node_table *r = &s->table;
	bool first = r->n == 0;
	bool ok = theirs && theirs->n_nodes > 0 && theirs->settled <= theirs->n_nodes &&
		  (first || theirs->cluster == s->cluster);

	while (ok && r->n < theirs->n_nodes && (ok = node_table_can_append(r, theirs->nodes[r->n])))
		add_node(s, theirs->nodes[r->n]);
	/* Only an empty table takes `settled` from the encoding. Later, this node decides that from
	 * its own replicas, which may still need a node that others have removed. */
	if (ok && first) {
		r->settled = theirs->settled;
		s->cluster = theirs->cluster;
	}
	raftstore__node_table__free_unpacked(theirs, NULL);
	return ok;
}

void node_table_save(struct store *s)
{
	struct strbuf bytes = {0};

	node_table_write(s, &bytes);
	backend_put(
		s->b, BACKEND_META, KEY_NODE_TABLE, strlen(KEY_NODE_TABLE), bytes.data, bytes.len);
	backend_put_number(s->b, BACKEND_META, KEY_FORMAT, FORMAT);
	strbuf_free(&bytes);
}

void node_table_add_to_batch(const struct store *s, struct raft_entries *items)
{
	struct strbuf bytes = {0};

	node_table_write(s, &bytes);
	msg_batch_add_bytes(items, ITEM_NODE_TABLE, &bytes);
	strbuf_free(&bytes);
}

void node_table_merge_from_batch(struct store *s, const struct raft_entries *items)
{
	const struct raft_entry *last = items->len ? &items->v[items->len - 1] : NULL;
	size_t known = s->table.n;

	if (!last || item_kind(last) != ITEM_NODE_TABLE)
		return;
	if (!node_table_read(s, last->data, last->len))
		log_warn("received a malformed list of nodes");
	if (s->table.n > known)
		on_nodes_added(s, known);
}
