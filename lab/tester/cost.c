/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/cost.h"

#include "lab/labkit/language.h"
#include "lab/tester/wrap.h"

#include <string.h>

constexpr double LARGE_EXCESS = 5; /* times the solution's calls or bytes */

static struct cost yours, ours; /* the sums */
static int n_tests;

static struct {
	double factor;
	struct cost yours, ours;
} worst;

static const struct cost *cost_of_solution(const struct play *play)
{
	if (play->seed != 1 || play->verdict->is_cut)
		return nullptr;
	for (const struct cost *cost = course.costs; cost && cost->test; cost++)
		if (strcmp(cost->test, play->test->name) == 0)
			return cost;
	return nullptr;
}

void cost_add(const struct play *play)
{
	const struct cost *solution = cost_of_solution(play);

	if (!solution)
		return;
	struct cost run = {solution->test, play->verdict->calls, play->verdict->bytes};
	double of_calls = (double)run.calls / (double)solution->calls;
	double of_bytes = (double)run.bytes / (double)solution->bytes;
	double factor = of_calls > of_bytes ? of_calls : of_bytes;

	n_tests++;
	yours.calls += run.calls;
	yours.bytes += run.bytes;
	ours.calls += solution->calls;
	ours.bytes += solution->bytes;
	if (factor > worst.factor) {
		worst.factor = factor;
		worst.yours = run;
		worst.ours = *solution;
	}
}

void cost_print(void)
{
	if (n_tests == 0)
		return;
	wrap_printf(
		WORDS("Traffic in %d of the tests: %ld calls, %lld bytes. The solution: %ld and %lld.\n",
			"其中 %d 个测试的流量：%ld 次调用，%lld 字节。参考实现：%ld 次，%lld 字节。\n"),
		n_tests, yours.calls, yours.bytes, ours.calls, ours.bytes);
	if (worst.factor < LARGE_EXCESS)
		return;
	wrap_printf(
		WORDS("  The highest ratio is in %s: %ld calls and %lld bytes, instead of %ld and %lld. It costs no points.\n",
			"  倍数最高的是 %s：%ld 次调用、%lld 字节，而参考实现为 %ld 次、%lld 字节。这不扣分。\n"),
		worst.yours.test, worst.yours.calls, worst.yours.bytes, worst.ours.calls,
		worst.ours.bytes);
}
