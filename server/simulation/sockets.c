/* SPDX-License-Identifier: Apache-2.0 */
/* The calls for sockets, eventfds and epoll, on top of tcp.c. Each simulated socket has a real
 * descriptor, which reserves its number and keeps O_NONBLOCK.
 *
 * Host N has the address 127.99.0.N. Every other IPv4 address means the caller's own host. */
#include <errno.h>
#include <fcntl.h>
#include <linux/sockios.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdarg.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#include "server/simulation/simulation.h"

enum { SUBNET = 127 << 24 | 99 << 16, DESCRIPTORS = 4096 };

static struct socket *by_descriptor[DESCRIPTORS];
static int descriptors_len;

static struct socket *socket_of(int fd)
{
	return self && fd >= 0 && fd < descriptors_len ? by_descriptor[fd] : NULL;
}

static int fail(int error)
{
	errno = error;
	return -1;
}

static int new_descriptor(struct socket *s, bool nonblocking)
{
	int fd = REAL(eventfd)(0, EFD_CLOEXEC | (nonblocking ? EFD_NONBLOCK : 0));

	if (fd < 0 || fd >= DESCRIPTORS)
		process_fatal("a process has too many open files");
	by_descriptor[fd] = s;
	descriptors_len = MAX(descriptors_len, fd + 1);
	return fd;
}

/* Waits for a change, unless the descriptor is non-blocking. Returns: whether it has waited. */
static bool block_on(int fd, int flags)
{
	if (flags & MSG_DONTWAIT || fcntl(fd, F_GETFL) & O_NONBLOCK)
		return false;
	return scheduler_wait(shared_channel(socket_of(fd)), NEVER);
}

EXPORT int close(int fd)
{
	struct socket *s = socket_of(fd);

	if (s && getpid() == sim->hosts[self->host].pid) { /* not in a child of the driver */
		by_descriptor[fd] = NULL;
		tcp_close(s);
	}
	return REAL(close)(fd);
}

/* --- connecting ------------------------------------------------------------------------------- */

EXPORT int socket(int family, int type, int protocol)
{
	if (!self || family == AF_UNIX)
		return REAL(socket)(family, type, protocol);
	if (family != AF_INET || (type & ~(SOCK_NONBLOCK | SOCK_CLOEXEC)) != SOCK_STREAM)
		return fail(EAFNOSUPPORT);
	return new_descriptor(tcp_new(SOCKET_NEW, self->host), type & SOCK_NONBLOCK);
}

static int write_address(const struct socket *s, struct sockaddr *address, socklen_t *len)
{
	const struct sockaddr_in in = {.sin_family = AF_INET,
		.sin_port = htons(s->port),
		.sin_addr.s_addr = htonl(SUBNET | (uint32_t)s->host)};

	if (address) {
		memcpy(address, &in, MIN(*len, sizeof in));
		*len = sizeof in;
	}
	return 0;
}

EXPORT int bind(int fd, __CONST_SOCKADDR_ARG address, socklen_t len)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(bind)(fd, address, len);
	s->port = ntohs(address.__sockaddr_in__->sin_port);
	return tcp_listener(s->host, s->port) ? fail(EADDRINUSE) : 0;
}

EXPORT int listen(int fd, int backlog)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(listen)(fd, backlog);
	s->kind = SOCKET_LISTENING;
	return 0;
}

EXPORT int accept4(int fd, __SOCKADDR_ARG address, socklen_t *len, int flags)
{
	struct socket *listener = socket_of(fd), *s;

	if (!listener)
		return REAL(accept4)(fd, address, len, flags);
	while (!(s = tcp_accept(listener)))
		if (!block_on(fd, 0))
			return fail(EAGAIN);
	write_address(tcp_peer(s), address.__sockaddr__, len);
	return new_descriptor(s, flags & SOCK_NONBLOCK);
}

EXPORT int connect(int fd, __CONST_SOCKADDR_ARG address, socklen_t len)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(connect)(fd, address, len);

	uint32_t host = ntohl(address.__sockaddr_in__->sin_addr.s_addr) - SUBNET;
	tcp_connect(
		s, host < HOSTS ? (int)host : s->host, ntohs(address.__sockaddr_in__->sin_port));
	while (!s->connected && !s->rst_received)
		if (!block_on(fd, 0))
			return fail(EINPROGRESS);
	return s->connected ? 0 : fail(ECONNREFUSED);
}

