/* SPDX-License-Identifier: Apache-2.0 */
/* http: a request and its answer, in any version of HTTP. Three parties share a struct
 * http_exchange, all in net's thread:
 *
 *   carrier    http1.c, http2.c or websocket.c: owns the connection
 *   handler    answers: gRPC, the gateway, a page
 *   http.c     queues the output; http_unread.c tracks how long it has been unread
 *
 *        carrier                                        handler
 *           │  port->serve: the head has arrived         │  sets x->handler
 *           ├───────────────────────────────────────────►│
 *           │  data, data, ..., end                      │  http_taken: ready for more
 *           ├───────────────────────────────────────────►│
 *           │          http_respond, http_write, ..., http_finish
 *           │◄───────────────────────────────────────────┤
 *           │  drained: all of it has been sent          │
 *           ├───────────────────────────────────────────►│
 *           │  closed: always, and nothing after it      │
 *           └───────────────────────────────────────────►│
 *
 * A handler may abort the exchange in any of these calls, which frees it. So after you call a
 * handler, don't touch the exchange unless you have checked that it still exists. */
#ifndef SERVER_NET_HTTP_H
#define SERVER_NET_HTTP_H

#include "server/net/conn.h"

enum {
	/* Bytes that the fields of a request may have, as in Go's servers: DefaultMaxHeaderBytes
	 * and a bit; grpc-go's defaultServerMaxHeaderListSize. */
	HTTP1_FIELDS_MAX = (1 << 20) + 4096,
	HTTP2_FIELDS_MAX = 16 << 20,
	/* Once a handshake, a head or a frame has begun to arrive, it must be complete within this
	 * time. A body gets one more second for each so many bytes. */
	HTTP_READ_TIMEOUT_SECONDS = 30,
	HTTP_BODY_BYTES_A_SECOND = 1024,
};

struct http_exchange;

/* Shared by all connections of a server. */
struct http_server {
	struct conns conns;
	/* --- HTTP/2 */
	uint32_t max_streams;      /* at once, of a connection */
	uint64_t ping_min_ns;      /* a client that pings more often is disconnected */
	uint64_t ping_interval_ns; /* a client is pinged after this much silence */
	uint64_t ping_timeout_ns;  /* how long it then has to respond */

	size_t heads; /* http.c's: bytes that are kept for heads of requests */

	/* http_unread.c's: exchanges with something unsent, the longest wait first. */
	TAILQ_HEAD(http_exchanges, http_exchange) waiting;
	_Atomic size_t unread;       /* bytes of answers that wait for clients to read them */
	struct net_timer slow_check; /* checks for clients that don't read */
};

/* An address that accepts connections. */
struct http_port {
	struct http_server *server;
	/* The head of a request has arrived. Sets the handler of x. */
	void (*serve)(struct http_exchange *x);
	void *arg;             /* for serve */
	struct tls *tls;       /* NULL: none */
	bool allows_all_pings; /* ping_min_ns does not apply */
};

struct http_field {
	const char *name, *value;
};

/* Each function may be NULL. Without `data`, the body is dropped. */
struct http_handler {
	/* The answer's head has arrived. Only for our own requests (http_client.h). */
	void (*head)(struct http_exchange *x);
	/* A piece of the request's body; valid during the call. */
	void (*data)(struct http_exchange *x, const uint8_t *data, size_t len);
	/* The whole request has arrived. */
	void (*end)(struct http_exchange *x);
	void (*drained)(struct http_exchange *x);
	void (*closed)(struct http_exchange *x);
	/* The exchange is open-ended: the request may stay open, and a client that shuts down its
	 * side of the connection counts as gone. */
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

/* Queued output: a short prefix (head), followed by data. */
struct http_piece {
	struct http_piece *next;
	uint8_t *data;
	size_t len, at; /* both count head and data together */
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
	struct strbuf fields; /* "name\0value\0..."; includes the above by their HTTP/2 names */
	size_t counted;       /* bytes of them that the server has counted */
	bool too_large;       /* some are missing, since there were too many bytes */

	bool upgraded; /* to a websocket */
	/* The websocket protocol chosen from the client's offers, or NULL. */
	const char *protocol;

	/* The answer. */
	bool responded, finished;
	struct http_piece *first, **last;
	size_t unsent;
	const struct http_field *trailers;
	size_t trailers_len;

	bool over; /* `closed` has been called, or is running */

