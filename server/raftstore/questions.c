/* SPDX-License-Identifier: Apache-2.0 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/raftstore/keys.h"
#include "server/raftstore/parcel.h"
#include "server/raftstore/scan.h"
#include "server/raftstore/serve.h"
#include "server/raftstore/store_internal.h"

enum {
	/* How often a question may be retried without waiting for a tick. That is enough to find a
	 * range that has just moved. More retries would go in circles. */
	MOVES = 3,
	FIRST_SLOTS = 64,
	/* Limits the total size of the ranges that are asked in addition to each request's first
	 * range, so that no leader or connection is overloaded. A range counts as at least SMALL
	 * bytes. */
	UNDER_WAY_MAX = 16 << 20,
	SMALL = 16 << 10,
	/* A request of a scan asks no more ranges when it has received so many bytes. */
	PIECE_BYTES = 4 << 20,
};

/* --- the table ------------------------------------------------------------------------ */

static struct question **slot_of(const struct requests *all, uint64_t number)
{
	return &all->slots[number & (all->cap - 1)];
}

/* Numbers with different slots also have different slots in a table of twice the size. */
static void grow_table(struct requests *all)
{
	struct question **old = all->slots;
	size_t old_cap = all->cap;

	all->cap = old_cap ? 2 * old_cap : FIRST_SLOTS;
	all->slots = xcalloc(all->cap, sizeof(*all->slots));
	for (size_t i = 0; i < old_cap; i++)
		if (old[i])
			*slot_of(all, old[i]->number) = old[i];
	free(old);
}

/* An answer may arrive at any later time, even after a restart. So numbers only grow, and include
 * s->run. Numbers whose slots are in use are skipped. */
static void give_number(struct store *s, struct question *u)
{
	struct requests *all = &s->requests;

	if (2 * ++all->n > all->cap)
		grow_table(all);
	do
		u->number = (s->run << 48) + ++all->last;
	while (*slot_of(all, u->number));
	*slot_of(all, u->number) = u;
}

static void take_number(struct store *s, struct question *u)
{
	assert(*slot_of(&s->requests, u->number) == u);
	*slot_of(&s->requests, u->number) = NULL;
	s->requests.n--;
	u->number = 0;
}

/* Answers to the old number are ignored from now on. */
static void renumber(struct store *s, struct question *u)
{
	take_number(s, u);
	give_number(s, u);
}

static struct question *find(const struct requests *all, uint64_t number)
{
	struct question *u = all->cap ? *slot_of(all, number) : NULL;

	return u && u->number == number ? u : NULL;
}

/* --- questions of a request ----------------------------------------------------------- */

/* Inserts a question after u, or at the front if u is NULL. */
static void add(struct request *q, struct question *u, range_key key, range_key end)
{
	struct question *new = xcalloc(1, sizeof *new), **at = u ? &u->next : &q->first;

	*new = (struct question){.request = q, .next = *at, .key = key, .end = end};
	*at = new;
	if (q->last == u)
		q->last = new;
}

static void weigh(struct store *s, struct question *u, size_t weight)
{
	s->requests.under_way += weight - u->weight;
	u->weight = weight;
}

static void free_first(struct store *s, struct request *q)
{
	struct question *u = q->first;

	weigh(s, u, 0);
	if (u->number) {
		take_number(s, u);
		q->open--;
	}
	q->first = u->next;
	if (!q->first)
		q->last = NULL;
	free(u->key.data);
	free(u->end.data);
	strbuf_free(&u->response);
	free(u);
}

void questions_free(struct store *s, struct request *q)
{
	while (q->first)
		free_first(s, q);
}

/* Limits u to the keys before the end of a range. The other keys become a new question, and u gets
 * a new number. */
static void cut(struct store *s, struct question *u, range_key end)
{
	if (end.len == 0 || (u->end.len && range_key_compare(u->end, end) <= 0))
		return;
	add(u->request, u, range_key_copy(end), u->end);
	u->end = range_key_copy(end);
	renumber(s, u);
}

/* --- asking --------------------------------------------------------------------------- */

