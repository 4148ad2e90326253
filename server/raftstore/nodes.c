/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/nodes.h"

#include "server/base/log.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/store_internal.h"

/* Bytes of an item that has to wait. */
enum { LONG = 64 << 10 };

void nodes_follow_roster(struct store *s)
{
	for (raft_id id = 1; id <= s->roster.n; id++) {
		struct node *n = &s->nodes.v[id];
		if (id == s->self || n->neighbour)
			continue;
		n->neighbour = &s->nodes.neighbours[s->multi.neighbours_len++];
		n->neighbour->id = id;
	}
}

void nodes_close(struct nodes *ns)
{
	for (raft_id id = 1; id <= ROSTER_MAX; id++) {
		raft_entries_free(&ns->v[id].items);
		raft_entries_free(&ns->v[id].bulk);
	}
}

static bool is_other(const struct store *s, raft_id id)
{
	return id <= ROSTER_MAX && s->nodes.v[id].neighbour;
}

bool nodes_is_alive(const struct store *s, raft_id id)
{
	return id == s->self || (is_other(s, id) && s->nodes.v[id].neighbour->alive);
}

raft_id nodes_any(struct store *s)
{
	size_t n = s->multi.neighbours_len;

	for (size_t tried = 0; tried < n; tried++) {
		const struct raft_neighbour *next = &s->nodes.neighbours[s->nodes.turn++ % n];
		if (next->alive)
			return next->id;
	}
	return RAFT_NONE;
}

struct raft_entries *nodes_items(struct store *s, raft_id id, size_t len)
{
	if (!is_other(s, id))
		return NULL;
	return len > LONG ? &s->nodes.v[id].bulk : &s->nodes.v[id].items;
}

/* --- parcels -------------------------------------------------------------------------- */

/* A parcel describes its sender: the number of its starts (term), the id of its data (index), the
 * length of its roster (reject_hint), and the pace at which it takes new ranges (log_term). It also
 * has what the sender knows of the receiver: the id of its data (commit) and the number of its
 * starts (vote). The context has the ids of all nodes' data (identity.h). Each type has its own
 * stream (rafthttp/frames.h), so long items don't delay the others. */
static void send_items(
	struct store *s, raft_id to, enum raft_message_type type, struct raft_entries *items)
{
	if (roster_is_removed(&s->roster, to)) {
		raft_entries_clear(items);
		return;
	}
	if (roster_has_newcomers(&s->roster) && s->nodes.v[to].knows < s->roster.n)
		roster_add_to_parcel(s, items);
	struct raft_message m = {.type = type,
		.from = s->self,
		.to = to,
		.term = s->run,
		.index = s->data,
		.commit = s->roster.v[to].data,
		.vote = s->nodes.v[to].run,
		.log_term = s->o->move_bytes,
		.reject_hint = s->roster.n,
		.entries = *items};

	identity_write(s, &m.context);
	s->counts.parcels_sent++;
	s->counts.messages_sent += items->len;
	*items = (struct raft_entries){0};
	s->o->send(s->o->arg, &m);
}

static void send_to(struct store *s, raft_id to)
{
	struct node *n = &s->nodes.v[to];

	if (n->items.len || n->beat)
		send_items(s, to, MSG_PROP, &n->items);
	n->beat = false;
	if (n->bulk.len)
		send_items(s, to, MSG_APP, &n->bulk);
}

void nodes_post(struct raft_multi *m, raft_id to, struct raft_envelope *letters, size_t len)
{
	struct store *s = container_of(m, struct store, multi);
	struct node *n = &s->nodes.v[to];

	for (size_t j = 0; j < len; j++) {
		struct raft_envelope *l = &letters[j];
		parcel_add_raft(l->m.type == MSG_SNAP ? &n->bulk : &n->items, l->group,
			l->rest ? PARCEL_REST : PARCEL_RAFT, &l->m);
		raft_message_free(&l->m);
	}
	send_to(s, to);
}

