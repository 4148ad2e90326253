/* SPDX-License-Identifier: Apache-2.0 */
/* gRPC over one HTTP/2 connection, on nghttp2. */
#include <errno.h>
#include <nghttp2/nghttp2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "server/test/bench/load.h"
#include "server/base/util.h"

enum { GRPC_PREFIX = 5 };

struct h2 {
	nghttp2_session *session;
	char authority[280];
	/* What nghttp2 has made and the kernel has not taken. */
	struct strbuf out;
	size_t sent;
};

static int on_header(nghttp2_session *session, const nghttp2_frame *frame, const uint8_t *name,
	size_t name_len, const uint8_t *value, size_t value_len, uint8_t flags, void *arg)
{
	struct request *r = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);

	(void)flags;
	(void)arg;
	if (!r)
		return 0;
	if (name_len == 7 && memcmp(name, ":status", 7) == 0)
		r->http_status = atoi((const char *)value);
	else if (name_len == 11 && memcmp(name, "grpc-status", 11) == 0)
		r->grpc_status = atoi((const char *)value);
	else if (name_len == 12 && memcmp(name, "grpc-message", 12) == 0)
		snprintf(
			r->message, sizeof r->message, "%.*s", (int)value_len, (const char *)value);
	return 0;
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *data,
	size_t len, void *arg)
{
	struct request *r = nghttp2_session_get_stream_user_data(session, stream);

	(void)flags;
	(void)arg;
	if (r)
		request_reply(r, data, len);
	return 0;
}

/* A unary answer is one message: a byte that says it is not compressed, four of its
 * length. */
static void unframe(struct request *r)
{
	uint32_t len;

	if (r->grpc_status != 0)
		return;
	if (r->reply_len < GRPC_PREFIX || r->reply[0] != 0) {
		r->grpc_status = 13;
		snprintf(r->message, sizeof r->message, "the answer is no gRPC message");
		return;
	}
	len = (uint32_t)r->reply[1] << 24 | (uint32_t)r->reply[2] << 16 |
	      (uint32_t)r->reply[3] << 8 | r->reply[4];
	if (r->reply_len != len + GRPC_PREFIX) {
		r->grpc_status = 13;
		snprintf(r->message, sizeof r->message, "the answer has another length");
		return;
	}
	r->reply_len = len;
	memmove(r->reply, r->reply + GRPC_PREFIX, len);
}

static int on_close(nghttp2_session *session, int32_t stream, uint32_t code, void *arg)
{
	struct conn *c = arg;
	struct request *r = nghttp2_session_get_stream_user_data(session, stream);

	if (!r)
		return 0;
	if (code != NGHTTP2_NO_ERROR && r->grpc_status <= 0) {
		r->grpc_status = 14;
		snprintf(r->message, sizeof r->message, "the stream was reset: %u", code);
	}
	unframe(r);
	load_done(c->load, r);
	return 0;
}

static void h2_open(struct conn *c)
{
	const struct load_options *o = load_options_of(c->load);
	struct h2 *h = xcalloc(1, sizeof *h);
	nghttp2_session_callbacks *cb;
	/* Answers shall not wait for permission. */
	nghttp2_settings_entry settings[] = {
		{NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, 1 << 20}, {NGHTTP2_SETTINGS_ENABLE_PUSH, 0}};

	c->protocol = h;
	snprintf(h->authority, sizeof h->authority, "%s:%s", o->host, o->port);
	nghttp2_session_callbacks_new(&cb);
	nghttp2_session_callbacks_set_on_header_callback(cb, on_header);
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(cb, on_data);
	nghttp2_session_callbacks_set_on_stream_close_callback(cb, on_close);
	nghttp2_session_client_new(&h->session, cb, c);
	nghttp2_session_callbacks_del(cb);
	nghttp2_submit_settings(h->session, NGHTTP2_FLAG_NONE, settings, 2);
	nghttp2_session_set_local_window_size(h->session, NGHTTP2_FLAG_NONE, 0, 1 << 24);
	load_mark_dirty(c);
}

static ssize_t read_body(nghttp2_session *session, int32_t stream, uint8_t *buf, size_t size,
	uint32_t *flags, nghttp2_data_source *source, void *arg)
{
	struct request *r = source->ptr;
	size_t n = r->body_len - r->body_sent;

	(void)session;
	(void)stream;
	(void)arg;
	if (n > size)
		n = size;
	memcpy(buf, r->body + r->body_sent, n);
	r->body_sent += n;
	if (r->body_sent == r->body_len)
		*flags |= NGHTTP2_DATA_FLAG_EOF;
	return (ssize_t)n;
}

static nghttp2_nv header(const char *name, const char *value)
{
	return (nghttp2_nv){(uint8_t *)(uintptr_t)name, (uint8_t *)(uintptr_t)value, strlen(name),
		strlen(value), NGHTTP2_NV_FLAG_NO_COPY_NAME};
}

static void h2_submit(struct conn *c, struct request *r)
{
	struct h2 *h = c->protocol;
	const char *token = load_options_of(c->load)->token;
	nghttp2_data_provider body = {.source.ptr = r, .read_callback = read_body};
	nghttp2_nv headers[] = {
		header(":method", "POST"),
		header(":scheme", "http"),
		header(":path", workload_path(load_options_of(c->load))),
		header(":authority", h->authority),
		header("content-type", "application/grpc"),
		header("user-agent", "raftlab-load"),
		header("te", "trailers"),
		header("token", token ? token : ""),
	};
	size_t n_headers = sizeof headers / sizeof *headers;

	if (!token)
		n_headers--;
	memmove(r->body + GRPC_PREFIX, r->body, r->body_len);
	r->body[0] = 0;
	for (int i = 0; i < 4; i++)
		r->body[1 + i] = (uint8_t)(r->body_len >> (24 - 8 * i));
	r->body_len += GRPC_PREFIX;
	r->grpc_status = -1;
	if (nghttp2_submit_request(h->session, NULL, headers, n_headers, &body, r) < 0)
		load_fatal("cannot make a request");
	load_mark_dirty(c);
}

static bool h2_receive(struct conn *c)
{
	struct h2 *h = c->protocol;
	static uint8_t buf[1 << 16];
	ssize_t n;

	while ((n = recv(c->fd, buf, sizeof buf, 0)) > 0) {
		if (nghttp2_session_mem_recv(h->session, buf, (size_t)n) < 0)
			return false;
		if ((size_t)n < sizeof buf)
			break;
	}
	if (n == 0 || (n < 0 && errno != EAGAIN))
		return false;
	if (nghttp2_session_want_write(h->session))
		load_mark_dirty(c);
	return true;
}

static bool h2_flush(struct conn *c)
{
	struct h2 *h = c->protocol;
	const uint8_t *data;
	ssize_t n;

	while ((n = nghttp2_session_mem_send(h->session, &data)) > 0)
		strbuf_append(&h->out, data, (size_t)n);
	while (h->sent < h->out.len) {
		n = send(c->fd, h->out.data + h->sent, h->out.len - h->sent, MSG_NOSIGNAL);
		if (n < 0 && errno == EAGAIN)
			return true;
		if (n < 0)
			load_fatal("cannot send: %s", strerror(errno));
		h->sent += (size_t)n;
	}
	h->sent = 0;
	strbuf_clear(&h->out);
	return false;
}

const struct conn_ops h2_conn = {h2_open, h2_submit, h2_receive, h2_flush};