EXPORT int shutdown(int fd, int how)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(shutdown)(fd, how);
	if (s->kind == SOCKET_LISTENING && how != SHUT_WR) {
		tcp_stop_listening(s);
		return 0;
	}
	if (!s->connected)
		return fail(ENOTCONN);
	if (how != SHUT_RD)
		tcp_shutdown(s);
	if (how != SHUT_WR)
		s->fin_received = true;
	tcp_notify(s);
	return 0;
}

/* --- options ---------------------------------------------------------------------------------- */

EXPORT int getsockname(int fd, __SOCKADDR_ARG address, socklen_t *len)
{
	struct socket *s = socket_of(fd);

	return s ? write_address(s, address.__sockaddr__, len)
		 : REAL(getsockname)(fd, address, len);
}

EXPORT int getpeername(int fd, __SOCKADDR_ARG address, socklen_t *len)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(getpeername)(fd, address, len);
	if (!s->connected || s->rst_received)
		return fail(ENOTCONN);
	return write_address(tcp_peer(s), address.__sockaddr__, len);
}

EXPORT int setsockopt(int fd, int level, int name, const void *value, socklen_t len)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(setsockopt)(fd, level, name, value, len);
	if (level == SOL_SOCKET && name == SO_LINGER)
		s->resets_at_close = ((const struct linger *)value)->l_onoff;
	if (level == IPPROTO_TCP && name == TCP_KEEPIDLE)
		s->keep_idle_ns = SECOND_NS * (uint64_t)(*(const int *)value);
	return 0;
}

EXPORT int getsockopt(int fd, int level, int name, void *value, socklen_t *len)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return REAL(getsockopt)(fd, level, name, value, len);
	if (level != SOL_SOCKET || name != SO_ERROR)
		return fail(ENOPROTOOPT);
	*(int *)value = s->error;
	s->error = 0;
	return 0;
}

EXPORT int ioctl(int fd, unsigned long request, ...)
{
	struct socket *s = socket_of(fd);
	va_list list;

	va_start(list, request);
	void *arg = va_arg(list, void *);
	va_end(list);
	if (!s || request != SIOCOUTQ)
		return REAL(ioctl)(fd, request, arg);
	*(int *)arg = (int)(tcp_peer(s)->sent - tcp_peer(s)->read);
	return 0;
}

/* --- data ------------------------------------------------------------------------------------- */

EXPORT ssize_t send(int fd, const void *data, size_t len, int flags)
{
	struct socket *s = socket_of(fd);
	ssize_t n;

	if (!s)
		return REAL(send)(fd, data, len, flags);
	if (s->kind != SOCKET_STREAM)
		return fail(ENOTCONN);
	while ((n = tcp_send(s, data, len)) == -EAGAIN && block_on(fd, flags))
		continue;
	if (n > 0 && sim->tcp.sockets[s->peer].host != DRIVER)
		disk_note_sent(data, (size_t)n);
	return n < 0 ? fail((int)-n) : n;
}

EXPORT ssize_t recv(int fd, void *data, size_t len, int flags)
{
	struct socket *s = socket_of(fd);
	ssize_t n;

	if (!s)
		return REAL(recv)(fd, data, len, flags);
	if (s->kind != SOCKET_STREAM)
		return fail(ENOTCONN);
	while ((n = tcp_receive(s, data, len, flags & MSG_PEEK)) == -EAGAIN && block_on(fd, flags))
		continue;
	return n < 0 ? fail((int)-n) : n;
}

/* _FORTIFY_SOURCE calls this instead of recv(). */
EXPORT ssize_t __recv_chk(int fd, void *data, size_t len, size_t size, int flags)
{
	return recv(fd, data, MIN(len, size), flags);
}

EXPORT ssize_t read(int fd, void *data, size_t len)
{
	return socket_of(fd) ? recv(fd, data, len, 0) : REAL(read)(fd, data, len);
}

