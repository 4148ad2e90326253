/* SPDX-License-Identifier: Apache-2.0 */
#include "checks.h"

extern const struct test tests_3a[], tests_3b[], tests_3c[], tests_3d[];
extern const struct test direct_3a[], direct_3b[], direct_3c[], direct_3d[];
extern const struct test long_3a[], long_3b[], long_3c[], long_3d[];

/* clang-format off */
static const struct part parts[] = {
	{"3A", tests_3a}, {"3A", direct_3a}, {"3A", long_3a},
	{"3B", tests_3b}, {"3B", direct_3b}, {"3B", long_3b},
	{"3C", tests_3c}, {"3C", direct_3c}, {"3C", long_3c},
	{"3D", tests_3d}, {"3D", direct_3d}, {"3D", long_3d},
	{0},
};
/* clang-format on */

const struct course course = {"figure2.c", COURSE_C, parts,
	{"the first rule of the figure that this run breaks", "此运行最先违反的规则"},
	.ops = &cluster_tester_ops};
