/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Long faults in tests with servers, and the time to recover from them.
 */
#ifndef STORE_FAULTS_H
#define STORE_FAULTS_H

#include "calls.h"

/* Servers get this much time for each entry or call of a backlog. */
#define TIME_PER_ENTRY (50 * MS)

/* pass_long_time lets the present state last for a time that the seed draws. It returns early if
 * clerks retry so often that the run would get slow. */
void pass_long_time(void);

/* time_waited returns the time since a moment. If a long fault came later, the time counts from the
 * moment when its backlog should be gone. */
long time_waited(long since);

/* can_go_on tells whether the run is far from its limits on logical time and on Raft's calls. A
 * scene of a drawn size ends early otherwise, so that a slow solution does not fail. */
bool can_go_on(void);

/* cut_one_way drops all messages from the other servers to this one, or else all that it sends.
 * heal_links ends that, and all partitions. */
void cut_one_way(int id, bool is_inbound);
void heal_links(void);

#endif
