/* SPDX-License-Identifier: Apache-2.0 */
/* conn: a connection that carries bytes, with or without TLS. Its protocol interprets them:
 *
 *        network                                        protocol
 *           │  readable ─► (TLS) ─► receive ───────────► │
 *           │                                            │  conn_want_write
 *           │  ◄── (TLS) ◄── at the end of the turn ◄─── produce
 *           │  all of it sent ─────────────────────────► sent
 *           └  closed by either side ──────────────────► closed
 *
 * `produce` is called again only after its earlier output has been sent. So answers for a slow
 * client don't pile up here.
 *
 * Call all functions in net's thread. */
#ifndef SERVER_NET_CONN_H
#define SERVER_NET_CONN_H

#include <openssl/types.h>
#include <sys/queue.h>

#include "server/net/net.h"
#include "server/net/remote.h"
#include "server/base/util.h"

enum {
	CONN_PIECE = NET_BUFFER, /* about what is read, or produced, at a time */
};

struct conn;

/* All connections of a server. */
struct conns {
	struct net *net;
	LIST_HEAD(, conn) list;
	_Atomic size_t n;
};

struct conn_protocol {
	/* Bytes have arrived. They are valid during the call. */
	void (*receive)(struct conn *c, const uint8_t *data, size_t len);
	/* The other side has stopped sending. If this is NULL, the connection is closed. */
	void (*ended)(struct conn *c);
	/* Appends pending output, up to about CONN_PIECE bytes. May be NULL. */
	void (*produce)(struct conn *c, struct strbuf *out);
	/* The kernel has accepted all output. May be NULL. */
	void (*sent)(struct conn *c);
	/* The deadline of conn_expire() has passed. */
	void (*expired)(struct conn *c);
	/* The connection is lost or closed: frees c->state. */
	void (*closed)(struct conn *c);
	/* Deliver the bytes that arrived before the connection was lost. A server that refuses a
	 * long request sends its reason and then closes. */
	bool reads_after_loss;
};

struct conn {
	struct net_watch watch; /* first */
	struct conns *all;
	LIST_ENTRY(conn) link; /* in all->list */
	struct net *net;
	const struct conn_protocol *protocol;
	void *state;
	const void *port; /* the port that accepted it; for its creator */
	int fd;           /* -1: closed */
	SSL *tls;         /* NULL: none */

	/* conn.c's */
	struct net_output output;
	struct net_timer timer;
	struct net_task turn;   /* the work for the end of this turn */
	bool readable, hung_up; /* as reported by epoll */
	bool held;              /* not read for now */
	bool writable;
	bool more;                /* more output follows in the next turn */
	uint64_t sent;            /* bytes that the kernel has accepted so far */
	bool finishing, finished; /* no new output; all output has been sent */
	bool incomplete;          /* conn_set_incomplete */
	bool resets;              /* closing the socket sends RST, not FIN */
	struct strbuf rest;       /* produced, from rest_at on not sent yet */
	size_t rest_at;
	int undelivered;       /* SIOCOUTQ at the last check: bytes in the send buffer */
	uint64_t delivered_ns; /* when that number last changed */

	char remote[REMOTE_TEXT]; /* cache of conn_remote, or "" */

	size_t unread; /* http_unread.c's: bytes of answers that wait for this client */
};

/* conn_new serves fd, which is non-blocking.
 * Ownership: takes over fd and tls. The connection frees itself after protocol->closed().
 * Returns:   NULL on failure, after closing fd. */
struct conn *conn_new(struct conns *all, int fd, SSL *tls, const struct conn_protocol *protocol,
	void *state, const void *port);

/* conn_remote is the address of the other end, for the log; valid as long as c. */
const char *conn_remote(struct conn *c);

/* conn_want_write schedules protocol->produce() for the end of this turn. */
void conn_want_write(struct conn *c);

/* conn_hold pauses or resumes reading. */
void conn_hold(struct conn *c, bool hold);

/* conn_expire schedules protocol->expired() for due_ns. UINT64_MAX means never. */
void conn_expire(struct conn *c, uint64_t due_ns);

/* conn_delivers reports whether the send buffer is full, but the client has read from it within the
 * last within_ns. */
bool conn_delivers(struct conn *c, uint64_t within_ns);

/* conn_set_incomplete is for output whose end only the end of the connection marks. Set it before
 * the first byte, and clear it with the last. If the connection or the process ends before all of
 * the output is sent, the client gets RST instead of FIN. */
void conn_set_incomplete(struct conn *c, bool incomplete);

/* conn_finish closes the connection after all output has been sent and the client has had time to
 * read it. */
void conn_finish(struct conn *c);

/* conn_close closes the connection now, and calls protocol->closed() before it returns. c stays
 * valid until the end of the turn. */
void conn_close(struct conn *c);

#endif
