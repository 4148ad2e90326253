/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/serve.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/raftstore/apply.h"
#include "server/raftstore/join.h"
#include "server/raftstore/keys.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/store_internal.h"

/* --- those who wait ------------------------------------------------------------------- */

static void add(struct parts *list, struct part *p)
{
	p->next = NULL;
	if (list->last)
		list->last->next = p;
	else
		list->first = p;
	list->last = p;
}

static struct part *take(struct parts *list)
{
	struct part *p = list->first;

	list->first = p->next;
	if (!p->next)
		list->last = NULL;
	return p;
}

static struct part *part_new(raft_id from, uint64_t request, ProtobufCBinaryData get)
{
	struct part *p = xcalloc(1, sizeof *p + get.len);

	p->from = from;
	p->request = request;
	p->len = get.len;
	if (get.len)
		memcpy(p->get, get.data, get.len);
	return p;
}

static void answer(struct store *s, raft_id to, Raftstore__Answer *a)
{
	struct raft_entries *items = nodes_items(s, to, a->response.len);

	if (items)
		parcel_add(items, PARCEL_ANSWER, &a->base);
	else
		questions_answered(s, to, a);
}

static void answer_without(
	struct store *s, raft_id to, uint64_t request, Raftstore__Answer__Outcome outcome)
{
	Raftstore__Answer a = RAFTSTORE__ANSWER__INIT;

	a.request = request;
	a.outcome = outcome;
	answer(s, to, &a);
}

void serve_refuse(struct store *s, raft_id to, uint64_t request)
{
	answer_without(s, to, request, RAFTSTORE__ANSWER__OUTCOME__AGAIN);
}

bool serve_place(const struct store *s, range_key key, Raftstore__Place *place)
{
	const struct range *range = range_map_find(&s->map, key);

	if (!range)
		return false;
	const struct replica *r = replica_of(range);
	*place = (Raftstore__Place)RAFTSTORE__PLACE__INIT;
	place->range = range->id;
	place->end = range->end;
	place->size = r->size;
	place->leader = replica_leader(r);
	/* A range that has left this node sends no news any more. */
	return !roster_is_replaced(&s->roster, s->self) ||
	       (members_has(&r->members, s->self) && place->leader != RAFT_NONE);
}

static bool tell_place(struct store *s, raft_id to, const Raftstore__Part *p)
{
	Raftstore__Answer a = RAFTSTORE__ANSWER__INIT;
	Raftstore__Place place;

	if (!serve_place(s, p->what, &place))
		return false;
	a.request = p->request;
	a.outcome = RAFTSTORE__ANSWER__OUTCOME__AGAIN;
	a.place = &place;
	answer(s, to, &a);
	return true;
}

static void send_first_away(struct store *s, struct parts *list)
{
	struct part *p = take(list);

	serve_refuse(s, p->from, p->request);
	free(p);
}

/* --- requests ------------------------------------------------------------------------- */

static bool propose(struct replica *r, raft_id from, const Raftstore__Part *p)
{
	Raftstore__Command c = RAFTSTORE__COMMAND__INIT;

	c.node = from;
	c.request = p->request;
	if (p->kind == RAFTSTORE__PART__KIND__PUT) {
		c.what_case = RAFTSTORE__COMMAND__WHAT_PUT;
		c.put = p->what;
	} else {
		c.what_case = RAFTSTORE__COMMAND__WHAT_DELETE_RANGE;
		c.delete_range = p->what;
	}
	return replica_propose(r, &c);
}

bool serve_part(struct store *s, raft_id from, const Raftstore__Part *p)
{
	struct replica *r = replica_find(s, p->range);
	struct part *part;

	if (p->kind == RAFTSTORE__PART__KIND__WHERE)
		return tell_place(s, from, p);
	if (p->kind == RAFTSTORE__PART__KIND__JOIN) {
		join_propose(s, p->what);
		return true;
	}
	if (!r || !replica_leads(r))
		return false;
	bool slept = !r->group.awake;
	raft_multi_wake(&r->group);
	if (p->kind == RAFTSTORE__PART__KIND__GET) {
		if (slept) /* again, as soon as it has answered: nothing has changed */
			r->group.idle = r->group.multi->idle_ticks;
		add(&r->reads, part_new(from, p->request, p->what));
		raft_multi_touch(&r->group);
		return true;
	}
	if (!propose(r, from, p))
		return false;
	part = part_new(from, p->request, (ProtobufCBinaryData){0});
	part->term = raft_rawnode_basic_status(r->group.app.rn).hard_state.term;
	add(&r->proposals, part);
	return true;
}

