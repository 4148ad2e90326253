/* SPDX-License-Identifier: Apache-2.0 */
/* For tests: the clients of a member in the test's own process. Requests and answers are
 * written in JSON, through the gateway's mapping, as testjson.h has it; answers come without
 * their header. */
#ifndef SERVER_TEST_TESTCLIENT_H
#define SERVER_TEST_TESTCLIENT_H

#include <pthread.h>

#include "server/gateway/json_pb.h"
#include "server/test/testjson.h"
#include "server/test/testmember.h"

/* option may be NULL. */
static inline void setup(const char *option)
{
	log_threshold = LOG_FATAL;
	dir = testdir_make();
	char *data = xasprintf("--data-dir=%s/data", dir);
	char *argv[] = {"etcd", data, "--bcrypt-cost=4", (char *)(uintptr_t)option, NULL};
	if (!config_parse(&config, option ? 4 : 3, argv, NULL))
		FAIL("%s", config.error);
	config.log_level = LOG_FATAL;
	free(data);
	arena_init(&arena);
	start();
}

static inline void teardown(void)
{
	stop();
	teardown_stopped();
}

/* --- JSON ---------------------------------------------------------------------------- */

static inline uint8_t *encode(const struct rpc_method *m, const char *text, size_t *len)
{
	char error[256], *json = expand(text);
	ProtobufCMessage *msg;

	if (!json_pb_decode(m->request, json, strlen(json), &arena, &msg, error, sizeof error))
		FAIL("%s: %s", json, error);
	free(json);
	*len = protobuf_c_message_get_packed_size(msg);
	uint8_t *request = xmalloc(*len + 1);
	protobuf_c_message_pack(msg, request);
	arena_reset(&arena);
	return request;
}

/* Returns: the beginning of the text, until the next call. */
static inline const char *decode(const struct rpc_method *m, const uint8_t *data, size_t len)
{
	static char answer[4096];
	struct strbuf t = {0};
	ProtobufCMessage *msg = protobuf_c_message_unpack(m->response, &arena.protobuf, len, data);
	const ProtobufCFieldDescriptor *header =
		protobuf_c_message_descriptor_get_field_by_name(m->response, "header");

	EXPECT(msg != NULL);
	if (header)
		*(void **)((char *)msg + header->offset) = NULL;
	json_pb_encode(msg, &t);
	snprintf(answer, sizeof answer, "%s", t.data);
	strbuf_free(&t);
	arena_reset(&arena);
	return answer;
}

#define EXPECT_JSON(want, got)                                                                     \
	do {                                                                                       \
		char *want_ = expand(want);                                                        \
		EXPECT_STR_EQ(want_, got);                                                         \
		free(want_);                                                                       \
	} while (0)

/* --- single calls -------------------------------------------------------------------- */

/* Returns: the answer, or the text of the error. */
static inline const char *ask_bytes(const char *name, const void *request, size_t len)
{
	struct test_call c;

	begin(&c, name, request, len);
	wait_for_answer(&c);
	const char *answer = c.call.error == RPC_OK
				     ? decode(method(name), c.call.response, c.call.response_len)
				     : rpc_error_text(c.call.error);
	forget(&c);
	return answer;
}

static inline const char *ask(const char *name, const char *text)
{
	size_t len;
	uint8_t *request = encode(method(name), text, &len);
	const char *answer = ask_bytes(name, request, len);

	free(request);
	return answer;
}

#define ASK(want, name, request) EXPECT_JSON(want, ask(name, request))

/* --- members ------------------------------------------------------------------------- */

static inline void wait_until_published(void)
{
	while (!server->published)
		usleep(1000);
}

/* Adds a learner that never starts. */
static inline void add_learner(void)
{
	wait_until_published(); /* MemberAdd needs all members to have started */
	ask("MemberAdd", "{`peerURLs`:[`http://127.0.0.1:1`],`isLearner`:true}");
	EXPECT_EQ(2, membership_size(&server->members));
}

/* --- users --------------------------------------------------------------------------- */

static inline void login(const char *name)
{
	char *request = xasprintf("{`name`:`%s`,`password`:`p`}", name);

	*token = 0;
	EXPECT_EQ(1, sscanf(ask("Authenticate", request), "{\"token\":\"%511[^\"]", token));
	free(request);
}

/* root, and a user u who may read r, write w, and do both with b. */
static inline void make_users(void)
{
	ASK("{}", "UserAdd", "{`name`:`root`,`password`:`p`}");
	ASK("{}", "RoleAdd", "{`name`:`root`}");
	ASK("{}", "UserGrantRole", "{`user`:`root`,`role`:`root`}");
	ASK("{}", "UserAdd", "{`name`:`u`,`password`:`p`}");
	ASK("{}", "RoleAdd", "{`name`:`some`}");
	ASK("{}", "RoleGrantPermission", "{`name`:`some`,`perm`:{`permType`:`READ`,`key`:'r'}}");
	ASK("{}", "RoleGrantPermission", "{`name`:`some`,`perm`:{`permType`:`WRITE`,`key`:'w'}}");
	ASK("{}", "RoleGrantPermission",
		"{`name`:`some`,`perm`:{`permType`:`READWRITE`,`key`:'b'}}");
	ASK("{}", "UserGrantRole", "{`user`:`u`,`role`:`some`}");
	ASK("{}", "AuthEnable", "{}");
}

