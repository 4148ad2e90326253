/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the two halves of http_client.h: http_client.c, which callers talk to, and
 * http_client_conn.c, which talks to the server. */
#ifndef SERVER_NET_HTTP_CLIENT_INTERNAL_H
#define SERVER_NET_HTTP_CLIENT_INTERNAL_H

#include "server/net/http1_parse.h"
#include "server/net/http_client.h"

struct http_client {
	struct http_port port; /* accepts nothing; http.c needs it to count heads */
	const struct dialer *dialer;
	struct config_url to;
	uint64_t idle_ns;
	LIST_HEAD(, http_request) requests;
	struct client_conn *idle;
};

/* A connection, with the request that it carries. */
struct client_conn {
	struct conn *conn;
	struct http_client *client;
	struct http_request *r;   /* NULL: the connection is idle */
	struct client_conn *next; /* the next idle connection */
	bool used;                /* it has carried another request before */
	bool received;            /* part of the answer has arrived */
	bool asked;               /* part of the request was passed to the connection */
	uint64_t sent_before;     /* the connection's count of bytes before that */
	struct strbuf in;         /* an incomplete head */
	size_t head_searched;     /* bytes of it already searched for its end */
	unsigned interim;
	struct http1_body body;
	const char *reason; /* why it was closed, or NULL */
};

/* --- http_client.c ------------------------------------------------------------------------- */

/* http_request_end notifies the caller. error is NULL if the answer is complete. */
void http_request_end(struct http_request *r, const char *error);

/* http_request_connect finds a connection for it, or makes one. */
void http_request_connect(struct http_request *r);

/* http_request_later schedules `drained` for the end of this turn, so that others get their turn
 * before the caller writes more. A request that has ended is freed at that time. */
void http_request_later(struct http_request *r);

/* --- http_client_conn.c -------------------------------------------------------------------- */

/* client_conn_new makes a connection, and takes over fd and tls.
 * Returns: NULL if there is no room for it. */
struct client_conn *client_conn_new(struct http_client *c, int fd, SSL *tls);

/* client_conn_take_idle returns a usable idle connection, or NULL. */
struct client_conn *client_conn_take_idle(struct http_client *c);

void client_conn_carry(struct client_conn *cc, struct http_request *r);

/* client_conn_fail ends a request and its connection. */
void client_conn_fail(struct http_request *r, const char *reason);

/* client_conn_taken: the caller has processed the data that it received. */
void client_conn_taken(struct client_conn *cc);

#endif
