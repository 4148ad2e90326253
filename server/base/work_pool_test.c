/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/work_pool.h"

#include <sys/resource.h>

#include "raft/test/runner.h"

static int nice_there;

static void probe(struct work_pool_job *job)
{
	(void)job;
	nice_there = getpriority(PRIO_PROCESS, 0); /* of this thread */
}

/* Clients wait for the pool's jobs, so its threads have normal priority. */
TEST(work_pool_is_as_urgent_as_others)
{
	struct work_pool_job job = {.run = probe};
	struct work_pool p;

	nice_there = 100;
	work_pool_init(&p);
	EXPECT(work_pool_submit(&p, &job));
	work_pool_stop(&p);
	EXPECT_EQ(getpriority(PRIO_PROCESS, 0), nice_there);
	work_pool_destroy(&p);
}
