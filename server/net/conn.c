/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/conn.h"

#include <assert.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>
#include <linux/sockios.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "server/net/tls.h"

enum {
	/* Reads and writes of one connection per turn. Without a limit, a fast client could starve
	 * the others. */
	READS = 4,
	WRITES = 8,
	/* LINGER_MS: how long we wait for the client's FIN after ours. STUCK_SECONDS: how long a
	 * closing connection may make no progress in sending. */
	LINGER_MS = 1000,
	KEEP_ALIVE_SECONDS = 30,
	STUCK_SECONDS = 30,
	IDLE_BUFFER_MAX_BYTES = 4096, /* an idle connection frees a larger buffer */
};

static void at_end_of_turn(struct conn *c)
{
	if (!c->turn.posted)
		net_later(c->net, &c->turn);
}

void conn_close(struct conn *c)
{
	if (c->fd < 0)
		return;
	int fd = c->fd;
	c->fd = -1;
	assert(*c->link.le_prev == c && c->all->n);
	LIST_REMOVE(c, link);
	c->all->n--;
	c->protocol->closed(c);
	assert(!c->unread); /* all its exchanges have ended */
	net_timer_clear(c->net, &c->timer);
	if (c->tls) {
		if (c->finished)
			SSL_shutdown(c->tls);
		ERR_clear_error();
		SSL_free(c->tls);
	}
	close(fd);
	at_end_of_turn(c);
}

/* --- the network --------------------------------------------------------------------------- */

enum { AGAIN = -1, LOST = -2 }; /* other results: 0 for EOF, or a number of bytes */

/* Logs a failed handshake, since the cause is usually a certificate. A client that has sent no
 * bytes was only probing the port, and is not logged. */
static ssize_t tls_failed(struct conn *c, int rc)
{
	int saved_errno = errno, error = SSL_get_error(c->tls, rc);

	if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE)
		return AGAIN;
	if (SSL_is_server(c->tls) && !SSL_is_init_finished(c->tls) &&
		BIO_number_read(SSL_get_rbio(c->tls)))
		tls_log_rejected(c->tls, conn_remote(c),
			error == SSL_ERROR_SYSCALL && saved_errno ? strerror(saved_errno) : NULL);
	return error == SSL_ERROR_ZERO_RETURN ? 0 : LOST;
}

static ssize_t read_some(struct conn *c, uint8_t *data, size_t size)
{
	if (c->tls) {
		ERR_clear_error();
		int n = SSL_read(c->tls, data, (int)size);
		return n > 0 ? n : tls_failed(c, n);
	}
	ssize_t n = TEMP_FAILURE_RETRY(recv(c->fd, data, size, 0));
	return n >= 0 ? n : errno == EAGAIN ? AGAIN : LOST;
}

static ssize_t write_some(struct conn *c, const void *data, size_t len)
{
	if (c->tls) {
		ERR_clear_error();
		int n = SSL_write(c->tls, data, len > INT32_MAX ? INT32_MAX : (int)len);
		return n > 0 ? n : tls_failed(c, n);
	}
	ssize_t n = TEMP_FAILURE_RETRY(send(c->fd, data, len, MSG_NOSIGNAL));
	return n >= 0 ? n : errno == EAGAIN ? AGAIN : LOST;
}

/* --- reading --------------------------------------------------------------------------------- */

static void on_end(struct conn *c)
{
	c->readable = false;
	if (c->finishing || !c->protocol->ended)
		conn_close(c);
	else
		c->protocol->ended(c);
}

static void read_on(struct conn *c)
{
	uint8_t *piece = net_buffer(c->net);

	for (int i = 0; i < READS; i++) {
		if (c->fd < 0 || c->held || !c->readable)
			return;
		ssize_t n = read_some(c, piece, CONN_PIECE);
		if (n == AGAIN) {
			c->readable = false;
		} else if (n == LOST) {
			conn_close(c);
		} else if (n == 0) {
			on_end(c);
		} else {
			/* A short read has drained the socket, which saves the recv() that returns
			 * EAGAIN. But after EPOLLRDHUP, the EOF is still to be read. */
			if (!c->tls && (size_t)n < CONN_PIECE && !c->hung_up)
				c->readable = false;
			if (!c->finishing) /* a lingering close discards input */
				c->protocol->receive(c, piece, (size_t)n);
		}
	}
	if (c->fd >= 0 && c->readable && !c->held) {
		at_end_of_turn(c);
		net_again(c->net);
	}
}

