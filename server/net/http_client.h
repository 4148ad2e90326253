/* SPDX-License-Identifier: Apache-2.0 */
/* http_client: our requests to another server, by HTTP/1.1. A request is an exchange (http.h) with
 * the roles reversed: you write the body of the request, and receive the fields and data of the
 * answer.
 *
 *        caller                                         http_client.c
 *           │  http_request_new                          │  connects, or has a connection
 *           │  http_write, ..., http_finish              │
 *           ├───────────────────────────────────────────►│
 *           │  drained: all of it has been sent          │
 *           │◄───────────────────────────────────────────┤
 *           │  head: r->status, http_field()             │
 *           │  data, data, ...                           │  http_taken: ready for more
 *           │  closed: always, and nothing after it      │
 *           │◄───────────────────────────────────────────┤
 *
 * The answer may end before the request has been sent completely. The rest is then dropped.
 *
 * To limit memory, write more only when `drained` is called. Until you call http_taken(), you get a
 * few hundred KB of an answer, and the rest waits in the network. Call all functions in net's
 * thread. */
#ifndef SERVER_NET_HTTP_CLIENT_H
#define SERVER_NET_HTTP_CLIENT_H

#include "server/net/dial.h"
#include "server/net/http.h"

struct http_client;

/* A client keeps this many idle connections. */
enum { HTTP_CLIENT_IDLE_MAX = 64 };

/* http_client_new makes a client for one server. Its requests reuse connections. idle_ns is how
 * long a connection may stay idle, and should be below the server's idle timeout.
 * Ownership: `to` is copied. `all`, which has other connections too, and the dialer must outlive
 *            the client. */
struct http_client *http_client_new(struct http_server *all, const struct dialer *dialer,
	const struct config_url *to, uint64_t idle_ns);

/* http_client_is_idle reports whether all requests of the client have ended. */
bool http_client_is_idle(const struct http_client *c);

/* http_client_is_congested reports whether a further request would add a TLS handshake to several
 * that have not ended. A request that can wait, or can be dropped, should not begin then. A slow
 * server shares its time among all handshakes, so too many of them would all time out. */
bool http_client_is_congested(const struct http_client *c);

/* http_client_free ends all connections and requests. Their `closed` must not begin new ones.
 * Requires: net still runs. */
void http_client_free(struct http_client *c);

struct http_request {
	struct http_exchange x; /* first */
	/* Of the answer; 0 until its head has arrived. */
	int status;
	/* Valid during `closed`: why the answer is incomplete, or NULL if it is complete. */
	const char *error;
	/* The error is that no process listens (dial_was_refused). */
	bool refused;
	/* The error is that the server closed the connection, as the kernel does when a process
	 * ends. A reset does not count, because anything in between may have caused it. */
	bool closed;

	/* Time limits; 0: none. To be set before the caller returns to net. */
	uint64_t send_ns;   /* for each bit of progress in sending */
	uint64_t answer_ns; /* from the request's end to the answer's head */
	uint64_t read_ns;   /* for each bit of the answer's body */
	/* Send the body only after the server asks for it, or is silent for a second. */
	bool ask_first;

	/* http_client.c's */
	struct http_client *client;
	LIST_ENTRY(http_request) link;
	struct dial *dial;  /* there is no connection yet */
	struct strbuf head; /* without the fields that frame the body */
	char method[16];
	bool head_sent, chunked;
	bool ended;           /* the end has been given to the connection */
	bool sending;         /* not all of that has been sent yet */
	bool awaits_continue; /* ask_first: the server has not reacted yet */
	bool keep_alive;      /* the connection stays open after this answer */
	uint64_t moved_ns, received_ns;
	size_t given; /* bytes passed to the handler, but not taken yet */
	/* The first bytes that were sent on a connection that had been used before. If it turns out
	 * to be dead, a new one gets the same. */
	struct strbuf first;
	bool repeated;
	struct net_task turn;
};

/* http_request_new begins a request, such as "GET" "/version". It adds Host and the framing of the
 * body to your fields. If you finish the request before you return to net, the body has a known
 * length. handler->end and handler->lasts are not used.
 * Ownership: everything but the handler is copied. The request is valid until `closed` has
 *            returned. `closed` is not called before this function returns. */
struct http_request *http_request_new(struct http_client *c, const char *method, const char *target,
	const struct http_field *fields, size_t n, const struct http_handler *handler, void *state);

#endif
