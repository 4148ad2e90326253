/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state of the checked cluster. It includes the library's heap, so memcpy saves and restores
 * it. For that, the program is linked with --wrap=malloc.
 */
#ifndef RAFT_TEST_CHECKER_STATE_H
#define RAFT_TEST_CHECKER_STATE_H

#include "raft/simulation/disk.h"
#include "raft/simulation/safety.h"
#include "raft/test/checker/members.h"

enum { INDEX_MAX = 255, TERM_MAX = 1023 };

/* ---- The choices that raft.h leaves to an application ---------------------- */

enum begin {
	BEGIN_BOOTSTRAP,
	BEGIN_SNAPSHOT_1,
	BEGIN_SNAPSHOT_2,
	BEGIN_BACKUP, /* a snapshot of a later term */
	BEGIN_SNAPSHOT_0,
	BEGIN_SNAPSHOT_0_ON_ALL, /* also on the nodes that join later */
	BEGINS,
};

enum io {
	IO_SYNC,
	IO_LATE_ADVANCE, /* the node gets messages and ticks between Ready and Advance */
	IO_ASYNC,
	IOS,
};

enum restart {
	RESTART_FROM_SNAPSHOT,
	RESTART_FROM_APPLIED,
	RESTART_OWN_STORAGE, /* from `applied`, with a storage that knows the members there */
	RESTARTS,
};

/* It does not change during a run. The voters have the lowest ids, and the learners follow. */
struct setup {
	unsigned nodes, voters, learners;
	enum begin begin;
	enum io io;
	enum restart restart;
	unsigned commit_in_votes; /* a set of nodes */
	unsigned fast_clocks;     /* a set of nodes */
	bool pre_vote, check_quorum, step_down_on_removal;
	bool lease_reads;
	bool single_entries; /* in each MsgApp, and to apply at a time */
	bool stops_removed;  /* a removed node stops as early as raft.h allows */
	bool compacts_at_once;
	bool demands_progress;
};

extern struct setup setup;

#define node_for_each(id) for (unsigned id = 1; id <= setup.nodes; id++)

/* Short timeouts make runs short. A lease needs some more ticks. */
static inline int setup_election_tick(void)
{
	return setup.lease_reads ? 7 : 4;
}

/* ---- The state ------------------------------------------------------------- */

struct node {
	struct raft_disk disk; /* must be first */
	struct raft_rawnode *rn;
	const struct raft_ready *ready; /* saved and sent, but not applied; or NULL */
	raft_index applied;
	struct members members; /* as of applied, as the library has returned them */
	unsigned next_tick_time;

	bool is_reading;
	raft_index read_floor; /* the read is stale with a lower index */

	/* For safety.c. A restart resets them. */
	raft_index checked_commit;
	raft_term checked_term;
	raft_id checked_vote;
	raft_term won_term;
};

/* Events wait in channels. A channel leads to a node from another node, or from one of these. */
enum { FROM_DISK = 0, FROM_APPLY = NODES_MAX + 1, SOURCES };

struct event {
	struct event *next;
	unsigned from, to;
	struct raft_message m; /* zeros for local work, unless the writes are asynchronous */
};

struct committed_entry {
	uint16_t term;
	uint16_t leader_term;   /* of the first leader that has committed it */
	struct members members; /* after this entry, by the model */
};

enum { HEAP_BYTES = 2 << 20, HEAP_UNIT_BYTES = 32, HEAP_CLASSES = 256 };

struct state {
	struct node node[NODES_MAX + 1];
	struct event *events;           /* of all channels; the oldest is first */
	uint8_t stalled[NODES_MAX + 1]; /* [to]: the set of sources whose events wait */
	unsigned partition;             /* the set of nodes on one side */
	unsigned stopped;               /* the set of nodes that are down for good */
	unsigned leaving;               /* the set of nodes whose removal was proposed */
	uint32_t writes;                /* proposed so far; each has its number as its payload */
	uint64_t entropy;

	struct raft_safety *safety;
	raft_index committed;     /* the highest index on any node so far */
	raft_index applied;       /* likewise */
	uint32_t committed_write; /* the highest number */
	struct committed_entry log[INDEX_MAX + 1];
	uint8_t leader[TERM_MAX + 1];

	void *free_list[HEAP_CLASSES]; /* [the size of a block, in units] */
	size_t heap_used;
	_Alignas(16) char heap[HEAP_BYTES]; /* must be last */
};

extern struct state state;

void state_clear(void);
/* Pointers in a copy lead into `state`, so you can only copy it back. */
void state_copy(struct state *to, const struct state *from);

/* state_exceeds ends the program, because a run does not fit into the checker's arrays. */
_Noreturn void state_exceeds(const char *limit);

/* ---- Inside the nodes: for the checks, and not for the application ---------- */

static inline struct raft *raft_of(unsigned id)
{
	return state.node[id].rn->raft;
}

static inline bool is_leader(unsigned id)
{
	return raft_of(id)->state == RAFT_STATE_LEADER;
}

static inline bool is_stopped(unsigned id)
{
	return state.stopped & BIT(id);
}

static inline raft_index first_index_of(unsigned id)
{
	return raft_log_first_index(&raft_of(id)->raft_log);
}

static inline raft_index last_index_of(unsigned id)
{
	return raft_log_last_index(&raft_of(id)->raft_log);
}

const struct raft_entry *entry_of(unsigned id, raft_index index);
struct members members_in_force(unsigned id);

#endif
