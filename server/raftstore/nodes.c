/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/nodes.h"

#include <stdio.h>
#include <stdlib.h>

#include "server/base/log.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/store_internal.h"

/* Bytes of an item that has to wait. */
enum { LONG = 64 << 10 };

void nodes_open(struct store *s)
{
	struct nodes *ns = &s->nodes;

	ns->v = xcalloc(s->o->n_members, sizeof *ns->v);
	ns->neighbours = xcalloc(s->o->n_members, sizeof *ns->neighbours);
	for (size_t i = 0; i < s->o->n_members; i++)
		if (s->o->members[i] != s->o->self)
			ns->neighbours[ns->n++].id = s->o->members[i];
}

void nodes_close(struct nodes *ns)
{
	for (size_t i = 0; i < ns->n; i++) {
		raft_entries_free(&ns->v[i].items);
		raft_entries_free(&ns->v[i].bulk);
	}
	free(ns->v);
	free(ns->neighbours);
}

/* The key, in the bucket META, of the number of a node's data. */
static const char *data_key(raft_id id, char key[32])
{
	snprintf(key, 32, "data of %llu", id);
	return key;
}

void nodes_recall(struct store *s)
{
	char key[32];

	for (size_t i = 0; i < s->nodes.n; i++)
		s->nodes.v[i].data = backend_get_number(
			s->b, BACKEND_META, data_key(s->nodes.neighbours[i].id, key));
}

/* Gives the place of a node; behind the last, if there is none. */
static size_t find(const struct nodes *ns, raft_id id)
{
	size_t i = 0;

	while (i < ns->n && ns->neighbours[i].id != id)
		i++;
	return i;
}

struct raft_entries *nodes_items(struct nodes *ns, raft_id id, size_t len)
{
	size_t i = find(ns, id);

	if (i == ns->n)
		return NULL;
	return len > LONG ? &ns->v[i].bulk : &ns->v[i].items;
}

/* --- parcels -------------------------------------------------------------------------- */

/* A parcel says who sends it: the node's start (term) and the number of its data (index); and the
 * number of the data by which the receiver is known (commit). Each type has a stream of its own
 * (rafthttp/frames.h): so what is long does not hold up the rest. */
static void send_items(
	struct store *s, size_t i, enum raft_message_type type, struct raft_entries *items)
{
	struct raft_message m = {.type = type,
		.from = s->o->self,
		.to = s->nodes.neighbours[i].id,
		.term = s->run,
		.index = s->data,
		.commit = s->nodes.v[i].data,
		.entries = *items};

	s->counts.parcels_sent++;
	s->counts.messages_sent += items->len;
	*items = (struct raft_entries){0};
	s->o->send(s->o->arg, &m);
}

static void send_to(struct store *s, size_t i)
{
	struct node *n = &s->nodes.v[i];

	if (n->items.len || n->beat)
		send_items(s, i, MSG_PROP, &n->items);
	n->beat = false;
	if (n->bulk.len)
		send_items(s, i, MSG_APP, &n->bulk);
}

void nodes_post(struct raft_multi *m, raft_id to, struct raft_letter *letters, size_t len)
{
	struct store *s = container_of(m, struct store, multi);
	size_t i = find(&s->nodes, to);
	struct node *n = &s->nodes.v[i];

	for (size_t j = 0; j < len; j++) {
		struct raft_letter *l = &letters[j];
		parcel_add_raft(l->m.type == MSG_SNAP ? &n->bulk : &n->items, l->group,
			l->rest ? PARCEL_REST : PARCEL_RAFT, &l->m);
		raft_message_free(&l->m);
	}
	send_to(s, i);
}

void nodes_send(struct store *s)
{
	for (size_t i = 0; i < s->nodes.n; i++)
		send_to(s, i);
}

/* --- who lives ------------------------------------------------------------------------ */

