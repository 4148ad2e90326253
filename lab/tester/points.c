/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/points.h"

#include "lab/labkit/language.h"
#include "lab/tester/options.h"
#include "lab/tester/wrap.h"

#include <assert.h>
#include <string.h>

#define MAX_PARTS 16

/* The results of all lists of tests that have this name. */
static struct score {
	const char *part;
	int most, earned;
	int tests_left; /* that have not run */
	bool is_unsafe;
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
	for (const struct part *p = course.parts; p->name; p++)
		for (const struct test *t = p->tests; t->name; t++) {
			score_of(p)->most += points_of_test(t);
			score_of(p)->tests_left++;
		}
}

void points_add(const struct part *part, const struct test *test, const struct verdict *v)
{
	struct score *score;

	if (n_scores == 0)
		list_parts();
	score = score_of(part);
	score->tests_left--;
	if (v->ending == PASSED)
		score->earned += points_of_test(test);
	else if (v->is_unsafe)
		score->is_unsafe = true;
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
		if (scores[i].is_unsafe && scores[i].tests_left == 0)
			return &scores[i];
	return NULL;
}

static int points_of_part(const struct score *score)
{
	int left = score->earned - penalty();

	if (score != first_unsafe())
		return score->earned;
	return left > 0 ? left : 0;
}

/* say_penalty explains why a part has fewer points than its passed tests give. */
static void say_penalty(const struct score *unsafe)
{
	bool may_be_second = false;

	for (const struct score *earlier = scores; earlier < unsafe; earlier++)
		if (earlier->tests_left > 0)
			may_be_second = true;
	wrap_printf(
		may_be_second
			? WORDS("Part %s can damage data. That costs %d more points, unless an earlier part can, too.\n",
				  "%s 可能损坏数据。如果更早的部分不会如此，就再扣 %d 分。\n")
			: WORDS("Part %s is the first that can damage data. That costs %d more points.\n",
				  "%s 是第一个可能损坏数据的部分，因此再扣 %d 分。\n"),
		unsafe->part, unsafe->earned - points_of_part(unsafe));
}

void points_print(void)
{
	const struct score *unsafe = first_unsafe();
	char list[MAX_PARTS * 24] = "";
	int parts = 0, earned = 0, most = 0;

	for (const struct score *s = scores; s < scores + n_scores; s++) {
		size_t used = strlen(list);

		if (s->tests_left > 0)
			continue;
		snprintf(list + used, sizeof(list) - used, "%s%s %d/%d", parts ? ", " : "", s->part,
			points_of_part(s), s->most);
		parts++;
		earned += points_of_part(s);
		most += s->most;
	}
	if (most == 0)
		return;
	if (unsafe && points_of_part(unsafe) < unsafe->earned)
		say_penalty(unsafe);
	wrap_printf(WORDS("%s: %d of %d (%s)\n", "%s：%d / %d（%s）\n"),
		options_are_graders() ? WORDS("Points", "得分")
				      : WORDS("Estimated points (SEEDS=20 gives the grader's)",
						"估计得分（SEEDS=20 给出评分程序的结果）"),
		earned, most, list);
}
