/* SPDX-License-Identifier: Apache-2.0 */
#include "cause.h"
#include "checks.h"

extern const struct test tests_3a[], tests_3b[], tests_3c[], tests_3d[];
extern const struct test direct_3a[], direct_3b[], direct_3c[], direct_3d[];
extern const struct test long_3a[], long_3b[], long_3c[], long_3d[];
extern const struct test late_threads_3a[], late_threads_3b[], late_threads_3c[], late_threads_3d[];

/* clang-format off */
static const struct part parts[] = {
	{"3A", tests_3a}, {"3A", direct_3a}, {"3A", long_3a}, {"3A", late_threads_3a},
	{"3B", tests_3b}, {"3B", direct_3b}, {"3B", long_3b}, {"3B", late_threads_3b},
	{"3C", tests_3c}, {"3C", direct_3c}, {"3C", long_3c}, {"3C", late_threads_3c},
	{"3D", tests_3d}, {"3D", direct_3d}, {"3D", long_3d}, {"3D", late_threads_3d},
	{0},
};
/* clang-format on */

/* The tests of a part share its points in ../parts.tsv. MIT's tests have most of the weight. */
static const struct weight weights[] = {
	{"TestInitialElection3A", 5},
	{"TestReElection3A", 5},
	{"TestManyElections3A", 4},
	{"TestBasicAgree3B", 2},
	{"TestRPCBytes3B", 2},
	{"TestFollowerFailure3B", 2},
	{"TestLeaderFailure3B", 2},
	{"TestFailAgree3B", 2},
	{"TestFailNoAgree3B", 2},
	{"TestConcurrentStarts3B", 2},
	{"TestRejoin3B", 2},
	{"TestBackup3B", 2},
	{"TestPersist13C", 3},
	{"TestPersist23C", 3},
	{"TestPersist33C", 3},
	{"TestFigure83C", 3},
	{"TestUnreliableAgree3C", 2},
	{"TestFigure8Unreliable3C", 3},
	{"TestReliableChurn3C", 2},
	{"TestUnreliableChurn3C", 2},
	{"TestSnapshotBasic3D", 3},
	{"TestSnapshotInstall3D", 3},
	{"TestSnapshotInstallUnreliable3D", 3},
	{"TestSnapshotInstallCrash3D", 3},
	{"TestSnapshotInstallUnCrash3D", 3},
	{"TestSnapshotAllCrash3D", 2},
	{"TestSnapshotInit3D", 2},
	{0},
};

static bool has_test(const struct test *test)
{
	return threads || !test->setting->late_threads;
}

/* In 3D, only a few runs make a wrong server read below its snapshot. */
const struct course course = {"figure2.c", COURSE_C, parts,
	{"the first rule that this run breaks", "此运行最先违反的规则"}, .ops = &cluster_tester_ops,
	.weights = weights, .memory_part = "3D", .is_late_effect = cause_is_late_effect,
	.has_test = has_test};
