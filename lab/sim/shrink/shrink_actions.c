/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking: passes over the actions.
 */
#include "lab/sim/shrink/shrink_internal.h"

/* ---- Taking away --------------------------------------------------------------- */

/* Actions that may go together. `which` names the node, client, kind or type of message. */
enum group { IDLE, FAULTS, OF_NODE, OF_CLIENT, OF_KIND, OF_TYPE };

static bool belongs(const struct shrink_item *it, enum group group, raft_id which)
{
	const struct sim_action *a = &it->a;
	bool of_link = a->kind == SIM_CUT || a->kind == SIM_HEAL;

	switch (group) {
	case IDLE:
		return it->effect == SHRINK_IDLE && !of_link;
	case FAULTS:
		return of_link || a->kind == SIM_CRASH || a->kind == SIM_RESTART ||
		       a->kind == SIM_COPY;
	case OF_NODE:
		return a->node == which || a->peer == which;
	case OF_CLIENT:
		return a->client == which;
	case OF_KIND:
		return a->kind == which;
	default:
		return sim_action_takes_packet(a) && a->type == which;
	}
}

/* delete_group tries to delete a group: all at once if parts is 0, else in that many parts. */
static bool delete_group(struct shrink *s, enum group group, raft_id which, size_t parts)
{
	size_t n = 0;

	for (size_t i = 0; i < s->len; i++)
		if (belongs(&s->v[i], group, which)) {
			shrink_delete(&s->v[i]);
			n++;
		}
	return parts ? shrink_try_groups(s, n / parts + 1) : shrink_try_together(s, &s->options);
}

void shrink_groups(struct shrink *s)
{
	delete_group(s, IDLE, 0, 0);
	for (raft_id id = 1; id <= sim_options_nodes(&s->options); id++)
		delete_group(s, OF_NODE, id, 0);
	for (unsigned c = 1; c <= SIM_CLIENTS; c++)
		delete_group(s, OF_CLIENT, c, 0);
	delete_group(s, FAULTS, 0, 0);
	for (unsigned kind = 0; kind < SIM_CALM; kind++)
		delete_group(s, OF_KIND, kind, 0);
	for (unsigned type = MSG_HUP; type <= MSG_FORGET_LEADER; type++)
		delete_group(s, OF_TYPE, type, 0);
}

void shrink_layers(struct shrink *s, size_t parts)
{
	for (unsigned type = MSG_HUP; type <= MSG_FORGET_LEADER; type++)
		delete_group(s, OF_TYPE, type, parts);
	for (unsigned kind = 0; kind < SIM_CALM; kind++)
		if (!sim_action_takes_packet(&(struct sim_action){.kind = kind}))
			delete_group(s, OF_KIND, kind, parts);
	for (raft_id id = 1; id <= sim_options_nodes(&s->options); id++)
		delete_group(s, OF_NODE, id, parts);
}

bool shrink_chunks(struct shrink *s, size_t at_least)
{
	for (size_t i = 0; i < s->len; i++)
		shrink_delete(&s->v[i]);
	return shrink_try_groups(s, at_least);
}

/* More actions than this have too many pairs. */
#define MANY 64

/* shrink_pairs deletes actions that can only go together: a crash and its restart, or a cut and a
 * message that it delays. */
bool shrink_pairs(struct shrink *s)
{
	bool better = false;

	if (s->len > MANY)
		return false;
	for (size_t i = 0; i + 1 < s->len; i++)
		for (size_t j = i + 1; i + 1 < s->len && j < s->len && !shrink_out_of_time(s);) {
			shrink_delete(&s->v[i]);
			shrink_delete(&s->v[j]);
			if (shrink_try_together(s, &s->options))
				better = true;
			else
				j++;
		}
	return better;
}

/* ---- Clocks ------------------------------------------------------------------------- */

/* shrink_clocks removes time. A tick that causes a campaign or a heartbeat becomes that action, and
 * the other ticks are deleted. */
bool shrink_clocks(struct shrink *s, size_t at_least)
{
	for (size_t i = 0; i < s->len; i++) {
		struct shrink_item *it = &s->v[i];

		if (it->a.kind != SIM_TICK_CLOCK)
			continue;
		if (it->effect == SHRINK_CAMPAIGNS)
			shrink_replace_by(it, SIM_CAMPAIGN);
		else if (it->effect == SHRINK_BEATS)
			shrink_replace_by(it, SIM_BEAT);
		else if (it->effect == SHRINK_IDLE)
			shrink_delete(it);
	}
	return shrink_try_groups(s, at_least);
}

/* next_tick finds the next tick of i's node, if no other action of that node lies between.
 * Returns: its place, or s->len. */
