/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shows the last moves of the shard that a failure is about, and the last writes of its key. The
 * mistake often belongs to an earlier request, or to another client.
 *
 * Only the repetition of a failed run (wants_timeline) notes requests.
 */
#ifndef STORE_SHARD_HISTORY_H
#define STORE_SHARD_HISTORY_H

#include "../store.h"

/* shard_history_forget begins again with new groups. Group 1 has all shards. */
void shard_history_forget(void);

/* shard_history_note adds the first execution of a request by a group. Client 0 is the test. */
void shard_history_note(
	int group, int client, const struct request *request, const struct reply *reply);

/* shard_history_focus names the request whose shard and key the test checks next; NULL: none. */
void shard_history_focus(const struct request *request);

/* shard_history_show fills in verdict->history, unless it has a text, or there is no focus. */
void shard_history_show(void);

#endif
