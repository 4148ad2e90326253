/* SPDX-License-Identifier: Apache-2.0 */
/* conn: a connection: bytes that come and go, with or without TLS around them. What they
 * mean is its protocol's business:
 *
 *        network                                        protocol
 *           │  readable ─► (TLS) ─► receive ───────────► │
 *           │                                            │  conn_say
 *           │  ◄── (TLS) ◄── at the end of the turn ◄─── produce
 *           │  all of it sent ─────────────────────────► sent
 *           └  closed by either side ──────────────────► closed
 *
 * `produce` is asked for more only when all that was there before has been sent: so a
 * client that reads slowly has no more of its answers here than it has room for anyway.
 *
 * All functions are for net's thread. */
#ifndef SERVER_NET_CONN_H
#define SERVER_NET_CONN_H

#include <openssl/ssl.h>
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
	/* These bytes have come; valid during the call. */
	void (*receive)(struct conn *c, const uint8_t *data, size_t len);
	/* Nothing more will come. NULL: the connection is closed then. */
	void (*ended)(struct conn *c);
	/* Appends what there is to say, up to about CONN_PIECE bytes. May be NULL. */
	void (*produce)(struct conn *c, struct strbuf *out);
	/* All that was produced is the network's. May be NULL. */
	void (*sent)(struct conn *c);
	/* The time that conn_expire() has set is over. */
	void (*expired)(struct conn *c);
	/* The connection is lost or closed: frees c->state. */
	void (*closed)(struct conn *c);
	/* Bytes that came before the connection was lost are received first: a server that refuses
	 * a long request says why, and closes. */
	bool hears_all;
};

struct conn {
	struct net_watch watch; /* first */
	struct conns *all;
	LIST_ENTRY(conn) link; /* in all->list */
	struct net *net;
	const struct conn_protocol *protocol;
	void *state;
	const void *port; /* where it has come in; for who made it */
	int fd;           /* -1: closed */
	SSL *tls;         /* NULL: none */

	/* conn.c's */
	struct net_output output;
	struct net_timer timer;
	struct net_task turn;   /* what is left to do at the end of this turn */
	bool readable, hung_up; /* as epoll has said */
	bool held;              /* not read for now */
	bool writable;
	bool more;                /* there is more to say, in the next turn */
	uint64_t sent;            /* bytes, so far: that the network has */
	bool finishing, finished; /* no more is said; all of it has gone */
	struct strbuf rest;       /* produced, from rest_at on not sent yet */
	size_t rest_at;
	int undelivered;       /* bytes that the kernel had for the client at the last look */
	uint64_t delivered_ns; /* when they had become other ones */

	char remote[REMOTE_TEXT]; /* conn_remote's; "": not asked for */

	size_t unread; /* http_unread.c's: bytes of answers that wait for this client */
};

/* conn_new serves fd, which is non-blocking.
 * Ownership: fd and tls are its own; it frees itself after protocol->closed().
 * Returns:   NULL if that cannot be had (fd is closed then). */
struct conn *conn_new(struct conns *all, int fd, SSL *tls, const struct conn_protocol *protocol,
	void *state, const void *port);

/* conn_remote is the address of the other end, for the log; valid as long as c. */
const char *conn_remote(struct conn *c);

/* conn_say has protocol->produce() asked at the end of this turn. */
void conn_say(struct conn *c);

/* conn_hold stops reading, or goes on. */
void conn_hold(struct conn *c, bool hold);

/* conn_expire has protocol->expired() called at due_ns; UINT64_MAX: never. */
void conn_expire(struct conn *c, uint64_t due_ns);

/* conn_delivers: there is more to send than the kernel has room for, but the client has read some
 * of it within so long. */
bool conn_delivers(struct conn *c, uint64_t within_ns);

/* conn_finish closes the connection when all that there is to say has been said, and the
 * client has had time to read it. */
void conn_finish(struct conn *c);

/* conn_close closes it now. protocol->closed() is called before this returns, and c is there
 * until the end of the turn. */
void conn_close(struct conn *c);

#endif
