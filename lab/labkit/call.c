/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/call.h"

#include "lab/labkit/event.h"
#include "lab/labkit/frame.h"
#include "lab/labkit/mask.h"

#include <string.h>

/* Some tests run thousands of ticks. Only their first calls are recorded. */
#define CALLS_RECORDED 20000

static bool in_call, is_ignored;
static unsigned long recorded;

int lab_call_begin(struct raft *r, const char *function, const struct raft_message *m)
{
	enum lab_event_kind kind = m                                     ? LAB_EVENT_STEP
				   : strncmp(function, "raft_tick_", 10) ? LAB_EVENT_DO
									 : LAB_EVENT_TICK;

	if (in_call || !lab_call_is_compared() || recorded >= CALLS_RECORDED)
		return 0;
	in_call = true;
	recorded++;
	lab_event_begin(r, kind, m, kind == LAB_EVENT_DO ? function : NULL);
	return 1;
}

void lab_call_end(const int *event)
{
	if (!*event)
		return;
	lab_event_end();
	in_call = false;
}

void lab_call_ignore(void)
{
	is_ignored = true;
}

bool lab_call_is_compared(void)
{
	return lab_phase() && !is_ignored;
}

void lab_call_forget(void)
{
	in_call = false;
	is_ignored = false;
	recorded = 0;
}