/* Encodes the question in p, which points into *packed. */
static void fill_part(const struct question *u, Raftstore__Part *p, struct strbuf *packed)
{
	const struct request *q = u->request;

	p->request = u->number;
	if (REQUEST_IS_PUT(q)) {
		p->kind = RAFTSTORE__PART__KIND__PUT;
		parcel_pack(packed, q->message);
	} else if (REQUEST_IS_GET(q)) {
		Etcdserverpb__RangeRequest r = *(const Etcdserverpb__RangeRequest *)q->message;
		bool enough = r.limit && q->count >= r.limit; /* the rest is only counted */
		r.limit = enough || !r.limit ? 0 : r.limit - q->count;
		r.count_only = r.count_only || enough;
		r.key = u->key;
		r.range_end = keys_range_end(u->end);
		p->kind = RAFTSTORE__PART__KIND__GET;
		parcel_pack(packed, &r.base);
	} else {
		Etcdserverpb__DeleteRangeRequest r =
			*(const Etcdserverpb__DeleteRangeRequest *)q->message;
		r.key = u->key;
		r.range_end = keys_range_end(u->end);
		p->kind = RAFTSTORE__PART__KIND__DELETE_RANGE;
		parcel_pack(packed, &r.base);
	}
	p->what = (ProtobufCBinaryData){packed->len, (uint8_t *)packed->data};
}

/* If no leader is known, the next tick tries again. */
static void ask_leader(struct store *s, struct question *u, const Raftstore__Place *place)
{
	Raftstore__Part p = RAFTSTORE__PART__INIT;
	struct strbuf packed = {0};

	cut(s, u, place->end);
	u->asked = place->leader;
	if (u->asked == RAFT_NONE)
		return;
	weigh(s, u, u->request->open > 1 ? SMALL + place->size : 0);
	p.range = place->range;
	fill_part(u, &p, &packed);
	struct raft_entries *items = nodes_items(s, u->asked, packed.len);
	if (items)
		parcel_add(items, PARCEL_PART, &p.base);
	else if (!serve_part(s, u->asked, &p))
		u->asked = RAFT_NONE;
	strbuf_free(&packed);
}

/* A new node serves clients before it has all ranges. It asks another node where the key is. */
static void ask_the_way(struct store *s, struct question *u)
{
	Raftstore__Part p = RAFTSTORE__PART__INIT;

	u->asked = nodes_any(s);
	if (u->asked == RAFT_NONE)
		return;
	p.request = u->number;
	p.kind = RAFTSTORE__PART__KIND__WHERE;
	p.what = u->key;
	parcel_add(nodes_items(s, u->asked, 0), PARCEL_PART, &p.base);
}

/* Asks the leader of the range that contains the first key. */
static void ask(struct store *s, struct question *u)
{
	Raftstore__Place place;

	if (!u->number) {
		give_number(s, u);
		u->request->open++;
	}
	if (request_is_late(u->request))
		return;
	if (serve_place(s, u->key, &place))
		ask_leader(s, u, &place);
	else
		ask_the_way(s, u);
}

static bool has_its_piece(const struct request *q)
{
	return q->scan && q->bytes >= PIECE_BYTES;
}

/* The more ranges have answered, the more are asked at a time. So a request with a limit does not
 * receive much more than its limit, and other requests are slow only at the start. */
static bool may_ask(const struct store *s, const struct request *q)
{
	if (has_its_piece(q))
		return false;
	return !q->open || (q->open <= q->ranges && s->requests.under_way < UNDER_WAY_MAX);
}

static void ask_on(struct store *s, struct request *q)
{
	while (!q->last->number && may_ask(s, q))
		ask(s, q->last);
}

void questions_begin(struct store *s, struct request *q, range_key key, range_key end)
{
	add(q, NULL, key, end);
	ask_on(s, q);
}

void questions_tick(struct store *s, struct request *q)
{
	for (struct question *u = q->first; u && (u->number || u->next); u = u->next) {
		u->moves = 0;
		if (!u->answered && u->asked == RAFT_NONE)
			ask(s, u);
	}
	ask_on(s, q);
}

bool questions_begun(const struct request *q)
{
	bool begun = q->ranges > 0;

	for (const struct question *u = q->first; u; u = u->next)
		begun = begun || u->answered || u->asked != RAFT_NONE;
	return begun;
}

