/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tidies a shrunk run, so that it reads well and looks good in a diagram. The run must still fail
 * afterwards, so each change is a trial too.
 */
#include "lab/sim/shrink/shrink_internal.h"

#include <math.h>

/* ---- Names ---------------------------------------------------------------------- */

enum { CLIENTS = 1, KEYS = 2, VALUES = 4 };

static bool is_op(const struct sim_action *a)
{
	return a->kind == SIM_PUT || a->kind == SIM_GET;
}

/* rename_ops lets all operations be of client 1 and key a, and numbers the values. */
static bool rename_ops(struct shrink *s, unsigned what)
{
	uint64_t value = 0;

	for (size_t i = 0; i < s->len; i++) {
		struct sim_action *a;

		if (!is_op(&s->v[i].a))
			continue;
		a = shrink_replace(&s->v[i]);
		if (what & CLIENTS)
			a->client = 1;
		if (what & KEYS)
			a->key = 1;
		if (a->kind == SIM_PUT && (what & VALUES))
			a->value = value + 1;
		value += RAFT_MAX(a->times, 1);
	}
	return shrink_try_together(s, &s->options);
}

/* ---- Order ------------------------------------------------------------------------- */

/* concerns tells whether a matters to what node id does or sends. */
static bool concerns(const struct sim_action *a, raft_id id)
{
	return a->node == id || ((a->kind == SIM_CUT || a->kind == SIM_HEAL) && a->peer == id);
}

/* sends tells whether `sender` sends the message that `it` takes. */
static bool sends(const struct shrink_item *sender, const struct shrink_item *it)
{
	return it->packet > sender->sent && it->packet <= sender->sent + sender->sent_len;
}

/* must_follow tells whether action i, which now follows j, must stay after j. */
static bool must_follow(const struct shrink *s, size_t i, size_t j)
{
	const struct shrink_item *it = &s->v[i], *before = &s->v[j];

	if (i + 1 == s->len || it->a.kind == SIM_CALM || before->a.kind == SIM_CALM)
		return true;
	if (concerns(&it->a, before->a.node) || concerns(&before->a, it->a.node))
		return true;
	return (is_op(&it->a) && is_op(&before->a)) || sends(before, it);
}

/* Among the actions that can come next, messages go first, in the order of sending. The others keep
 * their old order. So the explanation finishes one exchange before it begins the next. */
static bool goes_first(const struct shrink *s, size_t i, size_t j)
{
	bool a = s->v[i].packet != 0, b = s->v[j].packet != 0;

	if (a != b)
		return a;
	return a ? s->v[i].packet < s->v[j].packet : i < j;
}

static bool can_go(const struct shrink *s, const bool *done, size_t i)
{
	for (size_t j = 0; j < i; j++)
		if (!done[j] && must_follow(s, i, j))
			return false;
	return !done[i];
}

/* The time to find an order grows with the cube of the length. */
#define MANY 300

static void put_in_order(struct shrink *s)
{
	bool done[MANY] = {false};
	size_t order[MANY];

	if (s->len > MANY)
		return;
	for (size_t n = 0; n < s->len; n++) {
		size_t best = s->len;

		for (size_t i = 0; i < s->len; i++)
			if (can_go(s, done, i) && (best == s->len || goes_first(s, i, best)))
				best = i;
		done[best] = true;
		order[n] = best;
	}
	shrink_try_order(s, order);
}

/* ---- Times --------------------------------------------------------------------------- */

#define STEP (SIM_TICK / 2)     /* the least time that a message takes */
#define MIN_GAP (SIM_TICK / 10) /* between any two actions */
#define LONG (2 * SIM_TICK)     /* the width of many consecutive ticks in the diagram */

/* set_times gives each action a time. Messages that are sent together arrive at about the same
 * time. A spontaneous action waits until the effects of earlier actions are visible. */
static void set_times(struct shrink *s)
{
	uint64_t now = 0, at_node[SIM_MAX_NODES + 1] = {0};

	for (size_t i = 0; i < s->len; i++) {
		struct shrink_item *it = &s->v[i];
		uint64_t took = it->a.kind == SIM_TICK_CLOCK ? it->a.times * SIM_TICK : 0;
		size_t sender = 0;

		while (sender < i && !sends(&s->v[sender], it))
			sender++;
		if (sender < i)
			now = RAFT_MAX(now + MIN_GAP, s->v[sender].to.at + STEP);
		else if (i > 0)
			now += STEP;
		if (it->a.kind != SIM_CALM)
			now = RAFT_MAX(now, at_node[it->a.node] + MIN_GAP);
		now += RAFT_MIN(took, LONG);
		shrink_replace(it)->at = at_node[it->a.node] = now;
	}
	shrink_try_together(s, &s->options);
}

/* ---- All ------------------------------------------------------------------------------- */

/* Tidying takes a few dozen runs, and is worth it even when the budget is used up. */
#define EXTRA_WORK 200000

void shrink_tidy(struct shrink *s)
{
	uint64_t work_end = s->work_end;
	double end = s->end;

	s->end = HUGE_VAL;
	s->work_end = RAFT_MAX(s->work, work_end) + EXTRA_WORK;
	if (!rename_ops(s, CLIENTS | KEYS | VALUES)) {
		rename_ops(s, KEYS);
		rename_ops(s, CLIENTS);
		rename_ops(s, VALUES);
	}
	put_in_order(s);
	shrink_renumber(s);
	shrink_ticks(s);
	put_in_order(s);
	set_times(s);
	s->end = end;
	s->work_end = work_end;
}
