/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/courses/figure2/tester/checks.h"
#include "participants.h"
#include "specification.h"

#include <string.h>

extern const struct test tests_2[], tests_4a[], tests_4b[], tests_4c[], tests_5a[], tests_5b[],
	tests_5c[], tests_6[];

static const struct part parts[] = {{"2", tests_2}, {"4A", tests_4a}, {"4B", tests_4b},
	{"4C", tests_4c}, {"5A", tests_5a}, {"5B", tests_5b}, {"5C", tests_5c}, {"6", tests_6},
	{0}};

/* The tests of a part share its points in ../parts.tsv. */
static const struct weight weights[] = {
	{"TestReliablePut", 2},
	{"TestUnreliableNet", 2},
	{"TestBasic4A", 2},
	{"TestConcurrent4A", 2},
	{"TestLeaderFailure4A", 2},
	{"TestLeaderPartition4A", 2},
	{"TestRestartReplay4A", 2},
	{"TestRestartSubmit4A", 2},
	{"TestBasic4B", 2},
	{"TestSnapshotRPC4C", 2},
	{"TestSnapshotSize4C", 2},
	{"TestSnapshotRecover4C", 2},
	{"TestJoinLeaveBasic5A", 2},
	{"TestJoinLeave5B", 4},
	{"TestRecoverCtrler5B", 5},
	{"TestConcurrentReliable5C", 2},
	{"TestPartitionControllerJoin5C", 2},
	{"TestCommitAbort6", 2},
	{"TestCoordinatorDies6", 2},
	{"TestManyTransactions6", 2},
	{0},
};

static bool is_late_effect(const struct rule *rule)
{
	bool is_about_machine = rule == STORE_1 || rule == STORE_2 || rule == STORE_3 ||
				rule == SHARD_1 || rule == SHARD_2;

	if (!running.function)
		return false;
	if (participants_judge_copied_state())
		return true;
	/* The bytes of a machine's snapshot may be wrong, or its restore. */
	if (rule == SNAPSHOT_1)
		return strncmp(running.function, "rsm_", strlen("rsm_")) != 0;
	/* rsm_apply() only passes a request to the machine, whose state may have gone wrong anywhere. */
	return is_about_machine && strcmp(running.function, "rsm_apply") == 0;
}

const struct course course = {"store.c", COURSE_C, parts,
	{"the first rule that this run breaks", "此运行最先违反的规则"}, &cluster_tester_ops,
	.has_no_time_limit = true, .max_static_bytes = 2 << 20, .file_below = "figure2.c",
	.weights = weights, .is_late_effect = is_late_effect};
