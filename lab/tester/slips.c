/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/slips.h"

#include "lab/labkit/language.h"
#include "lab/tester/options.h"
#include "lab/tester/play.h"
#include "lab/tester/process.h"
#include "raft/memory.h"

#include <string.h>

/* The first n_counted are from earlier tests. Invariant: the others are sorted by their seeds. */
static struct finding {
	struct slip_report report;
	unsigned long seed;
} *findings;
static int n_findings, n_counted;

static struct slip_report explained; /* all 0: none */

static bool is_same(const struct slip_report *a, const struct slip_report *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

bool slips_note(struct slip_report report)
{
	if (verdict_is_strict || is_same(&report, &explained))
		return true;
	for (int i = 0; i < verdict->n_slip_reports; i++)
		if (is_same(&report, &verdict->slip_reports[i]))
			return false;
	if (verdict->n_slip_reports < MAX_RUN_REPORTS)
		verdict->slip_reports[verdict->n_slip_reports++] = report;
	return false;
}

static void add(struct finding new)
{
	int at = 0;

	for (; at < n_findings && (at < n_counted || findings[at].seed <= new.seed); at++)
		if (is_same(&findings[at].report, &new.report))
			return;
	findings = raft_realloc(findings, (size_t)(n_findings + 1) * sizeof(new));
	memmove(findings + at + 1, findings + at, (size_t)(n_findings - at) * sizeof(new));
	findings[at] = new;
	n_findings++;
}

void slips_collect(const struct play *play)
{
	const struct verdict *v = play->verdict;

	for (int i = 0; i < v->n_slip_reports && i < MAX_RUN_REPORTS; i++)
		add((struct finding){v->slip_reports[i], play->seed});
}

void slips_begin_test(void)
{
	n_findings = n_counted;
	explained = (struct slip_report){0};
	if (!options.slips || n_counted > 0)
		return;
	FILE *file = process_file(options.slips, "rb");
	struct finding earlier = {0};

	if (!file)
		return; /* no part has had a slip */
	while (fread(&earlier.report, sizeof(earlier.report), 1, file) == 1)
		add(earlier);
	fclose(file);
	n_counted = n_findings;
}

static void save(const struct slip_report *report)
{
	FILE *file = process_file(options.slips, "ab");

	if (!file || fwrite(report, sizeof(*report), 1, file) != 1 || fclose(file) != 0)
		options_refuse(WORDS("can't write this file", "无法写入这个文件"), options.slips);
}

static bool names_any(const struct slip_report *report, const unsigned *functions, int count)
{
	for (int i = 0; i < SLIP_FUNCTIONS; i++)
		for (int j = 0; j < count; j++)
			if (report->functions[i] == functions[j])
				return true;
	return false;
}

/* Returns: whether the chosen functions, filled up to `most`, can cover the first n findings. */
static bool can_cover(int n, unsigned *chosen, int n_chosen, int most)
{
	while (n > 0 && names_any(&findings[n - 1].report, chosen, n_chosen))
		n--;
	if (n == 0)
		return true;
	for (int i = 0; i < SLIP_FUNCTIONS && n_chosen < most; i++) {
		chosen[n_chosen] = findings[n - 1].report.functions[i];
		if (can_cover(n - 1, chosen, n_chosen + 1, most))
			return true;
	}
	return false;
}

static int count_slips(void)
{
	unsigned chosen[MAX_SLIPS];
	int slips = 0;

	while (slips < MAX_SLIPS && !can_cover(n_counted, chosen, 0, slips))
		slips++;
	return slips;
}

int slips_count_new(const struct play *result, unsigned long *seed)
{
	int before = count_slips();
	bool has_new = false;

	while (n_counted < n_findings) {
		const struct finding *next = &findings[n_counted];

		/* Whether a seed after the failed one has run depends on the number of jobs. */
		if (result->verdict->ending != PASSED && next->seed > result->seed)
			break;
		n_counted++;
		if (options.slips)
			save(&next->report);
		if (!has_new && count_slips() > before) {
			has_new = true;
			explained = next->report;
			*seed = next->seed;
		}
	}
	return count_slips() - before;
}
