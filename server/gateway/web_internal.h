/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the gateway and the pages:
 *
 *   web.c          a request from its first byte to its last
 *   route.c        chooses the handler of a request
 *   foreign_pages.c  refuses the web pages of other sites
 *   respond.c      answers: their headers, and the formats of errors
 *   gateway.c      /v3/..., calls with one answer
 *   web_stream.c   /v3/..., streams
 *   lab_page.c     /lab, the cluster live in a browser; lab_events.c: its data
 *   pages.c, health.c, checks.c, debug_vars.c */
#ifndef SERVER_GATEWAY_WEB_INTERNAL_H
#define SERVER_GATEWAY_WEB_INTERNAL_H

#include <string.h>

#include "server/gateway/web.h"

/* One request. */
struct web_request {
	struct frontend_call c;  /* first */
	struct http_exchange *x; /* NULL: the client has gone */
	enum web_port port;
	char *path, *query; /* query: "" if there is none */
	struct strbuf body;
	size_t body_len; /* bytes received, which may be more than are kept */
	bool too_large;
	bool routed;  /* it has a handler: further data is dropped */
	bool refused; /* too much is in memory already */
	bool waiting; /* for the answer of c; then: */
	void (*then)(struct web_request *rq);
	uint8_t *message; /* the call's request */
	const struct rpc_method *method;
	uint64_t deadline_ns; /* of its Grpc-Timeout; 0: none */
	/* For /livez and /readyz: the results so far, and the next check. */
	struct strbuf checked;
	size_t check;
	bool unfit;
};

/* web_header returns a field of the request by its lower-case name, or NULL. */
static inline const char *web_header(const struct web_request *rq, const char *name)
{
	return http_field(rq->x, name);
}

static inline const struct config *web_config(const struct web_request *rq)
{
	return rq->c.frontend->config;
}

/* web_wait arranges for then(rq) to be called when the call that you start next has ended, if the
 * client is still connected. */
void web_wait(struct web_request *rq, void (*then)(struct web_request *rq));

/* --- respond.c ---------------------------------------------------------------------- */

/* web_respond answers. type may be NULL.
 * Ownership: takes over body, which is malloc'd or NULL. */
void web_respond(struct web_request *rq, int status, const char *type, char *body, size_t len);

/* web_respond_with adds a header. */
void web_respond_with(struct web_request *rq, int status, const char *type, char *body, size_t len,
	const char *header, const char *value);

/* web_respond_message sends the one answer of a method, and takes over its text. */
void web_respond_message(struct web_request *rq, struct strbuf *json);

/* web_begin begins an answer of unknown length. grpc: the answer contains a message. */
void web_begin(struct web_request *rq, int status, bool grpc);

/* web_respond_text answers as Go's http.Error does. allow is the only allowed method, or NULL. */
void web_respond_text(struct web_request *rq, int status, const char *text, const char *allow);

/* web_respond_error answers as the gateway does: {"error":MSG,"message":MSG,"code":CODE}. */
void web_respond_error(struct web_request *rq, enum rpc_code code, const char *text);

/* web_respond_refusal does so with an error of the API. */
void web_respond_refusal(struct web_request *rq, enum rpc_error error);

/* web_respond_too_large refuses a message of len bytes. */
void web_respond_too_large(struct web_request *rq, size_t len);

/* --- route.c ------------------------------------------------------------------------- */

/* web_route answers, or starts to answer, a complete request or a stream. */
void web_route(struct web_request *rq);

/* --- foreign_pages.c ------------------------------------------------------------------ */

/* web_refuses_rebinding guards a GET that shows keys. A browser sends no Origin with a GET to the
 * page's own host, so this takes the Host header for the origin. Returns: whether it has
 * answered. */
bool web_refuses_rebinding(struct web_request *rq);

/* --- gateway.c ----------------------------------------------------------------------- */

/* web_is_stream reports whether the method at this path lets its client send messages, or wait,
 * without a time limit. */
bool web_is_stream(const char *path);

/* web_gateway answers a request below /v3/. */
void web_gateway(struct web_request *rq, const char *path);

/* web_expired reports whether the client's deadline has passed. If so, it has sent the error. */
bool web_expired(struct web_request *rq);

/* web_read_metadata reads the client's metadata. *token is malloc'd, or NULL. */
void web_read_metadata(const struct web_request *rq, char **token, bool *require_leader);

/* web_token_of_websocket returns the token from those fields of a websocket request that a web page
 * can set. *protocol is the protocol to name in the answer. Both are malloc'd, or NULL. */
char *web_token_of_websocket(const struct http_exchange *x, char **protocol);

/* --- web_stream.c ---------------------------------------------------------------------- */

/* web_stream_begin waits for the first message of the requested stream. The stream takes over the
 * exchange and the request. */
void web_stream_begin(struct web_request *rq);

/* web_body_max returns the largest size of a message as JSON. web_drop_body drops the data received
 * so far. web_request_free frees a request that has ended. */
size_t web_body_max(const struct web_request *rq);
void web_drop_body(struct web_request *rq);
void web_request_free(struct web_request *rq);

/* --- health.c, checks.c ----------------------------------------------------------------- */

/* web_asks reports whether the query has the key with this value. If value is NULL, the key alone
 * is enough. A key may appear several times. */
bool web_asks(const struct web_request *rq, const char *key, const char *value);

/* web_try_read reads from the store, which may take a second, then calls then(rq): see
 * rq->c.call.error. */
void web_try_read(struct web_request *rq, bool linearizable, void (*then)(struct web_request *rq));

/* web_has_checks tells whether web_page_checks answers at this path. */
bool web_has_checks(const char *path);
void web_page_checks(struct web_request *rq);

/* --- lab_page.c, lab_events.c ------------------------------------------------------------ */

/* /lab shows the cluster in a browser, and /lab/events supplies its data. */
void web_page_lab(struct web_request *rq);
void web_lab_events(struct web_request *rq);

/* --- pages.c, health.c, debug_vars.c --------------------------------------------------- */

void web_page_version(struct web_request *rq);
void web_page_members(struct web_request *rq);
void web_page_log_level(struct web_request *rq);
void web_page_metrics(struct web_request *rq);
void web_page_vars(struct web_request *rq);
void web_page_member_health(struct web_request *rq);
void web_page_health(struct web_request *rq);

#endif
