/* SPDX-License-Identifier: Apache-2.0 */
/* Answers: their headers, and the forms that errors take. */
#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "server/base/json_text.h"
#include "server/gateway/web_internal.h"

/* The value of Access-Control-Allow-Origin; NULL: the page may not read the answer. "*" is safe,
 * because web_refuses_origin has turned the foreign pages away. */
static const char *allowed_origin(const struct web_request *rq)
{
	const struct config_list *cors = &web_config(rq)->cors;
	const char *origin;

	if (cors->n == 0 || config_list_has(cors, "*"))
		return "*";
	origin = web_header(rq, "origin");
	return origin && config_list_has(cors, origin) ? origin : NULL;
}

enum { FIELDS = 8 };

/* Writes the CORS headers, which only the client port sends. Returns: their number. */
static size_t common_fields(const struct web_request *rq, struct http_field *fields)
{
	const char *origin = rq->port == WEB_CLIENT ? allowed_origin(rq) : NULL;

	if (!origin)
		return 0;
	fields[0] = (struct http_field){
		"access-control-allow-headers", "accept, content-type, authorization"};
	fields[1] = (struct http_field){
		"access-control-allow-methods", "POST, GET, OPTIONS, PUT, DELETE"};
	fields[2] = (struct http_field){"access-control-allow-origin", origin};
	return 3;
}

static void reply(struct web_request *rq, int status, const struct http_field *more, size_t n,
	char *body, size_t len)
{
	struct http_field fields[FIELDS];
	size_t all = common_fields(rq, fields);

	/* a request gets one response; a websocket's handshake has already set `responded` */
	assert(!rq->x->finished && (!rq->x->responded || rq->x->upgraded));
	assert(all + n <= FIELDS);
	for (size_t i = 0; i < n; i++)
		if (more[i].value)
			fields[all++] = more[i];
	http_answer(rq->x, status, fields, all, body, len);
}

void web_respond_with(struct web_request *rq, int status, const char *type, char *body, size_t len,
	const char *header, const char *value)
{
	struct http_field fields[] = {{"content-type", type}, {header, value}};

	reply(rq, status, fields, 2, body, len);
}

void web_respond(struct web_request *rq, int status, const char *type, char *body, size_t len)
{
	web_respond_with(rq, status, type, body, len, NULL, NULL);
}

void web_respond_message(struct web_request *rq, struct strbuf *json)
{
	web_respond_with(rq, 200, "application/json", json->data, json->len,
		"grpc-metadata-content-type", "application/grpc");
}

void web_begin(struct web_request *rq, int status, bool grpc)
{
	struct http_field fields[FIELDS];
	size_t n = common_fields(rq, fields);

	fields[n++] = (struct http_field){"content-type", "application/json"};
	if (grpc)
		fields[n++] = (struct http_field){"grpc-metadata-content-type", "application/grpc"};
	http_respond(rq->x, status, fields, n);
}

void web_respond_text(struct web_request *rq, int status, const char *text, const char *allow)
{
	struct http_field fields[] = {{"allow", allow},
		{"content-type", "text/plain; charset=utf-8"},
		{"x-content-type-options", "nosniff"}};
	char *body = xasprintf("%s\n", text);

	reply(rq, status, fields, 3, body, strlen(body));
}

void web_respond_error(struct web_request *rq, enum rpc_code code, const char *text)
{
	struct strbuf t = {0};

	strbuf_puts(&t, "{\"error\":");
	json_text_html(&t, text, strlen(text));
	strbuf_puts(&t, ",\"message\":");
	json_text_html(&t, text, strlen(text));
	strbuf_printf(&t, ",\"code\":%d}", code);
	web_respond(rq, rpc_code_http_status(code), "application/json", t.data, t.len);
}

void web_respond_refusal(struct web_request *rq, enum rpc_error error)
{
	web_respond_error(rq, rpc_error_code(error), rpc_error_text(error));
}

void web_respond_too_large(struct web_request *rq, size_t len)
{
	char text[96];

	snprintf(text, sizeof text, FRONTEND_TOO_LARGE_TEXT, len, rq->c.frontend->max_message);
	web_respond_error(rq, RPC_CODE_RESOURCE_EXHAUSTED, text);
}
