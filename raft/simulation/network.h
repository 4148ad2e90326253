/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A simulated network in logical time: nodes that start and stop, the links between them, and the
 * packets in flight.
 *
 * Payloads are opaque, and the network needs nothing of raft.h. So it serves cluster.h as well as
 * nodes that run another Raft. You decide the delay of each packet, and whether it is dropped:
 *
 *	if (raft_network_route(net, from, to) == RAFT_ROUTE_OPEN && !rng_chance(&rng, 100))
 *		raft_network_send(net, to, 1 + rng_below(&rng, 5), arrive, payload);
 *	raft_clock_run(net->clock, net->clock->now + 5);
 *
 * An incarnation of a node lasts from a start to the next stop or start. Each packet is for one
 * incarnation: a node that has restarted gets nothing that was meant for it before.
 */
#ifndef RAFT_SIMULATION_NETWORK_H
#define RAFT_SIMULATION_NETWORK_H

#include "raft/simulation/event_queue.h"

/* A payload, with the incarnation that it is for. */
struct raft_packet;

/* The machine of one node. */
struct raft_host {
	unsigned incarnation; /* the number of its starts; it never decreases */
	bool up;
	bool rx_paused;                /* you set it: arriving packets wait in rx_queue */
	struct raft_packet **rx_queue; /* oldest first; only packets for this host */
	uint32_t rx_queue_len, rx_queue_cap;
};

struct raft_network {
	struct raft_clock *clock; /* several networks can share one */
	unsigned nodes;           /* their ids are 1 to nodes */
	struct raft_host *host;   /* [id]; host[0] is never up, and receives nothing */

	/* You set these. They decide the route of later packets, not of those in flight. */
	bool *unplugged; /* [id]: all links from and to this node are cut */
	bool **cut;      /* [from][to] */
};

/* raft_network_init makes a network. All its nodes are down, and no link is cut. */
void raft_network_init(struct raft_network *net, struct raft_clock *clock, unsigned nodes);

/* raft_network_free stops all nodes, so that all packets are lost. It also frees the clock's
 * event queue. Requires: nobody else uses the clock. */
void raft_network_free(struct raft_network *net);

/* ---- Incarnations ------------------------------------------------------- */

void raft_network_start(struct raft_network *net, unsigned id);
void raft_network_stop(struct raft_network *net, unsigned id);

/* raft_network_is_current tells whether a node is up, and still in this incarnation. */
bool raft_network_is_current(const struct raft_network *net, unsigned id, unsigned incarnation);

/* ---- Packets ------------------------------------------------------------ */

/* If a route has several obstacles, the first one in this list counts. */
enum raft_route {
	RAFT_ROUTE_OPEN,
	RAFT_ROUTE_DOWN,      /* the receiver is down, or one of the ids is no node's */
	RAFT_ROUTE_CUT,       /* the link is cut, or the sender is unplugged */
	RAFT_ROUTE_UNPLUGGED, /* the receiver is unplugged */
};

/* raft_network_route tells whether a packet could get from one node to another now. The ids may be
 * any numbers, because a change of members may name anyone. Sender 0 is a client outside. */
enum raft_route raft_network_route(const struct raft_network *net, uint64_t from, uint64_t to);

/* raft_network_send calls arrive(payload, lost) exactly once, after the delay at the earliest. lost
 * is true if the receiver is down, or has restarted since the packet was sent.
 * Ownership: the payload stays yours, so arrive() frees it. */
void raft_network_send(struct raft_network *net, unsigned to, uint64_t delay,
	void (*arrive)(void *payload, bool lost), void *payload);

/* raft_network_flush_rx delivers the packets in a node's rx_queue, even if rx_paused is set.
 * Returns: false if there was none. */
bool raft_network_flush_rx(struct raft_network *net, unsigned id);

/* raft_network_resend takes the newest packet from a node's rx_queue, and lets it arrive again
 * after the delay. Requires: rx_queue is not empty. */
void raft_network_resend(struct raft_network *net, unsigned id, uint64_t delay);

#endif
