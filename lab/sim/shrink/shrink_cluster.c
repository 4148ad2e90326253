/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking: passes over the options and the nodes.
 */
#include "lab/sim/shrink/shrink_internal.h"

#include <stddef.h>
#include <string.h>

/* ---- Options ------------------------------------------------------------------------ */

/* These options stay. shrink_nodes removes nodes, and without `careful` a correct raft fails
 * too. */
static bool stays(size_t i)
{
	size_t at = sim_option[i].offset;

	return at == offsetof(struct sim_options, voters) ||
	       at == offsetof(struct sim_options, learners) ||
	       at == offsetof(struct sim_options, spares) ||
	       at == offsetof(struct sim_options, careful);
}

/* without_pre_votes starts a campaign wherever a pre-vote led to one. */
static void without_pre_votes(struct shrink *s)
{
	for (size_t i = 0; i < s->len; i++) {
		struct shrink_item *it = &s->v[i];
		bool about = sim_action_takes_packet(&it->a) &&
			     (it->a.type == MSG_PRE_VOTE || it->a.type == MSG_PRE_VOTE_RESP);

		if (about && it->effect == SHRINK_CAMPAIGNS)
			shrink_replace_by(it, SIM_CAMPAIGN);
		else if (about || it->a.kind == SIM_CAMPAIGN)
			shrink_delete(it);
	}
}

static bool try_options(struct shrink *s, const struct sim_options *o)
{
	if (sim_options_check(o))
		return false;
	/* Without storage threads their work is gone, too. */
	for (size_t i = 0; i < s->len && s->options.async && !o->async; i++)
		if (s->v[i].a.kind == SIM_APPEND || s->v[i].a.kind == SIM_APPLY)
			shrink_delete(&s->v[i]);
	if (shrink_try_together(s, o))
		return true;
	if (!s->options.pre_vote || o->pre_vote)
		return false;
	without_pre_votes(s);
	return shrink_try_together(s, o);
}

/* shrink_options tries the default of each option. */
bool shrink_options(struct shrink *s)
{
	struct sim_options plain = sim_options_default(), o = plain;
	bool better = false;

	for (size_t i = 0; i < SIM_OPTION_COUNT; i++)
		if (stays(i))
			sim_option_set(&o, i, sim_option_get(&s->options, i));
	o.seed = s->options.seed;
	if (memcmp(&o, &s->options, sizeof(o)) != 0 && try_options(s, &o))
		better = true;
	for (size_t i = 0; i < SIM_OPTION_COUNT; i++) {
		o = s->options;
		if (stays(i) || sim_option_get(&o, i) == sim_option_get(&plain, i))
			continue;
		sim_option_set(&o, i, sim_option_get(&plain, i));
		better |= try_options(s, &o);
	}
	o = s->options;
	o.seed = plain.seed;
	if (o.seed != s->options.seed)
		better |= try_options(s, &o);
	return better;
}

/* ---- Nodes ----------------------------------------------------------------------------- */

/* remap gives each node another number; 0: there is no such node any more.
 * Returns: false if nothing is left of the action. */
static bool remap(struct sim_action *a, const raft_id *to)
{
	unsigned len = 0;

	if (a->kind == SIM_CALM)
		return true;
	a->node = to[a->node];
	if (a->peer) {
		a->peer = to[a->peer];
		if (!a->peer)
			return false;
	}
	for (unsigned i = 0; i < a->changes_len; i++) {
		struct raft_conf_change_single c = a->changes[i];

		a->changes[i] = (struct raft_conf_change_single){0};
		c.node_id = c.node_id <= SIM_MAX_NODES ? to[c.node_id] : 0;
		if (c.node_id)
			a->changes[len++] = c;
	}
	a->changes_len = len;
	return a->node && (a->kind != SIM_CHANGE || len > 0);
}

/* try_numbers tries a cluster o in which node id has the number to[id]. */
static bool try_numbers(struct shrink *s, const struct sim_options *o, const raft_id *to)
{
	for (size_t i = 0; i < s->len; i++)
		if (!remap(shrink_replace(&s->v[i]), to))
			shrink_delete(&s->v[i]);
	return shrink_try_together(s, o);
}

/* class_of returns o's counter for the kind of node (voter, learner or spare) that id was
 * before. */
static unsigned *class_of(struct sim_options *o, const struct sim_options *before, raft_id id)
{
	if (id <= before->voters)
		return &o->voters;
	return id <= before->voters + before->learners ? &o->learners : &o->spares;
}

/* without_nodes tries to do without a and b, which may be the same. */
static bool without_nodes(struct shrink *s, raft_id a, raft_id b)
{
	struct sim_options o = s->options;
	raft_id to[SIM_MAX_NODES + 1] = {0}, next = 1;

	for (raft_id id = 1; id <= sim_options_nodes(&s->options); id++)
		if (id == a || id == b)
			--*class_of(&o, &s->options, id);
		else
			to[id] = next++;
	return o.voters > 0 && try_numbers(s, &o, to);
}

/* shrink_nodes tries to remove each node, and each pair. The majorities of five and three nodes
 * differ by one, so a single node can rarely be removed. */
bool shrink_nodes(struct shrink *s)
{
	bool better = false;

	for (raft_id a = sim_options_nodes(&s->options); a >= 1; a--)
		for (raft_id b = a; b >= 1; b--)
			if (a <= sim_options_nodes(&s->options) && without_nodes(s, a, b))
				better = true;
	return better;
}

/* ---- Numbers of the nodes ---------------------------------------------------------------- */

static size_t first_seen(const struct shrink *s, raft_id id)
{
	for (size_t i = 0; i < s->len; i++)
		if (s->v[i].a.node == id)
			return i;
	return s->len;
}

/* number_from gives the nodes from first on, n of them, their numbers in the order in which
 * they are seen. */
static void number_from(const struct shrink *s, raft_id first, unsigned n, raft_id *to)
{
	for (raft_id id = first; id < first + n; id++) {
		to[id] = first;
		for (raft_id other = first; other < first + n; other++) {
			size_t a = first_seen(s, other), b = first_seen(s, id);

			to[id] += a < b || (a == b && other < id);
		}
	}
}

void shrink_renumber(struct shrink *s)
{
	const struct sim_options *o = &s->options;
	raft_id to[SIM_MAX_NODES + 1] = {0};

	number_from(s, 1, o->voters, to);
	number_from(s, 1 + o->voters, o->learners, to);
	number_from(s, 1 + o->voters + o->learners, o->spares, to);
	try_numbers(s, &s->options, to);
}
