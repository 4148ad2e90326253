/* SPDX-License-Identifier: Apache-2.0 */
#include "server/net/http.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "server/net/http_unread.h"

enum {
	/* The initial capacity for a request's fields. It saves most reallocations. */
	FIELDS_USUAL = 500,
	/* The memory limit for the heads of all requests together. */
	HEADS_MAX = 256 << 20,
};

/* --- the request --------------------------------------------------------------------------- */

void http_exchange_init(
	struct http_exchange *x, const struct http_carrier *carrier, struct conn *c, int version)
{
	*x = (struct http_exchange){.carrier = carrier,
		.conn = c,
		.port = c->port,
		.version = version,
		.last = &x->first};
}

bool http_count_head(struct http_server *s, size_t *counted, size_t size)
{
	assert(s->heads >= *counted);
	s->heads += size - *counted;
	*counted = size;
	return s->heads <= HEADS_MAX;
}

uint64_t http_read_deadline(uint64_t began_ns, uint64_t body_bytes)
{
	return began_ns + HTTP_READ_TIMEOUT_SECONDS * NET_SECOND_NS +
	       body_bytes * (NET_SECOND_NS / HTTP_BODY_BYTES_A_SECOND);
}

void http_add_field(struct http_exchange *x, const void *name, size_t name_len, const void *value,
	size_t value_len)
{
	size_t max = x->version == 20 ? HTTP2_FIELDS_MAX : HTTP1_FIELDS_MAX;

	if (x->too_large || x->fields.len + name_len + value_len + 2 > max) {
		x->too_large = true;
		return;
	}
	if (!x->fields.cap)
		strbuf_reserve(&x->fields, FIELDS_USUAL);
	char *to = strbuf_reserve(&x->fields, name_len + value_len + 2);
	x->too_large = !http_count_head(x->port->server, &x->counted, x->fields.cap);
	memcpy(to, name, name_len);
	to[name_len] = 0;
	memcpy(to + name_len + 1, value, value_len);
	to[name_len + 1 + value_len] = 0;
	x->fields.len += name_len + value_len + 2;
}

const char *http_next_field(const struct http_exchange *x, size_t *at, const char **value)
{
	if (*at >= x->fields.len)
		return NULL;
	const char *name = x->fields.data + *at;
	*value = name + strlen(name) + 1;
	*at = (size_t)(*value - x->fields.data) + strlen(*value) + 1;
	return name;
}

const char *http_field(const struct http_exchange *x, const char *name)
{
	const char *value, *found;

	for (size_t at = 0; (found = http_next_field(x, &at, &value));)
		if (strcmp(found, name) == 0)
			return value;
	return NULL;
}

void http_serve(struct http_exchange *x)
{
	x->method = http_field(x, ":method");
	x->target = http_field(x, ":path");
	x->authority = http_field(x, ":authority");
	x->port->serve(x);
}

void http_receive(struct http_exchange *x, const void *data, size_t len)
{
	if (x->handler && x->handler->data)
		x->handler->data(x, data, len);
	else
		http_taken(x, len);
}

void http_receive_end(struct http_exchange *x)
{
	if (x->handler && x->handler->end)
		x->handler->end(x);
}

/* --- the output queue ------------------------------------------------------------------------ */

size_t http_pop(struct http_exchange *x, uint8_t *out, size_t size)
{
	size_t done = 0;

	for (struct http_piece *p; done < size && (p = x->first);) {
		const uint8_t *from =
			p->at < p->head_len ? p->head + p->at : p->data + (p->at - p->head_len);
		size_t n = (p->at < p->head_len ? p->head_len : p->len) - p->at;
		if (n > size - done)
			n = size - done;
		memcpy(out + done, from, n);
		done += n;
		p->at += n;
		if (p->at < p->len)
			continue;
		x->first = p->next;
		if (!x->first)
			x->last = &x->first;
		free(p->data);
		free(p);
	}
	assert(x->unsent >= done && !x->first == (x->unsent == done));
	x->unsent -= done;
	http_unread_sent(x, done);
	return done;
}

/* --- the answer ------------------------------------------------------------------------------- */

void http_respond(struct http_exchange *x, int status, const struct http_field *fields, size_t n)
{
	assert(!x->over && (!x->responded || x->upgraded)); /* a websocket's handshake sets it */
	x->responded = true;
	x->carrier->respond(x, status, fields, n);
}

void http_write(
	struct http_exchange *x, const void *head, size_t head_len, uint8_t *data, size_t len)
{
	assert(!x->over && !x->finished && head_len <= sizeof(((struct http_piece *)0)->head));
	if (head_len + len == 0) {
		free(data);
		return;
	}
	struct http_piece *p = xmalloc(sizeof *p);
	*p = (struct http_piece){
		.data = data, .len = head_len + len, .head_len = (uint8_t)head_len};
	if (head_len)
		memcpy(p->head, head, head_len);
	*x->last = p;
	x->last = &p->next;
	x->unsent += p->len;
	http_unread_add(x, p->len);
	if (x->responded)
		x->carrier->more(x);
}

void http_finish(struct http_exchange *x, const struct http_field *trailers, size_t n)
{
	assert(!x->over && !x->finished);
	x->finished = true;
	x->trailers = trailers;
	x->trailers_len = n;
	if (x->responded)
		x->carrier->more(x);
}

void http_answer(struct http_exchange *x, int status, const struct http_field *fields, size_t n,
	void *body, size_t len)
{
	http_write(x, NULL, 0, body, len);
	http_finish(x, NULL, 0);
	http_respond(x, status, fields, n);
}

void http_taken(struct http_exchange *x, size_t len)
{
	x->carrier->taken(x, len);
}

void http_abort(struct http_exchange *x)
{
	x->carrier->abort(x);
}

bool http_upgrade(struct http_exchange *x)
{
	return x->carrier->upgrade && x->carrier->upgrade(x);
}

void http_exchange_end(struct http_exchange *x)
{
	struct http_server *s = x->port->server; /* `closed` may free x->port */

	assert(!x->over); /* `closed` is called once */
	x->over = true;
	http_unread_drop(x);
	for (struct http_piece *p; (p = x->first);) {
		x->first = p->next;
		free(p->data);
		free(p);
	}
	if (x->handler && x->handler->closed)
		x->handler->closed(x);
	http_count_head(s, &x->counted, 0);
	strbuf_free(&x->fields);
}

void http_server_init(struct http_server *s, struct net *n)
{
	s->conns.net = n;
	http_unread_init(s);
}

const char *http_reason(int status)
{
	static const char *const reasons[] = {
		[101] = "Switching Protocols",
		[200] = "OK",
		[204] = "No Content",
		[301] = "Moved Permanently",
		[400] = "Bad Request",
		[401] = "Unauthorized",
		[403] = "Forbidden",
		[404] = "Not Found",
		[405] = "Method Not Allowed",
		[408] = "Request Timeout",
		[409] = "Conflict",
		[412] = "Precondition Failed",
		[413] = "Request Entity Too Large",
		[417] = "Expectation Failed",
		[421] = "Misdirected Request",
		[429] = "Too Many Requests",
		[431] = "Request Header Fields Too Large",
		[500] = "Internal Server Error",
		[501] = "Not Implemented",
		[503] = "Service Unavailable",
		[504] = "Gateway Timeout",
		[505] = "HTTP Version Not Supported",
	};

	return (size_t)status < sizeof reasons / sizeof *reasons && reasons[status]
		       ? reasons[status]
		       : "Unknown";
}
