/* SPDX-License-Identifier: Apache-2.0 */
/* Handlers that abort their exchanges, and the accounting of unread answers. The clients are socket
 * pairs that send raw bytes. */
#include "server/net/http.h"

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "raft/test/runner.h"

static struct http_server server;

/* --- a handler that ends its exchange in one of its calls ------------------------------------- */

enum call { SERVED, DATA, END, DRAINED, CALLS };

static enum call last_call;
static unsigned closed;

static void call(enum call which, struct http_exchange *x)
{
	if (which == last_call)
		http_abort(x);
}

static void on_data(struct http_exchange *x, const uint8_t *data, size_t len)
{
	(void)data;
	http_taken(x, len);
	call(DATA, x);
}

static void on_end(struct http_exchange *x)
{
	call(END, x);
}

static void on_drained(struct http_exchange *x)
{
	call(DRAINED, x);
}

static void on_closed(struct http_exchange *x)
{
	(void)x;
	closed++;
}

static void serve(struct http_exchange *x)
{
	static const struct http_handler handler = {.data = on_data,
		.end = on_end,
		.drained = on_drained,
		.closed = on_closed,
		.lasts = true};

	x->handler = &handler;
	if (strcmp(x->target, "/ws") == 0)
		EXPECT(http_upgrade(x));
	http_write(x, NULL, 0, xmemdup("hello", 5), 5);
	http_respond(x, 200, NULL, 0);
	call(SERVED, x);
}

/* --- setup ------------------------------------------------------------------------------------ */

static const struct http_port port = {.server = &server, .serve = serve};

static void begin(void *fd)
{
	http_begin(*(int *)fd, &port);
}

static int connect_client(void)
{
	int fds[2];

	EXPECT(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, fds) == 0);
	net_do(server.conns.net, begin, &fds[1]);
	return fds[0];
}

static void close_all(void *arg)
{
	(void)arg;
	while (LIST_FIRST(&server.conns.list))
		conn_close(LIST_FIRST(&server.conns.list));
	EXPECT(!server.unread && !server.heads && !TAILQ_FIRST(&server.waiting));
}

static void open_server(void)
{
	http_server_init(&server, net_new(NULL, NULL));
	server.max_streams = 100;
	server.ping_interval_ns = server.ping_timeout_ns = 3600 * NET_SECOND_NS;
	net_start(server.conns.net);
}

static void close_server(void)
{
	net_do(server.conns.net, close_all, NULL);
	net_stop(server.conns.net);
	net_free(server.conns.net);
}

struct bytes {
	const char *data;
	size_t len;
};
#define BYTES(text) {text, sizeof(text) - 1}

#define BODY "Host: x\r\nContent-Length: 2\r\n\r\nab"
#define MASKED "\x81\x82\0\0\0\0" /* the head of a message of two bytes */
#define PREFACE "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"
#define FRAME(len, type, flags, stream) "\0\0" len type flags "\0\0\0" stream

/* Each has a second, pipelined request, which is not served if the connection has closed. */
static const struct bytes requests[] = {
	BYTES("POST / HTTP/1.1\r\n" BODY "POST / HTTP/1.1\r\n" BODY),
	BYTES("GET /ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
	      "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n" MASKED "ab" MASKED "cd"),
	/* POST http / with a body of two bytes, twice */
	BYTES(PREFACE FRAME("\3", "\1", "\4", "\1") "\x83\x86\x84" FRAME(
		"\2", "\0", "\1", "\1") "ab" FRAME("\3", "\1", "\4",
		"\3") "\x83\x86\x84" FRAME("\2", "\0", "\1", "\3") "ab"),
};

static bool is_asked_for(size_t request, enum call which)
{
	return request != 1 || which != END; /* a websocket has none */
}

static void count_closed(void *n)
{
	*(unsigned *)n = closed;
}

/* No use after free (AddressSanitizer would report it), and each exchange is closed once. */
TEST(http_handlers_abort_wherever_they_are_called)
{
	open_server();
	for (size_t i = 0; i < sizeof requests / sizeof *requests; i++)
		for (last_call = SERVED; last_call < CALLS; last_call++) {
			bool http2 = i == 2;
			unsigned want = closed + 1 + http2, n = 0;
			if (!is_asked_for(i, last_call))
				continue;
			printf("request %zu, call %d\n", i, last_call);
			int fd = connect_client();
			EXPECT_EQ((long long)requests[i].len,
				send(fd, requests[i].data, requests[i].len, 0));
			while (n < want) /* no deadline here: the runner has a time limit */
				net_do(server.conns.net, count_closed, &n);
			close(fd);
			EXPECT_EQ(want, n);
		}
	close_server();
}

