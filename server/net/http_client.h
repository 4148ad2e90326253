/* SPDX-License-Identifier: Apache-2.0 */
/* http_client: requests of ours to another server, by HTTP/1.1. A request is an exchange
 * (http.h) like those that come in, seen from its other end: what is written is the request's
 * body, and the fields and the data that come are the answer's.
 *
 *        caller                                         http_client.c
 *           │  http_request_new                          │  connects, or has a connection
 *           │  http_write, ..., http_finish              │
 *           ├───────────────────────────────────────────►│
 *           │  drained: all of it has been sent          │
 *           │◄───────────────────────────────────────────┤
 *           │  head: r->status, http_field()             │
 *           │  data, data, ...                           │  http_taken: there may be more
 *           │  closed: always, and nothing after it      │
 *           │◄───────────────────────────────────────────┤
 *
 * The answer may come, and end, before the request has: what is left of that is not sent.
 *
 * A user that writes more only when `drained` is called has no more than that in memory here. One
 * that does not call http_taken() gets a few hundred KB of an answer; the rest waits in the
 * network. All functions are for net's thread. */
#ifndef SERVER_NET_HTTP_CLIENT_H
#define SERVER_NET_HTTP_CLIENT_H

#include "server/net/dial.h"
#include "server/net/http.h"

struct http_client;

/* http_client_new makes one for a server: its requests share connections, one after the other.
 * rest_ns: how long a connection may stay unused; less than the server's own patience.
 * Ownership: `to` is copied; all, which has other connections too, and the dialer must outlive
 * it. */
struct http_client *http_client_new(struct http_server *all, const struct dialer *dialer,
	const struct config_url *to, uint64_t rest_ns);

/* http_client_free ends all that there is, requests too: their `closed` must not begin new ones.
 * Requires: net still runs. */
void http_client_free(struct http_client *c);

struct http_request {
	struct http_exchange x; /* first */
	/* Of the answer; 0: its head has not come. */
	int status;
	/* When `closed` is called: why the answer has not come whole; NULL: it has. Valid during
	 * the call. */
	const char *error;
	/* ... and that is because no connection was had: nobody listens (dial_was_refused). */
	bool refused;
	/* ... or because the server closed the connection, as a kernel does for a process that
	 * ends. One that is reset may have been broken off by anything in between. */
	bool closed;

	/* Time limits; 0: none. To be set before the caller returns to net. */
	uint64_t send_ns;   /* until a bit more of what waits has been sent */
	uint64_t answer_ns; /* from the request's end to the answer's head */
	uint64_t read_ns;   /* until a bit more of the answer's body comes */
	/* The body waits until the server wants it, or has said nothing for a second. */
	bool ask_first;

	/* http_client.c's */
	struct http_client *client;
	LIST_ENTRY(http_request) link;
	struct dial *dial;  /* there is no connection yet */
	struct strbuf head; /* but for how the body comes */
	char method[16];
	bool head_sent, chunked;
	bool ended;     /* the end has been given to the connection */
	bool sending;   /* not all of that has been sent yet */
	bool uninvited; /* ask_first: there was no answer to that yet */
	bool stays;     /* the connection does, after this answer */
	uint64_t moved_ns, heard_ns;
	size_t given; /* of the answer, to a handler that has not dealt with it */
	/* The first bytes that were sent on a connection that had been used before. If it turns out
	 * to be dead, a new one gets the same. */
	struct strbuf first;
	bool repeated;
	struct net_task turn;
};

/* http_request_new begins a request: "GET" "/version", and fields beside Host and those that say
 * how the body comes. Who has finished it before returning to net sends a body of known length.
 * handler->end and handler->lasts have no meaning here.
 * Ownership: all is copied but the handler. The request is there until `closed` has returned,
 *            which is not before this does. */
struct http_request *http_request_new(struct http_client *c, const char *method, const char *target,
	const struct http_field *fields, size_t n, const struct http_handler *handler, void *state);

#endif
