/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/points.h"

#include "lab/labkit/language.h"
#include "lab/tester/options.h"
#include "lab/tester/process.h"
#include "lab/tester/wrap.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#define MAX_PARTS 16
#define SLIP_ONE_IN 10 /* of all points */
/* The path of the table, from the folder of the student's file. */
#ifndef COURSE_TABLE
#define COURSE_TABLE "parts.tsv"
#endif

/* The results of all lists of tests that have this name. */
static struct score {
	const char *part;
	int most; /* the points in the table */
	bool is_in_table;
	int weight, passed_weight; /* of its tests */
	int tests_left;            /* that have not run */
	const char *unsafe_test;   /* the first with an unsafe failure; NULL: none */
	int slips;                 /* that its tests are the first to show */
} scores[MAX_PARTS];
static int n_scores;

int points_of_test(const struct test *test)
{
	if (!course.weights)
		return 0;
	for (const struct weight *w = course.weights; w->test; w++)
		if (strcmp(w->test, test->name) == 0)
			return w->points;
	return 1;
}

static struct score *score_of(const struct part *part)
{
	for (int i = 0; i < n_scores; i++)
		if (strcmp(scores[i].part, part->name) == 0)
			return &scores[i];
	assert(n_scores < MAX_PARTS);
	scores[n_scores].part = part->name;
	return &scores[n_scores++];
}

static void list_parts(void)
{
	if (n_scores > 0)
		return;
	for (const struct part *p = course.parts; p->name; p++)
		for (const struct test *t = p->tests; t->name; t++) {
			if (!course_has_test(t))
				continue;
			score_of(p)->weight += points_of_test(t);
			score_of(p)->tests_left++;
		}
}

void points_add(const struct part *part, const struct test *test, const struct verdict *v)
{
	struct score *score;

	list_parts();
	score = score_of(part);
	score->tests_left--;
	score->slips += v->new_slips;
	if (v->ending == PASSED || v->has_only_slips)
		score->passed_weight += points_of_test(test);
	else if (v->is_unsafe && !score->unsafe_test)
		score->unsafe_test = test->name;
}

void points_print_columns(const struct test *test, const struct verdict *v)
{
	printf("%d\t%s", points_of_test(test), v->is_unsafe ? "unsafe" : "safe");
	if (options.slips)
		printf(",%d,%d", v->new_slips, v->has_only_slips);
	putchar('\t');
}

/* A row begins with a part's id, its name and its points. */
static void read_row(const char *row)
{
	char part[32], points[8];

	if (row[0] == '#' || sscanf(row, "%*[^\t]\t%31[^\t]\t%7[0-9]", part, points) != 2)
		return;
	for (struct score *s = scores; s < scores + n_scores; s++)
		if (strcmp(s->part, part) == 0) {
			s->most = (int)strtol(points, NULL, 10);
			s->is_in_table = true;
		}
}

/* Returns: whether the table could be opened. */
static bool read_table(void)
{
	int folder_bytes = (int)strlen(course.path) - (int)strlen(course.file);
	char path[1024], row[1024];
	FILE *table;

	snprintf(path, sizeof(path), "%.*s" COURSE_TABLE, folder_bytes, course.path);
	table = process_file(path, "r");
	if (!table)
		return false;
	while (fgets(row, sizeof(row), table))
		read_row(row);
	fclose(table);
	return true;
}

/* Returns: the points of the whole course; 0 if the table can't be opened. */
static int points_of_course(void)
{
	static int most = -1;

	if (most >= 0)
		return most;
	most = 0;
	list_parts();
	if (read_table())
		for (int i = 0; i < n_scores; i++)
			most += scores[i].most;
	return most;
}

static bool is_optional(const struct score *score)
{
	return points_of_course() > 0 && score->most == 0;
}

bool points_is_optional(const struct part *part)
{
	list_parts();
	return is_optional(score_of(part));
}

void points_print_optional(void)
{
	bool has_any = false;

	for (const struct score *s = scores; s < scores + n_scores; s++) {
		if (!is_optional(s))
			continue;
		has_any = true;
		wrap_printf(WORDS("%s is optional, and has not run. To test it: make %s\n",
				    "%s 是选做部分，没有运行。要测试它：make %s\n"),
			s->part, s->part);
	}
	if (has_any)
		wrap_printf("%s\n",
			WORDS("The servers of make cluster may need your code for optional parts, too.",
				"make cluster 的服务器可能也需要你为选做部分写的代码。"));
}

