/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of a service on Raft. A test stops at the moment when a rule is broken, because the
 * rule tells a student more than "the history is not linearizable" does.
 */
#ifndef STORE_SPECIFICATION_H
#define STORE_SPECIFICATION_H

#include "lab/tester/verdict.h"

/* Each rule is an array of one element, so that its name is its address. */
extern const struct rule STORE_1[], STORE_2[], STORE_3[], CLERK_1[], CLERK_2[], CLERK_3[], LOCK_1[],
	LOCK_2[], RSM_1[], RSM_2[], RSM_3[], RSM_4[], RSM_5[], SNAPSHOT_1[], SNAPSHOT_2[],
	SHARD_1[], SHARD_2[], CONTROLLER_1[];
extern const struct rule CLERK_4[], DONE_1[], DONE_2[], LOCK_3[], SHARD_3[], SHARD_4[],
	CONTROLLER_2[], CONTROLLER_3[];

#endif