EXPORT ssize_t write(int fd, const void *data, size_t len)
{
	struct socket *s = socket_of(fd);

	if (!s)
		return disk_before_write(fd, data, len, -1) ? REAL(write)(fd, data, len) : -1;
	if (s->kind != SOCKET_EVENTFD)
		return send(fd, data, len, 0);
	s->arrived++;
	tcp_notify(s);
	scheduler_preempt();
	return (ssize_t)len;
}

/* --- waiting ---------------------------------------------------------------------------------- */

#ifndef __clang__ /* glibc 2.35 and 2.36 declare that poll() does not read fds */
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif

/* Simulated time stands still while a thread polls real descriptors. */
EXPORT int poll(struct pollfd *fds, nfds_t n, int timeout_ms)
{
	struct socket *s = n ? socket_of(fds[0].fd) : NULL;

	if (self && n == 0 && timeout_ms > 0) {
		clock_sleep((uint64_t)timeout_ms * MILLISECOND_NS);
		return 0;
	}
	if (!s)
		return REAL(poll)(fds, n, timeout_ms);
	if (n > 1)
		process_fatal("poll() is simulated for only one socket");

	uint64_t deadline_ns = clock_after_ms(timeout_ms);
	for (bool in_time = true;; in_time = scheduler_wait(shared_channel(s), deadline_ns)) {
		fds->revents = (short)(tcp_events(s) & (uint32_t)(fds->events | POLLERR | POLLHUP));
		if (fds->revents || !in_time)
			return fds->revents != 0;
	}
}

/* _FORTIFY_SOURCE calls this instead of poll(). */
EXPORT int __poll_chk(struct pollfd *fds, nfds_t n, int timeout_ms, size_t size)
{
	return poll(fds, MIN(n, size / sizeof *fds), timeout_ms);
}

/* It only wakes epoll_wait(), and cannot be read. */
EXPORT int eventfd(unsigned count, int flags)
{
	if (!self)
		return REAL(eventfd)(count, flags);
	return new_descriptor(tcp_new(SOCKET_EVENTFD, self->host), flags & EFD_NONBLOCK);
}

EXPORT int epoll_create1(int flags)
{
	if (!self)
		return REAL(epoll_create1)(flags);
	return new_descriptor(tcp_new(SOCKET_EPOLL, self->host), false);
}

EXPORT int epoll_ctl(int epoll_fd, int operation, int fd, struct epoll_event *event)
{
	struct socket *epoll = socket_of(epoll_fd), *s = socket_of(fd);

	if (!epoll)
		return REAL(epoll_ctl)(epoll_fd, operation, fd, event);
	if (!s)
		process_fatal("epoll is simulated only for TCP sockets and eventfds");
	if (operation == EPOLL_CTL_DEL) {
		s->epoll = -1;
		return 0;
	}
	s->epoll = (int)(epoll - sim->tcp.sockets);
	s->interest = event->events | EPOLLERR | EPOLLHUP;
	s->epoll_data = event->data.u64;
	tcp_notify(s);
	return 0;
}

/* The sockets are reported in the order of their descriptors, from a random one on. */
static int collect_events(const struct socket *epoll, struct epoll_event *events, int most)
{
	int n = 0, first = (int)rng_below(&sim->rng, DESCRIPTORS);

	for (int i = 0; i < descriptors_len && n < most; i++) {
		struct socket *s = by_descriptor[(first + i) % descriptors_len];

		if (!s || !s->changed || s->epoll != epoll - sim->tcp.sockets)
			continue;
		uint32_t ready = tcp_events(s) & s->interest;
		s->changed = ready && !(s->interest & EPOLLET);
		if (ready)
			events[n++] = (struct epoll_event){ready, {.u64 = s->epoll_data}};
	}
	return n;
}

EXPORT int epoll_wait(int fd, struct epoll_event *events, int most, int timeout_ms)
{
	struct socket *epoll = socket_of(fd);

	if (!epoll)
		return REAL(epoll_wait)(fd, events, most, timeout_ms);

	uint64_t deadline_ns = clock_after_ms(timeout_ms);
	for (bool in_time = true;; in_time = scheduler_wait(shared_channel(epoll), deadline_ns)) {
		int n = collect_events(epoll, events, most);

		if (n || !in_time)
			return n;
	}
}