void nodes_send(struct store *s)
{
	for (size_t i = 0; i < s->multi.neighbours_len; i++)
		send_to(s, s->nodes.neighbours[i].id);
}

/* --- which nodes are alive ------------------------------------------------------------ */

static void set_alive(struct store *s, raft_id id, bool alive)
{
	const char *name = s->roster.v[id].label;

	if (nodes_is_alive(s, id) == alive)
		return;
	if (alive) {
		log_info("a node is there", LOG_U64("node", id), LOG_STR("name", name));
		s->counts.nodes_alive++;
		raft_multi_node_returned(&s->multi, id);
	} else {
		log_warn("a node is gone; its ranges elect other leaders", LOG_U64("node", id),
			LOG_STR("name", name));
		s->counts.nodes_alive--;
		s->nodes.v[id].knows = 0; /* a crash may take the end of its roster */
		raft_multi_node_died(&s->multi, id);
		questions_missed(s, id, true);
	}
}

/* Raft finds out by itself that a message was lost; reads and ranges on their way do not. */
static void look_for_lost(struct store *s, raft_id id)
{
	if (!s->nodes.v[id].missed)
		return;
	s->nodes.v[id].missed = false;
	questions_missed(s, id, false);
	for (struct replica *r = s->senders; r; r = r->next_sending)
		range_snapshot_missed(r, id);
}

/* While ranges move, some have the old nodes as voters, and some have the new nodes. */
static bool has_majority(const struct store *s)
{
	const struct roster *r = &s->roster;
	size_t old_alive = 0, new_alive = 0;

	for (raft_id id = 1; id <= r->n; id++) {
		old_alive += nodes_is_alive(s, id) && id <= r->settled && !roster_is_removed(r, id);
		new_alive += nodes_is_alive(s, id) && !roster_is_replaced(r, id);
	}
	return old_alive > r->size / 2 && new_alive > r->size / 2;
}

static void check_majority(struct store *s)
{
	s->nodes.minority_ticks = has_majority(s) ? 0 : s->nodes.minority_ticks + 1;
	s->counts.no_majority = s->nodes.minority_ticks >= s->o->election_ticks;
	if (s->nodes.minority_ticks == s->o->election_ticks && !identity_is_shut_out(s))
		log_warn("this node has no majority. Start the nodes that /nodes shows as down, "
			 "each with its own directory. " IDENTITY_BACKUP_ADVICE);
}

void nodes_tick(struct store *s)
{
	for (size_t i = 0; i < s->multi.neighbours_len; i++) {
		raft_id id = s->nodes.neighbours[i].id;
		struct node *n = &s->nodes.v[id];
		n->beat = true;
		if (++n->silent >= s->o->election_ticks || roster_is_removed(&s->roster, id))
			set_alive(s, id, false);
		look_for_lost(s, id);
	}
	check_majority(s);
}

void nodes_missed(struct store *s, raft_id id)
{
	if (is_other(s, id))
		s->nodes.v[id].missed = true;
}

void nodes_ended(struct store *s, raft_id id)
{
	if (!is_other(s, id))
		return;
	set_alive(s, id, false);
	identity_node_ended(s, id);
}

/* --- what other nodes say about themselves -------------------------------------------- */

bool nodes_heard(struct store *s, const struct raft_message *parcel)
{
	raft_id id = parcel->from;

	if (!identity_check(s, parcel))
		return false;
	roster_take_from_parcel(s, &parcel->entries);
	if (!is_other(s, id) || !identity_learn(s, parcel))
		return false;
	struct node *n = &s->nodes.v[id];
	n->silent = 0;
	if (n->run != parcel->term)
		set_alive(s, id, false); /* it was started again, and leads nothing any more */
	n->run = parcel->term;
	n->knows = parcel->reject_hint;
	n->move_bytes = parcel->log_term;
	set_alive(s, id, true);
	/* Its next parcel brings the nodes that are missing here. This one may refer to them. */
	n->missed = n->missed || n->knows > s->roster.n;
	/* Its items count only if it has accepted this node, too. */
	return n->knows <= s->roster.n && parcel->commit;
}
