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

/* The solution's, in the tests of a cluster. figure2_test.py checks them. */
static const struct cost costs[] = {
	{"TestInitialElection3A", 56, 3552},
	{"TestReElection3A", 116, 5744},
	{"TestManyElections3A", 594, 29008},
	{"TestAskTwice3A", 74, 3520},
	{"TestLongFaults3A", 29084, 1499632},
	{"TestBasicAgree3B", 16, 1064},
	{"TestRPCBytes3B", 48, 103144},
	{"TestFollowerFailure3B", 122, 7400},
	{"TestLeaderFailure3B", 194, 11616},
	{"TestFailAgree3B", 129, 8412},
	{"TestFailNoAgree3B", 212, 11508},
	{"TestConcurrentStarts3B", 20, 1752},
	{"TestRejoin3B", 193, 12108},
	{"TestBackup3B", 2098, 790792},
	{"TestLeadsAgain3B", 892, 241760},
	{"TestStubbornCandidate3B", 70, 3576},
	{"TestHeartbeat3B", 106, 7824},
	{"TestLateCall3B", 61, 3812},
	{"TestCount3B", 62, 5808},
	{"TestLongFaults3B", 27249, 4742588},
	{"TestLongLogs3B", 15386, 162026752},
	{"TestPersist13C", 68, 4320},
	{"TestPersist23C", 648, 35824},
	{"TestPersist33C", 37, 2304},
	{"TestFigure83C", 1062, 60124},
	{"TestUnreliableAgree3C", 1012, 104356},
	{"TestFigure8Unreliable3C", 9318, 22332424},
	{"TestReliableChurn3C", 11063, 24466936},
	{"TestUnreliableChurn3C", 2220, 1029324},
	{"TestLongFaults3C", 29786, 3370808},
	{"TestLongLogs3C", 8077, 56408480},
	{"TestSnapshotBasic3D", 554, 72240},
	{"TestSnapshotInstall3D", 1310, 197384},
	{"TestSnapshotInstallUnreliable3D", 2019, 300316},
	{"TestSnapshotInstallLate3D", 1259, 144608},
	{"TestSnapshotWithinLog3D", 78, 5572},
	{"TestSnapshotInstallCrash3D", 1216, 225264},
	{"TestSnapshotInstallUnCrash3D", 1288, 212448},
	{"TestSnapshotAllCrash3D", 268, 17848},
	{"TestSnapshotInit3D", 80, 5188},
	{"TestLongFaults3D", 28182, 28615244},
	{"TestLongLogs3D", 4606, 6539092},
	{0},
};

static bool has_test(const struct test *test)
{
	return threads || !test->setting->late_threads;
}

/* In 3D, only a few runs make a wrong server read below its snapshot. */
const struct course course = {"figure2.c", COURSE_C, parts,
	{"the first rule that this run breaks", "此运行最先违反的规则"}, .ops = &cluster_tester_ops,
	.weights = weights, .costs = costs, .memory_part = "3D",
	.is_late_effect = cause_is_late_effect, .has_test = has_test};
