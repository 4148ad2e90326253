/* SPDX-License-Identifier: Apache-2.0 */
/* compactor: decides when to compact automatically, and at which revision (etcd's v3compactor).
 *
 * - periodic: records the revision ten times per period, or per hour if that is shorter. After one
 *   period, it compacts at the revision of one period ago. It repeats that every period, or every
 *   hour if that is shorter.
 * - revision: every five minutes, compacts at the current revision minus the retention.
 *
 * The compactor reads no clock: the caller passes the time. Only elapsed time counts, so a change
 * of the wall clock has no effect. */
#ifndef SERVER_ETCDSERVER_COMPACTOR_H
#define SERVER_ETCDSERVER_COMPACTOR_H

#include <stdatomic.h>

#include "server/etcdserver/call.h"

enum compactor_mode { COMPACTOR_OFF, COMPACTOR_PERIODIC, COMPACTOR_REVISION };

struct compactor {
	enum compactor_mode mode;
	uint64_t period_ns, retry_ns; /* periodic */
	uint64_t wait_ns;             /* from one success to the next attempt */
	int64_t *revs;                /* periodic: the recorded revisions, oldest first */
	size_t n, cap, keep;          /* periodic: 1 <= n <= keep, and n <= cap */
	int64_t retention, prev;      /* revision */
	int64_t compacting_rev;       /* revision being compacted; 0: none */
	uint64_t next_ns, last_success_ns;
};

/* compactor_init starts a compactor at now_ns of a monotonic clock, with the store at this
 * revision. retention is in nanoseconds or in revisions; 0 turns the compactor off. */
void compactor_init(struct compactor *c, enum compactor_mode mode, int64_t retention,
	uint64_t now_ns, int64_t revision);
void compactor_free(struct compactor *c);

/* compactor_due_ns is when to call compactor_tick next; UINT64_MAX: never. */
uint64_t compactor_due_ns(const struct compactor *c);

/* compactor_tick gives the compactor the time, the current revision, and whether this member leads.
 * Only the leader compacts.
 * Returns: the revision to compact at now, or 0. Call compactor_done when that compaction has
 *          finished or failed. Until then, no other revision is returned. */
int64_t compactor_tick(struct compactor *c, uint64_t now_ns, int64_t revision, bool leads);
void compactor_done(struct compactor *c, uint64_t now_ns, bool ok);

/* --- --auto-compaction-mode and -retention, in the apply thread ------------------------------ */

struct etcdserver;
struct kvstore;

struct auto_compact {
	struct etcdserver *server;
	struct kvstore *kv;
	struct compactor compactor;
	struct rpc_call call; /* the server's own, one at a time */
	uint8_t request[32];
	atomic_bool ended; /* the call has been answered */
	bool in_progress;  /* set exactly while compactor.compacting_rev is */
};

/* auto_compact_start starts the compactor, and compactor_free ends it. auto_compact_tick proposes a
 * compaction when one is due. compactor_due_ns returns when to call it next. */
void auto_compact_start(struct auto_compact *ac, struct etcdserver *s, struct kvstore *kv);
void auto_compact_tick(struct auto_compact *ac, uint64_t now_ns);

#endif
