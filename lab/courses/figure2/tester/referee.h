/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The referee finds the first rule of the figure that a run breaks (specification.h).
 *
 * It sees the servers only from outside: their messages, their disks, the entries that they apply,
 * and whether they believe that they lead. So it misses some mistakes. The referee never fails a
 * test. For a failed test, it shows where the fault may have begun. For a passed test, it shows
 * what may go wrong with another seed.
 */
#ifndef FIGURE2_REFEREE_H
#define FIGURE2_REFEREE_H

#include "network.h"

/* Call these before and after each call to the student's code. */
void referee_enter(struct server *s);
void referee_leave(struct server *s);

/* referee_arrival notes the call or answer that the next function will handle. */
void referee_arrival(const struct call *call, bool is_answer);

/* referee_call checks a call that the current function makes. */
void referee_call(const struct call *call);

/* referee_apply checks an entry that a server is about to apply. */
void referee_apply(struct server *s, int index, const struct command *command);

#endif
