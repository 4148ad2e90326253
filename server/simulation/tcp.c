/* SPDX-License-Identifier: Apache-2.0 */
#include "server/simulation/tcp.h"

#include <assert.h>
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>

#include "server/simulation/simulation.h"

enum {
	LATENCY_MIN_NS = 30000,
	LATENCY_MAX_NS = 300000,
	RETRANSMIT_MIN_MS = 200, /* as in Linux */
	RETRANSMIT_MAX_MS = 120000,
	SPLIT_PERCENT = 5,   /* of the sends arrive in two parts */
	CONTROL_PACKETS = 2, /* places in the ring that data leaves to FIN and RST */
	FIRST_EPHEMERAL_PORT = 32768,
};

static int index_of(const struct socket *s)
{
	return (int)(s - sim->tcp.sockets);
}

struct socket *tcp_peer(const struct socket *s)
{
	assert(s->kind == SOCKET_STREAM);
	return &sim->tcp.sockets[s->peer];
}

struct socket *tcp_new(enum socket_kind kind, int host)
{
	struct tcp *tcp = &sim->tcp;
	int i = 0;

	while (i < tcp->sockets_len && tcp->sockets[i].kind != SOCKET_FREE)
		i++;
	if (i == SOCKETS)
		process_fatal("there are too many sockets");
	if (i == tcp->sockets_len)
		tcp->sockets_len++;
	tcp->sockets[i] = (struct socket){
		.kind = kind, .host = host, .open = true, .epoll = -1, .listener = -1};
	return &tcp->sockets[i];
}

void tcp_notify(struct socket *s)
{
	s->changed = true;
	scheduler_wake(
		s->host, shared_channel(s->epoll < 0 ? s : &sim->tcp.sockets[s->epoll]), INT_MAX);
}

/* --- packets ---------------------------------------------------------------------------------- */

static const struct link *link_to(const struct socket *s)
{
	return &sim->hosts[s->host].faults.from[tcp_peer(s)->host];
}

static struct packet *packet_at(struct socket *s, unsigned i)
{
	return &s->packets[(s->packets_first + i) % SOCKET_PACKETS];
}

static void send_packet(struct socket *to, enum packet_kind kind, uint64_t end)
{
	const struct link *link = link_to(to);
	uint64_t delay_ns = (uint64_t)(link->delay_ns + (to->lags ? link->lag_ns : 0));
	uint64_t due_ns = sim->now_ns + random_between(LATENCY_MIN_NS + delay_ns * 4 / 5,
						LATENCY_MAX_NS + delay_ns);

	if (kind == PACKET_PROBE)
		due_ns += tcp_peer(to)->keep_idle_ns;
	if (to->packets_len && packet_at(to, 0)->kind == PACKET_PROBE)
		to->packets_len = 0; /* the connection is no longer idle */
	if (kind == PACKET_DATA && to->packets_len >= SOCKET_PACKETS - CONTROL_PACKETS) {
		packet_at(to, to->packets_len - 1)->end = end; /* it joins the last packet */
		return;
	}
	assert(to->packets_len < SOCKET_PACKETS);
	*packet_at(to, to->packets_len++) = (struct packet){kind, due_ns, end};
	sim->tcp.next_due_ns = MIN(sim->tcp.next_due_ns, due_ns);
}

static void send_rst(struct socket *from)
{
	if (!from->rst_sent)
		send_packet(tcp_peer(from), PACKET_RST, 0);
	from->rst_sent = true;
}

/* Frees the connection if neither end is open. */
static void release(struct socket *s)
{
	if (!s->open && !tcp_peer(s)->open)
		s->kind = tcp_peer(s)->kind = SOCKET_FREE;
}

static void receive_syn(struct socket *s)
{
	struct socket *listener = tcp_listener(s->host, s->port);

	if (!listener || sim->hosts[s->host].faults.closed_port == s->port) {
		send_rst(s);
		return;
	}
	s->open = s->connected = true;
	s->listener = index_of(listener);
	s->queued_ns = sim->now_ns;
	send_packet(tcp_peer(s), PACKET_SYN_ACK, 0);
	tcp_notify(listener);
}

