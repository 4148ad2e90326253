/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Aims an event at each gap between two critical sections. Random pauses rarely hit such a gap, and
 * never one in a handler.
 *
 * A scenario has two events for one server. A trial begins the first, and pauses one thread before a
 * lock, an apply or an atomic operation. Then it runs the second, and lets the thread continue. There
 * is a trial for each such point. The server's own timeout is an event, too: the next election can
 * fool a thread that checks only its role. Only the server's replies, calls and saves are judged, so
 * its style of locking does not matter.
 */
#ifndef FIGURE2_THREADS_OVERLAPS_H
#define FIGURE2_THREADS_OVERLAPS_H

#include "../tester/network.h"

/* overlaps_try must be the last step of a test of one server: it does not update the model. */
void overlaps_try(enum overlaps group);

/* overlaps_explain adds the trial to a failure. Returns: whether a trial is running. */
bool overlaps_explain(void);

#endif
