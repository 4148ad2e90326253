/* SPDX-License-Identifier: Apache-2.0 */
/* limit: the least work that a durable put over gRPC needs. `make bench-server` compares with it.
 *
 *	limit PORT FILE
 *
 * One thread reads the requests that have arrived, appends their bytes to FILE, syncs once, and
 * answers each with the next revision. The program has no Raft and no store, and parses no request.
 * It listens on loopback, and any error ends it. */
#include <arpa/inet.h>
#include <assert.h>
#include <err.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <nghttp2/nghttp2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "raft/raftpb/pb_wire.h"
#include "server/base/util.h"

enum {
	WAL_BYTES = 128 << 20, /* the file is a ring */
	READ_BYTES = 64 << 10,
	EVENTS_MAX = 256,
	STREAMS_MAX = 1024,
	GRPC_PREFIX_BYTES = 5, /* a flag, and the message's length in big endian */
	ANSWER_MAX_BYTES = 64,
};

/* The fields of PutResponse, and of its header. */
enum { HEADER = 1 };
enum { CLUSTER_ID = 1, MEMBER_ID, REVISION, RAFT_TERM };

struct server {
	int wal_fd;
	off_t wal_offset;
	struct strbuf unsynced;
	uint64_t revision;
};

struct connection {
	struct server *server;
	int fd;
	nghttp2_session *session;
	struct strbuf output;
};

/* ---- The file ---- */

/* The file is written once in advance, so that a sync has no metadata to save. */
static int wal_create(const char *path)
{
	static const char zeros[4096];
	int fd = open(path, O_WRONLY | O_CREAT | O_EXCL, 0600);

	if (fd < 0)
		err(1, "%s", path);
	for (size_t size = 0; size < WAL_BYTES; size += sizeof(zeros))
		if (write(fd, zeros, sizeof(zeros)) != sizeof(zeros))
			err(1, "%s", path);
	if (fsync(fd) != 0)
		err(1, "%s", path);
	return fd;
}

static void wal_sync(struct server *s)
{
	ssize_t len = (ssize_t)s->unsynced.len;

	if (len == 0)
		return;
	if (s->wal_offset + len > WAL_BYTES)
		s->wal_offset = 0;
	if (pwrite(s->wal_fd, s->unsynced.data, s->unsynced.len, s->wal_offset) != len)
		err(1, "write");
	if (fdatasync(s->wal_fd) != 0)
		err(1, "fdatasync");
	s->wal_offset += len;
	strbuf_clear(&s->unsynced);
}

/* ---- gRPC ---- */

static nghttp2_nv header(const char *name, const char *value)
{
	return (nghttp2_nv){
		.name = (uint8_t *)name,
		.value = (uint8_t *)value,
		.namelen = strlen(name),
		.valuelen = strlen(value),
		.flags = NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE,
	};
}

/* The answer is as long as a real one. Returns: its length. */
static ssize_t encode_answer(uint8_t *buf, uint64_t revision)
{
	uint8_t fields[ANSWER_MAX_BYTES];
	uint8_t *end = pb_put_uint(fields, CLUSTER_ID, INT64_MAX);

	end = pb_put_uint(end, MEMBER_ID, INT64_MAX);
	end = pb_put_uint(end, REVISION, revision);
	end = pb_put_uint(end, RAFT_TERM, 2);

	size_t len = (size_t)(end - fields);

	memset(buf, 0, GRPC_PREFIX_BYTES);
	buf[GRPC_PREFIX_BYTES - 1] = (uint8_t)pb_bytes_size(len);
	return pb_put_bytes(buf + GRPC_PREFIX_BYTES, HEADER, fields, len) - buf;
}

static ssize_t read_answer(nghttp2_session *session, int32_t stream, uint8_t *buf, size_t size,
	uint32_t *flags, nghttp2_data_source *source, void *arg)
{
	struct connection *c = arg;
	nghttp2_nv status = header("grpc-status", "0");

	(void)source;
	if (size < ANSWER_MAX_BYTES)
		errx(1, "the client's flow-control window is too small");
	*flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
	if (nghttp2_submit_trailer(session, stream, &status, 1) != 0)
		return NGHTTP2_ERR_CALLBACK_FAILURE;
	c->server->revision++;
	return encode_answer(buf, c->server->revision);
}

static int on_data(nghttp2_session *session, uint8_t flags, int32_t stream, const uint8_t *data,
	size_t len, void *arg)
{
	struct connection *c = arg;

	(void)session;
	(void)flags;
	(void)stream;
	strbuf_append(&c->server->unsynced, data, len);
	return 0;
}

