/* SPDX-License-Identifier: Apache-2.0 */
/* http: a request and its answer, by whichever version of HTTP they travel. Three parties
 * share a struct http_exchange, all in net's thread:
 *
 *   carrier    http1.c, http2.c or websocket.c: has the connection
 *   handler    who answers: gRPC, the gateway, a page
 *   http.c     what waits to be sent; http_unread.c: for how long nobody has read any of it
 *
 *        carrier                                        handler
 *           │  port->serve: the head has come            │  x->handler = its own
 *           ├───────────────────────────────────────────►│
 *           │  data, data, ..., end                      │  http_taken: there may be more
 *           ├───────────────────────────────────────────►│
 *           │          http_respond, http_write, ..., http_finish
 *           │◄───────────────────────────────────────────┤
 *           │  drained: all of it has been sent          │
 *           ├───────────────────────────────────────────►│
 *           │  closed: always, and nothing after it      │
 *           └───────────────────────────────────────────►│
 *
 * A handler may abort the exchange in any of these calls, and then it is no more when the call
 * returns. So whoever calls one looks at nothing of it afterwards, unless it has found out that it
 * is still there. */
#ifndef SERVER_NET_HTTP_H
#define SERVER_NET_HTTP_H

#include "server/net/conn.h"

enum {
	/* Bytes that the fields of a request may have, as in Go's servers: DefaultMaxHeaderBytes
	 * and a bit; grpc-go's defaultServerMaxHeaderListSize. */
	HTTP1_FIELDS_MAX = (1 << 20) + 4096,
	HTTP2_FIELDS_MAX = 16 << 20,
	/* A handshake, a head or a frame that has begun to come must be whole within this time; a
	 * body gets another second for so many bytes of it. */
	HTTP_HALF_SECONDS = 30,
	HTTP_BODY_BYTES_A_SECOND = 1024,
};

struct http_exchange;

/* Shared by all connections of a server. */
struct http_server {
	struct conns conns;
	/* --- HTTP/2 */
	uint32_t max_streams;      /* at once, of a connection */
	uint64_t ping_min_ns;      /* who pings more often is sent away */
	uint64_t ping_interval_ns; /* how long a client may keep silent until it is pinged */
	uint64_t ping_timeout_ns;  /* how long it may take to say something then */

	size_t heads; /* http.c's: bytes that are kept for heads of requests */

	/* http_unread.c's: exchanges with something unsent, the longest wait first. */
	TAILQ_HEAD(http_exchanges, http_exchange) waiting;
	_Atomic size_t unread; /* bytes of answers that wait for clients to read them */
	struct net_timer look; /* for those who do not */
};

/* An address at which connections come in. */
struct http_port {
	struct http_server *server;
	/* A request's head has come: gives x a handler. */
	void (*serve)(struct http_exchange *x);
	void *arg;       /* for serve */
	struct tls *tls; /* NULL: none */
};

struct http_field {
	const char *name, *value;
};

/* Each may be NULL; data is dropped then. */
struct http_handler {
	/* The answer's head has come: only for requests of ours (http_client.h). */
	void (*head)(struct http_exchange *x);
	/* A piece of the request's body; valid during the call. */
	void (*data)(struct http_exchange *x, const uint8_t *data, size_t len);
	/* The whole request has come. */
	void (*end)(struct http_exchange *x);
	void (*drained)(struct http_exchange *x);
	void (*closed)(struct http_exchange *x);
	/* The exchange has no end of its own: the request may stay open, and who shuts its side of
	 * a connection has gone. */
	bool lasts;
};

struct http_carrier {
	void (*respond)(
		struct http_exchange *x, int status, const struct http_field *fields, size_t n);
	/* There is more to send, or the end of it. */
	void (*more)(struct http_exchange *x);
	void (*taken)(struct http_exchange *x, size_t len);
	void (*abort)(struct http_exchange *x);
	bool (*upgrade)(struct http_exchange *x); /* NULL: there is none */
};

/* A piece that waits to be sent: a few bytes, and data behind them. */
struct http_piece {
	struct http_piece *next;
	uint8_t *data;
	size_t len, at; /* of both */
	uint8_t head[8], head_len;
};

struct http_exchange {
	const struct http_carrier *carrier;
	struct conn *conn;
	const struct http_port *port;
	const struct http_handler *handler;
	void *state; /* the handler's */

	/* The request. */
	int version; /* 10, 11 or 20 */
	const char *method, *target, *authority;
	struct strbuf fields; /* "name\0value\0..."; of the above, too, as HTTP/2 names them */
	size_t counted;       /* bytes of them that the server knows of */
	bool too_large;       /* some are missing, since there were too many bytes */

