/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/safety.h"

#include "raft/raft_internal.h"

#include <assert.h>
#include <stdlib.h>

/* An entry, as the first node has saved it. It holds a reference to the payload. */
struct saved {
	struct raft_entry entry;
	raft_term prev_term;
	raft_id node;
	struct saved *next; /* at the same index, from another term */
};

struct position {
	struct saved *saved; /* a list with at most one entry per term */
	raft_id applied_by;  /* RAFT_NONE: no node has applied this index */
	raft_term applied_term;
};

struct raft_safety {
	struct raft_map leaders; /* from a term to the id of its leader */
	struct position *log;    /* [index] */
	uint32_t log_len, log_cap;
};

struct raft_safety *raft_safety_new(void)
{
	return raft_calloc(1, sizeof(struct raft_safety));
}

void raft_safety_free(struct raft_safety *s)
{
	for (uint32_t i = 0; i < s->log_len; i++)
		for (struct saved *x = s->log[i].saved, *next; x; x = next) {
			next = x->next;
			raft_buf_unref(x->entry.buf);
			free(x);
		}
	free(s->log);
	raft_map_free(&s->leaders);
	free(s);
}

void raft_safety_check_role(struct raft_safety *s, const struct raft_rawnode *rn)
{
	const struct raft *r = rn->raft;

	if (r->state != RAFT_STATE_LEADER)
		return;
	struct raft_map_item *leader = raft_map_put(&s->leaders, &r->term, sizeof(r->term));
	if (leader->value == RAFT_NONE)
		leader->value = r->id;
	if (leader->value != r->id)
		raft_panicf(NULL,
			"Election Safety is violated: nodes %llu and %llu are leaders of term %llu",
			(raft_id)leader->value, r->id, r->term);
}

static struct position *position_at(struct raft_safety *s, raft_index index)
{
	while (s->log_len <= index) {
		s->log = raft_grow(s->log, &s->log_cap, s->log_len + 1, sizeof(*s->log));
		s->log[s->log_len++] = (struct position){0};
	}
	return &s->log[index];
}

static bool same_content(const struct raft_entry *a, const struct raft_entry *b)
{
	return a->type == b->type && a->len == b->len &&
	       (a->len == 0 || memcmp(a->data, b->data, a->len) == 0);
}

void raft_safety_check_saved(
	struct raft_safety *s, raft_id id, const struct raft_entry *e, raft_term prev_term)
{
	struct position *p = position_at(s, e->index);
	struct saved *x = p->saved;

	while (x && x->entry.term != e->term)
		x = x->next;
	if (!x) {
		x = raft_malloc(sizeof(*x));
		*x = (struct saved){*e, prev_term, id, p->saved};
		raft_buf_ref(e->buf);
		p->saved = x;
	} else if (x->prev_term != prev_term || !same_content(&x->entry, e)) {
		raft_panicf(NULL,
			"Log Matching is violated: nodes %llu and %llu have an entry of term %llu at "
			"index %llu, but their logs differ up to there",
			x->node, id, e->term, e->index);
	}
}

void raft_safety_check_applied(struct raft_safety *s, raft_id id, const struct raft_entry *e)
{
	struct position *p = position_at(s, e->index);

	assert(id != RAFT_NONE); /* in applied_by, that means "not applied" */
	if (p->applied_by == RAFT_NONE) {
		p->applied_by = id;
		p->applied_term = e->term;
	} else if (p->applied_term != e->term) {
		raft_panicf(NULL,
			"State Machine Safety is violated: nodes %llu and %llu apply different entries "
			"at index %llu",
			p->applied_by, id, e->index);
	}
}
