/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the store. */
#ifndef SERVER_RAFTSTORE_STORE_INTERNAL_H
#define SERVER_RAFTSTORE_STORE_INTERNAL_H

#include "server/base/arena.h"
#include "server/base/work_pool.h"
#include "server/mvcc/backend.h"
#include "server/raftstore/nodes.h"
#include "server/raftstore/replica.h"
#include "server/raftstore/requests.h"
#include "server/raftstore/shared_log.h"
#include "server/raftstore/store.h"

struct store {
	const struct store_options *o;
	struct store_counts counts;
	uint64_t
		data; /* a number that this directory was given when it was new, and no other has */
	uint64_t run; /* how often this node has been started */
	uint64_t ids; /* given to new ranges in this run */
	uint64_t cluster;
	uint64_t ticks;
	_Atomic bool stopping;

	struct backend *b;
	struct shared_log log;
	struct arena arena; /* for what is unpacked, and gone soon */

	struct replica **replicas; /* by id, ascending */
	size_t n_replicas, replicas_cap;
	struct range_map map;     /* of those whose keys are known */
	struct raft_multi multi;  /* runs them */
	struct replica *arriving; /* that wait for the database to be durable */

	struct nodes nodes;
	struct requests requests;

	struct work_pool pool;   /* for struct look */
	size_t looks;            /* under way */
	struct replica *senders; /* of ranges that are on their way to other nodes, ... */
	uint64_t sending;        /* ... and how many bytes these have */

	/* Numbers of what is to be durable: the last one that is wanted, that the database was
	 * asked for, and that has come. */
	uint64_t durable_wanted, durable_asked, durable;
	struct mail durable_mail;
	uint64_t checkpoint; /* this number, and then the log can begin anew; 0: nobody waits */
};

/* store_has_members tells whether these are the nodes of the cluster. */
static inline bool store_has_members(const struct store *s, const uint64_t *members, size_t n)
{
	return n == s->o->n_members && memcmp(members, s->o->members, n * sizeof *members) == 0;
}

/* store_count looks how many ranges have leaders, and how many are awake. */
void store_count(struct store *s);

/* store_sync makes the log durable, for all groups that have saved something (raft/extra/multi.h). */
void store_sync(struct raft_multi *m);

/* store_want_durable has all that is written into the database by now made durable.
 * Returns: a number: it is when s->durable has reached that. */
uint64_t store_want_durable(struct store *s);

/* A look is a part of the database, as it is at one moment, read beside the store's work. */
struct look {
	struct backend_view view; /* first */
	struct work_pool_job job;
	struct mail mail;
	struct store *store;
	uint64_t range;
	/* In another thread, which may touch nothing but the look. Returns: false if there was no
	 * such view. */
	bool (*read)(struct look *l);
	/* In the store's thread. Ownership: l is its own. */
	void (*done)(struct look *l, bool ok);
	bool ok;
};

void look_begin(struct store *s, struct look *l);
void look_end(struct look *l);

/* --- range_snapshot.c: a range as it goes from one node to another -------------------- */

/* range_snapshot_make has one made of r for members that lack what its log has no more. */
void range_snapshot_make(struct replica *r);

/* range_snapshot_receive puts what has come in m in the place of what r has, and lets raft know of
 * it. A snapshot that is of no use, or damaged, changes nothing. Ownership: m holds nothing
 * afterwards. */
void range_snapshot_receive(struct replica *r, struct raft_message *m);

/* range_snapshot_missed: if r has one on its way to this node, it does not arrive. */
void range_snapshot_missed(struct replica *r, raft_id node);

/* range_snapshots_tick forgets those that have arrived, and has others sent again. */
void range_snapshots_tick(struct store *s);

/* --- checkpoint.c --------------------------------------------------------------------- */

/* checkpoint_consider begins the log anew if it has become long, as soon as the database has all
 * that the ranges have applied. */
void checkpoint_consider(struct store *s);

#endif