/* --- reads ---------------------------------------------------------------------------- */

/* The context of a ReadIndex request. Followers echo it, and a late echo of an equal context would
 * confirm a newer read. So no context is used twice in a group, by any node or after a restart. */
struct read_context {
	uint64_t node_and_run, question;
};

static struct read_context context_of(const struct replica *r)
{
	return (struct read_context){r->store->self << 56 | r->store->run, r->question};
}

void serve_ask(struct replica *r)
{
	/* A follower would forward the request. serve_ready refuses its reads instead. */
	if (!r->reads.last || r->reads.last->question || !replica_leads(r))
		return;
	r->question++;
	for (struct part *p = r->reads.first; p; p = p->next)
		if (!p->question)
			p->question = r->question;
	const struct read_context context = context_of(r);
	raft_rawnode_read_index(r->group.app.rn, &context, sizeof context);
}

void serve_confirmed(struct replica *r, const struct raft_read_state *rs)
{
	struct read_context got;

	/* Raft gets no ReadIndex messages from other nodes (store.c). */
	assert(rs->request_ctx.len == sizeof got);
	memcpy(&got, raft_context_data(&rs->request_ctx), sizeof got);
	assert(got.node_and_run == context_of(r).node_and_run && got.question <= r->question);
	for (struct part *p = r->reads.first; p && p->question <= got.question; p = p->next)
		if (p->question && !p->index)
			p->index = rs->index;
}

/* A leader knows the commit index only after it has committed an entry of its term. A lone voter
 * may get a read index earlier, and a power cut may have set its commit index back. */
static bool can_read(const struct replica *r, const struct part *p)
{
	return p->index && p->index <= r->applied &&
	       r->applied_term == raft_rawnode_basic_status(r->group.app.rn).hard_state.term;
}

static void read_now(struct replica *r, const struct part *p)
{
	Raftstore__Answer a = RAFTSTORE__ANSWER__INIT;

	a.request = p->request;
	keys_get(r, (ProtobufCBinaryData){p->len, (uint8_t *)(uintptr_t)p->get}, &a);
	answer(r->store, p->from, &a);
	arena_reset(&r->store->arena);
}

void serve_ready(struct replica *r)
{
	while (r->reads.first && !replica_leads(r))
		send_first_away(r->store, &r->reads);
	while (r->reads.first && can_read(r, r->reads.first)) {
		struct part *p = take(&r->reads);
		read_now(r, p);
		free(p);
	}
}

/* --- changes -------------------------------------------------------------------------- */

bool serve_waits_for(const struct replica *r, const Raftstore__Command *c)
{
	const struct part *p = r->proposals.first;

	return p && p->from == c->node && p->request == c->request;
}

void serve_applied(struct replica *r, Raftstore__Answer *a)
{
	struct part *p = take(&r->proposals);

	assert(p->request == a->request);
	answer(r->store, p->from, a);
	free(p);
}

void serve_overtaken(struct replica *r, raft_term term)
{
	while (r->proposals.first && r->proposals.first->term < term)
		send_first_away(r->store, &r->proposals);
}

void serve_lose_track(struct replica *r)
{
	while (r->proposals.first) {
		struct part *p = take(&r->proposals);
		if (p->from == r->store->self)
			answer_without(
				r->store, p->from, p->request, RAFTSTORE__ANSWER__OUTCOME__UNKNOWN);
		free(p);
	}
}

void serve_drop(struct replica *r)
{
	while (r->reads.first)
		free(take(&r->reads));
	while (r->proposals.first)
		free(take(&r->proposals));
}
