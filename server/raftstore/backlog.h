/* SPDX-License-Identifier: Apache-2.0 */
/* backlog: the mails that arrive while the log can't be written. The store's thread then retries in
 * the middle of a round, and can't handle them. Clients and other nodes keep sending, so the thread
 * moves its inbox into a queue of limited size (load shedding). */
#ifndef SERVER_RAFTSTORE_BACKLOG_H
#define SERVER_RAFTSTORE_BACKLOG_H

struct shared_log;
struct store;

/* backlog_collect is shared_log.waiting. It ends the calls whose clients no longer wait. Beyond the
 * limit, it refuses calls and tasks, and drops batches. It touches no replica. */
void backlog_collect(struct shared_log *log);

/* backlog_deliver passes the mails to store_take(), oldest first.
 * Returns: false if there were none. */
bool backlog_deliver(struct store *s);

#endif
