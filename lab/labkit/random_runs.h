/* SPDX-License-Identifier: Apache-2.0 */
/* Random runs of clusters, for the tests of both parts of the lab. */
#ifndef LAB_RANDOM_RUNS_H
#define LAB_RANDOM_RUNS_H

#include "lab/labkit/labkit.h"

/* cluster_random_runs runs the schedules of the seeds first..last, with the reference and then with
 * the student's code. Each run has ticks, late messages and leadership transfers. Unless
 * fault_free, it also has lost messages, partitions and restarts. Proposals are optional. */
static inline void cluster_random_runs(
	uint64_t first, uint64_t last, bool fault_free, bool proposals)
{
	for (uint64_t seed = first; seed <= last; seed++) {
		struct lab_schedule s = lab_schedule(seed);

		if (!proposals)
			s.propose = s.forward = 0;
		if (fault_free)
			s.lose = s.cut = s.restart = 0;
		lab_about(SAY(
			"Random run %llu of %d nodes (pre-vote %s, check-quorum %s). The reference ran first, then your code. In one event, "
			"your nodes begin to behave differently.",
			"%2$d 个节点的第 %1$llu 次随机运行（pre-vote %3$s，check-quorum %4$s）。先运行参考实现，再运行你的代码。从某个"
			"事件起，你的节点的行为与参考实现不同。",
			(unsigned long long)seed, s.n,
			s.pre_vote ? WORDS("on", "启用") : WORDS("off", "未启用"),
			s.check_quorum ? WORDS("on", "启用") : WORDS("off", "未启用")));
		lab_schedule_run(&s);
	}
}

/* RANDOM_RUNS defines a test for a part of the lab. Give each test six runs: with more, code that
 * prints a lot would look like an endless loop. */
#define RANDOM_RUNS(part, first, last, fault_free, proposals)                                      \
	LAB_TEST(part##_random_lives_##first##_to_##last##_follow_the_reference)                   \
	{                                                                                          \
		cluster_random_runs(first, last, fault_free, proposals);                           \
	}

#endif