	bool upgraded; /* to a websocket */
	/* Of those that the client offers for it, the one that is answered; NULL: none. */
	const char *protocol;

	/* The answer. */
	bool responded, finished;
	struct http_piece *first, **last;
	size_t unsent;
	const struct http_field *trailers;
	size_t trailers_len;

	bool over; /* `closed` has been called, or is being */

	/* http_unread.c's */
	TAILQ_ENTRY(http_exchange) link;
	uint64_t progress_ns; /* 0: nothing waits, and it is in no list */
	size_t sent;          /* bytes since then */
};

/* --- for handlers ---------------------------------------------------------------------- */

/* http_field gives a field of the request by its name in small letters; NULL: none. */
const char *http_field(const struct http_exchange *x, const char *name);

/* http_next_field walks through them. *at is 0 at first.
 * Returns: the name; NULL: there are no more. */
const char *http_next_field(const struct http_exchange *x, size_t *at, const char **value);

/* http_respond begins the answer. Fields are copied. Who has written and finished before,
 * sends an answer of known length, or without a body. */
void http_respond(struct http_exchange *x, int status, const struct http_field *fields, size_t n);

/* http_write adds to its body data, and before it up to 8 bytes of head.
 * Ownership: data is malloc'd, and x's from now on. */
void http_write(
	struct http_exchange *x, const void *head, size_t head_len, uint8_t *data, size_t len);

/* http_has_room: may an answer of len bytes wait for this client to read it? */
bool http_has_room(const struct http_exchange *x, size_t len);

/* http_finish ends it. Trailers, which only HTTP/2 sends, must last until `closed`. */
void http_finish(struct http_exchange *x, const struct http_field *trailers, size_t n);

/* http_answer is all of these at once. Ownership: body is malloc'd (or NULL), and goes. */
void http_answer(struct http_exchange *x, int status, const struct http_field *fields, size_t n,
	void *body, size_t len);

/* http_taken says that len bytes of the request's body are dealt with: so many more may
 * come. Who says nothing gets what was on its way. */
void http_taken(struct http_exchange *x, size_t len);

/* http_abort ends the exchange at once, in a way that the client notices: `closed` is called,
 * and x is no more, before it returns. */
void http_abort(struct http_exchange *x);

/* http_upgrade makes a websocket of the connection, if the client asks for one, and answers
 * x->protocol, which is needed until it returns: each line of
 * the request's body is a message then, and so is each http_write().
 * Requires: that x is being served. Returns: whether it is one now. */
bool http_upgrade(struct http_exchange *x);

/* http_reason is the phrase behind a status: "Not Found". */
const char *http_reason(int status);

/* --- for carriers ------------------------------------------------------------------------ */

void http_server_init(struct http_server *s, struct net *n);

void http_exchange_init(
	struct http_exchange *x, const struct http_carrier *carrier, struct conn *c, int version);

/* http_begin serves a connection, whichever version of HTTP it speaks; fd is its own. */
void http_begin(int fd, const struct http_port *port);

/* http_add_field adds to the fields of the request, unless there are too many already. */
void http_add_field(struct http_exchange *x, const void *name, size_t name_len, const void *value,
	size_t value_len);

/* http_receive gives the handler a piece of the body, http_receive_end its end. x may be no more
 * afterwards. */
void http_receive(struct http_exchange *x, const void *data, size_t len);
void http_receive_end(struct http_exchange *x);

/* http_serve finds somebody who answers: the head has come. x may be no more afterwards. */
void http_serve(struct http_exchange *x);

/* http_count_head has the server know that a buffer for heads takes size bytes now, and *counted
 * before. Returns: false if all of them together take too much. */
bool http_count_head(struct http_server *s, size_t *counted, size_t size);

/* http_half_due is when a request has to be whole that has begun then, if so much of its body has
 * come. */
uint64_t http_half_due(uint64_t began_ns, uint64_t body_bytes);

/* http_pop copies up to size bytes of what waits to out. */
size_t http_pop(struct http_exchange *x, uint8_t *out, size_t size);

/* http_exchange_end is for its end, however it came: tells the handler, and frees what x
 * holds, but not x. */
void http_exchange_end(struct http_exchange *x);

/* --- the versions ---------------------------------------------------------------------------- */

/* http1_begin and http2_begin have a connection speak that from its next byte on. */
void http1_begin(struct conn *c);
void http2_begin(struct conn *c);

/* http2_drain tells all clients to send new requests elsewhere. */
void http2_drain(struct http_server *s);

#endif
