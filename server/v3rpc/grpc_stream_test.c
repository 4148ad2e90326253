/* SPDX-License-Identifier: Apache-2.0 */
/* Streams between a client of gRPC's C core and test handlers, over a socket pair. */
#include <fcntl.h>
#include <grpc/byte_buffer_reader.h>
#include <grpc/grpc.h>
#include <grpc/grpc_posix.h>
#include <grpc/grpc_security.h>
#if __has_include(<grpc/credentials.h>) /* newer versions have moved declarations there */
#include <grpc/credentials.h>
#endif
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include "raft/test/runner.h"
#include "server/etcdserver/internal.h"
#include "server/test/testdir.h"
#include "server/v3rpc/frontend.h"
#include "server/v3rpc/grpc.h"

/* libgrpc is not instrumented: TSan does not see how it synchronizes inside. */
const char *__tsan_default_options(void);
const char *__tsan_default_options(void)
{
	return "ignore_noninstrumented_modules=1";
}

/* --- handlers ----------------------------------------------------------------------- */

static _Atomic int opened, messages, half_closed, drained, ended;
static _Atomic size_t most_queued;
static struct rpc_stream *_Atomic last_opened; /* with a reference, if `keep` */
static atomic_bool keep;

static void count_open(struct rpc_stream *st)
{
	if (keep) {
		rpc_stream_ref(st);
		last_opened = st;
	}
	opened++;
}

static void count_drained(struct rpc_stream *st)
{
	(void)st;
	drained++;
}

static void count_ended(struct rpc_stream *st)
{
	(void)st;
	ended++;
}

static void echo_message(struct rpc_stream *st, const uint8_t *data, size_t len)
{
	messages++;
	rpc_stream_send(st, xmemdup(data, len), len);
	if (rpc_stream_queued(st) > most_queued)
		most_queued = rpc_stream_queued(st);
}

static void finish_ok(struct rpc_stream *st)
{
	half_closed++;
	rpc_stream_finish(st, RPC_CODE_OK, NULL);
	rpc_stream_fail(st, RPC_STOPPED); /* the first one counts */
}

static const struct rpc_stream_handler echo = {
	count_open, echo_message, finish_ok, count_drained, count_ended, false};

/* Sends `flood_n` numbered messages from its own thread, and pauses while the queue is full. */
enum { FLOOD_QUEUE = 64 * 1024, FLOOD_SIZE = 4096 };

static _Atomic int flood_n, flood_sent, flood_pauses;

static void *flood_main(void *arg)
{
	struct rpc_stream *st = arg;

	for (int i = 0; i < flood_n; i++) {
		while (rpc_stream_queued(st) > FLOOD_QUEUE && !ended) {
			flood_pauses++;
			nanosleep(&(struct timespec){.tv_nsec = 100000}, NULL);
		}
		uint8_t *data = xcalloc(1, FLOOD_SIZE);
		memcpy(data, &i, sizeof i);
		rpc_stream_send(st, data, FLOOD_SIZE);
		flood_sent++;
		if (rpc_stream_queued(st) > most_queued)
			most_queued = rpc_stream_queued(st);
	}
	rpc_stream_finish(st, RPC_CODE_DATA_LOSS, "flooded");
	rpc_stream_unref(st);
	return NULL;
}

static void flood_message(struct rpc_stream *st, const uint8_t *data, size_t len)
{
	pthread_t thread;

	(void)data;
	(void)len;
	messages++;
	rpc_stream_ref(st);
	EXPECT_EQ(0, pthread_create(&thread, NULL, flood_main, st));
	pthread_detach(thread);
}

static void count_half_closed(struct rpc_stream *st)
{
	(void)st;
	half_closed++;
}

static const struct rpc_stream_handler flood = {
	count_open, flood_message, count_half_closed, count_drained, count_ended, false};

static const struct rpc_method methods[] = {
	{RPC_METHOD("Echo", etcdserverpb__txn, ACCESS_ANYBODY, NULL), .stream = &echo,
		.client_streams = true},
	{RPC_METHOD("Flood", etcdserverpb__txn, ACCESS_ANYBODY, NULL), .stream = &flood},
};
static const struct rpc_service service = {"test.Streams", methods, 2};
static const struct rpc_service *const services[] = {&service, NULL};

/* --- server and client ----------------------------------------------------------------- */

static char *dir;
static struct config config;
static struct etcdserver *server;
static struct rpc_frontend *frontend;
static struct http_port port;
static grpc_channel *channel;
static grpc_completion_queue *cq;

static void serve(struct http_exchange *x)
{
	EXPECT(grpc_asked(x));
	grpc_serve(frontend, x);
}

static void accept_client(void *arg)
{
	http_begin(*(int *)arg, &port);
}

