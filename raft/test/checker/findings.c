/* SPDX-License-Identifier: Apache-2.0 */
/* Collects failed runs, and shrinks them. */
#include "raft/test/checker/checker.h"

#include <stdio.h>

enum { FINDINGS_MAX = 12, STRETCH_MAX = 32 };

struct finding {
	char verdict[VERDICT_BYTES];
	unsigned long runs;
	unsigned long states_before; /* the first of these runs */
	struct run shortest;
};

static struct finding findings[FINDINGS_MAX];
static unsigned findings_len;

/* Verdicts are of one kind if only their numbers differ. */
static bool is_same_kind(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, "0123456789");
		b += strspn(b, "0123456789");
		if (*a != *b)
			return false;
		if (*a == '\0')
			return true;
	}
}

void findings_add(const struct run *run, const char *verdict)
{
	unsigned i = 0;

	while (i < findings_len && !is_same_kind(findings[i].verdict, verdict))
		i++;
	if (i == FINDINGS_MAX) /* the report is long enough */
		return;
	struct finding *f = &findings[i];
	if (i == findings_len) {
		findings_len++;
		snprintf(f->verdict, sizeof(f->verdict), "%s", verdict);
		f->states_before = counts.states;
	}
	if (f->runs == 0 || run->len < f->shortest.len)
		f->shortest = *run;
	f->runs++;
}

/* try_without removes len moves from `start` on, or replaces them by MOVE_SETTLE. It keeps the
 * result if that fails in the same way. */
static void try_without(struct finding *f, unsigned start, unsigned len, bool settles)
{
	static struct run shorter;

	if (start + len > f->shortest.len)
		return;
	shorter = f->shortest;
	shorter.len = start;
	if (settles)
		shorter.moves[shorter.len++] = (struct move){.kind = MOVE_SETTLE};
	for (unsigned i = start + len; i < f->shortest.len; i++)
		shorter.moves[shorter.len++] = f->shortest.moves[i];

	const char *verdict = run_replay(&shorter, false);
	if (!is_same_kind(verdict, f->verdict))
		return;
	f->shortest = shorter;
}

static void shrink(struct finding *f)
{
	unsigned len_before;

	do {
		len_before = f->shortest.len;
		for (unsigned len = STRETCH_MAX; len > 0; len--) {
			for (unsigned start = 0; start < f->shortest.len; start++) {
				try_without(f, start, len, false);
				try_without(f, start, len + 1, true);
			}
		}
	} while (f->shortest.len < len_before);
}

unsigned findings_report(void)
{
	for (struct finding *f = findings; f < findings + findings_len; f++) {
		shrink(f);
		const char *verdict = run_replay(&f->shortest, false);
		printf("\nFAIL: %s\n", *verdict ? verdict : f->verdict);
		printf("  %lu runs fail like this, the first after %lu states.\n", f->runs,
			f->states_before);
		print_setup();
		run_replay(&f->shortest, true);
		print_nodes();
	}
	return findings_len;
}