static void set_alive(struct store *s, size_t i, bool alive)
{
	raft_id id = s->nodes.neighbours[i].id;

	if (s->nodes.neighbours[i].alive == alive)
		return;
	if (alive) {
		log_info("a node is there", LOG_U64("node", id));
		s->counts.nodes_alive++;
		raft_multi_node_returned(&s->multi, id);
	} else {
		log_warn("a node is gone; its ranges elect other leaders", LOG_U64("node", id));
		s->counts.nodes_alive--;
		raft_multi_node_died(&s->multi, id);
		questions_missed(s, id, true);
	}
}

/* Raft finds out by itself that a message was lost; reads and ranges on their way do not. */
static void look_for_lost(struct store *s, size_t i)
{
	raft_id id = s->nodes.neighbours[i].id;

	if (!s->nodes.v[i].missed)
		return;
	s->nodes.v[i].missed = false;
	questions_missed(s, id, false);
	for (struct replica *r = s->senders; r; r = r->next_sending)
		range_snapshot_missed(r, id);
}

void nodes_tick(struct store *s)
{
	for (size_t i = 0; i < s->nodes.n; i++) {
		s->nodes.v[i].beat = true;
		if (++s->nodes.v[i].silent >= s->o->election_ticks)
			set_alive(s, i, false);
		look_for_lost(s, i);
	}
}

void nodes_missed(struct store *s, raft_id id)
{
	size_t i = find(&s->nodes, id);

	if (i < s->nodes.n)
		s->nodes.v[i].missed = true;
}

void nodes_ended(struct store *s, raft_id id)
{
	size_t i = find(&s->nodes, id);

	if (i < s->nodes.n)
		set_alive(s, i, false);
}

static void warn_of_forgetful(struct node *n, raft_id id)
{
	if (n->forgetful)
		return;
	n->forgetful = true;
	log_warn("a node has lost its data, or was reset to older data, and cannot take "
		 "part any more",
		LOG_U64("node", id));
}

/* The others know this node by other data than it has. Nobody here can say what it has promised. */
static void disown(struct store *s)
{
	if (s->nodes.disowned)
		return;
	s->nodes.disowned = true;
	log_error("this node has lost the data by which the others know it, and cannot "
		  "take part any more; to start a new cluster, stop all nodes and remove "
		  "their data",
		LOG_STR("directory", s->o->dir));
}

/* Remembers a node's data before anything is believed that it says. */
static bool remember(struct store *s, struct node *n, const struct raft_message *parcel)
{
	char key[32];

	backend_put_number(s->b, BACKEND_META, data_key(parcel->from, key), parcel->index);
	if (!backend_sync(s->b))
		return false; /* the disk is full; the next parcel comes soon */
	n->data = parcel->index;
	return true;
}

/* Raft relies on it that nobody forgets whom it has voted for, and what it has acknowledged. So a
 * node has to have the data that it had when it was first heard. */
static bool is_trusted(struct store *s, struct node *n, const struct raft_message *parcel)
{
	if (parcel->commit && parcel->commit != s->data)
		disown(s);
	if (s->nodes.disowned)
		return false;
	bool old = parcel->term < n->run, other = n->data && n->data != parcel->index;
	/* What was said before its last start may come late; then it has said newer things lately.
	 */
	if (other || (old && n->silent >= s->o->election_ticks))
		warn_of_forgetful(n, parcel->from);
	if (other || old)
		return false;
	return n->data || remember(s, n, parcel);
}

bool nodes_heard(struct store *s, const struct raft_message *parcel)
{
	size_t i = find(&s->nodes, parcel->from);
	struct node *n = &s->nodes.v[i];

	if (i == s->nodes.n || !is_trusted(s, n, parcel))
		return false;
	n->silent = 0;
	if (n->run != parcel->term)
		set_alive(s, i, false); /* it was started again, and leads nothing any more */
	n->run = parcel->term;
	set_alive(s, i, true);
	return true;
}
