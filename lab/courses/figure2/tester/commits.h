/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tracks which entries a server may treat as committed.
 *
 * This depends only on the messages that the server has received, not on the logs of the others. So
 * it needs no disk, and also works for servers that don't save anything yet.
 */
#ifndef FIGURE2_COMMITS_H
#define FIGURE2_COMMITS_H

#include "network.h"

/* commits_start notes that a server starts or restarts. */
void commits_start(struct server *s);

/* commits_answer notes that the leader of this term receives an answer. */
void commits_answer(const struct server *s, const struct call *call, int term);

/* commits_heard notes a call from the leader of the server's term, and whether it was accepted. */
void commits_heard(const struct server *s, const struct call *call, bool accepted);

/* Returns: the highest index that the server can know to be committed. If call is not NULL, the
 *          result assumes that the server accepts that call. */
int commits_known(const struct server *s, const struct call *call);

/* commits_call checks the commit index and the entries in a leader's call. */
void commits_call(const struct server *s, const struct call *call);

/* commits_snapshot checks whether a leader has a reason to send a snapshot. */
void commits_snapshot(const struct server *s, const struct call *call);

/* commits_apply checks a leader that applies an entry. `answer` is the answer that the leader is
 * handling, or NULL. */
void commits_apply(const struct server *s, int index, int term, const struct call *answer);

/* commits_applied notes that a server has applied an entry. */
void commits_applied(const struct server *s, int index);

/* commits_leave checks a leader after each of its functions. */
void commits_leave(const struct server *s, int term);

#endif
