/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the two halves of http_client.h: http_client.c, which callers talk to, and
 * http_client_conn.c, which talks to the server. */
#ifndef SERVER_NET_HTTP_CLIENT_INTERNAL_H
#define SERVER_NET_HTTP_CLIENT_INTERNAL_H

#include "server/net/http1_parse.h"
#include "server/net/http_client.h"

struct http_client {
	struct http_port port; /* where nobody comes in: for http.c, which counts heads */
	const struct dialer *dialer;
	struct config_url to;
	uint64_t rest_ns;
	LIST_HEAD(, http_request) requests;
	struct client_conn *resting;
};

/* A connection, with the request that it carries. */
struct client_conn {
	struct conn *conn;
	struct http_client *client;
	struct http_request *r;   /* NULL: it rests */
	struct client_conn *next; /* of those that do */
	bool used;                /* it has carried another request before */
	bool heard;               /* something of the answer has come */
	bool asked;               /* something of the request was given to the connection */
	uint64_t sent_before;     /* bytes of the connection: before that */
	struct strbuf in;         /* a head that has not come whole */
	size_t head_seen;         /* in so many bytes of it there is no end */
	unsigned interim;
	struct http1_body body;
	const char *why; /* it has been closed; NULL: nobody has said */
};

/* --- http_client.c ------------------------------------------------------------------------- */

/* http_request_end tells the caller. error: NULL if the answer has come whole. */
void http_request_end(struct http_request *r, const char *error);

/* http_request_connect finds a connection for it, or makes one. */
void http_request_connect(struct http_request *r);

/* http_request_later has the caller told at the end of this turn that all it has written is sent:
 * so others have their turn, too, before it writes more. One that is over is freed then. */
void http_request_later(struct http_request *r);

/* --- http_client_conn.c -------------------------------------------------------------------- */

/* client_conn_new makes one of fd and tls, which are its own.
 * Returns: NULL if there is no room for it. */
struct client_conn *client_conn_new(struct http_client *c, int fd, SSL *tls);

/* client_conn_resting gives one that is as good as new. Returns: NULL: there is none. */
struct client_conn *client_conn_resting(struct http_client *c);

void client_conn_carry(struct client_conn *cc, struct http_request *r);

/* client_conn_fail ends the request that is on a connection, and that. */
void client_conn_fail(struct http_request *r, const char *why);

/* client_conn_taken: the caller has dealt with what was given to it. */
void client_conn_taken(struct client_conn *cc);

#endif
