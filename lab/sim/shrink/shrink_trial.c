/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A trial is the smallest run so far, with some actions deleted, replaced or reordered.
 *
 * `deliver 1->2 MsgApp #1` means a different message if an earlier message is no longer sent, or no
 * longer removed from the link. So each trial is first played on paper. That tracks the messages in
 * flight on each link, assuming that each node sends the same as before, and corrects the numbers.
 * For this, the smallest run so far is recorded as for a timeline.
 */
#include "lab/sim/shrink/shrink_internal.h"

#include <stdlib.h>
#include <string.h>

/* ---- The record ------------------------------------------------------------------- */

/* message_of tells which message a takes. Returns: its place in the record + 1; 0 if it takes none. */
static size_t message_of(const struct sim *sim, const struct sim_action *a)
{
	int i;

	if (!sim_action_takes_packet(a) || !sim_can(sim, a))
		return 0;
	i = sim_find_packet(sim, a->peer, a->node, a->type, a->nth);
	return sim->trace->of_packet[sim->link[a->peer][a->node].v[i].id];
}

static bool same(const struct sim_view *a, const struct sim_view *b)
{
	return a->role == b->role && a->term == b->term && a->vote == b->vote &&
	       a->lead == b->lead && a->commit == b->commit && a->applied == b->applied &&
	       a->first == b->first && a->last == b->last && a->stable == b->stable;
}

static bool sent_one_of(
	const struct sim_trace *t, size_t from, enum raft_message_type a, enum raft_message_type b)
{
	for (; from < t->messages_len; from++)
		if (t->messages[from].type == a || t->messages[from].type == b)
			return true;
	return false;
}

/* effect_of returns the effect of an action, given its first event and its first message. */
static enum shrink_effect effect_of(const struct sim_trace *t, size_t event, size_t sent)
{
	const struct sim_view *before, *after;

	if (event == t->events_len)
		return SHRINK_MOVED;
	before = &t->events[t->events[event].before].view;
	after = &t->last[t->events[event].node];
	if (sent_one_of(t, sent, MSG_VOTE, MSG_PRE_VOTE) ||
		(after->term > before->term && after->role == 'L'))
		return SHRINK_CAMPAIGNS;
	if (sent_one_of(t, sent, MSG_HEARTBEAT, MSG_HEARTBEAT))
		return SHRINK_BEATS;
	return same(before, after) && t->messages_len == sent ? SHRINK_IDLE : SHRINK_MOVED;
}

void shrink_record(struct shrink *s)
{
	struct sim *sim = sim_new(&s->options);
	struct sim_trace *t = sim_trace_new();
	size_t len = 0;

	sim_trace_begin(t, sim);
	for (size_t i = 0; i < s->len; i++) {
		struct shrink_item it = s->v[i];
		size_t event = t->events_len;

		it.packet = message_of(sim, &it.a);
		it.sent = t->messages_len;
		if (i + 1 < s->len && !sim_do(sim, &it.a))
			continue;
		it.sent_len = t->messages_len - it.sent;
		it.effect = effect_of(t, event, it.sent);
		s->v[len++] = it;
	}
	s->len = len;
	sim_trace_end(t, sim);
	sim_free(sim);
	if (s->record)
		sim_trace_free(s->record);
	s->record = t;
}

/* ---- On paper ----------------------------------------------------------------------- */

/* As struct sim_link: the places in the record of the messages on their way, oldest first. */
struct paper_link {
	uint32_t len;
	bool cut;
	size_t v[SIM_LINK_LEN + 1];
};

struct paper {
	const struct sim_trace_message *messages; /* of the record */
	struct paper_link link[SIM_MAX_NODES + 1][SIM_MAX_NODES + 1];
};

static struct paper *paper_new(const struct shrink *s)
{
	struct paper *p = raft_malloc(sizeof(*p)); /* to clear all of it would take long */

	p->messages = s->record->messages;
	for (int from = 0; from <= SIM_MAX_NODES; from++)
		for (int to = 0; to <= SIM_MAX_NODES; to++) {
			p->link[from][to].len = 0;
			p->link[from][to].cut = false;
		}
	return p;
}

static void paper_remove(struct paper_link *l, uint32_t i)
{
	l->len--;
	memmove(&l->v[i], &l->v[i + 1], (l->len - i) * sizeof(*l->v));
}

static void paper_send(struct paper *p, const struct shrink_item *it)
{
	for (size_t i = it->sent; i < it->sent + it->sent_len; i++) {
		const struct sim_trace_message *m = &p->messages[i];
		struct paper_link *l = &p->link[m->from][m->to];

		if (l->cut || m->copy)
			continue;
		l->v[l->len++] = i;
		if (l->len > SIM_LINK_LEN)
			paper_remove(l, 0);
	}
}

