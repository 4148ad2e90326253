/* SPDX-License-Identifier: Apache-2.0 */
/* nodes: the other nodes of the cluster: which of them are alive, and the messages queued for them.
 *
 * Each node gets a parcel in every tick, even an empty one. That parcel is the heartbeat of all
 * groups. Sleeping groups send no heartbeats, and rely on their leader's node being alive
 * (raft/extra/multi.h). */
#ifndef SERVER_RAFTSTORE_NODES_H
#define SERVER_RAFTSTORE_NODES_H

#include "raft/extra/multi.h"
#include "server/raftstore/msg_batch.h"

struct store;

struct node {
	struct raft_neighbour *neighbour; /* NULL for this node itself */
	uint64_t incarnation;             /* its number of starts; 0: no message from it yet */
	uint64_t table_len;    /* the length of its roster; 0: unknown, or an older release */
	uint64_t move_bytes;   /* its store_options.move_bytes */
	int64_t move_credit;   /* ranges may begin to move to it while this is above 0 (move.c) */
	unsigned silent_ticks; /* ticks since its last message */
	bool heartbeat_due;    /* a parcel is due, even an empty one */
	bool missed;           /* messages may have been lost since the last tick */
	struct raft_entries items; /* of the next parcel */
	struct raft_entries bulk;  /* long items, which must not delay the others */
};

struct nodes {
	struct node v[NODE_ID_MAX + 1]; /* by id */
	struct raft_neighbour neighbours[NODE_ID_MAX];
	size_t round_robin;      /* for nodes_any */
	uint64_t minority_ticks; /* since a majority was last alive */
};

/* nodes_add_neighbours makes a neighbour of each node that is new in the roster. */
void nodes_add_neighbours(struct store *s);
void nodes_close(struct nodes *ns);

/* nodes_is_alive reports whether a node has been heard recently, or is this node. */
bool nodes_is_alive(const struct store *s, raft_id id);

/* nodes_any returns another node that is alive, and a different one each time; 0: there is none. */
raft_id nodes_any(struct store *s);

/* nodes_items returns the next parcel for a node, for an item of this length.
 * Returns: NULL if id is this node, or is unknown. */
struct raft_entries *nodes_items(struct store *s, raft_id id, size_t len);

void nodes_tick(struct store *s);

/* nodes_ended records that a node's process seems to have ended. Any message from it undoes
 * that. */
void nodes_ended(struct store *s, raft_id id);

/* nodes_missed records that messages between a node and this one may have been lost. */
void nodes_missed(struct store *s, raft_id id);

/* nodes_post puts letters into parcels, and sends them; nodes_send sends all that is left. */
void nodes_post(struct raft_multi *m, raft_id to, struct raft_envelope *envelopes, size_t len);
void nodes_send(struct store *s);

/* nodes_accept_batch records a sign of life from the parcel's sender.
 * Returns: false if the parcel must be ignored. */
bool nodes_accept_batch(struct store *s, const struct msg_batch *batch);

#endif
