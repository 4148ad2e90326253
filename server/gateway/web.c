/* SPDX-License-Identifier: Apache-2.0 */
#include "server/gateway/web.h"
#include "server/base/bytes.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/gateway/web_internal.h"

/* --- the body --------------------------------------------------------------------------- */

void web_drop_body(struct web_request *rq)
{
	frontend_unbuffer(rq->c.frontend, rq->body.len);
	strbuf_free(&rq->body);
}

size_t web_body_max(const struct web_request *rq)
{
	/* base64 makes 4 bytes of 3, and clients may escape or indent */
	return 2 * rq->c.frontend->max_message + 65536;
}

static void route(struct web_request *rq)
{
	assert(!rq->routed);
	rq->routed = true;
	web_route(rq);
}

/* Beyond a limit, the body is still read, but discarded. Otherwise the client might never read the
 * error. */
static void on_data(struct http_exchange *x, const uint8_t *data, size_t len)
{
	struct web_request *rq = x->state;

	http_taken(x, len);
	if (rq->routed)
		return;
	rq->body_len += len;
	if (rq->too_large || rq->refused)
		return;
	rq->too_large = rq->body_len > web_body_max(rq);
	rq->refused = !rq->too_large && !frontend_buffer(rq->c.frontend, len);
	if (rq->too_large || rq->refused)
		web_drop_body(rq);
	else
		strbuf_append(&rq->body, data, len);
	/* a websocket's body never ends, so its first message is the request */
	if (x->upgraded && len && data[len - 1] == '\n')
		route(rq);
}

static void on_end(struct http_exchange *x)
{
	struct web_request *rq = x->state;

	if (!rq->routed)
		route(rq);
}

/* --- the answer ---------------------------------------------------------------------------- */

void web_request_free(struct web_request *rq)
{
	assert(!rq->waiting);
	web_drop_body(rq);
	free(rq->c.call.response);
	free(rq->c.call.rewritten);
	free((char *)(uintptr_t)rq->c.call.token);
	strbuf_free(&rq->checked);
	free(rq->message);
	free(rq->path);
	free(rq);
}

static void on_closed(struct http_exchange *x)
{
	struct web_request *rq = x->state;

	rq->x = NULL;
	if (!rq->waiting)
		web_request_free(rq);
}

static void on_answer(struct net_task *t)
{
	struct web_request *rq = container_of(t, struct web_request, c.answered);

	assert(rq->waiting);
	rq->waiting = false;
	if (rq->x)
		rq->then(rq);
	else
		web_request_free(rq);
}

void web_wait(struct web_request *rq, void (*then)(struct web_request *rq))
{
	assert(rq->x && !rq->waiting);
	rq->waiting = true;
	rq->then = then;
	rq->c.answered.run = on_answer;
}

/* --- the start of a request ------------------------------------------------------------------ */

/* Strips the scheme and host from a target in absolute form (http://host/path). */
static const char *without_host(const char *target)
{
	if (strncmp(target, "http://", 7) != 0 && strncmp(target, "https://", 8) != 0)
		return target;
	const char *path = strchr(strstr(target, "//") + 2, '/');
	return path ? path : "/";
}

/* Decodes %XX in place, but leaves %00 as it is. */
static void decode(char *s)
{
	char *to = s;

	for (; *s; s++) {
		int high = *s == '%' ? hex_digit(s[1]) : -1, low = high >= 0 ? hex_digit(s[2]) : -1;
		bool code = low >= 0 && (high || low);
		*to++ = code ? (char)(high << 4 | low) : *s;
		s += code ? 2 : 0;
	}
	*to = 0;
}

/* A browser requires the handshake to select one of its subprotocols. We select "Bearer". */
static bool upgrade(struct http_exchange *x)
{
	char *protocol;

	free(web_token_of_websocket(x, &protocol));
	x->protocol = protocol;
	bool upgraded = http_upgrade(x);
	x->protocol = NULL;
	free(protocol);
	return upgraded;
}

void web_serve(struct rpc_frontend *f, enum web_port port, struct http_exchange *x)
{
	static const struct http_handler handler = {
		.data = on_data, .end = on_end, .closed = on_closed};
	struct web_request *rq = xcalloc(1, sizeof *rq);

	rq->c.frontend = f;
	rq->x = x;
	rq->port = port;
	rq->path = xstrdup(without_host(x->target ? x->target : ""));
	rq->query = rq->path + strcspn(rq->path, "?");
	if (*rq->query)
		*rq->query++ = 0;
	decode(rq->path);
	x->handler = &handler;
	x->state = rq;
	/* an older prefix that clients still use */
	if (strncmp(rq->path, "/v3beta/", 8) == 0)
		memmove(rq->path + 3, rq->path + 7, strlen(rq->path + 7) + 1);
	if (port == WEB_CLIENT && strncmp(rq->path, "/v3/", 4) == 0 && upgrade(x))
		x->method = "POST";
	/* a stream handles each message on arrival, without waiting for the body's end */
	if (port == WEB_CLIENT && web_is_stream(rq->path))
		route(rq);
}
