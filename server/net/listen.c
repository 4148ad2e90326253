/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/listen.h"

#include <arpa/inet.h>
#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "server/base/log.h"
#include "server/base/lookup.h"

enum {
	BACKLOG = 4096,
	/* Connections accepted per socket and turn, so that other work is not starved. */
	ACCEPTS = 64,
	WARN_SECONDS = 10,
	BACKOFF_MS = 100,
};

struct listen_socket {
	struct net_watch watch; /* first */
	struct listener *listener;
	const struct http_port *port;
	int fd;
	bool is_shut_down; /* it is bound, but does not listen */
	const char *path;  /* of a unix socket; otherwise NULL */
	const char *any;   /* the port of a wildcard address; otherwise NULL */
};

struct listener {
	struct net *net;
	struct listen_socket **sockets;
	size_t len;
	struct net_timer backoff; /* pauses accepting, as after EMFILE */
	uint64_t warn_again_ns;
	struct net_timer change; /* ends the grace of a suspension, or retries to resume */
	bool is_for_peers, reuse_port, started, suspended;
};

/* --- addresses --------------------------------------------------------------------------- */

static int bind_address(const struct listener *l, const struct sockaddr *address, socklen_t len)
{
	const struct sockaddr_in6 *v6 = (const struct sockaddr_in6 *)(const void *)address;
	int one = 1, fd;

	fd = socket(address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return -1;
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &one, sizeof one);
	if (l->reuse_port)
		setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &one, sizeof one);
	if (address->sa_family == AF_INET6) {
		int only = !IN6_IS_ADDR_UNSPECIFIED(&v6->sin6_addr) &&
			   !IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr);
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &only, sizeof only);
	}
	if (bind(fd, address, len) == 0 && listen(fd, BACKLOG) == 0)
		return fd;
	int saved_errno = errno;
	close(fd);
	errno = saved_errno;
	return -1;
}

/* Is it a wildcard address? As in Go, 0.0.0.0 and [::] both mean IPv4 and IPv6. */
static bool is_any(const struct config_url *url)
{
	struct in6_addr v6;
	struct in_addr v4;

	if (inet_pton(AF_INET, url->host, &v4) == 1)
		return v4.s_addr == INADDR_ANY;
	if (inet_pton(AF_INET6, url->host, &v6) != 1)
		return false;
	return IN6_IS_ADDR_UNSPECIFIED(&v6) ||
	       (IN6_IS_ADDR_V4MAPPED(&v6) && v6.s6_addr32[3] == INADDR_ANY);
}

/* Binds one dual-stack socket, so that no other process can hold the port for one family only. */
static int bind_any(const struct listener *l, const struct config_url *url)
{
	in_port_t port = htons((uint16_t)strtoul(url->port, NULL, 10));
	struct sockaddr_in6 both = {.sin6_family = AF_INET6, .sin6_port = port};
	struct sockaddr_in v4 = {.sin_family = AF_INET, .sin_port = port};
	int fd = bind_address(l, (struct sockaddr *)&both, sizeof both);

	if (fd < 0 && (errno == EAFNOSUPPORT || errno == EADDRNOTAVAIL)) /* there is no IPv6 */
		fd = bind_address(l, (struct sockaddr *)&v4, sizeof v4);
	return fd;
}

/* Removes the stale socket file of a server that was killed. Returns: whether there was one. */
static bool remove_dead(const struct sockaddr_un *address)
{
	struct stat st;
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	bool dead = stat(address->sun_path, &st) == 0 && S_ISSOCK(st.st_mode) && fd >= 0 &&
		    connect(fd, (const struct sockaddr *)address, sizeof *address) != 0 &&
		    errno == ECONNREFUSED && unlink(address->sun_path) == 0;

	if (fd >= 0)
		close(fd);
	return dead;
}

static int bind_local(const struct listener *l, const struct config_url *url)
{
	struct sockaddr_un address = {.sun_family = AF_UNIX};

	if (strlen(url->host) >= sizeof address.sun_path) {
		errno = ENAMETOOLONG;
		return -1;
	}
	snprintf(address.sun_path, sizeof address.sun_path, "%s", url->host);
	int fd = bind_address(l, (struct sockaddr *)&address, sizeof address);
	if (fd < 0 && errno == EADDRINUSE && remove_dead(&address))
		fd = bind_address(l, (struct sockaddr *)&address, sizeof address);
	return fd;
}

static void on_readable(struct net_watch *w, uint32_t events);

static struct listen_socket *add_socket(struct listener *l, int fd, const struct http_port *port)
{
	struct listen_socket *d = xmalloc(sizeof *d);