static void receive_packet(struct socket *s, struct packet p)
{
	if (p.kind == PACKET_RST) {
		s->error = s->connected ? ECONNRESET : ECONNREFUSED;
		s->rst_received = true;
	} else if (link_to(s)->refused || s->rst_sent) {
		send_rst(s); /* the owner of s learns of it only when it sends */
		return;
	} else if (p.kind == PACKET_SYN) {
		receive_syn(s);
		return;
	} else if (!s->open) {
		if (p.kind != PACKET_FIN)
			send_rst(s);
		return;
	} else if (p.kind == PACKET_SYN_ACK) {
		s->connected = true;
	} else if (p.kind == PACKET_DATA) {
		assert(s->arrived < p.end && p.end <= s->sent);
		s->arrived = p.end;
	} else {
		s->fin_received = true;
	}
	tcp_notify(s);
}

/* Returns: when the next packet to s is due, or NEVER. */
static uint64_t deliver_to(struct socket *s)
{
	while (s->packets_len) {
		struct packet *p = packet_at(s, 0);

		if (p->due_ns > sim->now_ns)
			return p->due_ns;
		if (link_to(s)->cut || sim->hosts[s->host].faults.powered_off ||
			percent_chance(link_to(s)->loss_percent)) {
			s->retransmit_ns =
				MAX(s->retransmit_ns * 2, RETRANSMIT_MIN_MS * MILLISECOND_NS);
			s->retransmit_ns =
				MIN(s->retransmit_ns, RETRANSMIT_MAX_MS * MILLISECOND_NS);
			return p->due_ns = sim->now_ns + s->retransmit_ns;
		}
		s->retransmit_ns = 0;
		s->packets_first++;
		s->packets_len--;
		receive_packet(s, *p);
	}
	return NEVER;
}

uint64_t tcp_deliver(void)
{
	struct tcp *tcp = &sim->tcp;

	if (tcp->next_due_ns > sim->now_ns)
		return tcp->next_due_ns;
	tcp->next_due_ns = NEVER;
	for (int i = 0; i < tcp->sockets_len; i++) {
		if (tcp->sockets[i].kind != SOCKET_STREAM)
			continue;
		uint64_t due_ns = deliver_to(&tcp->sockets[i]); /* this may lower next_due_ns */
		tcp->next_due_ns = MIN(tcp->next_due_ns, due_ns);
	}
	return tcp->next_due_ns;
}

/* --- opening and closing ---------------------------------------------------------------------- */

struct socket *tcp_listener(int host, uint16_t port)
{
	for (int i = 0; i < sim->tcp.sockets_len; i++) {
		struct socket *s = &sim->tcp.sockets[i];

		if (s->kind == SOCKET_LISTENING && s->host == host && s->port == port)
			return s;
	}
	return NULL;
}

void tcp_connect(struct socket *s, int host, uint16_t port)
{
	struct socket *peer = tcp_new(SOCKET_STREAM, host);

	assert(s->kind == SOCKET_NEW);
	s->kind = SOCKET_STREAM;
	s->port = (uint16_t)(FIRST_EPHEMERAL_PORT | sim->tcp.ports_used++);
	s->peer = index_of(peer);
	s->lags = percent_chance(50);
	peer->open = false;
	peer->port = port;
	peer->peer = index_of(s);
	peer->lags = percent_chance(50);
	send_packet(peer, PACKET_SYN, 0);
}

static struct socket *first_in_backlog(const struct socket *listener)
{
	struct socket *first = NULL;

	for (int i = 0; i < sim->tcp.sockets_len; i++) {
		struct socket *s = &sim->tcp.sockets[i];

		if (s->kind == SOCKET_STREAM && s->listener == index_of(listener) &&
			(!first || s->queued_ns < first->queued_ns))
			first = s;
	}
	return first;
}

struct socket *tcp_accept(struct socket *listener)
{
	struct socket *s = first_in_backlog(listener);

	if (s)
		s->listener = -1;
	return s;
}

void tcp_shutdown(struct socket *s)
{
	if (s->connected && !s->fin_sent && !s->rst_received)
		send_packet(tcp_peer(s), PACKET_FIN, 0);
	s->fin_sent = true;
}

