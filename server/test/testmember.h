/* SPDX-License-Identifier: Apache-2.0 */
/* For tests: a member in the test's own process, and calls to it as a frontend makes them. */
#ifndef SERVER_TEST_TESTMEMBER_H
#define SERVER_TEST_TESTMEMBER_H

#include <semaphore.h>
#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/etcdserver/internal.h"
#include "server/test/testdir.h"
#include "server/v3rpc/service.h"

static char *dir;
static struct config config;
static struct etcdserver *server;
static struct arena arena;
static char token[512]; /* the caller; empty: anonymous */

static inline void start(void)
{
	const char *error = etcdserver_open(&config, &server);

	if (error)
		FAIL("%s", error);
	etcdserver_start(server);
}

static inline void stop(void)
{
	etcdserver_stop(server);
	EXPECT(etcdserver_close(server));
}

/* Ends a test whose member does not run. */
static inline void teardown_stopped(void)
{
	config_free(&config);
	arena_free(&arena);
	testdir_remove(dir);
}

struct test_call {
	struct rpc_call call; /* first */
	sem_t done;
};

static inline void on_done(struct rpc_call *call)
{
	sem_post(&((struct test_call *)call)->done);
}

static inline const struct rpc_method *method(const char *name)
{
	const struct rpc_method *m;

	for (size_t i = 0; (m = rpc_method_at(i, NULL)); i++)
		if (strcmp(m->name, name) == 0)
			return m;
	FAIL("no method %s", name);
	return NULL;
}

/* Begins a call with a time limit. 0 leaves the limit to the server. */
static inline void begin_within(
	struct test_call *c, uint64_t timeout_ns, const char *name, const void *request, size_t len)
{
	memset(c, 0, sizeof *c);
	sem_init(&c->done, 0, 0);
	c->call.request = request;
	c->call.request_len = len;
	c->call.until_ns = timeout_ns ? util_mono_ns() + timeout_ns : 0;
	c->call.token = *token ? token : NULL;
	c->call.done = on_done;
	rpc_call_start(server, method(name), &c->call, &arena);
}

static inline void begin(struct test_call *c, const char *name, const void *request, size_t len)
{
	begin_within(c, 0, name, request, len);
}

static inline void wait_for_answer(struct test_call *c)
{
	while (sem_wait(&c->done) != 0)
		;
}

static inline void forget(struct test_call *c)
{
	sem_destroy(&c->done);
	free(c->call.response);
	free(c->call.rewritten);
}

static inline enum rpc_error end(struct test_call *c)
{
	wait_for_answer(c);
	forget(c);
	return c->call.error;
}

#endif
