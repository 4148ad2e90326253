/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Nodes that have many groups between them (raft/extra/multi.h), in logical time. Each group is a
 * simulated cluster (lab/sim) with its clients and its judge. What the groups of a node share is
 * made here, and counted: the disk's syncs, and the messages to another node.
 */
#ifndef LAB_COURSES_FUNCTIONS_GROUPS_H
#define LAB_COURSES_FUNCTIONS_GROUPS_H

#include "lab/labkit/words.h"
#include "raft/simulation/dice.h"
#include "raft/simulation/network.h"
#include "lab/cluster/sim_internal.h"
#include "raft/extra/multi.h"

enum {
	GROUPS_NODES = 3,
	GROUPS_IDLE = 10,     /* ticks without anything to do, after which a group sleeps */
	GROUPS_SILENT = 10,   /* ticks of silence, after which a node is taken for dead */
	GROUPS_ROUNDS = 1000, /* more of them without time going by, and there is no end to it */
};

struct groups;

/* A group's member on a node. */
struct groups_member {
	struct raft_group group; /* first */
	struct sim *sim;
	struct sim_node *n;
	unsigned reads; /* of clients, which raft has not been asked for yet */
	bool owes;      /* the application says so, whatever clients wait for */
};

struct groups_node {
	struct raft_multi multi; /* first */
	struct groups *all;
	struct raft_neighbour neighbours[GROUPS_NODES - 1];
	struct groups_member *members;     /* by number, from 0 */
	unsigned silent[GROUPS_NODES + 1]; /* [node]: ticks since it was heard */

	bool written;                       /* something that a sync has to make safe */
	unsigned syncs;                     /* those that had something to do */
	unsigned parcels[GROUPS_NODES + 1]; /* sent, [to] */
	unsigned letters[GROUPS_NODES + 1]; /* what was in them */
	unsigned rounds;                    /* since it was given something to do */
	struct lab_text calls; /* what it and its first group have called, if all->listen */
};

struct groups {
	unsigned nodes, len; /* how many */
	struct groups_node node[GROUPS_NODES + 1];
	struct raft_network net; /* letters wait at a node's door until it has its turn */
	struct raft_clock clock; /* the net's; it stands still, because letters take no time */
	unsigned ticks;
	uint64_t value; /* the last that a client has written */

	/* Whether a letter gets lost; NULL: none does. */
	bool (*lost)(struct groups *all, raft_id from, raft_id to, const struct raft_letter *l);
	bool strict;   /* a promise that is not on the disk ends the test (groups_promises.c) */
	bool listen;   /* note what is called */
	unsigned cuts; /* how often in a thousand moments the power fails */
	struct dice dice;
	raft_id fallen; /* the node whose power has failed */
};

/* groups_new makes nodes with len groups. Group number i has the id (i + 1) * apart: with 3, the
 * first node leads all of three nodes' groups as long as it lives; with 1, they share them. */
struct groups *groups_new(unsigned nodes, unsigned len, unsigned apart);

/* groups_settle lets the nodes do all that there is to do, without time going by. */
void groups_settle(struct groups *all);
/* groups_tick lets time go by. */
void groups_tick(struct groups *all, unsigned ticks);
/* groups_until does so until something holds. Returns: after how many ticks, or most + 1. */
unsigned groups_until(struct groups *all, bool (*holds)(const struct groups *all), unsigned most);

/* groups_leaderless counts the groups in which not all living members know a leader that lives. */
unsigned groups_leaderless(const struct groups *all);
bool groups_led(const struct groups *all); /* none is leaderless */
/* Whether all groups sleep, on all living nodes. */
bool groups_asleep(const struct groups *all);
/* groups_leader is the living member who leads group i, or NULL. */
struct groups_member *groups_leader(const struct groups *all, unsigned i);

/* groups_put and groups_get have a client ask group i, at a node; the answer comes later. */
void groups_put(struct groups *all, unsigned i, raft_id node);
void groups_get(struct groups *all, unsigned i, raft_id node);
/* groups_unanswered counts the questions that wait at living nodes. */
unsigned groups_unanswered(const struct groups *all);

/* groups_crash cuts the power of a node: what no sync has made safe is gone. */
void groups_crash(struct groups *all, raft_id node);
void groups_restart(struct groups *all, raft_id node);

/* groups_count_anew forgets what was counted. */
void groups_count_anew(struct groups *all);

/* groups_judge ends the test if anything has happened that Raft rules out. */
void groups_judge(struct groups *all);

/* --- for its own files ------------------------------------------------------------------------ */

/* groups_fail ends the test, and says where that is in the student's functions and in the test. */
_Noreturn void groups_fail(const char *expected, const char *seen);

/* What the members on a node call (groups_world.c). */
extern const struct raft_app_world groups_member_world;
extern const struct raft_multi_world groups_node_world;

/* groups_look: the judge sees what raft has done, before its next Ready is taken. */
void groups_look(struct groups_member *mb);
void groups_look_at_all(struct groups_node *n);

/* groups_find gives the node's member of the group with that id. */
struct groups_member *groups_find(struct groups_node *n, uint64_t id);

/* groups_check_letter ends the test if a letter that leaves promises what a crash would undo now;
 * groups_check_apply, if a client hears that something is written which it would undo. */
void groups_check_letter(struct groups_node *n, const struct raft_letter *l);
void groups_check_apply(struct groups_member *mb, const struct raft_entry *e);

#endif