/* --- unread answers --------------------------------------------------------------------------- */

enum { PIECE = 16 * 1024 };

static void respond(struct http_exchange *x, int status, const struct http_field *fields, size_t n)
{
	(void)x;
	(void)status;
	(void)fields;
	(void)n;
}

static void more(struct http_exchange *x)
{
	(void)x;
}

static void write_bytes(struct http_exchange *x, size_t len)
{
	http_write(x, NULL, 0, xcalloc(1, len), len);
}

/* Carriers call http_pop() again on an empty queue. That must not list the exchange as waiting. */
TEST(http_unread_counts_what_waits)
{
	static const struct http_carrier carrier = {.respond = respond, .more = more};
	static const struct http_handler handler = {.closed = on_closed};
	struct conn c = {.port = &port};
	struct http_exchange a, b;
	uint8_t buf[2 * PIECE];

	http_server_init(&server, net_new(NULL, NULL));
	http_exchange_init(&a, &carrier, &c, 20);
	http_exchange_init(&b, &carrier, &c, 20);
	a.handler = b.handler = &handler;
	write_bytes(&a, 2 * PIECE);
	write_bytes(&b, 10);
	EXPECT(TAILQ_FIRST(&server.waiting) == &a &&
		TAILQ_LAST(&server.waiting, http_exchanges) == &b && server.unread > 2 * PIECE);
	EXPECT_EQ(PIECE, http_pop(&a, buf, PIECE)); /* progress moves it to the end */
	EXPECT(TAILQ_FIRST(&server.waiting) == &b &&
		TAILQ_LAST(&server.waiting, http_exchanges) == &a);
	EXPECT_EQ(PIECE, http_pop(&a, buf, PIECE));
	EXPECT_EQ(0, http_pop(&a, buf, PIECE));
	EXPECT(TAILQ_FIRST(&server.waiting) == &b &&
		TAILQ_LAST(&server.waiting, http_exchanges) == &b && c.unread == server.unread);
	EXPECT_EQ(10, http_pop(&b, buf, PIECE));
	EXPECT_EQ(0, http_pop(&b, buf, PIECE));
	EXPECT(!TAILQ_FIRST(&server.waiting) && !server.unread && !c.unread);
	write_bytes(&a, 2 * PIECE);
	http_pop(&a, buf, 10);
	http_exchange_end(&a);
	http_exchange_end(&b);
	EXPECT(!TAILQ_FIRST(&server.waiting) && !server.unread && !c.unread);
	EXPECT_EQ(2, closed);
	net_free(server.conns.net);
}

static void abort_exchange(struct http_exchange *x)
{
	http_exchange_end(x);
}

/* Stalled answers are aborted only while the total is above the limit. */
TEST(http_unread_takes_back_what_nobody_reads)
{
	static const struct http_carrier carrier = {
		.respond = respond, .more = more, .abort = abort_exchange};
	static const struct http_handler handler = {.closed = on_closed};
	enum { MUCH = 200 << 20, LONG = 6 };
	struct conn c[3];
	struct http_exchange x[3];

	http_server_init(&server, net_new(NULL, NULL));
	for (int i = 0; i < 3; i++) {
		c[i] = (struct conn){.port = &port, .fd = -1};
		http_exchange_init(&x[i], &carrier, &c[i], 11);
		x[i].handler = &handler;
		write_bytes(&x[i], i < 2 ? MUCH : 10);
		EXPECT_EQ(i > 0, server.slow_check.due.at > 0);
	}
	net_timer_clear(server.conns.net, &server.slow_check);
	server.slow_check.run(&server.slow_check); /* none has stalled long enough */
	EXPECT_EQ(0, closed);
	for (int i = 0; i < 3; i++)
		x[i].progress_ns -= LONG * NET_SECOND_NS;
	net_timer_clear(server.conns.net, &server.slow_check);
	server.slow_check.due.ns -= LONG * NET_SECOND_NS;
	server.slow_check.run(&server.slow_check); /* the server itself has stalled */
	EXPECT(closed == 0 && server.slow_check.due.at);
	net_timer_clear(server.conns.net, &server.slow_check);
	server.slow_check.run(&server.slow_check);
	EXPECT(closed == 1 && x[0].over && TAILQ_FIRST(&server.waiting) == &x[1]);
	EXPECT(!c[0].unread && !server.slow_check.due.at &&
		server.unread == c[1].unread + c[2].unread);
	http_exchange_end(&x[2]);
	http_exchange_end(&x[1]);
	EXPECT(!server.unread && !TAILQ_LAST(&server.waiting, http_exchanges));
	net_free(server.conns.net);
}
