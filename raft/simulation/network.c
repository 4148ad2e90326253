/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/network.h"

#include "raft/memory.h"

#include <assert.h>
#include <stdlib.h>

struct raft_parcel {
	struct raft_network *net;
	unsigned to, life;
	void (*arrive)(void *letter, bool lost); /* of a letter */
	void (*happen)(void *what);              /* of a reminder */
	void *content;
};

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
	free(net->clock->agenda.v);
	for (unsigned id = 0; id <= net->nodes; id++) {
		raft_network_let_in(net, id);
		free(net->host[id].door);
		free(net->cut[id]);
	}
	free(net->host);
	free(net->unplugged);
	free(net->cut);
}

/* ---- Lives -------------------------------------------------------------- */

void raft_network_start(struct raft_network *net, unsigned id)
{
	net->host[id].life++;
	net->host[id].up = true;
}

void raft_network_stop(struct raft_network *net, unsigned id)
{
	net->host[id].up = false;
}

bool raft_network_lives(const struct raft_network *net, unsigned id, unsigned life)
{
	return net->host[id].up && net->host[id].life == life;
}

/* ---- Letters and reminders ---------------------------------------------- */

enum raft_route raft_network_route(const struct raft_network *net, uint64_t from, uint64_t to)
{
	if (from > net->nodes || to > net->nodes || !net->host[to].up)
		return RAFT_ROUTE_DOWN;
	if (net->cut[from][to] || net->unplugged[from])
		return RAFT_ROUTE_CUT;
	return net->unplugged[to] ? RAFT_ROUTE_UNPLUGGED : RAFT_ROUTE_OPEN;
}

static void hand_over(struct raft_parcel *parcel)
{
	struct raft_parcel p = *parcel;
	bool lives = raft_network_lives(p.net, p.to, p.life);

	free(parcel);
	if (p.arrive)
		p.arrive(p.content, !lives);
	else if (lives)
		p.happen(p.content);
}

static void knock(void *what)
{
	struct raft_parcel *p = what;
	struct raft_host *h = &p->net->host[p->to];

	if (h->closed && p->arrive) {
		h->door = raft_grow(
			h->door, &h->door_cap, h->door_len + 1, sizeof(struct raft_parcel *));
		h->door[h->door_len++] = p;
	} else {
		hand_over(p);
	}
}

static void post(struct raft_parcel p, uint64_t delay)
{
	struct raft_parcel *parcel = raft_malloc(sizeof(*parcel));

	assert(p.to >= 1 && p.to <= p.net->nodes);
	p.life = p.net->host[p.to].life;
	*parcel = p;
	raft_clock_plan(p.net->clock, delay, knock, parcel);
}

void raft_network_send(struct raft_network *net, unsigned to, uint64_t delay,
	void (*arrive)(void *letter, bool lost), void *letter)
{
	post((struct raft_parcel){.net = net, .to = to, .arrive = arrive, .content = letter},
		delay);
}

void raft_network_remind(struct raft_network *net, unsigned id, uint64_t after,
	void (*happen)(void *what), void *what)
{
	post((struct raft_parcel){.net = net, .to = id, .happen = happen, .content = what}, after);
}

bool raft_network_let_in(struct raft_network *net, unsigned id)
{
	struct raft_host *h = &net->host[id];
	bool any = h->door_len > 0;

	for (uint32_t i = 0; i < h->door_len; i++)
		hand_over(h->door[i]);
	h->door_len = 0;
	return any;
}

void raft_network_resend(struct raft_network *net, unsigned id, uint64_t delay)
{
	struct raft_host *h = &net->host[id];

	assert(h->door_len > 0);
	raft_clock_plan(net->clock, delay, knock, h->door[--h->door_len]);
}
