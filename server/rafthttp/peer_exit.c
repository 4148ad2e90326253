/* SPDX-License-Identifier: Apache-2.0 */
/* Detects that a peer's process has exited. Its kernel then closes the streams of both directions,
 * and refuses new connections. If the streams broke without an orderly close, reconnects must fail
 * for EXIT_TIMEOUT_NS first: a network or a firewall may recover soon, and a leader should stay
 * leader. */
#include <assert.h>
#include <string.h>

#include "server/base/log.h"
#include "server/rafthttp/peer.h"

/* If a peer disconnects again within this time, the reconnect keeps its backoff. */
#define MIN_RECONNECT_NS (NET_SECOND_NS / 10)

#define EXIT_TIMEOUT_NS (NET_SECOND_NS / 10)

static struct early_link link_with(const struct peer *p)
{
	struct early_link l = {.refused = true,
		.closed = p->closed,
		.down_time = net_now(p->t->o->dialer->net) - p->disconnected_ns};

	for (int i = 0; i < STREAMS; i++) {
		l.has_inbound = l.has_inbound || p->in[i].open;
		l.has_outbound = l.has_outbound || p->out[i].x;
	}
	for (size_t i = 0; i < p->urls.n; i++)
		l.refused = l.refused && p->refused[i];
	return l;
}

void peer_stream_opened(struct peer *p)
{
	p->closed = false;
	if (p->t->o->renewed)
		p->t->o->renewed(p->t->o->arg, p->id);
	if (!p->ended)
		return;
	p->ended = false;
	p->t->o->back(p->t->o->arg, p->id);
}

void peer_stream_ended(struct peer *p)
{
	uint64_t now = net_now(p->t->o->dialer->net), before = p->disconnected_ns;
	struct early_link l = link_with(p);

	if (p->leaving || l.has_inbound || l.has_outbound)
		return;
	p->disconnected_ns = now;
	memset(p->refused, 0, p->urls.n * sizeof *p->refused);
	for (int i = 0; i < STREAMS && now - before > MIN_RECONNECT_NS; i++)
		stream_in_retry_now(&p->in[i]);
}

void peer_refused(struct peer *p, const struct http_request *r, uint64_t begun_ns)
{
	assert(!p->leaving && r->refused);
	for (size_t i = 0; i < p->urls.n; i++)
		if (p->clients[i] == r->client && begun_ns >= p->disconnected_ns)
			p->refused[i] = true;
	struct early_link l = link_with(p);
	if (!p->disconnected_ns || !early_link_is_dead(&l, EXIT_TIMEOUT_NS))
		return;
	if (!p->ended)
		log_info("a member has closed its connections, and refuses new ones: its process "
			 "has ended, or a firewall is in the way",
			LOG_ID("local-member-id", p->t->o->self), LOG_ID("remote-peer-id", p->id));
	p->ended = true;
	p->t->o->ended(p->t->o->arg, p->id);
}