void conn_hold(struct conn *c, bool hold)
{
	bool go_on = c->held && !hold;

	c->held = hold;
	if (go_on && c->readable) {
		at_end_of_turn(c);
		net_again(c->net);
	}
}

/* --- writing --------------------------------------------------------------------------------- */

/* The connection is broken, so nothing more can be sent. Its buffered input may still matter: a
 * client that aborts the handshake sends a TLS alert first. */
static void lose(struct conn *c)
{
	bool handshake_done = !c->tls || SSL_is_init_finished(c->tls);

	if (!c->protocol->reads_after_loss && handshake_done) {
		conn_close(c);
		return;
	}
	c->readable = c->hung_up = true;
	at_end_of_turn(c);
}

/* Returns: how much was sent. */
static size_t write_out(struct conn *c, const char *data, size_t len)
{
	size_t done = 0;

	while (done < len) {
		ssize_t n = write_some(c, data + done, len - done);
		if (n <= 0) {
			c->writable = false;
			if (n != AGAIN)
				lose(c);
			break;
		}
		done += (size_t)n;
	}
	assert(done <= len);
	c->sent += done;
	return done;
}

/* Sends the rest of a partial write. Returns: whether all of it was sent. */
static bool write_rest(struct conn *c)
{
	if (!c->rest.len)
		return true;
	c->rest_at += write_out(c, c->rest.data + c->rest_at, c->rest.len - c->rest_at);
	if (c->rest_at < c->rest.len)
		return false;
	c->rest_at = 0;
	strbuf_clear(&c->rest);
	if (c->rest.cap > IDLE_BUFFER_MAX_BYTES)
		strbuf_free(&c->rest);
	return true;
}

static void set_resets(struct conn *c, bool resets)
{
	const struct linger linger = {.l_onoff = resets};

	if (c->resets != resets)
		setsockopt(c->fd, SOL_SOCKET, SO_LINGER, &linger, sizeof linger);
	c->resets = resets;
}

void conn_set_incomplete(struct conn *c, bool incomplete)
{
	c->incomplete = incomplete;
	if (incomplete)
		set_resets(c, true);
}

/* Lingering close: close() with unread input sends RST, which can discard our response at the
 * client. So send FIN, and read until the client's FIN or LINGER_MS. */
static void begin_lingering_close(struct conn *c)
{
	assert(c->finishing && !c->rest.len);
	if (c->finished)
		return;
	if (c->incomplete) {
		conn_close(c);
		return;
	}
	set_resets(c, false);
	c->finished = true;
	if (c->tls)
		SSL_shutdown(c->tls);
	shutdown(c->fd, SHUT_WR);
	c->held = false;
	net_timer_set(c->net, &c->timer, net_now(c->net) + LINGER_MS * 1000000ull);
	if (c->readable)
		at_end_of_turn(c);
}

static void flush(struct net_output *o)
{
	struct conn *c = container_of(o, struct conn, output);

	for (int i = 0; c->fd >= 0 && c->writable && write_rest(c); i++) {
		if (i == WRITES) {
			c->more = true;
			at_end_of_turn(c);
			return;
		}
		struct strbuf *out = net_scratch(c->net);
		if (c->protocol->produce)
			c->protocol->produce(c, out);
		if (c->fd < 0)
			return;
		if (!out->len) {
			if (c->finishing)
				begin_lingering_close(c);
			else if (c->protocol->sent)
				c->protocol->sent(c);
			return;
		}
		size_t done = write_out(c, out->data, out->len);
		if (c->fd >= 0 && done < out->len)
			strbuf_append(&c->rest, out->data + done, out->len - done);
	}
}

void conn_want_write(struct conn *c)
{
	if (c->fd >= 0 && c->writable)
		net_flush_soon(c->net, &c->output);
}