static bool has_complete_part(void)
{
	for (int i = 0; i < n_scores; i++)
		if (scores[i].tests_left == 0)
			return true;
	return false;
}

static bool counts(const struct score *score)
{
	return score->is_in_table && score->tests_left == 0;
}

static int earned_by_tests(const struct score *score)
{
	return score->weight > 0 ? score->most * score->passed_weight / score->weight : 0;
}

static int penalty(void)
{
	int largest = 0;

	for (int i = 0; i < n_scores; i++)
		if (scores[i].most > largest)
			largest = scores[i].most;
	return (largest + 1) / 2;
}

static const struct score *first_unsafe(void)
{
	for (int i = 0; i < n_scores; i++)
		if (scores[i].unsafe_test && counts(&scores[i]) && !is_optional(&scores[i]))
			return &scores[i];
	return NULL;
}

static int points_of_part(const struct score *score)
{
	int left = earned_by_tests(score) - penalty();

	if (score != first_unsafe())
		return earned_by_tests(score);
	return left > 0 ? left : 0;
}

/* say_penalty explains why a part has fewer points than its passed tests give. */
static void say_penalty(const struct score *unsafe)
{
	bool may_be_second = false;

	for (const struct score *earlier = scores; earlier < unsafe; earlier++)
		if (earlier->tests_left > 0)
			may_be_second = true;
	wrap_printf(WORDS("The passed tests of part %s give %d points.\n",
			    "%s 部分通过的测试得 %d 分。\n"),
		unsafe->part, earned_by_tests(unsafe));
	wrap_printf(
		may_be_second
			? WORDS("%s shows that data can be damaged: part %s loses %d more points, unless an earlier part shows it, too.\n",
				  "%s 表明数据可能损坏：如果更早的部分没有这种失败，%s 部分再扣 %d 分。\n")
			: WORDS("%s shows that data can be damaged: part %s loses %d more points.\n",
				  "%s 表明数据可能损坏：%s 部分再扣 %d 分。\n"),
		unsafe->unsafe_test, unsafe->part,
		earned_by_tests(unsafe) - points_of_part(unsafe));
}

static int cost_of_slip(void)
{
	return (points_of_course() + SLIP_ONE_IN - 1) / SLIP_ONE_IN;
}

static const char *title(void)
{
	if (options_are_graders())
		return WORDS("Points", "得分");
	if (options.first >= 1 &&
		options.last <= SEEDS) /* the grader has these seeds, and more runs */
		return WORDS("Points, at most (SEEDS=20 gives the grader's)",
			"得分至多为（SEEDS=20 给出评分程序的结果）");
	return WORDS("Estimated points (SEEDS=20 gives the grader's)",
		"估计得分（SEEDS=20 给出评分程序的结果）");
}

static void say_points(void)
{
	const struct score *unsafe = first_unsafe();
	char list[MAX_PARTS * 24] = "";
	int parts = 0, earned = 0, most = 0;
	int slips = 0, paid_for_slips = 0;

	for (const struct score *s = scores; s < scores + n_scores; s++) {
		size_t used = strlen(list);

		if (is_optional(s))
			continue;
		slips += s->slips;
		if (!counts(s))
			continue;
		int due = slips * cost_of_slip() - paid_for_slips;
		int points = points_of_part(s) > due ? points_of_part(s) - due : 0;

		paid_for_slips += points_of_part(s) - points;
		snprintf(list + used, sizeof(list) - used, "%s%s %d/%d", parts ? ", " : "", s->part,
			points, s->most);
		parts++;
		earned += points;
		most += s->most;
	}
	if (most == 0)
		return;
	if (unsafe && points_of_part(unsafe) < earned_by_tests(unsafe))
		say_penalty(unsafe);
	if (slips > 0)
		wrap_printf(
			WORDS("Locking mistakes: %d. Each costs %d points, once in the whole course.\n",
				"加锁错误：%d 处。每处扣 %d 分，整个课程只扣一次。\n"),
			slips, cost_of_slip());
	wrap_printf(
		WORDS("%s: %d of %d (%s)\n", "%s：%d / %d（%s）\n"), title(), earned, most, list);
}

void points_print(void)
{
	if (!course.weights || !has_complete_part())
		return;
	if (read_table())
		say_points();
	else
		wrap_printf("%s\n",
			WORDS("The points are unknown: " COURSE_TABLE " is not in this folder.",
				"得分未知：这个目录中没有 " COURSE_TABLE "。"));
}
