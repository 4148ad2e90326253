/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks that each entry on a disk comes from a leader. So the referee finds a damaged log in the
 * event that saves it. Only a failed run is checked: the others can't afford the time.
 */
#ifndef FIGURE2_ORIGINS_H
#define FIGURE2_ORIGINS_H

#include "network.h"

/* origins_note notes the entries or the snapshot of a call that arrives. */
void origins_note(const struct call *call);

/* origins_judge checks what the current event has saved. */
void origins_judge(const struct server *s);

#endif
