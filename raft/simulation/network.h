/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The ground of a cluster in logical time: nodes that start and stop, the links between them, and
 * the letters that are on their way.
 *
 * The network never looks into a letter or a node, and it needs nothing of raft.h. So it serves
 * cluster.h as well as nodes that run another Raft. You decide how long a letter takes, and whether
 * chance loses it:
 *
 *	if (raft_network_route(net, from, to) == RAFT_ROUTE_OPEN && !rng_chance(&rng, 100))
 *		raft_network_send(net, to, 1 + rng_below(&rng, 5), arrive, payload);
 *	raft_clock_run(net->clock, net->clock->now + 5);
 *
 * A life of a node lasts from a start to the next stop or start. A letter or a reminder is for one
 * life: a node that has restarted gets nothing that was meant for it before.
 */
#ifndef RAFT_SIMULATION_NETWORK_H
#define RAFT_SIMULATION_NETWORK_H

#include "raft/simulation/event_queue.h"

/* A letter with its address. */
struct raft_packet;

/* The machine of one node. */
struct raft_host {
	unsigned incarnation; /* the number of its starts */
	bool up;
	bool rx_paused;                /* you set it: letters that arrive wait at the door */
	struct raft_packet **rx_queue; /* these letters, the oldest first */
	uint32_t rx_queue_len, rx_queue_cap;
};

struct raft_network {
	struct raft_clock *clock; /* several networks can share one */
	unsigned nodes;           /* their ids are 1 to nodes */
	struct raft_host *host;   /* [id] */

	/* You set these. They decide the route of later letters, not of those on their way. */
	bool *unplugged; /* [id]: all links from and to this node are cut */
	bool **cut;      /* [from][to] */
};

/* raft_network_init makes a network. All its nodes are down, and no link is cut. */
void raft_network_init(struct raft_network *net, struct raft_clock *clock, unsigned nodes);

/* raft_network_free stops all nodes, so that all letters are lost. It also frees the clock's
 * agenda. Requires: nobody else uses the clock. */
void raft_network_free(struct raft_network *net);

/* ---- Lives -------------------------------------------------------------- */

void raft_network_start(struct raft_network *net, unsigned id);
void raft_network_stop(struct raft_network *net, unsigned id);

/* raft_network_is_current tells whether a node is up, and still in this life. */
bool raft_network_is_current(const struct raft_network *net, unsigned id, unsigned incarnation);

/* raft_network_set_timer calls happen(what) after some time, unless the node's life ends before. */
void raft_network_set_timer(struct raft_network *net, unsigned id, uint64_t after,
	void (*callback)(void *arg), void *arg);

/* ---- Letters ------------------------------------------------------------ */

/* If a route has several obstacles, the first one in this list counts. */
enum raft_route {
	RAFT_ROUTE_OPEN,
	RAFT_ROUTE_DOWN,      /* the receiver is down, or one of the ids is no node's */
	RAFT_ROUTE_CUT,       /* the link is cut, or the sender is unplugged */
	RAFT_ROUTE_UNPLUGGED, /* the receiver is unplugged */
};

/* raft_network_route tells whether a letter could get from one node to another now. The ids may be
 * any numbers, because a change of members may name anyone. Sender 0 is somebody outside. */
enum raft_route raft_network_route(const struct raft_network *net, uint64_t from, uint64_t to);

/* raft_network_send calls arrive(letter, lost) exactly once, after the delay at the earliest. lost
 * is true if the receiver is not up in the life for which the letter was sent.
 * Ownership: the letter stays yours, so arrive() frees it. */
void raft_network_send(struct raft_network *net, unsigned to, uint64_t delay,
	void (*arrive)(void *payload, bool lost), void *payload);

/* raft_network_flush_rx hands over the letters that wait at a node's door, also if it is closed.
 * Returns: false if there was none. */
bool raft_network_flush_rx(struct raft_network *net, unsigned id);

/* raft_network_resend takes the newest letter from a node's door, and lets it arrive again after
 * the delay. Requires: a letter waits there. */
void raft_network_resend(struct raft_network *net, unsigned id, uint64_t delay);

#endif
