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
static unsigned long long students; /* the mask of the second phase */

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

bool lab_call_creating(int bit)
{
	bool is_students = students >> bit & 1;

	if (!is_students || in_call || !lab_call_is_compared())
		return false;
	in_call = true;
	return true;
}

struct raft *lab_call_created(struct raft *r)
{
	in_call = false;
	int event = r && lab_call_begin(r, "raft_new", NULL);
	lab_call_end(&event);
	return r;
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
	lab_mask_students(&students);
}
