/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/labkit/call.h"

#include "lab/labkit/event.h"
#include "lab/labkit/frame.h"
#include "lab/labkit/mask.h"

#include <string.h>

/* Some tests run thousands of ticks. Only their first calls are recorded. */
#define CALLS_RECORDED 20000

static bool in_call;
static unsigned long recorded;

int lab_call_begin(struct raft *r, const char *function, const struct raft_message *m)
{
	enum lab_event_kind kind = m                                     ? LAB_EVENT_STEP
				   : strncmp(function, "raft_tick_", 10) ? LAB_EVENT_DO
									 : LAB_EVENT_TICK;

	if (in_call || !lab_phase() || recorded >= CALLS_RECORDED)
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
	in_call = true;
}

void lab_call_forget(void)
{
	in_call = false;
	recorded = 0;
}
