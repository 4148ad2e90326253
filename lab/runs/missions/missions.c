/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks a player's progress in a mission.
 */
#include "lab/runs/missions/missions_internal.h"

#include <stdlib.h>
#include <string.h>

struct mission *mission_new(const char *name, const struct sim *sim)
{
	const struct mission_kind *kind = mission_find(name);
	struct mission *m;

	if (!kind)
		return NULL;
	m = raft_malloc(sizeof(*m));
	*m = (struct mission){
		.kind = kind, .sim = sim, .trace = sim->trace, .drawn_at = UINT64_MAX};
	return m;
}

void mission_free(struct mission *m)
{
	free(m);
}

/* ---- Moves ------------------------------------------------------------------------------ */

/* is_one_of reports whether a line begins with one of the words. */
static bool is_one_of(const char *line, const char *words)
{
	size_t len = strcspn(line, " ");

	for (; *words; words += strcspn(words, " "), words += strspn(words, " "))
		if (strcspn(words, " ") == len && strncmp(line, words, len) == 0)
			return true;
	return false;
}

/* begun reports whether the player's part of the run has begun. */
static bool begun(const struct mission *m)
{
	return m->sim->now >= MISSION_BEGINS;
}

bool mission_allows(const struct mission *m, const char *line)
{
	return !m || !begun(m) || !m->kind->allowed_actions ||
	       is_one_of(line, m->kind->allowed_actions);
}

void mission_moved(struct mission *m, const char *line)
{
	bool draws = is_one_of(line, "cut heal");

	if (!m || !begun(m) || m->kind->stage[m->reached] == NULL)
		return;
	m->dead_end = NULL;
	if (is_one_of(line, "put get"))
		return;
	/* All cuts of one partition count as one move. */
	m->moves += !draws || m->drawn_at != m->sim->now;
	if (draws)
		m->drawn_at = m->sim->now;
}

/* Returns: whether a stop has begun or ended. */
static bool check_stops(struct mission *m)
{
	const char *turn = m->turn, *dead_end = m->dead_end;

	m->turn = mission_turn(m);
	if (!m->dead_end)
		m->dead_end = mission_dead_end(m);
	return m->turn != turn || m->dead_end != dead_end;
}

bool mission_check(struct mission *m)
{
	bool has_advanced = false, has_stopped = false;

	if (!m || !begun(m) || m->done_at)
		return false;
	while (m->kind->stage[m->reached] && m->kind->stage[m->reached](m)) {
		m->reached++;
		m->turn = m->dead_end = NULL;
		has_advanced = true;
	}
	if (m->kind->stage[m->reached])
		has_stopped = check_stops(m);
	else
		m->done_at = m->sim->now;
	return has_advanced || has_stopped;
}

/* ---- Telling ------------------------------------------------------------------------------ */

static void write_allowed_actions(struct json *j, const char *words)
{
	json_begin_at(j, "hands", '[');
	for (; *words; words += strcspn(words, " "), words += strspn(words, " "))
		json_bytes(j, words, strcspn(words, " "));
	json_end(j, ']');
}

void mission_json(struct json *j, const struct mission *m)
{
	unsigned stages = 0;

	if (!m) {
		json_write_null(j);
		return;
	}
	while (m->kind->stage[stages])
		stages++;
	json_begin(j, '{');
	json_text_at(j, "name", m->kind->name);
	json_unless_zero(j, "doneAt", m->done_at);
	if (m->dead_end)
		json_text_at(j, "deadEnd", m->dead_end);
	else if (m->turn)
		json_text_at(j, "turn", m->turn);
	json_number_at(j, "stages", stages);
	json_number_at(j, "reached", m->reached);
	json_bool_at(j, "done", m->reached == stages);
	json_number_at(j, "moves", m->moves);
	json_unless_zero(j, "best", m->kind->best);
	if (m->kind->allowed_actions)
		write_allowed_actions(j, m->kind->allowed_actions);
	json_end(j, '}');
}
