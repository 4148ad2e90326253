/* SPDX-License-Identifier: Apache-2.0 */
/* replica: a range as this node has it: a member of the range's Raft group, and what it has
 * applied. raft/extra/multi.c runs all of them together.
 *
 * A node hears of a range before it has it, when others have split one that it is behind with. Such
 * a replica knows no keys (range.id is 0), and is silent: mostly the split turns up here, too. If the
 * other range comes whole instead, without the keys that it has given away, the new one takes part,
 * votes, and gets a snapshot. */
#ifndef SERVER_RAFTSTORE_REPLICA_H
#define SERVER_RAFTSTORE_REPLICA_H

#include "raft/extra/multi.h"
#include "server/raftstore/range.h"
#include "server/raftstore/raftstore.pb-c.h"

struct store;

/* Logs begin behind this index, in this term: so 0 means that somebody knows nothing, and needs a
 * snapshot. */
enum { FIRST_INDEX = 5, FIRST_TERM = 5 };

/* A request whose answer this replica owes. */
struct part {
	struct part *next;
	raft_id from;     /* the node, ... */
	uint64_t request; /* ... and its number for it */
	raft_term term;   /* in which it was proposed */
	/* Of a read: the question to the others that it waits for, and, when that is answered, the
	 * index that has to be applied; 0: not yet. */
	uint64_t question;
	raft_index index;
	size_t len;
	uint8_t get[]; /* its RangeRequest */
};

struct parts {
	struct part *first, *last; /* NULL: none */
};

struct replica {
	struct raft_group group; /* first */
	struct store *store;

	/* What the database has of it, beside its keys. If that is nothing (id 0), start may be
	 * known all the same, which never changes. */
	struct range range;
	raft_index applied;
	raft_term applied_term;
	int64_t revision;
	uint64_t size;
	bool changed; /* since that was written there */

	/* Its log as raft reads it (replica_log.c). */
	struct raft_storage storage;
	struct raft_memory_storage *entries;
	raft_index durable; /* applied by it, and durable in the database */

	/* One that is made for others, or on its way to them (range_snapshot.c). */
	bool making;
	struct raft_snapshot *snapshot; /* when it is made */
	unsigned snapshot_ticks;        /* since then */
	uint64_t sending;               /* its bytes; 0: there is none */
	struct replica *next_sending;

	struct parts reads, proposals; /* oldest first */
	uint64_t question;

	/* What it waits for until the database is durable: to be there, or to take part in what a
	 * snapshot says. */
	struct replica *next_arriving;
	uint64_t arrives; /* store_want_durable's number; 0: it does not wait */
	struct raft_message arrival;
	struct raft_rawnode *paused; /* its node, meanwhile */

	bool splitting; /* it is looked for where */
	uint64_t uncut; /* the size at which there was no place to cut it; 0: there was */
	bool strange;   /* it was heard of, and is silent */
};

/* replica_find gives a replica by its range's id; NULL: there is none. replica_get makes one, of
 * which no more is known. */
struct replica *replica_find(const struct store *s, uint64_t id);
struct replica *replica_get(struct store *s, uint64_t id);

/* replica_of is the replica whose range stands in the map. */
#define replica_of(range_) container_of(range_, struct replica, range)

/* replica_in is the replica of a group. */
static inline struct replica *replica_in(struct raft_group *g)
{
	return (struct replica *)g;
}

/* replica_start has it take part, and go on where its log and the database stand. */
void replica_start(struct replica *r);

/* replica_stop ends that. What it has promised stays. */
void replica_stop(struct replica *r);

/* replica_arrive has it take part as soon as all that the database has of it now is durable; and
 * take in `arrival` first, if that holds a message. */
void replica_arrive(struct replica *r);

/* replica_free forgets it, without telling anybody. */
void replica_free(struct replica *r);

/* replica_leader is the node that leads; 0: not known, or r takes no part. */
raft_id replica_leader(const struct replica *r);
static inline bool replica_leads(const struct replica *r)
{
	return replica_leader(r) == r->group.multi->self;
}

/* replica_world is what all groups have in common (raft/extra/multi.h), but for how they send. */
void replica_before(struct raft_group *g);
void replica_after(struct raft_group *g);
bool replica_owes(struct raft_group *g);

/* --- replica_log.c -------------------------------------------------------------------- */

/* replica_log_begin empties the log: it goes on behind this entry. replica_log_restart has the shared
 * log say so, too. */
void replica_log_begin(struct replica *r, raft_index index, raft_term term);
void replica_log_restart(struct replica *r, raft_index index, raft_term term);

/* replica_log_saved takes in a MsgStorageAppend that was saved, now or before this start. Its
 * entries replace those that they contradict. */
void replica_log_saved(struct replica *r, const struct raft_message *m);

/* replica_log_state gives all that the log has, as it is written into a new one. Ownership: the
 * caller frees *m. */
void replica_log_state(const struct replica *r, struct raft_message *m);

raft_index replica_log_first(const struct replica *r);
raft_index replica_log_last(const struct replica *r);

/* replica_log_has tells whether the log has this entry, or begins behind it. */
bool replica_log_has(const struct replica *r, raft_index index, raft_term term);

/* replica_log_compact forgets the entries up to index. */
void replica_log_compact(struct replica *r, raft_index index);

/* --- replica_state.c: where it stands, in the database -------------------------------- */

/* replica_state_key makes the key of a range's state, in the bucket META. Returns: its length. */
enum { STATE_KEY = 5 + 8 };
size_t replica_state_key(uint64_t id, uint8_t key[STATE_KEY]);

/* replica_state_save writes it into the database's batch. */
void replica_state_save(struct replica *r);

/* replica_state_set makes r what st says; its keys must not overlap those of others. */
void replica_state_set(struct replica *r, const Raftstore__RangeState *st);

/* replica_state_begin makes a new range of the id, the version and the keys of `range`, with an
 * empty log, and writes both down. Returns: its replica. */
struct replica *replica_state_begin(
	struct store *s, const struct range *range, int64_t revision, uint64_t size);

#endif
