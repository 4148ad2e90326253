/* SPDX-License-Identifier: Apache-2.0 */
/* Calls that wait for a password hash. */
#include <semaphore.h>

#include "server/test/testclient.h"

/* A job that blocks its worker until `end` is posted. */
struct long_job {
	struct work_pool_job job;
	sem_t begun, end;
};

static void take_long(struct work_pool_job *job)
{
	struct long_job *j = container_of(job, struct long_job, job);

	sem_post(&j->begun);
	sem_wait(&j->end);
}

/* While all workers are blocked, queued calls time out at their deadline. They are answered only
 * once, although their jobs run later. */
TEST(auth_calls_are_answered_in_their_time)
{
	enum { CALLS = 20 };
	static struct long_job busy[WORK_POOL_THREADS];
	static struct test_call adds[CALLS], patient;
	size_t add_len, other_len;

	setup(NULL);
	uint8_t *add = encode(method("UserAdd"), "{`name`:`hurried`,`password`:`p`}", &add_len);
	uint8_t *other = encode(method("UserAdd"), "{`name`:`patient`,`password`:`p`}", &other_len);
	for (unsigned i = 0; i < server->auth_calls.workers.max_threads; i++) {
		busy[i].job.run = take_long;
		sem_init(&busy[i].begun, 0, 0);
		sem_init(&busy[i].end, 0, 0);
		EXPECT(work_pool_submit(&server->auth_calls.workers, &busy[i].job));
		sem_wait(&busy[i].begun);
	}
	/* the server's request timeout does not apply to hashing */
	uint64_t usual_ns = server->request_timeout_ns;
	server->request_timeout_ns = 1000000;
	begin(&patient, "UserAdd", other, other_len);
	for (int i = 0; i < CALLS; i++)
		begin_within(&adds[i], 1000000, "UserAdd", add, add_len);
	for (int i = 0; i < CALLS; i++)
		EXPECT_EQ(RPC_TIMEOUT, end(&adds[i]));
	server->request_timeout_ns = usual_ns;
	for (unsigned i = 0; i < server->auth_calls.workers.max_threads; i++)
		sem_post(&busy[i].end);
	EXPECT_EQ(RPC_OK, end(&patient));
	ASK("{`users`:[`patient`]}", "UserList", "{}");
	free(add);
	free(other);
	teardown();
}