/* The send buffer holds megabytes, and EPOLLOUT fires only when much of it is free. For a slow
 * reader that can take minutes, so measure progress by SIOCOUTQ. */
bool conn_delivers(struct conn *c, uint64_t within_ns)
{
	int left = 0;

	if (c->fd < 0 || c->writable)
		return false;
	if (ioctl(c->fd, SIOCOUTQ, &left) == 0 && left != c->undelivered) {
		c->undelivered = left;
		c->delivered_ns = net_now(c->net);
	}
	return net_now(c->net) - c->delivered_ns < within_ns;
}

void conn_finish(struct conn *c)
{
	if (c->fd < 0 || c->finishing)
		return;
	c->finishing = true;
	if (c->writable)
		net_flush_soon(c->net, &c->output);
	net_timer_set(c->net, &c->timer, net_now(c->net) + STUCK_SECONDS * NET_SECOND_NS);
}

/* --- events ---------------------------------------------------------------------------------- */

static void on_ready(struct net_watch *w, uint32_t events)
{
	struct conn *c = (struct conn *)w;

	if (c->fd < 0)
		return;
	if (events & (EPOLLHUP | EPOLLERR)) { /* both directions are closed */
		lose(c);
		if (c->fd < 0)
			return;
	}
	c->readable = c->readable || events & (EPOLLIN | EPOLLRDHUP);
	c->hung_up = c->hung_up || events & EPOLLRDHUP;
	if (events & EPOLLOUT && !c->writable) {
		c->writable = true;
		conn_want_write(c);
	}
	read_on(c);
}

static void on_turn(struct net_task *t)
{
	struct conn *c = container_of(t, struct conn, turn);

	if (c->fd >= 0) {
		if (c->more)
			conn_want_write(c);
		c->more = false;
		read_on(c);
		return;
	}
	if (c->output.queued) { /* still in net's output list: free it in the next turn */
		at_end_of_turn(c);
		return;
	}
	assert(!c->timer.due.at);
	strbuf_free(&c->rest);
	free(c);
}

static void on_timer(struct net_timer *t)
{
	struct conn *c = container_of(t, struct conn, timer);

	if (c->finishing && !c->finished && conn_delivers(c, STUCK_SECONDS * NET_SECOND_NS))
		net_timer_set(c->net, t, net_now(c->net) + STUCK_SECONDS * NET_SECOND_NS);
	else if (c->finishing)
		conn_close(c);
	else
		c->protocol->expired(c);
}

void conn_expire(struct conn *c, uint64_t due_ns)
{
	if (c->finishing || c->fd < 0)
		return;
	assert(due_ns == UINT64_MAX || c->protocol->expired);
	if (due_ns == UINT64_MAX)
		net_timer_clear(c->net, &c->timer);
	else
		net_timer_set(c->net, &c->timer, due_ns);
}

static void set_options(int fd)
{
	int one = 1, idle = KEEP_ALIVE_SECONDS;

	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
	/* TCP keep-alive, as in etcd: detects a client whose machine is down */
	setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &idle, sizeof idle);
	setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &idle, sizeof idle);
}

struct conn *conn_new(struct conns *all, int fd, SSL *tls, const struct conn_protocol *protocol,
	void *state, const void *port)
{
	struct conn *c = xcalloc(1, sizeof *c);

	assert(fd >= 0);
	*c = (struct conn){.watch.ready = on_ready,
		.all = all,
		.net = all->net,
		.protocol = protocol,
		.state = state,
		.port = port,
		.fd = fd,
		.tls = tls,
		.output.flush = flush,
		.timer.run = on_timer,
		.turn.run = on_turn,
		.writable = true};
	set_options(fd);
	/* Edge-triggered, so the event mask never has to be changed with epoll_ctl(). */
	if (!net_watch(all->net, fd, EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, &c->watch)) {
		SSL_free(tls);
		close(fd);
		free(c);
		return NULL;
	}
	LIST_INSERT_HEAD(&all->list, c, link);
	all->n++;
	return c;
}

const char *conn_remote(struct conn *c)
{
	if (!*c->remote)
		remote_text(c->fd, c->remote);
	return c->remote;
}