	assert(fd >= 0 && !l->started);
	*d = (struct listen_socket){
		.watch.ready = on_readable, .listener = l, .port = port, .fd = fd};
	l->sockets = xreallocarray(l->sockets, l->len + 1, sizeof *l->sockets);
	l->sockets[l->len++] = d;
	return d;
}

/* Does a wildcard socket already cover this URL's port? */
static bool is_covered(
	const struct listener *l, const struct config_url *url, const struct http_port *port)
{
	for (size_t i = 0; i < l->len; i++) {
		const struct listen_socket *d = l->sockets[i];
		if (d->port == port && d->any && strcmp(d->any, url->port) == 0 &&
			strtoul(d->any, NULL, 10) != 0)
			return true;
	}
	return false;
}

/* Binds all addresses of a host. Returns: false, with errno, on failure. */
static bool bind_host(struct listener *l, const struct addrinfo *list, const struct http_port *port)
{
	bool bound = false;

	for (const struct addrinfo *ai = list; ai; ai = ai->ai_next) {
		int fd = bind_address(l, ai->ai_addr, ai->ai_addrlen);
		if (fd >= 0)
			add_socket(l, fd, port);
		/* localhost often resolves to two addresses, of which the machine may have only
		 * one */
		else if (errno != EADDRNOTAVAIL || !(ai->ai_next || bound))
			return false;
		bound = bound || fd >= 0;
	}
	return true;
}

static bool bind_url(struct listener *l, const struct config_url *url, const struct http_port *port,
	char *error, size_t error_size)
{
	struct addrinfo hints = {
		.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE | AI_NUMERICSERV};
	struct addrinfo *list = NULL;
	int fd, rc = 0;
	bool good;

	if (config_url_is_local(url)) {
		fd = bind_local(l, url);
		good = fd >= 0;
		if (good)
			add_socket(l, fd, port)->path = url->host;
	} else if (is_covered(l, url, port)) {
		good = true;
	} else if (is_any(url)) {
		fd = bind_any(l, url);
		good = fd >= 0;
		if (good)
			add_socket(l, fd, port)->any = url->port;
	} else {
		rc = lookup_host(url->host, url->port, &hints, &list);
		good = rc == 0 && bind_host(l, list, port);
	}
	if (!good)
		snprintf(error, error_size, "cannot listen on %s: %s", url->text,
			rc ? lookup_error(rc) : strerror(errno));
	if (list)
		freeaddrinfo(list);
	return good;
}

void listener_reuse_port(struct listener *l)
{
	l->reuse_port = true;
}

void listener_for_peers(struct listener *l)
{
	l->is_for_peers = true;
}

bool listener_bind(struct listener *l, const struct config_urls *urls, bool secure,
	const struct http_port *port, char *error, size_t error_size)
{
	/* bind wildcard addresses first, since they cover the others */
	for (int any = 1; any >= 0; any--)
		for (size_t i = 0; i < urls->n; i++)
			if (config_url_is_secure(&urls->v[i]) == secure &&
				is_any(&urls->v[i]) == any &&
				!bind_url(l, &urls->v[i], port, error, error_size))
				return false;
	return true;
}

/* --- accepting ------------------------------------------------------------------------------- */

/* Would one more connection leave enough descriptors for data files? A new descriptor gets the
 * lowest free number, so a dup shows how many are in use. */
static bool has_spare_fd(const struct listener *l, int listen_fd)
{
	int kept = l->is_for_peers ? util_files_kept() / 2 : util_files_kept();
	int fd = fcntl(listen_fd, F_DUPFD_CLOEXEC, 0);

	if (fd >= 0)
		close(fd);
	if (fd >= 0 && fd < util_file_limit() - kept)
		return true;
	errno = EMFILE;
	return false;
}

/* Pauses accepting after an error, instead of spinning. Clients wait in the backlog. */
static void backoff(struct listener *l)
{
	uint64_t now = net_now(l->net);

	if (now >= l->warn_again_ns) {
		log_warn("cannot accept a connection", LOG_STR("error", strerror(errno)));
		l->warn_again_ns = now + WARN_SECONDS * 1000000000ull;
	}
	net_timer_set(l->net, &l->backoff, now + BACKOFF_MS * 1000000ull);
}

