/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/network.h"

#include "raft/memory.h"

#include <assert.h>
#include <stdlib.h>

struct raft_packet {
	struct raft_network *net;
	unsigned to, incarnation; /* at most the incarnation of host[to] */
	void (*arrive)(void *payload, bool lost);
	void *payload;
};

static struct raft_host *host_of(const struct raft_network *net, unsigned id)
{
	assert(id >= 1 && id <= net->nodes);
	return &net->host[id];
}

void raft_network_init(struct raft_network *net, struct raft_clock *clock, unsigned nodes)
{
	*net = (struct raft_network){
		.clock = clock,
		.nodes = nodes,
		.host = raft_calloc(nodes + 1, sizeof(*net->host)),
		.unplugged = raft_calloc(nodes + 1, sizeof(*net->unplugged)),
		.cut = raft_calloc(nodes + 1, sizeof(*net->cut)),
	};
	for (unsigned from = 0; from <= nodes; from++)
		net->cut[from] = raft_calloc(nodes + 1, sizeof(**net->cut));
}

void raft_network_free(struct raft_network *net)
{
	for (unsigned id = 1; id <= net->nodes; id++)
		raft_network_stop(net, id);
	raft_clock_run(net->clock, UINT64_MAX);
	for (unsigned id = 1; id <= net->nodes; id++) {
		raft_network_flush_rx(net, id);
		free(net->host[id].rx_queue);
	}
	assert(!net->clock->first); /* a lost packet has sent no new one */
	free(net->clock->events.v);
	for (unsigned from = 0; from <= net->nodes; from++)
		free(net->cut[from]);
	free(net->host);
	free(net->unplugged);
	free(net->cut);
}

/* ---- Incarnations ------------------------------------------------------- */

void raft_network_start(struct raft_network *net, unsigned id)
{
	struct raft_host *h = host_of(net, id);

	h->incarnation++;
	h->up = true;
}

void raft_network_stop(struct raft_network *net, unsigned id)
{
	host_of(net, id)->up = false;
}

bool raft_network_is_current(const struct raft_network *net, unsigned id, unsigned incarnation)
{
	const struct raft_host *h = host_of(net, id);

	assert(incarnation <= h->incarnation);
	return h->up && h->incarnation == incarnation;
}

/* ---- Packets ------------------------------------------------------------ */

enum raft_route raft_network_route(const struct raft_network *net, uint64_t from, uint64_t to)
{
	if (from > net->nodes || to > net->nodes || !net->host[to].up)
		return RAFT_ROUTE_DOWN;
	if (net->cut[from][to] || net->unplugged[from])
		return RAFT_ROUTE_CUT;
	return net->unplugged[to] ? RAFT_ROUTE_UNPLUGGED : RAFT_ROUTE_OPEN;
}

static void deliver(struct raft_packet *packet)
{
	struct raft_packet p = *packet;
	bool is_current = raft_network_is_current(p.net, p.to, p.incarnation);

	free(packet);
	p.arrive(p.payload, !is_current);
}

static void on_arrival(void *arg)
{
	struct raft_packet *p = arg;
	struct raft_host *h = host_of(p->net, p->to);

	if (h->rx_paused) {
		h->rx_queue = raft_grow(h->rx_queue, &h->rx_queue_cap, h->rx_queue_len + 1,
			sizeof(struct raft_packet *));
		h->rx_queue[h->rx_queue_len++] = p;
	} else {
		deliver(p);
	}
}

void raft_network_send(struct raft_network *net, unsigned to, uint64_t delay,
	void (*arrive)(void *payload, bool lost), void *payload)
{
	struct raft_packet *packet = raft_malloc(sizeof(*packet));

	assert(arrive);
	*packet = (struct raft_packet){
		.net = net,
		.to = to,
		.incarnation = host_of(net, to)->incarnation,
		.arrive = arrive,
		.payload = payload,
	};
	raft_clock_schedule(net->clock, delay, on_arrival, packet);
}

bool raft_network_flush_rx(struct raft_network *net, unsigned id)
{
	struct raft_host *h = host_of(net, id);
	bool any = h->rx_queue_len > 0;

	for (uint32_t i = 0; i < h->rx_queue_len; i++) {
		assert(h->rx_queue[i]->to == id);
		deliver(h->rx_queue[i]);
	}
	h->rx_queue_len = 0;
	return any;
}

void raft_network_resend(struct raft_network *net, unsigned id, uint64_t delay)
{
	struct raft_host *h = host_of(net, id);

	assert(h->rx_queue_len > 0);
	raft_clock_schedule(net->clock, delay, on_arrival, h->rx_queue[--h->rx_queue_len]);
}