/* The answer stays in the session until connection_send(), which follows the sync. */
static int on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *arg)
{
	(void)arg;
	if (frame->hd.type != NGHTTP2_DATA || !(frame->hd.flags & NGHTTP2_FLAG_END_STREAM))
		return 0;

	nghttp2_nv headers[] = {
		header(":status", "200"),
		header("content-type", "application/grpc"),
	};
	nghttp2_data_provider body = {.read_callback = read_answer};

	return nghttp2_submit_response(session, frame->hd.stream_id, headers, 2, &body);
}

/* ---- Connections ---- */

/* c is NULL for the listener. */
static void poll_add(int epoll_fd, int fd, struct connection *c)
{
	struct epoll_event event = {.events = EPOLLIN, .data.ptr = c};

	if (epoll_ctl(epoll_fd, EPOLL_CTL_ADD, fd, &event) != 0)
		err(1, "epoll_ctl");
}

static void connection_accept(struct server *s, int listener, int epoll_fd)
{
	struct connection *c = xcalloc(1, sizeof(*c));
	nghttp2_session_callbacks *callbacks;

	c->server = s;
	c->fd = accept(listener, NULL, NULL);
	if (c->fd < 0)
		err(1, "accept");
	setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));

	if (nghttp2_session_callbacks_new(&callbacks) != 0)
		errx(1, "out of memory");
	nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
	nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
	if (nghttp2_session_server_new(&c->session, callbacks, c) != 0)
		errx(1, "out of memory");
	nghttp2_session_callbacks_del(callbacks);

	/* Without this setting, nghttp2 keeps all closed streams. */
	nghttp2_settings_entry streams = {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, STREAMS_MAX};

	nghttp2_submit_settings(c->session, NGHTTP2_FLAG_NONE, &streams, 1);
	poll_add(epoll_fd, c->fd, c);
}

/* Returns: false if the client has gone. */
static bool connection_receive(struct connection *c)
{
	static uint8_t input[READ_BYTES];
	ssize_t len = read(c->fd, input, sizeof(input));

	if (len <= 0)
		return false;
	if (nghttp2_session_mem_recv(c->session, input, (size_t)len) < 0)
		errx(1, "the client does not speak HTTP/2");
	return true;
}

static void connection_send(struct connection *c)
{
	assert(c->server->unsynced.len == 0);
	for (;;) {
		const uint8_t *data;
		ssize_t len = nghttp2_session_mem_send(c->session, &data);

		if (len < 0)
			errx(1, "%s", nghttp2_strerror((int)len));
		if (len == 0)
			break;
		strbuf_append(&c->output, data, (size_t)len);
	}
	/* The socket blocks until all is sent. If the client has gone, the next read says so. */
	if (c->output.len)
		send(c->fd, c->output.data, c->output.len, MSG_NOSIGNAL);
	strbuf_clear(&c->output);
}

static void connection_close(struct connection *c)
{
	close(c->fd);
	nghttp2_session_del(c->session);
	strbuf_free(&c->output);
	free(c);
}

static int listen_on(const char *port)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET,
		.sin_port = htons((uint16_t)strtoul(port, NULL, 10)),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK),
	};
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (fd < 0)
		err(1, "socket");
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(fd, (struct sockaddr *)&address, sizeof(address)) != 0)
		err(1, "port %s", port);
	if (listen(fd, SOMAXCONN) != 0)
		err(1, "port %s", port);
	return fd;
}

static void serve_batch(struct server *s, int listener, int epoll_fd)
{
	struct epoll_event events[EVENTS_MAX];
	struct connection *active[EVENTS_MAX];
	int n_events = epoll_wait(epoll_fd, events, EVENTS_MAX, -1);
	int n_active = 0;

	for (int i = 0; i < n_events; i++) {
		struct connection *c = events[i].data.ptr;

		if (!c)
			connection_accept(s, listener, epoll_fd);
		else if (connection_receive(c))
			active[n_active++] = c;
		else
			connection_close(c);
	}
	wal_sync(s);
	for (int i = 0; i < n_active; i++)
		connection_send(active[i]);
}

int main(int argc, char **argv)
{
	if (argc != 3)
		errx(2, "usage: limit PORT FILE");

	struct server s = {.wal_fd = wal_create(argv[2]), .revision = 1};
	int listener = listen_on(argv[1]);
	int epoll_fd = epoll_create1(0);

	poll_add(epoll_fd, listener, NULL);
	for (;;)
		serve_batch(&s, listener, epoll_fd);
}