static void setup(void)
{
	int fds[2];

	log_threshold = LOG_ERROR;
	dir = testdir_make();
	char *data = xasprintf("--data-dir=%s/data", dir);
	char *argv[] = {"etcd", data, "--heartbeat-interval=10", "--election-timeout=50", NULL};
	EXPECT(config_parse(&config, 4, argv, NULL));
	free(data);
	const char *error = etcdserver_open(&config, &server);
	if (error)
		FAIL("%s", error);
	etcdserver_start(server);
	while (!etcdserver_leader(server))
		nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
	grpc_init();
	frontend = frontend_new(&config, services);
	port = (struct http_port){.server = &frontend->http, .serve = serve};
	frontend_start(frontend, server);
	EXPECT_EQ(0, socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, fds));
	net_do(frontend->http.conns.net, accept_client, &fds[0]);
	grpc_channel_credentials *creds = grpc_insecure_credentials_create();
	channel = grpc_channel_create_from_fd("test", fds[1], creds, NULL);
	grpc_channel_credentials_release(creds);
	cq = grpc_completion_queue_create_for_next(NULL);
}

static void teardown(void)
{
	frontend_drain(frontend, 0);
	etcdserver_stop(server);
	frontend_stop(frontend);
	EXPECT(etcdserver_close(server));
	grpc_channel_destroy(channel);
	grpc_completion_queue_shutdown(cq);
	grpc_completion_queue_destroy(cq);
	grpc_shutdown();
	EXPECT_EQ(opened, ended);
	config_free(&config);
	testdir_remove(dir);
}

static void wait_for(_Atomic int *counter, int at_least)
{
	while (*counter < at_least)
		nanosleep(&(struct timespec){.tv_nsec = 1000000}, NULL);
}

/* A call, and whether the head of its answer has been read. */
struct client_call {
	grpc_call *call;
	bool headed;
};

static bool run(grpc_call *call, const grpc_op *ops, size_t n)
{
	EXPECT_EQ(GRPC_CALL_OK, grpc_call_start_batch(call, ops, n, NULL, NULL));
	return grpc_completion_queue_next(cq, gpr_inf_future(GPR_CLOCK_MONOTONIC), NULL).success;
}

static struct client_call begin(const char *path, bool require_leader)
{
	grpc_slice p = grpc_slice_from_static_string(path);
	grpc_call *call = grpc_channel_create_call(channel, NULL, GRPC_PROPAGATE_DEFAULTS, cq, p,
		NULL, gpr_inf_future(GPR_CLOCK_MONOTONIC), NULL);
	grpc_metadata md[2] = {{.key = grpc_slice_from_static_string("hasleader"),
				       .value = grpc_slice_from_static_string("true")},
		{.key = grpc_slice_from_static_string("token"),
			.value = grpc_slice_from_static_string("a.1")}};
	grpc_op op = {.op = GRPC_OP_SEND_INITIAL_METADATA,
		.data.send_initial_metadata = {
			.count = require_leader ? 2 : 0, .metadata = require_leader ? md : NULL}};

	EXPECT(run(call, &op, 1));
	return (struct client_call){call, false};
}

static bool put(struct client_call *c, const void *data, size_t len)
{
	grpc_slice slice = grpc_slice_from_copied_buffer(data, len);
	grpc_byte_buffer *b = grpc_raw_byte_buffer_create(&slice, 1);
	grpc_op op = {.op = GRPC_OP_SEND_MESSAGE, .data.send_message.send_message = b};

	bool ok = run(c->call, &op, 1);
	grpc_byte_buffer_destroy(b);
	grpc_slice_unref(slice);
	return ok;
}

static void half_close(struct client_call *c)
{
	grpc_op op = {.op = GRPC_OP_SEND_CLOSE_FROM_CLIENT};

	EXPECT(run(c->call, &op, 1));
}

static uint8_t *bytes_of(grpc_byte_buffer *b, size_t *len)
{
	grpc_byte_buffer_reader reader;

	EXPECT(grpc_byte_buffer_reader_init(&reader, b));
	grpc_slice all = grpc_byte_buffer_reader_readall(&reader);
	uint8_t *data = xmemdup(GRPC_SLICE_START_PTR(all), GRPC_SLICE_LENGTH(all));
	*len = GRPC_SLICE_LENGTH(all);
	grpc_slice_unref(all);
	grpc_byte_buffer_reader_destroy(&reader);
	grpc_byte_buffer_destroy(b);
	return data;
}