/* paper_take takes a's message off its link, and gives a the number that the message has there, or
 * would have. packet: its place in the record + 1; 0: a's number says which message it is. */
static void paper_take(struct paper *p, struct sim_action *a, size_t packet)
{
	/* The record's link is not the one that a names if the nodes get other numbers. */
	const struct sim_trace_message *m = packet ? &p->messages[packet - 1] : NULL;
	struct paper_link *l = packet ? &p->link[m->from][m->to] : &p->link[a->peer][a->node];
	unsigned n = 0;
	uint32_t i;

	for (i = 0; i < l->len; i++)
		if (p->messages[l->v[i]].type == a->type) {
			if (packet ? l->v[i] >= packet - 1 : n == a->nth)
				break;
			n++;
		}
	if (packet)
		a->nth = n;
	if (i < l->len && (!packet || l->v[i] == packet - 1) && a->kind != SIM_COPY)
		paper_remove(l, i);
}

/* ---- Trials ------------------------------------------------------------------------- */

/* try tries the run with the edits that are marked `now`. order: see shrink_try_order(); or NULL. */
static bool try(struct shrink *s, const struct sim_options *o, const size_t *order)
{
	size_t *from = raft_calloc(s->len + 1, sizeof(*from));
	struct paper *p = paper_new(s);
	struct sim_actions actions = {0};
	bool works;

	for (size_t i = 0; i < s->len; i++) {
		struct shrink_item *it = &s->v[order ? order[i] : i];
		enum shrink_edit edit = it->now ? it->edit : SHRINK_KEEP;
		struct sim_action a = edit == SHRINK_REPLACE ? it->to : it->a;

		if (edit == SHRINK_DELETE)
			continue;
		if (it->a.kind == SIM_CUT || it->a.kind == SIM_HEAL)
			p->link[it->a.peer][it->a.node].cut = it->a.kind == SIM_CUT;
		if (sim_action_takes_packet(&a))
			paper_take(p, &a, a.nth == it->a.nth ? it->packet : 0);
		paper_send(p, it);
		from[actions.len] = (size_t)(it - s->v);
		sim_actions_push(&actions, &a);
	}
	free(p);
	works = shrink_try(s, o, &actions, from);
	for (size_t i = 0; i < s->len; i++)
		s->v[i].now = false;
	free(from);
	return works;
}

void shrink_try_order(struct shrink *s, const size_t *order)
{
	try(s, &s->options, order);
}

static void clear_edits(struct shrink *s)
{
	for (size_t i = 0; i < s->len; i++)
		s->v[i].edit = SHRINK_KEEP;
}

bool shrink_try_together(struct shrink *s, const struct sim_options *o)
{
	bool differs = o != &s->options, works;

	for (size_t i = 0; i < s->len; i++) {
		s->v[i].now = s->v[i].edit != SHRINK_KEEP;
		differs |= s->v[i].now;
	}
	works = differs && try(s, o, NULL);
	clear_edits(s);
	return works;
}

static size_t count_edits(const struct shrink *s)
{
	size_t n = 0;

	for (size_t i = 0; i < s->len; i++)
		n += s->v[i].edit != SHRINK_KEEP && !s->v[i].tried;
	return n;
}

/* first_of returns where the next group of n begins among count edits: at the front, at the back,
 * or at random. */
static size_t first_of(struct shrink *s, size_t count, size_t n)
{
	if (n >= count || s->attempt == 0)
		return 0;
	if (s->attempt == 1)
		return count - n;
	return rng_below(&s->rng, (uint32_t)(count - n + 1));
}

/* choose takes n neighbours of the edits that were not tried yet into the next trial. Returns:
 * whether there were any. */
static bool choose(struct shrink *s, size_t n)
{
	size_t count = count_edits(s), skip = first_of(s, count, n);

	for (size_t i = 0; i < s->len && n > 0; i++) {
		if (s->v[i].edit == SHRINK_KEEP || s->v[i].tried)
			continue;
		if (skip > 0) {
			skip--;
			continue;
		}
		s->v[i].now = s->v[i].tried = true;
		n--;
	}
	return count > 0;
}

bool shrink_try_groups(struct shrink *s, size_t at_least)
{
	bool better = false;

	for (size_t n = count_edits(s); n >= at_least && n > 0; n /= 2) {
		while (!shrink_out_of_time(s) && choose(s, n))
			better |= try(s, &s->options, NULL);
		for (size_t i = 0; i < s->len; i++)
			s->v[i].tried = false;
		while (n > count_edits(s))
			n /= 2;
	}
	clear_edits(s);
	return better;
}