static void accept_clients(struct listen_socket *d)
{
	struct listener *l = d->listener;

	if (d->is_shut_down)
		return;
	for (int i = 0; i < ACCEPTS; i++) {
		int fd = has_spare_fd(l, d->fd)
				 ? accept4(d->fd, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC)
				 : -1;
		if (fd >= 0 && l->suspended) {
			close(fd);
		} else if (fd >= 0) {
			http_begin(fd, d->port);
		} else if (errno == EAGAIN) {
			return;
		} else if (errno != EINTR && errno != ECONNABORTED) {
			backoff(l);
			return;
		}
	}
	/* The socket is edge-triggered, so the rest of the backlog causes no new event. Continue by
	 * the timer. */
	net_timer_set(l->net, &l->backoff, net_now(l->net));
}

static void on_readable(struct net_watch *w, uint32_t events)
{
	struct listen_socket *d = (struct listen_socket *)w;

	(void)events;
	if (!d->listener->backoff.due.at)
		accept_clients(d);
}

static void on_backoff_end(struct net_timer *t)
{
	struct listener *l = container_of(t, struct listener, backoff);

	for (size_t i = 0; i < l->len && !t->due.at; i++)
		accept_clients(l->sockets[i]);
}

/* --- suspending ------------------------------------------------------------------------------ */

static bool has_accepted(const struct listener *l, const struct conn *c)
{
	for (size_t i = 0; i < l->len; i++)
		if (c->port == l->sockets[i]->port)
			return true;
	return false;
}

/* Closing a connection can close others, so this walks a copy of the list. */
static void for_each_conn(const struct listener *l, void (*fn)(struct conn *c))
{
	if (!l->len)
		return;
	struct conns *all = &l->sockets[0]->port->server->conns;
	struct conn **own = xcalloc(all->n + 1, sizeof *own);
	size_t n = 0;

	for (struct conn *c = LIST_FIRST(&all->list); c; c = LIST_NEXT(c, link))
		if (has_accepted(l, c))
			own[n++] = c;
	for (size_t i = 0; i < n; i++)
		fn(own[i]);
	free(own);
}

static void on_grace_end(struct net_timer *t)
{
	for_each_conn(container_of(t, struct listener, change), conn_close);
}

/* After shutdown(), Linux refuses connections to a TCP socket, and keeps its address for the next
 * listen(). A unix socket can't listen again, so it accepts each connection and closes it. */
void listener_suspend(struct listener *l, unsigned grace_ms)
{
	assert(l->started && !l->suspended);
	l->suspended = true;
	for (size_t i = 0; i < l->len; i++) {
		struct listen_socket *d = l->sockets[i];
		if (!d->path && !d->is_shut_down)
			d->is_shut_down = shutdown(d->fd, SHUT_RD) == 0;
	}
	for_each_conn(l, http2_drain_conn);
	l->change.run = on_grace_end;
	net_timer_set(l->net, &l->change, net_now(l->net) + grace_ms * 1000000ull);
}

/* Another process may have taken the port meanwhile. */
static void listen_again(struct net_timer *t)
{
	struct listener *l = container_of(t, struct listener, change);

	for (size_t i = 0; i < l->len; i++) {
		struct listen_socket *d = l->sockets[i];
		if (d->is_shut_down)
			d->is_shut_down = listen(d->fd, BACKLOG) != 0;
		if (!d->is_shut_down)
			continue;
		log_warn("cannot listen for clients; trying again",
			LOG_STR("error", strerror(errno)));
		net_timer_set(l->net, t, net_now(l->net) + NET_SECOND_NS);
	}
}

void listener_resume(struct listener *l)
{
	assert(l->suspended);
	l->suspended = false;
	l->change.run = listen_again;
	listen_again(&l->change);
}

/* --- beginning and end ----------------------------------------------------------------------- */

struct listener *listener_new(struct net *n)
{
	struct listener *l = xcalloc(1, sizeof *l);

	l->net = n;
	l->backoff.run = on_backoff_end;
	return l;
}

void listener_start(struct listener *l)
{
	l->started = true;
	for (size_t i = 0; i < l->len; i++)
		if (!net_watch(l->net, l->sockets[i]->fd, EPOLLIN | EPOLLET, &l->sockets[i]->watch))
			log_fatal("cannot watch a socket", LOG_STR("error", strerror(errno)));
}

void listener_stop(struct listener *l)
{
	net_timer_clear(l->net, &l->backoff);
	net_timer_clear(l->net, &l->change);
	for (size_t i = 0; i < l->len; i++) {
		if (l->sockets[i]->path)
			unlink(l->sockets[i]->path);
		close(l->sockets[i]->fd);
	}
}

void listener_free(struct listener *l)
{
	for (size_t i = 0; i < l->len; i++)
		free(l->sockets[i]);
	free(l->sockets);
	free(l);
}
