/* SPDX-License-Identifier: Apache-2.0 */
/* raft_warnings: the log messages of the raft thread, and their rate limits. */
#ifndef SERVER_ETCDSERVER_RAFT_WARNINGS_H
#define SERVER_ETCDSERVER_RAFT_WARNINGS_H

#include "raft/raft.h"
#include "server/base/log.h"

struct raft_thread;

/* When each warning may be logged again. */
struct raft_warnings {
	uint64_t leaderless_ns, database_ns, timeout_ns;
};

/* raft_warnings_leader logs a change of leader; 0 means no leader. */
void raft_warnings_leader(struct raft_thread *t, raft_id before, raft_id leader);

/* raft_warnings_tick warns if there is no leader, or if the database can't be written. */
void raft_warnings_tick(struct raft_thread *t, uint64_t now_ns);

/* raft_warnings_timeout warns that a request has timed out. */
void raft_warnings_timeout(struct raft_thread *t, uint64_t now_ns);

/* raft_warnings_logger makes a logger, which must be stored in the raft thread's field `logger`.
 * Before raft stops the process, the logger adds advice for the operator. Raft itself only knows
 * which invariant is broken. */
struct raft_logger raft_warnings_logger(enum log_level least);

#endif
