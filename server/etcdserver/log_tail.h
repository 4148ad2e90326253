/* SPDX-License-Identifier: Apache-2.0 */
/* log_tail: the part of the log that is in memory. It holds the entries that are not applied yet,
 * and some older ones for slow members. Raft thread only, except for `outdated`. */
#ifndef SERVER_ETCDSERVER_LOG_TAIL_H
#define SERVER_ETCDSERVER_LOG_TAIL_H

#include <stdatomic.h>

#include "raft/raft.h"
#include "server/etcdserver/log_fingerprint.h"

struct config;
struct membership;

struct log_tail {
	const struct config *cfg;
	struct membership *members;
	struct raft_memory_storage *storage;
	raft_index compacted;         /* the log begins after this entry */
	uint64_t bytes_since_compact; /* of applied entries */
	unsigned snapshots_sent;      /* in progress; the log after them must be kept */
	uint64_t keep_until_ns;       /* keep the log until then, after a snapshot has ended */
	/* Up to this index, the log may hold entries that a new member does not know. */
	_Atomic raft_index outdated;
	struct log_fingerprint fingerprint; /* of the applied entries; its first <= compacted */
};

/* log_tail_begin starts the log in memory after entry `at`. It may hold applied entries already. */
void log_tail_begin(struct log_tail *t, raft_index at);

/* Call log_tail_has_v2 if the log may hold a request of the v2 API, which crashes etcd 3.7. Entry 1
 * is then outdated. Without it, an added member gets a snapshot, while slow followers still get
 * entries. Apply thread, or before the threads start. */
void log_tail_has_v2(struct log_tail *t);

/* log_tail_drop_outdated drops the outdated entries, if they are all applied. */
void log_tail_drop_outdated(struct log_tail *t, raft_index applied);

/* log_tail_applied records that these entries are applied, and compacts the log if that pays
 * off. */
void log_tail_applied(struct log_tail *t, const struct raft_entries *applied);

/* Call log_tail_snapshot_ended when sending a snapshot has succeeded or failed. */
void log_tail_snapshot_ended(struct log_tail *t);

/* log_tail_payload returns the total size of the entries' payloads, in bytes. */
size_t log_tail_payload(const struct raft_entries *ents);

#endif