static size_t next_tick(const struct shrink *s, size_t i)
{
	for (size_t j = i + 1; j < s->len && s->v[j].a.kind != SIM_CALM; j++)
		if (belongs(&s->v[j], OF_NODE, s->v[i].a.node))
			return s->v[j].a.kind == SIM_TICK_CLOCK ? j : s->len;
	return s->len;
}

/* merge tries to let the ticks of `goes` happen together with those of `stays`. */
static bool merge(struct shrink *s, size_t stays, size_t goes)
{
	shrink_replace(&s->v[stays])->times += s->v[goes].a.times;
	shrink_delete(&s->v[goes]);
	return shrink_try_together(s, &s->options);
}

bool shrink_ticks(struct shrink *s)
{
	bool better = false;

	for (size_t i = 0; i < s->len && !shrink_out_of_time(s); i++)
		while (s->v[i].a.kind == SIM_TICK_CLOCK) {
			size_t j = next_tick(s, i);

			if (j == s->len || !(merge(s, i, j) || merge(s, j, i)))
				break;
			better = true;
			if (i >= s->len)
				return true;
		}
	return better;
}

/* Longer runs have too many ways to do this. */
#define FEW 24

/* campaign_instead tries to replace action i with a campaign of node id, and to delete j. */
static bool campaign_instead(struct shrink *s, size_t i, size_t j, raft_id id)
{
	if (s->v[i].a.kind == SIM_CALM || s->v[j].a.kind == SIM_CALM)
		return false;
	shrink_replace_by(&s->v[i], SIM_CAMPAIGN);
	s->v[i].to.node = id;
	shrink_delete(&s->v[j]);
	return shrink_try_together(s, &s->options);
}

/* shrink_campaigns finds shorter ways to a higher term. Another campaign takes one action, but
 * learning the term from a message takes two or more. */
bool shrink_campaigns(struct shrink *s)
{
	if (s->len > FEW)
		return false;
	for (size_t i = 0; i < s->len; i++)
		for (size_t j = 0; j < s->len; j++)
			for (raft_id id = 1; id <= sim_options_nodes(&s->options); id++)
				if (i != j && campaign_instead(s, i, j, id))
					return true;
	return false;
}

/* ---- Simpler ones ------------------------------------------------------------------- */

/* remove_change takes the ith part out of a membership change. */
static void remove_change(struct sim_action *a, unsigned i)
{
	for (a->changes_len--; i < a->changes_len; i++)
		a->changes[i] = a->changes[i + 1];
	a->changes[a->changes_len] = (struct raft_conf_change_single){0};
}

bool shrink_kinds(struct shrink *s)
{
	bool better;

	for (struct shrink_item *it = s->v; it < s->v + s->len; it++)
		if (it->a.kind == SIM_COPY)
			shrink_replace(it)->kind = SIM_DELIVER;
		else if (it->a.kind == SIM_DELIVER && it->effect == SHRINK_CAMPAIGNS &&
			 it->a.type != MSG_PRE_VOTE_RESP)
			shrink_replace_by(it, SIM_CAMPAIGN);
	better = shrink_try_groups(s, 1);
	for (unsigned part = 0; part < SIM_CHANGES; part++) {
		for (size_t i = 0; i < s->len; i++)
			if (s->v[i].a.changes_len > RAFT_MAX(part, 1))
				remove_change(shrink_replace(&s->v[i]), part);
		better |= shrink_try_groups(s, 1);
	}
	for (size_t i = 0; i < s->len; i++)
		if (s->v[i].a.transition != RAFT_CONF_CHANGE_TRANSITION_AUTO)
			shrink_replace(&s->v[i])->transition = RAFT_CONF_CHANGE_TRANSITION_AUTO;
	return shrink_try_groups(s, 1) || better;
}

/* ---- Counts ---------------------------------------------------------------------------- */

/* fewer_times finds the smallest number of times by halving. */
static bool fewer_times(struct shrink *s, size_t i)
{
	bool better = false;
	unsigned lowest = 1; /* below it, it does not work */

	while (i < s->len && s->v[i].a.times > lowest && !shrink_out_of_time(s)) {
		unsigned times = lowest + (s->v[i].a.times - lowest) / 2;

		shrink_replace(&s->v[i])->times = times;
		if (shrink_try_together(s, &s->options))
			better = true;
		else
			lowest = times + 1;
	}
	return better;
}

bool shrink_counts(struct shrink *s)
{
	bool better = false;

	for (size_t i = 0; i < s->len && !shrink_out_of_time(s); i++) {
		if (s->v[i].a.kind == SIM_TICK_CLOCK || s->v[i].a.kind == SIM_PUT)
			better |= fewer_times(s, i);
		for (unsigned nth = 0; i < s->len && nth < s->v[i].a.nth; nth++) {
			shrink_replace(&s->v[i])->nth = nth;
			better |= shrink_try_together(s, &s->options);
		}
	}
	return better;
}
