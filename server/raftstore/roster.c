/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/roster.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/base/log.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/store_internal.h"

char *roster_printable(const char *text)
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

raft_id roster_find(const struct roster *r, const char *name)
{
	for (raft_id id = 1; id <= r->n; id++)
		if (strcmp(r->v[id].name, name) == 0)
			return id;
	return RAFT_NONE;
}

void roster_free(struct roster *r)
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

void roster_remember(struct store *s, raft_id id, uint64_t data)
{
	char key[32];

	backend_put_number(s->b, BACKEND_META, data_key(id, key), data);
	if (backend_sync(s->b)) /* or the disk is full, and the next parcel tries again */
		s->roster.v[id].data = data;
}

bool roster_may_follow(const struct roster *r, const Raftstore__Node *node)
{
	if (!node->replaces)
		return !roster_has_newcomers(r) && r->size < NODES_MAX;
	return r->n < ROSTER_MAX && node->replaces <= r->n && !r->v[node->replaces].successor;
}

static void add(struct store *s, const Raftstore__Node *node)
{
	struct roster *r = &s->roster;
	raft_id id = r->n + 1;
	char key[32];
	uint64_t data = backend_get_number(s->b, BACKEND_META, data_key(id, key));

	assert(roster_may_follow(r, node));
	r->v[++r->n] = (struct roster_node){.name = xstrdup(node->name),
		.label = roster_printable(node->name),
		.urls = xstrdup(node->urls),
		.replaces = node->replaces,
		.data = data ? data : node->data};
	if (node->replaces)
		r->v[node->replaces].successor = id;
	else
		r->settled = ++r->size;
	r->changed = true;
}

void roster_begin(struct store *s)
{
	Raftstore__Node node = RAFTSTORE__NODE__INIT;

	for (size_t i = 0; i < s->o->n_names; i++) {
		node.name = (char *)(uintptr_t)s->o->names[i];
		add(s, &node);
	}
}

/* Acts on the nodes that have been added after the first `known`. */
static void welcome(struct store *s, size_t known)
{
	const struct roster *r = &s->roster;

	for (raft_id id = known + 1; id <= r->n; id++)
		log_info("a new node replaces another; the ranges begin to move",
			LOG_STR("name", r->v[id].label),
			LOG_STR("replaces", r->v[r->v[id].replaces].label));
	nodes_follow_roster(s);
	roster_save(s);
}

void roster_append(struct store *s, const Raftstore__Node *node)
{
	add(s, node);
	welcome(s, s->roster.n - 1);
}

void roster_settle(struct store *s)
{
	s->roster.settled = s->roster.n;
	s->roster.changed = true;
	roster_save(s);
}

/* --- as bytes ------------------------------------------------------------------------- */

void roster_write(const struct store *s, struct strbuf *out)
{
	Raftstore__Roster part = RAFTSTORE__ROSTER__INIT;
	Raftstore__Node node = RAFTSTORE__NODE__INIT, *nodes = &node;

	part.settled = s->roster.settled;
	part.cluster = s->cluster;
	part.n_nodes = 1;
	part.nodes = &nodes;
	for (raft_id id = 1; id <= s->roster.n; id++) {
		node.name = s->roster.v[id].name;
		node.urls = s->roster.v[id].urls;
		node.replaces = s->roster.v[id].replaces;
		node.data = id == s->self && s->data ? s->data : s->roster.v[id].data;
		parcel_pack(out, &part.base);
	}
}

bool roster_read(struct store *s, const void *data, size_t len)
{
	Raftstore__Roster *theirs = raftstore__roster__unpack(NULL, len, data);
	struct roster *r = &s->roster;
	bool first = r->n == 0;
	bool ok = theirs && theirs->n_nodes > 0 && theirs->settled <= theirs->n_nodes &&
		  (first || theirs->cluster == s->cluster);

	while (ok && r->n < theirs->n_nodes && (ok = roster_may_follow(r, theirs->nodes[r->n])))
		add(s, theirs->nodes[r->n]);
	/* Later a node trusts only its own ranges: they may still need a node that others have
	 * removed. */
	if (ok && first) {
		r->settled = theirs->settled;
		s->cluster = theirs->cluster;
	}
	raftstore__roster__free_unpacked(theirs, NULL);
	return ok;
}

void roster_save(struct store *s)
{
	struct strbuf bytes = {0};

	roster_write(s, &bytes);
	backend_put(s->b, BACKEND_META, KEY_ROSTER, strlen(KEY_ROSTER), bytes.data, bytes.len);
	backend_put_number(s->b, BACKEND_META, KEY_FORMAT, FORMAT);
	strbuf_free(&bytes);
}

void roster_add_to_parcel(const struct store *s, struct raft_entries *items)
{
	struct strbuf bytes = {0};

	roster_write(s, &bytes);
	parcel_add_bytes(items, PARCEL_ROSTER, &bytes);
	strbuf_free(&bytes);
}

void roster_take_from_parcel(struct store *s, const struct raft_entries *items)
{
	const struct raft_entry *last = items->len ? &items->v[items->len - 1] : NULL;
	size_t known = s->roster.n;

	if (!last || parcel_kind(last) != PARCEL_ROSTER)
		return;
	if (!roster_read(s, last->data, last->len))
		log_warn("received a malformed list of nodes");
	if (s->roster.n > known)
		welcome(s, known);
}