/* The next answer; NULL: there is none. */
static uint8_t *get(struct client_call *c, size_t *len)
{
	grpc_byte_buffer *message = NULL;
	grpc_metadata_array md;
	grpc_op ops[2] = {
		{.op = GRPC_OP_RECV_MESSAGE, .data.recv_message.recv_message = &message},
		{.op = GRPC_OP_RECV_INITIAL_METADATA,
			.data.recv_initial_metadata.recv_initial_metadata = &md},
	};

	grpc_metadata_array_init(&md);
	run(c->call, ops, c->headed ? 1 : 2);
	grpc_metadata_array_destroy(&md);
	c->headed = true;
	return message ? bytes_of(message, len) : NULL;
}

/* Skips the remaining messages, expects this status, and frees the call. */
static void end(struct client_call c, int want, const char *text)
{
	grpc_metadata_array md;
	grpc_status_code code;
	grpc_slice details;
	grpc_op op = {.op = GRPC_OP_RECV_STATUS_ON_CLIENT,
		.data.recv_status_on_client = {
			.trailing_metadata = &md, .status = &code, .status_details = &details}};

	for (uint8_t *data; (data = get(&c, &(size_t){0}));)
		free(data);
	grpc_metadata_array_init(&md);
	EXPECT(run(c.call, &op, 1));
	grpc_metadata_array_destroy(&md);
	char *got = xmemdup(GRPC_SLICE_START_PTR(details), GRPC_SLICE_LENGTH(details));
	grpc_slice_unref(details);
	EXPECT_EQ(want, code);
	if (text)
		EXPECT_STR_EQ(text, got);
	free(got);
	grpc_call_unref(c.call);
}

/* --- tests ----------------------------------------------------------------------------- */

static void exchange(struct client_call call, int n)
{
	size_t len;

	for (int i = 0; i < n; i++) {
		EXPECT(put(&call, &i, sizeof i));
		uint8_t *data = get(&call, &len);
		EXPECT_MEM_EQ(&i, data, sizeof i);
		EXPECT_EQ(sizeof i, len);
		free(data);
	}
	half_close(&call);
	EXPECT(!get(&call, &len));
	end(call, 0, "");
}

TEST(stream_of_questions_and_answers)
{
	setup();
	exchange(begin("/test.Streams/Echo", true), 200);
	wait_for(&ended, 1);
	EXPECT_EQ(1, opened);
	EXPECT_EQ(200, messages);
	EXPECT_EQ(1, half_closed);
	teardown();
	EXPECT_EQ(1, ended);
}

TEST(stream_without_messages)
{
	size_t len;

	setup();
	exchange(begin("/test.Streams/Echo", false), 0);
	struct client_call call = begin("/test.Streams/Flood", false);
	half_close(&call);
	EXPECT(!get(&call, &len));
	end(call, 2, "EOF");
	teardown();
}

/* Returns when the client's window is full: the sender still finds its queue full after a round
 * trip on the same connection. */
static void wait_for_full_window(void)
{
	int sent;

	do {
		sent = flood_sent;
		EXPECT(sent < flood_n);
		end(begin("/test.Streams/Unknown", false), GRPC_STATUS_UNIMPLEMENTED, NULL);

		/* The next pause may follow a look at the queue from before the round trip. */
		int pauses = flood_pauses + 2;
		while (flood_sent == sent && flood_pauses < pauses)
			nanosleep(&(struct timespec){.tv_nsec = 100000}, NULL);
	} while (flood_sent != sent);
}

/* All messages arrive in order, followed by the status. The queue for a slow client stays within
 * the handler's limit. */
TEST(stream_to_a_slow_reader)
{
	struct client_call call;
	size_t len;
	int received = 0;

	setup();
	flood_n = 100000; /* more than any window holds */
	call = begin("/test.Streams/Flood", false);
	EXPECT(put(&call, "", 0));
	half_close(&call);
	wait_for_full_window();
	EXPECT(most_queued <= FLOOD_QUEUE + FLOOD_SIZE);
	flood_n = flood_sent + 1000;
	for (uint8_t *data; (data = get(&call, &len)); received++) {
		EXPECT_MEM_EQ(&received, data, sizeof received);
		EXPECT_EQ(FLOOD_SIZE, len);
		free(data);
	}
	EXPECT(received >= flood_n);
	EXPECT_EQ(flood_sent, received);
	end(call, 15, "flooded");
	EXPECT_EQ(1, half_closed);
	teardown();
	EXPECT(most_queued <= FLOOD_QUEUE + FLOOD_SIZE);
}

