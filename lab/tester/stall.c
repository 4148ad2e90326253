/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/stall.h"

#include "lab/tester/running.h"

#include <stdio.h>
#include <string.h>

#define MAX_GROUPS 16
#define MAX_IDS 32

/* A message says more than a tick, unless it is older than this. */
#define RECENT_US (SECOND / 4)

static struct last_call {
	const char *function;
	unsigned long number;
	long at;
} last_calls[MAX_GROUPS][MAX_IDS];

static struct last_call last_own_call; /* of any server or client */

static int selected_group, selected_server;

_Noreturn void stall_fail(const struct rule *rule, const char *en, const char *zh, ...)
{
	char text[2][VERDICT_TEXT_BYTES];
	va_list ap;

	for (int i = 0; i < 2; i++) {
		va_start(ap, zh);
		vsnprintf(text[i], VERDICT_TEXT_BYTES, i ? zh : en, ap);
		va_end(ap);
	}
	/* A rule that was broken earlier explains the run better. */
	verdict->is_stall = !verdict->rule || verdict->is_harmless;
	if (rule)
		violates(rule, "%s%.0s", "%.0s%s", text[0], text[1]);
	if (verdict->is_harmless)
		verdict->rule = NULL; /* it would look like the cause */
	fail("%s%.0s", "%.0s%s", text[0], text[1]);
}

static bool has_row(int group, int server)
{
	return group >= 0 && group < MAX_GROUPS && server > 0 && server < MAX_IDS;
}

void stall_select(int group, int server)
{
	selected_group = group;
	selected_server = server;
}

int stall_server(void)
{
	return selected_server;
}

bool stall_has_ended(const struct verdict *v)
{
	const struct run_point *point = verdict_point(v);

	return v->ending == FAILED && point->has_returned && point->case_number == 0 &&
	       point->number == v->end.number;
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

	if (is_below(running.function))
		return;
	last_own_call = (struct last_call){running.function, running.number, clock_now()};
	if (running_case > 0 || !running.server || !has_row(group, running.id))
		return;
	last = &last_calls[group][running.id];
	bool has_message =
		last->function && !is_tick(last->function) && clock_now() - last->at < RECENT_US;

	if (!has_message || !is_tick(running.function))
		*last = (struct last_call){running.function, running.number, clock_now()};
}

void stall_debug_own_call(struct run_point *point)
{
	const char *function = last_own_call.function;

	snprintf(point->function, sizeof(point->function), "%s", function ? function : "");
	point->step = last_own_call.number;
}

void stall_find_call(void)
{
	const struct last_call *last;

	if (!stall_has_ended(verdict) || !has_row(selected_group, selected_server))
		return;
	last = &last_calls[selected_group][selected_server];
	if (!last->function)
		return;
	verdict->stall = (struct run_point){.number = last->number,
		.at = last->at,
		.has_returned = true,
		.step = last->number,
		.server = selected_server};
	snprintf(verdict->stall.function, sizeof(verdict->stall.function), "%s", last->function);
}
