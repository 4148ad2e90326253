/* SPDX-License-Identifier: Apache-2.0 */
/* trouble: log lines about members that are unreachable or refused. They use etcd's wording,
 * because people search for it. Repeats are left out (log_dedup.h). Call all functions in net's
 * thread. */
#ifndef SERVER_RAFTHTTP_TROUBLE_H
#define SERVER_RAFTHTTP_TROUBLE_H

#include "server/rafthttp/peer.h"

/* The answer to a member whose log conflicts with ours. */
#define TROUBLE_LOG "log mismatch"

/* trouble_refused: the member has answered the stream request r, but no stream has opened. body is
 * the answer, or our reason to reject it; "" if it has not arrived yet. */
void trouble_refused(const struct peer *p, const struct http_request *r, const char *body);

/* trouble_unanswered: r has ended without an answer. */
void trouble_unanswered(const struct peer *p, const struct http_request *r);

/* trouble_over: the member is reachable again. */
void trouble_over(const struct peer *p);

/* trouble_turned_away: we have refused another member's request. */
void trouble_turned_away(const struct rafthttp *t, const struct http_exchange *x, const char *why);

#endif
