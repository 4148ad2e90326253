/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/stall.h"

#include "lab/tester/running.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define MAX_GROUPS 16
#define MAX_IDS 32
#define CLIENTS MAX_GROUPS /* their row in last_calls */

/* A message says more than a tick, unless it is older than this. */
#define RECENT_US (SECOND / 4)

static struct last_call {
	const char *function;
	unsigned long number;
	long at;
} last_calls[MAX_GROUPS + 1][MAX_IDS];

bool stall_has_ended(const struct verdict *v)
{
	const struct run_point *point = verdict_point(v);

	return v->ending == FAILED && point->has_returned && point->case_number == 0 &&
	       point->number == v->end.number;
}

/* Returns: the first number that follows this noun; or 0. */
static int number_after(const char *noun, const char *message)
{
	size_t length = strlen(noun);

	for (const char *at = message; *at; at++) {
		long id = strncasecmp(at, noun, length) == 0 ? strtol(at + length, NULL, 10) : 0;

		if (id > 0 && id < MAX_IDS)
			return (int)id;
	}
	return 0;
}

int stall_server(const char *message)
{
	int leader = number_after("leader ", message);

	return leader > 0 ? leader : number_after("server ", message);
}

static bool is_tick(const char *function)
{
	return strstr(function, "_tick");
}

static bool is_below(const char *function)
{
	return course.file_below && strstr(function, "raft_");
}

void stall_note_call(void)
{
	int group = course.ops && course.ops->group ? course.ops->group() : 0;
	struct last_call *last;

	if (running_case > 0 || is_below(running.function))
		return;
	if (group < 0 || group >= MAX_GROUPS || running.id < 0 || running.id >= MAX_IDS)
		return;
	last = &last_calls[running.server ? group : CLIENTS][running.id];
	bool has_message =
		last->function && !is_tick(last->function) && clock_now() - last->at < RECENT_US;

	if (!has_message || !is_tick(running.function))
		*last = (struct last_call){running.function, running.number, clock_now()};
}

void stall_find_call(void)
{
	const char *message = verdict->text[0];
	const char *function = verdict->end.function;
	int server = stall_server(message);
	int id = server > 0 ? server : number_after("client ", message);
	int row = server > 0 ? number_after("group ", message) : CLIENTS;
	const struct last_call *last;

	if (!stall_has_ended(verdict) || id == 0 || row > MAX_GROUPS)
		return;
	/* A course above Raft checks the result of a function after its return. */
	if (course.file_below && !is_tick(function) && !is_below(function))
		return;
	last = &last_calls[row][id];
	if (!last->function)
		return;
	verdict->stall = (struct run_point){.number = last->number,
		.at = last->at,
		.has_returned = true,
		.step = last->number,
		.server = id};
	snprintf(verdict->stall.function, sizeof(verdict->stall.function), "%s", last->function);
}