/* Backpressure: the server stops reading from a client that sends but never reads. */
TEST(stream_of_questions_only)
{
	enum { SIZE = 100 * 1000 };
	char *big = xcalloc(1, SIZE);
	grpc_slice slice = grpc_slice_from_copied_buffer(big, SIZE);
	grpc_byte_buffer *b;
	grpc_op op = {.op = GRPC_OP_SEND_MESSAGE};
	grpc_event ev;

	setup();
	struct client_call call = begin("/test.Streams/Echo", false);
	do {
		b = grpc_raw_byte_buffer_create(&slice, 1);
		op.data.send_message.send_message = b;
		EXPECT_EQ(GRPC_CALL_OK, grpc_call_start_batch(call.call, &op, 1, NULL, NULL));
		/* a stalled send means backpressure only if answers have piled up; it may just be a
		 * busy CPU */
		do
			ev = grpc_completion_queue_next(cq,
				gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
					gpr_time_from_millis(500, GPR_TIMESPAN)),
				NULL);
		while (ev.type == GRPC_QUEUE_TIMEOUT && most_queued <= 1 << 20);
		grpc_byte_buffer_destroy(b);
	} while (ev.type != GRPC_QUEUE_TIMEOUT);
	EXPECT(messages >= 10 && messages < 200);
	EXPECT(most_queued > 1 << 20 && most_queued < (1 << 20) + 2 * SIZE);
	grpc_call_cancel(call.call, NULL);
	grpc_completion_queue_next(cq, gpr_inf_future(GPR_CLOCK_MONOTONIC), NULL);
	end(call, 1, NULL);
	wait_for(&ended, 1);
	grpc_slice_unref(slice);
	free(big);
	teardown();
}

/* A reference keeps a stream usable after its end, and even after the frontend is freed. */
TEST(stream_after_its_end)
{
	setup();
	keep = true;
	struct client_call call = begin("/test.Streams/Echo", true);
	wait_for(&opened, 1);
	struct rpc_stream *st = last_opened;
	EXPECT_STR_EQ("a.1", st->token);
	EXPECT(st->require_leader);
	grpc_call_cancel(call.call, NULL);
	end(call, 1, NULL);
	wait_for(&ended, 1);
	rpc_stream_send(st, xcalloc(1, 10), 10);
	rpc_stream_finish(st, RPC_CODE_OK, NULL);
	EXPECT_EQ(0, rpc_stream_queued(st));
	teardown();
	rpc_stream_send(st, xcalloc(1, 10), 10);
	EXPECT_STR_EQ("a.1", st->token);
	rpc_stream_unref(st);
	EXPECT_EQ(0, drained);
}

TEST(stream_of_what_is_refused)
{
	static uint8_t deep[8000];
	size_t at = sizeof deep;
	uint8_t *large = xcalloc(1, 4 << 20);

	setup();
	/* a TxnRequest in a RequestOp in a TxnRequest ... */
	for (int i = 0; i < 800; i++) {
		size_t len = sizeof deep - at;
		at -= 3;
		deep[at] = i % 2 ? 0x12 : 0x22;
		deep[at + 1] = (uint8_t)(len | 0x80);
		deep[at + 2] = (uint8_t)(len >> 7);
	}
	struct client_call call = begin("/test.Streams/Echo", false);
	EXPECT(put(&call, deep + at, sizeof deep - at));
	end(call, 3, "etcdserver: request is nested too deeply");
	call = begin("/test.Streams/Echo", false);
	put(&call, large, 4 << 20);
	end(call, 8, "grpc: received message larger than max (4194304 vs. 2097152)");
	EXPECT_EQ(0, messages);
	free(large);
	teardown();
}

TEST(stream_without_a_leader)
{
	setup();
	struct client_call call = begin("/test.Streams/Echo", true);
	struct client_call other = begin("/test.Streams/Echo", false);
	wait_for(&opened, 2);
	server->leader = 0;
	end(call, 14, "etcdserver: no leader");
	wait_for(&ended, 1);
	end(begin("/test.Streams/Echo", true), 14, "etcdserver: no leader");
	EXPECT_EQ(2, opened);
	exchange(other, 3);
	teardown();
}

/* The server stops while streams are sending. */
TEST(stream_and_the_end_of_the_server)
{
	struct client_call calls[20];

	setup();
	flood_n = 100000;
	for (int i = 0; i < 20; i++) {
		calls[i] = begin(i % 2 ? "/test.Streams/Flood" : "/test.Streams/Echo", true);
		if (i % 2)
			EXPECT(put(&calls[i], "", 0));
	}
	wait_for(&opened, 20);
	frontend_drain(frontend, 0);
	etcdserver_stop(server);
	frontend_stop(frontend);
	EXPECT_EQ(20, ended);
	for (int i = 0; i < 20; i++)
		end(calls[i], 14, NULL);
	EXPECT(etcdserver_close(server));
	grpc_channel_destroy(channel);
	grpc_completion_queue_shutdown(cq);
	grpc_completion_queue_destroy(cq);
	grpc_shutdown();
	config_free(&config);
	testdir_remove(dir);
}
