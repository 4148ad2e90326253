/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the gateway and the pages:
 *
 *   web.c          a request from its first byte to its last
 *   route.c        which request is whose
 *   respond.c      answers: their headers, and the forms that errors take
 *   gateway.c      /v3/..., calls with one answer
 *   web_stream.c   /v3/..., streams
 *   lab_page.c     /lab, the cluster live in a browser; lab_events.c: what that gets to know
 *   pages.c, health.c, checks.c, debug_vars.c */
#ifndef SERVER_GATEWAY_WEB_INTERNAL_H
#define SERVER_GATEWAY_WEB_INTERNAL_H

#include <string.h>

#include "server/gateway/web.h"

/* One request. */
struct web_request {
	struct front_call c;     /* first */
	struct http_exchange *x; /* NULL: the client has gone */
	enum web_port port;
	char *path, *query; /* query: "" if there is none */
	struct strbuf body;
	size_t body_len; /* as it came, which may be more than is kept */
	bool too_large;
	bool routed;  /* whose it is has been found out: what else comes is not kept */
	bool refused; /* too much is in memory already */
	bool waiting; /* for the answer of c; then: */
	void (*then)(struct web_request *rq);
	uint8_t *message; /* the call's request */
	const struct rpc_method *method;
	uint64_t deadline_ns; /* of its Grpc-Timeout; 0: none */
	/* Of /livez and /readyz: what has been found so far, and the next check. */
	struct strbuf checked;
	size_t check;
	bool unfit;
};

/* web_header is a field of the request by its name in small letters; NULL: there is none. */
static inline const char *web_header(const struct web_request *rq, const char *name)
{
	return http_field(rq->x, name);
}

static inline const struct config *web_config(const struct web_request *rq)
{
	return rq->c.front->config;
}

/* web_wait has then(rq) called when the call, which starts next, has ended, if the client is
 * still there. */
void web_wait(struct web_request *rq, void (*then)(struct web_request *rq));

/* --- respond.c ---------------------------------------------------------------------- */

/* web_respond answers. type may be NULL: none.
 * Ownership: body is malloc'd (or NULL), and goes. */
void web_respond(struct web_request *rq, int status, const char *type, char *body, size_t len);

/* web_respond_with adds a header. */
void web_respond_with(struct web_request *rq, int status, const char *type, char *body, size_t len,
	const char *header, const char *value);

/* web_respond_message sends the one answer of a method, and takes over its text. */
void web_respond_message(struct web_request *rq, struct strbuf *json);

/* web_begin begins an answer without an end in sight. grpc: there is a message in it. */
void web_begin(struct web_request *rq, int status, bool grpc);

/* web_respond_text answers as Go's http.Error does. allow: the one method that would do, or
 * NULL. */
void web_respond_text(struct web_request *rq, int status, const char *text, const char *allow);

/* web_respond_error answers as the gateway does: {"error":MSG,"message":MSG,"code":CODE}. */
void web_respond_error(struct web_request *rq, enum rpc_code code, const char *text);

/* web_respond_refusal does so with an error of the API. */
void web_respond_refusal(struct web_request *rq, enum rpc_error error);

/* web_respond_too_large refuses a message of len bytes. */
void web_respond_too_large(struct web_request *rq, size_t len);

/* --- route.c ------------------------------------------------------------------------- */

/* web_route starts, or gives, the answer to a request that has come whole, or is a stream. */
void web_route(struct web_request *rq);

/* --- gateway.c ----------------------------------------------------------------------- */

/* web_is_stream: a method is at this path whose client sends messages, or waits, for as long as it
 * likes. */
bool web_is_stream(const char *path);

/* web_gateway answers a request below /v3/. */
void web_gateway(struct web_request *rq, const char *path);

/* web_expired: the client's time is over, and it has been told so. */
bool web_expired(struct web_request *rq);

/* web_read_metadata gives what the client says of itself; *token is malloc'd, or NULL. */
void web_read_metadata(const struct web_request *rq, char **token, bool *require_leader);

/* web_token_of_websocket gives the token that stands in the only fields of a websocket that a page
 * in a browser has a say in, and the protocol that it wants to be answered; both malloc'd, or NULL.
 */
char *web_token_of_websocket(const struct http_exchange *x, char **protocol);

/* --- web_stream.c ---------------------------------------------------------------------- */

/* web_stream_begin waits for the first message of the stream that the request asks for; the
 * exchange and the request are its own from now on. */
void web_stream_begin(struct web_request *rq);

/* web_body_max is how many bytes a message may have as JSON. web_drop_body forgets what has come;
 * web_request_free is for the end of a request. */
size_t web_body_max(const struct web_request *rq);
void web_drop_body(struct web_request *rq);
void web_request_free(struct web_request *rq);

/* --- health.c, checks.c ----------------------------------------------------------------- */

/* web_asks tells whether the query has the key with this value; NULL: with any, or none. It
 * may stand there several times. */
bool web_asks(const struct web_request *rq, const char *key, const char *value);

/* web_try_read reads from the store, which may take a second, then calls then(rq): see
 * rq->c.call.error. */
void web_try_read(struct web_request *rq, bool linearizable, void (*then)(struct web_request *rq));

/* web_has_checks tells whether web_page_checks answers at this path. */
bool web_has_checks(const char *path);
void web_page_checks(struct web_request *rq);

/* --- lab_page.c, lab_events.c ------------------------------------------------------------ */

/* /lab shows the cluster in a browser, /lab/events is what it gets to know. */
void web_page_lab(struct web_request *rq);
void web_lab_events(struct web_request *rq);

/* --- pages.c, health.c, debug_vars.c --------------------------------------------------- */

void web_page_version(struct web_request *rq);
void web_page_members(struct web_request *rq);
void web_page_log_level(struct web_request *rq);
void web_page_metrics(struct web_request *rq);
void web_page_vars(struct web_request *rq);
void web_page_health(struct web_request *rq);

#endif
