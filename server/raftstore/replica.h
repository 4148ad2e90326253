/* SPDX-License-Identifier: Apache-2.0 */
/* replica: this node's copy of a range. It is a member of the range's Raft group, with the state
 * that it has applied. raft/extra/multi.c runs all replicas together.
 *
 * A node may receive messages for a range that it does not have yet: the others have split a range,
 * and this node has not applied the split. Such a replica knows no keys (range.id is 0), and sends
 * nothing. Usually the split arrives soon. But the old range may arrive as a snapshot instead,
 * without the keys that it has given away. Then the new replica joins its group, votes, and gets a
 * snapshot. A new node gets all its ranges in this way (move.h). */
#ifndef SERVER_RAFTSTORE_REPLICA_H
#define SERVER_RAFTSTORE_REPLICA_H

#include "raft/extra/multi.h"
#include "server/raftstore/members.h"
#include "server/raftstore/range.h"
#include "server/raftstore/raftstore.pb-c.h"

struct backend;
struct store;

/* Logs begin after this index, in this term. So index 0 means that a replica has no data, and needs
 * a snapshot. */
enum { FIRST_INDEX = 5, FIRST_TERM = 5 };

/* A request whose answer this replica owes. */
struct pending {
	struct pending *next;
	raft_id from;     /* the node that asked */
	uint64_t request; /* that node's number for the request */
	raft_term term;   /* in which it was proposed */
	/* For a read: the number of the ReadIndex request that it waits for, and the index that
	 * must be applied first. index is 0 until that request is answered. */
	uint64_t read_seq;
	raft_index index;
	size_t len;
	uint8_t get[]; /* its RangeRequest */
};

struct pending_queue {
	struct pending *first, *last; /* NULL: none */
};

struct replica {
	struct raft_group group; /* first */
	struct store *store;

	/* Its state in the database, apart from its keys. Without such a state (id 0), start may
	 * still be known, since it never changes. */
	struct range range;
	struct members members;
	raft_index applied;
	raft_term applied_term;
	int64_t revision;
	uint64_t size;          /* always equals keys_size() of its range */
	raft_index split_index; /* the entry by which it was last split (split.h) */
	raft_term split_term;
	bool changed; /* since this state was last written to the database */

	/* Its log as raft reads it (replica_log.c). */
	struct raft_storage storage;
	struct raft_memory_storage *entries;
	raft_index durable;        /* applied by it, and durable in the database */
	raft_index durable_before; /* the same at the last checkpoint */

	/* A snapshot that is being made for other nodes, or sent to them (range_snapshot.c). */
	bool generating;
	struct raft_snapshot *snapshot; /* once it is made */
	unsigned snapshot_ticks;        /* since then */
	uint64_t sending;               /* the snapshot's size; 0: none is being sent */
	struct replica *next_sending;

	struct pending_queue reads, proposals; /* oldest first */
	uint64_t read_seq;

	/* The replica waits for the database to be durable before it starts, or before it continues
	 * from a snapshot. */
	struct replica *next_waiting;
	uint64_t resume_at; /* store_want_durable's number; 0: it does not wait */
	struct raft_message pending_snapshot;
	struct raft_rawnode *paused; /* its node, meanwhile */

	raft_index members_since; /* the last change of members that was applied in this run */

	bool splitting;             /* the search for the split key is running */
	uint64_t unsplittable_size; /* the size at which no split key was found; 0: one was found */
	bool start_deferred;        /* known only from messages; it sends nothing */
};

/* replica_find returns the replica of the range with this id, or NULL. replica_get creates an empty
 * replica if there is none. */
struct replica *replica_find(const struct store *s, uint64_t id);
struct replica *replica_get(struct store *s, uint64_t id);

/* replica_of returns the replica of a range in the map. */
#define replica_of(range_) container_of(range_, struct replica, range)

/* replica_in is the replica of a group. */
static inline struct replica *replica_in(struct raft_group *g)
{
	return (struct replica *)g;
}

/* replica_start starts the replica in its group, from the state in its log and the database. */
void replica_start(struct replica *r);

/* replica_stop stops the replica. It keeps the state that it has promised to keep. */
void replica_stop(struct replica *r);

/* replica_resume_when_durable starts the replica as soon as its current data in the database is durable. If
 * `arrival` holds a message, the replica handles that first. */
void replica_resume_when_durable(struct replica *r);

/* replica_free frees the replica, and answers no waiting request. */
void replica_free(struct replica *r);

/* replica_leader returns the node that leads; 0 if that is unknown, or r is not running. */
raft_id replica_leader(const struct replica *r);
static inline bool replica_leads(const struct replica *r)
{
	return replica_leader(r) == r->group.multi->self;
}

/* The callbacks that all groups share (raft/extra/multi.h), except the one for sending. */
void replica_before(struct raft_group *g);
void replica_after(struct raft_group *g);
bool replica_has_pending(struct raft_group *g);

/* --- replica_log.c -------------------------------------------------------------------- */

/* replica_log_begin empties the log, which then continues after this entry. replica_log_restart
 * also records that in the shared log. */
void replica_log_begin(struct replica *r, raft_index index, raft_term term);
void replica_log_restart(struct replica *r, raft_index index, raft_term term);

/* replica_log_saved adds a MsgStorageAppend that was saved, now or before this start. Its entries
 * replace conflicting entries. */
void replica_log_saved(struct replica *r, const struct raft_message *m);

/* replica_log_state returns the whole log in *m, for writing into a new shared log.
 * Ownership: the caller frees *m. */
void replica_log_state(const struct replica *r, struct raft_message *m);

raft_index replica_log_first(const struct replica *r);
raft_index replica_log_last(const struct replica *r);

/* replica_log_has reports whether the log has this entry, or begins right after it. */
bool replica_log_has(const struct replica *r, raft_index index, raft_term term);

/* replica_log_compact forgets the entries up to index. */
void replica_log_compact(struct replica *r, raft_index index);

/* --- replica_state.c: its state in the database -------------------------------------- */

/* replica_state_key makes the key of a range's state, in the bucket META. Returns: its length. */
enum { STATE_KEY = 5 + 8 };
size_t replica_state_key(uint64_t id, uint8_t key[STATE_KEY]);

/* replica_state_save writes the range's state into the database's batch. replica_state_put does
 * that for a replica without a store. */
void replica_state_save(struct replica *r);
void replica_state_put(struct backend *b, struct replica *r);

/* replica_state_is_valid checks a state that was read from a disk or from the network. */
bool replica_state_is_valid(const Raftstore__RangeState *st);

/* replica_state_set sets r's state to st. Its keys must not overlap those of other ranges. */
void replica_state_set(struct replica *r, const Raftstore__RangeState *st);

/* replica_state_begin creates a range with the id, version and keys of `range`, and an empty log.
 * It saves both. Returns: the range's replica. */
struct replica *replica_state_begin(struct store *s, const struct range *range,
	const struct members *members, int64_t revision, uint64_t size);

#endif
