/* SPDX-License-Identifier: Apache-2.0 */
/* peer_log: log lines about members that are unreachable or refused. They use etcd's wording,
 * because people search for it. Repeats are left out (log_dedup.h). Call all functions in net's
 * thread. */
#ifndef SERVER_RAFTHTTP_PEER_LOG_H
#define SERVER_RAFTHTTP_PEER_LOG_H

#include "server/rafthttp/peer.h"

/* The answer to a member whose log conflicts with ours. */
#define ERR_LOG_MISMATCH "log mismatch"

/* peer_log_refused: the member has answered the stream request r, but no stream has opened. body is
 * the answer, or our reason to reject it; "" if it has not arrived yet. */
void peer_log_refused(const struct peer *p, const struct http_request *r, const char *body);

/* peer_log_unanswered: r has ended without an answer. */
void peer_log_unanswered(const struct peer *p, const struct http_request *r);

/* peer_log_reachable: the member is reachable again. */
void peer_log_reachable(const struct peer *p);

/* peer_log_rejected: we have refused another member's request. */
void peer_log_rejected(const struct rafthttp *t, const struct http_exchange *x, const char *reason);

/* peer_log_established logs a new stream. field is etcd's name for its direction. */
void peer_log_established(const struct peer *p, const char *field, enum frames_kind kind);

#endif
