/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Other servers rely on a server's vote, and on the entries that it has acknowledged. A server that
 * loses one of them fails the tests about that (cluster.h), even if the run comes to no harm.
 *
 * The test fails only at its end. Until then the run can show the harm, which teaches more.
 */
#ifndef FIGURE2_DURABILITY_H
#define FIGURE2_DURABILITY_H

#include "network.h"

/* A server has made a call, or has handled one. */
void durability_note_call(const struct call *call);
void durability_note_reply(const struct call *call);

/* A server's function has returned. */
void durability_note_disk(const struct server *s);

/* durability_check fails the test, or warns, if a server has lost anything. */
void durability_check(void);

#endif