	/* http_unread.c's */
	TAILQ_ENTRY(http_exchange) link;
	uint64_t progress_ns; /* 0: nothing waits, and it is in no list */
	size_t sent;          /* bytes since then */
};

/* --- for handlers ---------------------------------------------------------------------- */

/* http_field returns a field of the request by its lower-case name, or NULL. */
const char *http_field(const struct http_exchange *x, const char *name);

/* http_next_field walks through them. *at is 0 at first.
 * Returns: the name; NULL: there are no more. */
const char *http_next_field(const struct http_exchange *x, size_t *at, const char **value);

/* http_respond begins the answer, and copies the fields. If you have written and finished the body
 * before this call, the answer has a known length, or no body. */
void http_respond(struct http_exchange *x, int status, const struct http_field *fields, size_t n);

/* http_write appends up to 8 bytes of head, and then data, to the body.
 * Ownership: x takes over data, which is malloc'd. */
void http_write(
	struct http_exchange *x, const void *head, size_t head_len, uint8_t *data, size_t len);

/* http_can_queue: may an answer of len bytes wait for this client to read it? */
bool http_can_queue(const struct http_exchange *x, size_t len);

/* http_finish ends the body. Only HTTP/2 sends trailers. They must stay valid until `closed`. */
void http_finish(struct http_exchange *x, const struct http_field *trailers, size_t n);

/* http_answer does all of these at once. Ownership: takes over body, which is malloc'd or NULL. */
void http_answer(struct http_exchange *x, int status, const struct http_field *fields, size_t n,
	void *body, size_t len);

/* http_taken reports that the handler has processed len bytes of the request's body, so the client
 * may send that many more. Without it, a handler gets only the bytes already in flight. */
void http_taken(struct http_exchange *x, size_t len);

/* http_abort ends the exchange at once, in a way that the client notices. It calls `closed` and
 * frees x before it returns. */
void http_abort(struct http_exchange *x);

/* http_upgrade turns the connection into a websocket if the client asks for one. The answer names
 * x->protocol, which must stay valid during the call. Afterwards each message is a line of the
 * request's body, and each http_write() sends a message.
 * Requires: x is being served. Returns: whether it is a websocket now. */
bool http_upgrade(struct http_exchange *x);

/* http_reason returns the reason phrase of a status: "Not Found". */
const char *http_reason(int status);

/* --- for carriers ------------------------------------------------------------------------ */

void http_server_init(struct http_server *s, struct net *n);

void http_exchange_init(
	struct http_exchange *x, const struct http_carrier *carrier, struct conn *c, int version);

/* http_begin serves a connection in any version of HTTP. It takes over fd. */
void http_begin(int fd, const struct http_port *port);

/* http_add_field adds to the fields of the request, unless there are too many already. */
void http_add_field(struct http_exchange *x, const void *name, size_t name_len, const void *value,
	size_t value_len);

/* http_receive passes a piece of the body to the handler, and http_receive_end passes its end. Both
 * may free x. */
void http_receive(struct http_exchange *x, const void *data, size_t len);
void http_receive_end(struct http_exchange *x);

/* http_serve finds a handler after the head has arrived. It may free x. */
void http_serve(struct http_exchange *x);

/* http_count_head records that a buffer for heads now has size bytes instead of *counted.
 * Returns: false if all such buffers together are too large. */
bool http_count_head(struct http_server *s, size_t *counted, size_t size);

/* http_read_deadline returns the deadline for a request to be complete, given when it began and how much
 * of its body has arrived. */
uint64_t http_read_deadline(uint64_t began_ns, uint64_t body_bytes);

/* http_pop moves up to size bytes of queued output to out. */
size_t http_pop(struct http_exchange *x, uint8_t *out, size_t size);

/* http_exchange_end ends an exchange for any reason. It notifies the handler and frees the contents
 * of x, but not x itself. */
void http_exchange_end(struct http_exchange *x);

/* --- the versions ---------------------------------------------------------------------------- */

/* http1_begin and http2_begin switch a connection to that version, from its next byte on. */
void http1_begin(struct conn *c);
void http2_begin(struct conn *c);

/* http2_drain tells all clients to send new requests elsewhere, and http2_drain_conn tells one. They
 * skip connections of other protocols. */
void http2_drain(struct http_server *s);
void http2_drain_conn(struct conn *c);

#endif
