/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A simulated cluster for tests of programs that are built on libraft. It has nodes, their disks, a
 * network and a clock, all in one process and in logical time. Nothing happens by itself, nothing
 * depends on the speed of the machine, and the same seed gives the same run.
 *
 * You write the state machine. This one is a sum:
 *
 *	static void add(void *state, const struct raft_entry *e)
 *	{
 *		*(long *)state += *(const char *)e->data;
 *	}
 *
 *	struct raft_machine sum = {.size = sizeof(long), .apply = add};
 *	struct raft_cluster *c = raft_cluster_new(
 *		&(struct raft_cluster_options){.nodes = 3, .machine = &sum, .seed = 1});
 *
 *	raft_id leader = raft_cluster_leader(c);
 *	raft_rawnode_propose(raft_cluster_rawnode(c, leader), "\7", 1);
 *	raft_cluster_tick(c, 2);
 *	assert(*(long *)raft_cluster_state(c, 1) == 7);
 *	raft_cluster_free(c);
 *
 * Use the raft_rawnode of a node to propose, to read, and to change the members. The cluster does
 * the work in the next raft_cluster_tick(). After each tick, messages arrive, nodes write to their
 * disks, and they apply entries, until nothing is left to do without more time.
 *
 * At each step, the cluster checks Election Safety, Log Matching and State Machine Safety (figure 3
 * of the paper). A violation stops the program with a message. So does a wrong argument, such as an
 * id that no node has. The nodes do only what raft.h asks for: their log is a MemoryStorage, and
 * they make a snapshot only in raft_cluster_compact().
 *
 * If your program has more than a state machine, such as its own files or many groups on a node,
 * describe a node by a struct raft_program. The cluster can't see the logs of such nodes, so it
 * does not check them.
 *
 * This header is for tests. It may change with any release of the library.
 */
#ifndef RAFT_SIMULATION_CLUSTER_H
#define RAFT_SIMULATION_CLUSTER_H

#include "raft/raft.h"

#ifdef __cplusplus
extern "C" {
#endif

struct raft_cluster;

/* ---- Nodes -------------------------------------------------------------- */

/* A state machine. Each node has a state of size bytes, which are zeros at first. */
struct raft_machine {
	size_t size;

	/* apply changes the state as a committed entry says. All nodes apply the same entries in
	 * the same order. Raft's own entries are left out. */
	void (*apply)(void *state, const struct raft_entry *e);

	/* read answers a read that was requested by raft_rawnode_read_index() with this context.
	 * The state then has everything that was written before the request. NULL: there are no
	 * such reads. */
	void (*read)(void *state, const struct raft_context *request);

	/* save returns a state as the data of a snapshot. restore replaces a state by such data.
	 * Both can be NULL if the state contains no pointers. Otherwise you need them, and
	 * restore(state, NULL, 0) must free the memory that the state points to: the cluster calls
	 * it when a node ends. */
	struct raft_buf *(*save)(const void *state);
	void (*restore)(void *state, const void *data, size_t len);
};

/* A node that is more than a state machine. It sends messages by raft_cluster_send(). */
struct raft_program {
	/* start makes a node, which begins with the data on its disk. Returns: never NULL. */
	void *(*start)(struct raft_cluster *c, raft_id id, void *arg);
	/* stop frees the node. It must not save anything: its process was killed. */
	void (*stop)(void *node);
	void (*tick)(void *node);
	/* receive handles a message, and takes over its contents. */
	void (*receive)(void *node, struct raft_message *m);
	/* work does everything that the node can do now. It may end with raft_cluster_crash() of
	 * this node. Returns: true if it did something, or if it still waits for something. */
	bool (*work)(void *node);
};

struct raft_cluster_options {
	unsigned nodes; /* their number; the ids are 1, 2, ... */
	uint64_t seed;  /* for all random choices */

	const struct raft_machine *machine;
	unsigned voters; /* nodes 1 to voters are members from the start, the others are not; 0: all
	                  * are */
	/* The configuration of the nodes. The cluster sets id, storage, applied and seed. NULL: an
	 * election timeout of 10 ticks, pre_vote, check_quorum and step_down_on_removal, and no log
	 * lines. The nodes always have raft_rawnode_enable_commit_in_votes().
	 * Requires: async_storage_writes is false. */
	const struct raft_config *config;

	/* Instead of these three: */
	const struct raft_program *program;
	void *arg; /* for its start() */
};

/* raft_cluster_new starts all nodes.
 * Ownership: it does not keep o, but o's pointers must stay valid as long as the cluster. */
RAFT_API struct raft_cluster *raft_cluster_new(const struct raft_cluster_options *o);
RAFT_API void raft_cluster_free(struct raft_cluster *c);

/* ---- Time --------------------------------------------------------------- */

/* raft_cluster_tick lets this number of ticks pass. With 0, nodes do what they can do without more
 * time. */
RAFT_API void raft_cluster_tick(struct raft_cluster *c, unsigned ticks);

/* ---- Faults ------------------------------------------------------------- */

/* raft_cluster_crash ends a node. It loses everything that it has not synced to its disk.
 * raft_cluster_start starts it again. */
RAFT_API void raft_cluster_crash(struct raft_cluster *c, raft_id id);
RAFT_API void raft_cluster_start(struct raft_cluster *c, raft_id id);

/* raft_cluster_cut with cut = true cuts the link from one node to another: all messages on it are
 * lost, also those that are already on their way. cut = false repairs it. RAFT_NONE means all
 * nodes. */
RAFT_API void raft_cluster_cut(struct raft_cluster *c, raft_id from, raft_id to, bool cut);

/* raft_cluster_disturb makes the network unreliable. Of a thousand messages, it loses the number
 * lost. Each of the others takes between least and most ticks, so messages can overtake each other.
 * A new cluster has 0 for all three. */
RAFT_API void raft_cluster_disturb(
	struct raft_cluster *c, unsigned lost, unsigned least, unsigned most);

/* raft_cluster_draw returns a random number below n, for your test. */
RAFT_API uint32_t raft_cluster_draw(struct raft_cluster *c, uint32_t n);

/* ---- Nodes with a state machine ----------------------------------------- */

/* raft_cluster_rawnode and raft_cluster_state return a node's raft_rawnode and state, or NULL if
 * the node is down. */
RAFT_API struct raft_rawnode *raft_cluster_rawnode(struct raft_cluster *c, raft_id id);
RAFT_API void *raft_cluster_state(struct raft_cluster *c, raft_id id);

/* raft_cluster_leader returns the leader. If there is none, it lets time pass until one is elected.
 * Returns: RAFT_NONE if there is no leader after 1000 ticks. */
RAFT_API raft_id raft_cluster_leader(struct raft_cluster *c);

/* raft_cluster_compact makes a snapshot of a node's state, and deletes the node's log up to there.
 * If a follower needs a deleted entry, the node sends it the snapshot. */
RAFT_API void raft_cluster_compact(struct raft_cluster *c, raft_id id);

/* ---- For programs ------------------------------------------------------- */

/* raft_cluster_send sends *m from node m->from to node m->to, and takes over its contents.
 * Returns: false if the message is already lost. */
RAFT_API bool raft_cluster_send(struct raft_cluster *c, struct raft_message *m);

#ifdef __cplusplus
}
#endif

#endif
