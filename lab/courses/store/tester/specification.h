/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of a service on Raft. A test stops at the moment when a rule is broken, because the
 * rule tells a student more than "the history is not linearizable" does.
 */
#ifndef STORE_SPECIFICATION_H
#define STORE_SPECIFICATION_H

#include "../store.h"
#include "lab/tester/verdict.h"

/* Each rule is an array of one element, so that its name is its address. */
extern const struct rule STORE_1[], STORE_2[], STORE_3[], CLERK_1[], CLERK_2[], CLERK_3[], LOCK_1[],
	LOCK_2[], RSM_1[], RSM_2[], RSM_3[], RSM_4[], RSM_5[], SNAPSHOT_1[], SNAPSHOT_2[],
	SHARD_1[], SHARD_2[], CONTROLLER_1[];
extern const struct rule CLERK_4[], CLERK_5[], DONE_1[], DONE_2[], LOCK_3[], SHARD_3[], SHARD_4[],
	CONTROLLER_2[], CONTROLLER_3[];

/* Returns: the rule that a group breaks with this wrong reply to a GET or a PUT. */
static inline const struct rule *rule_of_wrong_reply(const struct reply *reply)
{
	return reply->error == WRONG_GROUP ? SHARD_2 : SHARD_1;
}

#endif
