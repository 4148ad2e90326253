/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Many Raft groups on one node. Some stores split their data into parts, and replicate each part by
 * its own Raft group. Such a node has thousands of groups. If each worked alone, every write would
 * need a sync, and every heartbeat a message. Here all groups work together, in rounds:
 *
 *	1. each group with work does it (raft/extra/app.h)
 *	2. messages that need no sync are sent, for all groups together
 *	3. the disk is synced once
 *	4. the messages that had to wait for the sync are sent
 *
 * An idle group sleeps: it has no ticks and no heartbeats, and costs nothing. Its members rely on
 * the leader's node being alive. The application checks this once for all groups.
 *
 *	leader                                         follower
 *	  | idle, and all members have the same log       |
 *	  |-------------- an envelope: rest ------------->| has applied that log: sleeps
 *	  | sleeps                                        |
 *	  :                                               :
 *	  | its node dies                                 | forgets its leader; another is elected
 *
 * Any other message wakes a member, also a follower's read. Only a late response to a heartbeat
 * does not. If a member has missed that envelope, it stays awake and receives no heartbeats. So it
 * asks for votes after its election timeout. That wakes the others. A learner can't campaign, so it
 * sends a request that only wakes them.
 *
 * Groups may have different members, and may change them. Each group asks its raft_rawnode who they
 * are. Every member on another node must be among the neighbours; messages to other nodes are
 * dropped. Wake a group before you propose a change.
 *
 * The application calls
 *
 *	raft_multi_tick(m)              at regular intervals
 *	raft_multi_receive(g, e)        for each envelope from another node
 *	raft_multi_touch(g)             after it has used the group's raft_rawnode, for a proposal or a read
 *	raft_multi_work(m)              after each of these
 */
#ifndef RAFT_MULTI_H
#define RAFT_MULTI_H

#include "raft/extra/app.h"

struct raft_multi;

/* A message from a group's member on this node to its member on another node. */
struct raft_envelope {
	uint64_t group;
	/* true: the leader says that the group can sleep. m has the leader's term and the index of
	 * its last entry. false: m is a message for raft. */
	bool rest;
	struct raft_message m;
};

struct raft_envelopes {
	struct raft_envelope *v;
	uint32_t len, cap;
};

/* Another node, and the envelopes that wait to be sent to it. */
struct raft_neighbour {
	raft_id id;
	bool alive, heard;           /* it is alive now; it has been alive at least once */
	struct raft_envelopes now;   /* can be sent before the sync */
	struct raft_envelopes saved; /* must wait for the sync */
};

/* A group's member on this node. */
struct raft_group {
	/* Must be first. app.ops->send is raft_multi_send. app.rn is NULL if it is not started. */
	struct raft_app app;
	struct raft_multi *multi; /* set once, by raft_multi_add */
	uint64_t id;

	struct raft_group *next; /* in the list of all groups */
	struct raft_group *next_busy;
	bool busy; /* it is in multi->busy, or waits in the current round; never in both */

	struct raft_group *prev_awake, *next_awake;
	bool awake;        /* it is in the list multi->awake */
	int idle;          /* ticks without an event */
	int waited;        /* ticks since it last checked whether it must wake the others */
	int stand_in;      /* ticks until it campaigns; 0: when raft decides */
	raft_term offered; /* the term in which it last tried to hand over to another node */
};

struct raft_multi_ops {
	/* sync makes everything durable that the groups have saved (raft_app_ops.save). */
	void (*sync)(struct raft_multi *m);
	/* post sends the envelopes to a node, in one message. It takes over their contents. If
	 * one of them is a MsgVote, it syncs first: the candidate's last entry may be of this round. */
	void (*post)(struct raft_multi *m, raft_id to, struct raft_envelope *envelopes, size_t len);
	/* before and after are called around a busy group's Ready, also if it has none. They may be
	 * NULL. */
	void (*before)(struct raft_group *g);
	void (*after)(struct raft_group *g);
	/* owes tells whether a client waits for an answer from this group. Then it stays awake. */
	bool (*owes)(struct raft_group *g);
};

/* Students write the code that changes the lists, and their tests report
 * their mistakes. So multi.c asserts only the duties of the application. */
struct raft_multi {
	const struct raft_multi_ops *ops;
	raft_id self;
	struct raft_neighbour *neighbours; /* without self; the application may add more */
	size_t neighbours_len;
	int idle_ticks; /* a group sleeps after this number of ticks without an event */

	struct raft_group *groups, *busy, *awake;
	size_t awake_len; /* the length of the list awake */
};

/* raft_multi_add adds a group, which can't be removed. Call raft_multi_start when you have made the
 * group's raft_rawnode. */
void raft_multi_add(struct raft_multi *m, struct raft_group *g);
void raft_multi_start(struct raft_group *g);

/* raft_multi_wake wakes a group: it gets ticks again. */
void raft_multi_wake(struct raft_group *g);

/* raft_multi_touch notes that g has something to do in the next round. */
void raft_multi_touch(struct raft_group *g);

/* raft_multi_work works in rounds until no group has anything left to do. */
void raft_multi_work(struct raft_multi *m);

/* raft_multi_send is raft_app_ops.send for groups. It adds the message to the envelopes for
 * its node. */
void raft_multi_send(struct raft_app *a, struct raft_message *m);

/* raft_multi_receive handles an envelope, and takes over its contents. */
void raft_multi_receive(struct raft_group *g, struct raft_envelope *envelope);

/* raft_multi_tick advances the clocks of all groups that are awake by one tick. */
void raft_multi_tick(struct raft_multi *m);

/* Call raft_multi_node_died if another node is not heard any more, and raft_multi_node_returned
 * when it is heard again. Requires: the node is a neighbour. */
void raft_multi_node_died(struct raft_multi *m, raft_id node);
void raft_multi_node_returned(struct raft_multi *m, raft_id node);

/* raft_multi_free frees the envelopes of m. */
void raft_multi_free(struct raft_multi *m);

#endif