static void close_stream(struct socket *s)
{
	bool powered_off = sim->hosts[s->host].faults.powered_off;
	bool is_silent = powered_off || s->rst_received; /* the peer gets no FIN */

	s->open = false;
	s->epoll = s->listener = -1;
	if (!powered_off) {
		if (s->resets_at_close || s->read < s->arrived || !s->connected)
			send_rst(s);
		else
			tcp_shutdown(s);
	}
	if (is_silent && tcp_peer(s)->keep_idle_ns && !s->packets_len)
		send_packet(s, PACKET_PROBE, 0); /* the host answers by RST when it runs */
	release(s);
}

void tcp_stop_listening(struct socket *listener)
{
	for (struct socket *waiting; (waiting = tcp_accept(listener));) {
		waiting->resets_at_close = true;
		close_stream(waiting);
	}
	listener->kind = SOCKET_NEW;
}

void tcp_close(struct socket *s)
{
	assert(s->kind != SOCKET_FREE && s->open);
	if (s->kind == SOCKET_STREAM) {
		close_stream(s);
		return;
	}
	if (s->kind == SOCKET_LISTENING)
		tcp_stop_listening(s);
	s->kind = SOCKET_FREE;
}

void tcp_close_all(int host)
{
	for (int i = 0; i < sim->tcp.sockets_len; i++) {
		struct socket *s = &sim->tcp.sockets[i];

		if (s->kind != SOCKET_FREE && s->host == host && s->open)
			tcp_close(s);
	}
}

/* --- data ------------------------------------------------------------------------------------- */

static size_t space_in(const struct socket *s)
{
	assert(s->read <= s->arrived && s->arrived <= s->sent);
	return SOCKET_BUFFER_BYTES - (size_t)(s->sent - s->read);
}

uint32_t tcp_events(const struct socket *s)
{
	if (s->kind == SOCKET_LISTENING)
		return first_in_backlog(s) ? EPOLLIN : 0;
	if (s->kind != SOCKET_STREAM)
		return s->arrived ? EPOLLIN : 0;
	if (s->rst_received)
		return EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLHUP | (s->error ? EPOLLERR : 0);
	return (s->read < s->arrived ? EPOLLIN : 0) | (s->fin_received ? EPOLLIN | EPOLLRDHUP : 0) |
	       (s->fin_received && s->fin_sent ? EPOLLHUP : 0) |
	       (s->connected && space_in(tcp_peer(s)) ? EPOLLOUT : 0);
}

/* An error is reported once. */
static ssize_t take_error(struct socket *s, int otherwise)
{
	int error = s->error ? s->error : otherwise;

	s->error = 0;
	return -error;
}

ssize_t tcp_send(struct socket *s, const void *data, size_t len)
{
	struct socket *to = tcp_peer(s);
	uint8_t *ring = sim->tcp.buffers[s->peer];

	if (s->rst_received || s->fin_sent || s->rst_sent)
		return take_error(s, EPIPE);
	if (to->read == to->sent) /* so an idle connection touches only its first pages */
		to->read = to->arrived = to->sent = 0;

	size_t n = s->connected ? MIN(len, space_in(to)) : 0;
	size_t at = to->sent % SOCKET_BUFFER_BYTES, first = MIN(n, SOCKET_BUFFER_BYTES - at);
	s->wants_space = n < len || n == space_in(to);
	if (!n)
		return len ? -EAGAIN : 0;
	memcpy(ring + at, data, first);
	memcpy(ring, (const uint8_t *)data + first, n - first);
	if (n > 1 && percent_chance(SPLIT_PERCENT))
		send_packet(to, PACKET_DATA, to->sent + random_between(1, n - 1));
	to->sent += n;
	send_packet(to, PACKET_DATA, to->sent);
	add_to_digest(n);
	return (ssize_t)n;
}

ssize_t tcp_receive(struct socket *s, void *data, size_t len, bool peek)
{
	const uint8_t *ring = sim->tcp.buffers[index_of(s)];
	size_t n = MIN(len, (size_t)(s->arrived - s->read));
	size_t at = s->read % SOCKET_BUFFER_BYTES, first = MIN(n, SOCKET_BUFFER_BYTES - at);

	if (s->read == s->arrived)
		return s->fin_received ? 0 : take_error(s, s->rst_received ? 0 : EAGAIN);
	memcpy(data, ring + at, first);
	memcpy((uint8_t *)data + first, ring, n - first);
	if (peek)
		return (ssize_t)n;
	s->read += n;
	if (tcp_peer(s)->wants_space)
		tcp_notify(tcp_peer(s));
	return (ssize_t)n;
}
