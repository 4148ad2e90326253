/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The reads that this node's application waits for. The original has no such list.
 *
 * An application may use a context again, also after a restart. A late or duplicate answer to the
 * earlier read must not count for the new one, because its index is too low. So each request gets
 * a tag. The tag is in the fields term and index of the request's entry, which have no other use.
 * A leader returns the whole entry, also if it is etcd's.
 */
#include "raft/raft_internal.h"

#include <stdlib.h>
#include <unistd.h>

/* A request counts as lost when one that is this many requests newer gets its answer. */
enum { REORDERING_MAX = 1024 };

static void remove_range(struct read_requests *q, uint32_t at, uint32_t n)
{
	if (n == 0)
		return;
	for (uint32_t i = at; i < at + n; i++)
		raft_context_free(&q->v[i].ctx);
	q->len -= n;
	memmove(q->v + at, q->v + at + n, (q->len - at) * sizeof(*q->v));
}

/* cancel drops the earlier read with the context of e: its request, or its answer if no Ready has
 * contained the answer yet. */
static void cancel(struct raft *r, const struct raft_entry *e)
{
	struct read_requests *q = &r->read_requests;
	uint32_t kept = 0;

	for (uint32_t i = 0; i < q->len; i++)
		if (raft_context_equal(&q->v[i].ctx, e->data, e->len)) {
			remove_range(q, i, 1);
			break;
		}
	for (uint32_t i = 0; i < r->read_states_len; i++)
		if (raft_context_equal(&r->read_states[i].request_ctx, e->data, e->len))
			raft_context_free(&r->read_states[i].request_ctx);
		else
			r->read_states[kept++] = r->read_states[i];
	r->read_states_len = kept;
}

/* new_incarnation does not rely on the seed, because the seed may be the same at each start. */
static uint64_t new_incarnation(const struct raft *r)
{
	uint64_t x;

	if (getentropy(&x, sizeof(x)) != 0)
		x = r->rand_state;
	return x | 1ULL << 63; /* never 0, and the encoded size is always the same */
}

void raft_read_request_add(struct raft *r, struct raft_entry *e)
{
	struct read_requests *q = &r->read_requests;

	cancel(r, e);
	if (q->incarnation == 0)
		q->incarnation = new_incarnation(r);
	e->term = q->incarnation;
	e->index = ++q->count;
	if (r->state != RAFT_STATE_LEADER && !raft_has_leader(r)) /* raft drops the request */
		return;
	q->v = raft_grow(q->v, &q->cap, q->len + 1, sizeof(*q->v));
	q->v[q->len].number = e->index;
	raft_context_set(&q->v[q->len++].ctx, e->data, e->len);
}

bool raft_read_request_finish(struct raft *r, const struct raft_entry *e)
{
	struct read_requests *q = &r->read_requests;
	uint32_t at = 0, lost = 0;

	if (e->index == 0) /* a MsgReadIndex that the caller has made itself */
		return true;
	if (e->term != q->incarnation)
		return false;
	for (; at < q->len && q->v[at].number < e->index; at++)
		lost += e->index - q->v[at].number >= REORDERING_MAX;
	if (at == q->len || q->v[at].number != e->index)
		return false;
	remove_range(q, at, 1);
	remove_range(q, 0, lost);
	return true;
}

void raft_read_requests_free(struct read_requests *q)
{
	remove_range(q, 0, q->len);
	free(q->v);
}
