/* SPDX-License-Identifier: Apache-2.0 */
/* The JSON gateway: POST of a JSON message to a method's path, its answer as JSON. */
#include <errno.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "server/gateway/json_pb.h"
#include "server/gateway/web_internal.h"
#include "server/v3rpc/bearer.h"
#include "server/v3rpc/rpc_metrics.h"

/* --- the client's deadline ----------------------------------------------------------------- */

/* Parses a number followed by a unit. */
static bool parse_timeout(const char *s, int64_t *ns)
{
	size_t len = strlen(s), sign = *s == '-' || *s == '+';
	int64_t factor = len ? frontend_timeout_unit(s[len - 1]) : 0;

	if (!factor || len < sign + 2 || strspn(s + sign, "0123456789") != len - sign - 1)
		return false;
	errno = 0;
	int64_t n = strtoll(s, NULL, 10);
	if (errno)
		return false;
	if (ckd_mul(ns, n, factor))
		*ns = n < 0 ? INT64_MIN : INT64_MAX;
	return true;
}

static bool read_timeout(struct web_request *rq)
{
	const char *header = web_header(rq, "grpc-timeout");
	int64_t ns = 0;
	char text[512];

	if (header && *header && !parse_timeout(header, &ns)) {
		snprintf(text, sizeof text, "invalid grpc-timeout: %s", header);
		web_respond_error(rq, RPC_CODE_INVALID_ARGUMENT, text);
		return false;
	}
	/* A timeout of up to 10 us has already expired: etcd's gateway would not reach its server
	 * in that time either. */
	rq->deadline_ns = ns ? util_mono_ns() + (ns > 10000 ? (uint64_t)ns : 0) : 0;
	return true;
}

/* The error is the same for all methods, as in etcd's gateway. Unlike gRPC clients (see rpc_late),
 * JSON clients don't retry by the status code. */
bool web_expired(struct web_request *rq)
{
	if (!rq->deadline_ns || util_mono_ns() < rq->deadline_ns)
		return false;
	web_respond_refusal(rq, RPC_EXPIRED);
	return true;
}

/* --- calls with one answer ------------------------------------------------------------------ */

static void answer(struct web_request *rq)
{
	struct rpc_call *call = &rq->c.call;
	struct arena *arena = &rq->c.frontend->arena;
	struct strbuf t = {0};

	if (web_expired(rq))
		return;
	if (call->error != RPC_OK) {
		web_respond_refusal(rq, call->error);
		return;
	}
	if (!http_can_queue(rq->x, call->response_len)) {
		web_respond_refusal(rq, RPC_TOO_MANY_REQUESTS);
		return;
	}
	ProtobufCMessage *msg = protobuf_c_message_unpack(
		rq->method->response, &arena->protobuf, call->response_len, call->response);
	if (!msg) {
		web_respond_error(rq, RPC_CODE_INTERNAL, "cannot decode the answer");
		return;
	}
	json_pb_encode(msg, &t);
	arena_reset(arena);
	web_respond_message(rq, &t);
}

/* Joins the values of all header lines with this name. Returns: NULL if there is none. */
static char *all_of(const struct http_exchange *x, const char *name, const char *between)
{
	const char *found, *value;
	struct strbuf list = {0};

	for (size_t at = 0; (found = http_next_field(x, &at, &value));)
		if (strcmp(found, name) == 0)
			strbuf_printf(&list, "%s%s", list.len ? between : "", value);
	return list.data;
}

char *web_token_of_websocket(const struct http_exchange *x, char **protocol)
{
	char *protocols = all_of(x, "sec-websocket-protocol", ",");
	char *cookies = all_of(x, "cookie", ";");
	char *token = bearer_of_protocols(protocols, protocol);

	if (!token)
		token = bearer_of_cookies(cookies);
	free(protocols);
	free(cookies);
	return token;
}

/* Reads the token and the hasleader flag from the headers that etcd's gateway maps to gRPC
 * metadata. */
void web_read_metadata(const struct web_request *rq, char **token, bool *require_leader)
{
	static const char *const fields[] = {
		"grpc-metadata-token", "authorization", "grpc-metadata-authorization"};
	const char *leader = web_header(rq, "grpc-metadata-hasleader"), *credentials = NULL;

	for (size_t i = 0; !credentials && i < sizeof fields / sizeof *fields; i++)
		credentials = web_header(rq, fields[i]);
	*token = bearer_token(credentials);
	if (!credentials && rq->x->upgraded) {
		char *protocol;
		*token = web_token_of_websocket(rq->x, &protocol);
		free(protocol);
	}
	*require_leader = leader && strcmp(leader, "true") == 0;
}

/* Converts the JSON body to a protobuf request. Returns: false after it has sent an error. */
static bool read_message(struct web_request *rq)
{
	struct rpc_frontend *f = rq->c.frontend;
	struct rpc_call *call = &rq->c.call;
	ProtobufCMessage *msg;
	char error[512];

	bool good = json_pb_decode(rq->method->request, rq->body.data ? rq->body.data : "",
		rq->body.len, &f->arena, &msg, error, sizeof error);
	call->request_len = good ? protobuf_c_message_get_packed_size(msg) : 0;
	if (!good) {
		web_respond_error(rq, RPC_CODE_INVALID_ARGUMENT, error);
	} else if (call->request_len > f->max_message) {
		good = false;
		web_respond_too_large(rq, call->request_len);
	} else {
		rq->message = xmalloc(call->request_len);
		protobuf_c_message_pack(msg, rq->message);
		call->request = rq->message;
	}
	arena_reset(&f->arena);
	return good;
}

static void start_call(struct web_request *rq)
{
	struct rpc_call *call = &rq->c.call;
	char *token;

	if (!read_message(rq) || web_expired(rq))
		return;
	web_drop_body(rq);
	web_read_metadata(rq, &token, &call->require_leader);
	call->token = token;
	call->until_ns = rq->deadline_ns;
	web_wait(rq, answer);
	frontend_call_start(&rq->c, rq->method, rq->x);
}

/* --- finding the method ---------------------------------------------------------------------- */

static bool at_path(const char *http_path, const char *path)
{
	return http_path && strcmp(http_path, path) == 0;
}

static const struct rpc_method *method_at(const char *path)
{
	const struct rpc_method *m;

	for (size_t i = 0; (m = rpc_method_at(i, NULL)); i++)
		if (at_path(m->http_path, path) || at_path(m->http_path2, path))
			return m;
	return NULL;
}

bool web_is_stream(const char *path)
{
	const struct rpc_method *m = method_at(path);

	return m && m->stream;
}

static void start(struct web_request *rq)
{
	rpc_metrics_client(rq->method, NULL);
	if (rq->method->stream)
		web_stream_begin(rq);
	else
		start_call(rq);
}

void web_gateway(struct web_request *rq, const char *path)
{
	rq->method = method_at(path);
	if (!rq->method)
		web_respond_text(rq, 404, "Not Found", NULL);
	else if (strcmp(rq->x->method, "POST") != 0)
		web_respond_text(rq, 405, "Method Not Allowed", NULL);
	else if (rq->too_large)
		web_respond_too_large(rq, rq->body_len);
	else if (rq->refused)
		web_respond_refusal(rq, RPC_TOO_MANY_REQUESTS);
	else if (read_timeout(rq))
		start(rq);
}
