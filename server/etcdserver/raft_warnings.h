/* SPDX-License-Identifier: Apache-2.0 */
/* raft_warnings: what the raft thread says in the log, and how often. */
#ifndef SERVER_ETCDSERVER_RAFT_WARNINGS_H
#define SERVER_ETCDSERVER_RAFT_WARNINGS_H

#include "raft/raft.h"
#include "server/base/log.h"

struct raft_thread;

/* When the next of each is due. */
struct raft_warnings {
	uint64_t leaderless_ns, database_ns, timeout_ns;
};

/* raft_warnings_leader: another one leads, or nobody (0). */
void raft_warnings_leader(struct raft_thread *t, raft_id before, raft_id leader);

/* raft_warnings_tick looks whether there is a leader, and whether the database can be written. */
void raft_warnings_tick(struct raft_thread *t, uint64_t now_ns);

/* raft_warnings_timeout: a request's time is up. */
void raft_warnings_timeout(struct raft_thread *t, uint64_t now_ns);

/* raft_warnings_logger makes the logger of a raft thread, whose field `logger` it becomes. Its last
 * line, before raft stops the process, says what an operator can do: raft itself only knows which
 * of its rules is broken. */
struct raft_logger raft_warnings_logger(enum log_level least);

#endif