/* --- answers -------------------------------------------------------------------------- */

static int64_t limit_of(const struct request *q)
{
	return REQUEST_IS_GET(q) ? ((const Etcdserverpb__RangeRequest *)q->message)->limit : 0;
}

/* Keeps only the first n pairs of an answer. Fewer pairs had arrived when the question was asked,
 * so the answer may exceed the limit. */
static void keep(struct strbuf *response, size_t n)
{
	Etcdserverpb__RangeResponse *r = etcdserverpb__range_response__unpack(
		NULL, response->len, (const uint8_t *)response->data);
	size_t had = r ? r->n_kvs : 0;

	if (had > n) {
		strbuf_clear(response);
		r->n_kvs = n;
		parcel_pack(response, &r->base);
		r->n_kvs = had;
	}
	etcdserverpb__range_response__free_unpacked(r, NULL);
}

/* Appends the answers up to the first gap to the response, and continues the request. */
static void put_together(struct store *s, struct request *q)
{
	int64_t limit = limit_of(q);

	for (struct question *u; (u = q->first) && u->answered; free_first(s, q)) {
		if (limit && q->count + u->count > limit)
			keep(&u->response, q->count < limit ? (size_t)(limit - q->count) : 0);
		if (q->scan)
			scan_take(q->scan, u);
		else
			strbuf_append(&q->response, u->response.data, u->response.len);
		q->count += u->count;
		q->ranges++;
	}
	if (q->first && (q->open || !has_its_piece(q)))
		ask_on(s, q);
	else
		requests_finish(s, q);
}

static void take(struct store *s, struct question *u, const Raftstore__Answer *a)
{
	struct request *q = u->request;

	u->answered = true;
	u->count = a->count;
	u->revision = a->revision;
	strbuf_append(&u->response, a->response.data, a->response.len);
	weigh(s, u, 0);
	q->ticks = 0;
	q->revision = a->revision > q->revision ? a->revision : q->revision;
	q->term = a->term > q->term ? a->term : q->term;
	q->bytes += a->response.len;
	s->requests.bytes += a->response.len;
	if (s->requests.bytes > s->o->max_answers)
		requests_fail(s, q, RPC_ANSWER_TOO_LARGE);
	else
		put_together(s, q);
}

/* place is the answer to ask_the_way, or NULL. */
static void ask_again(struct store *s, struct question *u, const Raftstore__Place *place)
{
	renumber(s, u);
	if (place && nodes_is_alive(s, place->leader) && !request_is_late(u->request)) {
		ask_leader(s, u, place);
		ask_on(s, u->request);
	} else if (u->moves++ < MOVES) {
		ask(s, u);
	}
}

void questions_answered(struct store *s, raft_id from, const Raftstore__Answer *a)
{
	struct question *u = find(&s->requests, a->request);

	/* Another node may have been asked meanwhile. This node's result still counts. */
	if (!u || u->answered ||
		(a->outcome == RAFTSTORE__ANSWER__OUTCOME__AGAIN && u->asked != from))
		return;
	u->asked = RAFT_NONE;
	switch (a->outcome) {
	case RAFTSTORE__ANSWER__OUTCOME__DONE:
		take(s, u, a);
		break;
	case RAFTSTORE__ANSWER__OUTCOME__AGAIN:
		ask_again(s, u, a->place);
		break;
	case RAFTSTORE__ANSWER__OUTCOME__NO_KEY:
		requests_fail(s, u->request, RPC_KEY_NOT_FOUND);
		break;
	default:
		requests_fail(s, u->request, RPC_TIMEOUT_LEADER_FAILED);
	}
}

/* Reads are retried, and keep their numbers. Either answer is right, because both were read after
 * the request began. */
void questions_missed(struct store *s, raft_id node, bool died)
{
	for (size_t i = 0; i < s->requests.cap; i++) {
		struct question *u = s->requests.slots[i];
		if (!u || u->asked != node)
			continue;
		if (REQUEST_IS_GET(u->request))
			u->asked = RAFT_NONE;
		else if (died)
			requests_fail(s, u->request, RPC_TIMEOUT_LEADER_FAILED);
	}
}
