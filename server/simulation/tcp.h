/* SPDX-License-Identifier: Apache-2.0 */
/* tcp: connections between the simulated hosts. No byte goes through the kernel.
 *
 * A connection is a pair of sockets. Each holds the bytes and the packets that are on their way to
 * it. Packets arrive in order. A lost packet is sent again after a timeout that doubles, so it holds
 * up all packets behind it. Acknowledgements are not simulated: a link that is cut in one direction
 * works in the other. */
#ifndef SERVER_SIMULATION_TCP_H
#define SERVER_SIMULATION_TCP_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { SOCKETS = 2048, SOCKET_PACKETS = 64, SOCKET_BUFFER_BYTES = 256 << 10 };

struct packet {
	enum packet_kind {
		PACKET_SYN,
		PACKET_SYN_ACK,
		PACKET_DATA,
		PACKET_FIN,
		PACKET_RST,
		PACKET_PROBE,
	} kind;
	uint64_t due_ns;
	uint64_t end; /* PACKET_DATA: the value of `arrived` after it */
};

/* It also stands for an eventfd or an epoll instance, since these wake threads in the same way. */
struct socket {
	enum socket_kind {
		SOCKET_FREE,
		SOCKET_NEW,
		SOCKET_LISTENING,
		SOCKET_STREAM,
		SOCKET_EVENTFD,
		SOCKET_EPOLL,
	} kind;
	int host;
	uint16_t port;
	bool open; /* a process has it, or can accept it; else packets are answered by RST */

	int epoll;         /* the instance that watches it, or -1 */
	uint32_t interest; /* the rest is as given to epoll_ctl() */
	uint64_t epoll_data;
	bool changed; /* since epoll_wait() has last looked at it */

	/* SOCKET_STREAM */
	int peer;     /* it is not freed while this socket is open */
	int listener; /* until it is accepted; else -1 */
	uint64_t queued_ns;
	bool connected, fin_sent, fin_received, rst_sent, rst_received;
	bool resets_at_close; /* SO_LINGER */
	bool wants_space;     /* a send() has found the peer's buffer full */
	int error;            /* SO_ERROR */
	bool lags;            /* link.lag_ns applies to the packets to this socket */
	/* Positions in the inbound stream: read <= arrived <= sent <= read + SOCKET_BUFFER_BYTES */
	uint64_t read, arrived, sent;
	uint64_t retransmit_ns;
	uint64_t keep_idle_ns;               /* TCP_KEEPIDLE; 0: it sends no keep-alive probe */
	unsigned packets_first, packets_len; /* a ring */
	struct packet packets[SOCKET_PACKETS];
};

struct tcp {
	int sockets_len;      /* all later sockets are free */
	uint64_t next_due_ns; /* no packet is due earlier */
	uint16_t ports_used;
	struct socket sockets[SOCKETS];
	uint8_t buffers[SOCKETS][SOCKET_BUFFER_BYTES]; /* rings; untouched pages use no memory */
};

struct socket *tcp_new(enum socket_kind kind, int host);
void tcp_close(struct socket *s);

/* tcp_close_all closes the sockets of a process that has ended. */
void tcp_close_all(int host);

/* tcp_deliver delivers the packets that are due. Returns: when to call it again, or NEVER. */
uint64_t tcp_deliver(void);

/* tcp_notify wakes the threads that wait for s: in poll(), in epoll_wait() or in a blocking call. */
void tcp_notify(struct socket *s);

/* tcp_events returns the state of s as EPOLLIN and so on. These bits equal POLLIN and so on. */
uint32_t tcp_events(const struct socket *s);

struct socket *tcp_listener(int host, uint16_t port); /* NULL if there is none */
struct socket *tcp_accept(struct socket *listener);   /* NULL if no connection waits */
void tcp_stop_listening(struct socket *listener);     /* resets the connections that wait */
struct socket *tcp_peer(const struct socket *s);
void tcp_connect(struct socket *s, int host, uint16_t port);
void tcp_shutdown(struct socket *s);

/* These never block. Returns: the number of bytes, or a negative error number. */
ssize_t tcp_send(struct socket *s, const void *data, size_t len);
ssize_t tcp_receive(struct socket *s, void *data, size_t len, bool peek);

#endif