/* --- streams ------------------------------------------------------------------------- */

struct answer {
	struct answer *next;
	uint8_t *data;
	size_t len;
};

/* A client of one stream. */
struct client {
	struct rpc_stream st; /* first */
	pthread_mutex_t lock;
	pthread_cond_t changed;
	struct answer *first, **tail;
	char end[128]; /* why it has ended */
	bool opened, ended;
	bool full; /* accepts no more answers for now */
	int refs;  /* the service's */
};

static inline void client_send(struct rpc_stream *st, uint8_t *data, size_t len)
{
	struct client *c = (struct client *)st;
	struct answer *a = xmalloc(sizeof *a);

	*a = (struct answer){NULL, data, len};
	pthread_mutex_lock(&c->lock);
	*c->tail = a;
	c->tail = &a->next;
	pthread_cond_broadcast(&c->changed);
	pthread_mutex_unlock(&c->lock);
}

static inline size_t client_queued(struct rpc_stream *st)
{
	struct client *c = (struct client *)st;

	pthread_mutex_lock(&c->lock);
	size_t n = c->full ? SIZE_MAX : 0;
	pthread_mutex_unlock(&c->lock);
	return n;
}

static inline void client_finish(struct rpc_stream *st, enum rpc_code code, const char *text)
{
	struct client *c = (struct client *)st;

	(void)code;
	pthread_mutex_lock(&c->lock);
	if (!c->ended)
		snprintf(c->end, sizeof c->end, "%s", text ? text : "");
	c->ended = true;
	pthread_cond_broadcast(&c->changed);
	pthread_mutex_unlock(&c->lock);
}

static inline void client_count(struct rpc_stream *st, int n)
{
	struct client *c = (struct client *)st;

	pthread_mutex_lock(&c->lock);
	c->refs += n;
	pthread_cond_broadcast(&c->changed);
	pthread_mutex_unlock(&c->lock);
}

static inline void client_ref(struct rpc_stream *st)
{
	client_count(st, 1);
}

static inline void client_unref(struct rpc_stream *st)
{
	client_count(st, -1);
}

static inline struct client *client_open(const char *service, const char *name)
{
	static const struct rpc_stream_front frontend = {
		client_send, client_queued, client_finish, client_ref, client_unref};
	struct client *c = xcalloc(1, sizeof *c);

	c->st = (struct rpc_stream){.front = &frontend,
		.method = rpc_method_named(service, name),
		.server = server,
		.token = *token ? token : NULL};
	c->tail = &c->first;
	pthread_mutex_init(&c->lock, NULL);
	pthread_cond_init(&c->changed, NULL);
	enum rpc_error refused = rpc_stream_admit(&c->st);
	c->opened = refused == RPC_OK;
	if (c->opened)
		c->st.method->stream->open(&c->st);
	else
		rpc_stream_fail(&c->st, refused);
	return c;
}

static inline void client_write(struct client *c, const char *text)
{
	size_t len;
	uint8_t *message = encode(c->st.method, text, &len);

	if (c->opened)
		c->st.method->stream->message(&c->st, message, len);
	free(message);
}

/* Waits for the next answer. Returns: NULL if there is none any more. */
static inline struct answer *client_take(struct client *c)
{
	pthread_mutex_lock(&c->lock);
	while (!c->first && !c->ended)
		pthread_cond_wait(&c->changed, &c->lock);
	struct answer *a = c->first;
	if (a) {
		c->first = a->next;
		if (!c->first)
			c->tail = &c->first;
	}
	pthread_mutex_unlock(&c->lock);
	return a;
}

/* Returns: the next answer, or why the stream has ended. */
static inline const char *client_read(struct client *c)
{
	struct answer *a = client_take(c);

	if (!a)
		return c->end;
	const char *text = decode(c->st.method, a->data, a->len);
	free(a->data);
	free(a);
	return text;
}

#define EXPECT_READ(want, client) EXPECT_JSON(want, client_read(client))

/* Pauses or resumes the client's reading. */
static inline void client_set_full(struct client *c, bool full)
{
	pthread_mutex_lock(&c->lock);
	c->full = full;
	pthread_mutex_unlock(&c->lock);
	if (!full)
		c->st.method->stream->drained(&c->st);
}

/* Disconnects the client, and waits until the service has cleaned up. */
static inline void client_close(struct client *c)
{
	if (c->opened)
		c->st.method->stream->ended(&c->st);
	pthread_mutex_lock(&c->lock);
	while (c->refs)
		pthread_cond_wait(&c->changed, &c->lock);
	pthread_mutex_unlock(&c->lock);
	c->ended = true;
	for (struct answer *a; (a = client_take(c)); free(a))
		free(a->data);
	pthread_mutex_destroy(&c->lock);
	pthread_cond_destroy(&c->changed);
	free(c->st.user);
	free(c);
}

#endif
