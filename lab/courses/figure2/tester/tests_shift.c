/* SPDX-License-Identifier: Apache-2.0 */
#include "tests_shift.h"

#include "checks.h"
#include "sizes.h"

#define HIGHEST_FIRST_TERM 100000
#define WIDEST_GAP 5000
#define LONGEST_RUN 5000
#define LONGEST_REPAIRED_RUN 150
#define SPARE_ENTRIES 1000 /* for the entries that a case appends */

struct shift shift;

/* Half of the neighbours stay neighbours, because many mistakes are off by one. */
static int any_gap(int widest)
{
	return any(2) == 0 ? 0 : any_size(widest) - 1;
}

void shift_draw_terms(void)
{
	shift.term[0] = any_size(HIGHEST_FIRST_TERM) - 1;
	for (int term = PREFIX_TERM; term <= LAST_TERM; term++)
		shift.term[term] = any_gap(WIDEST_GAP);
}

void shift_draw_runs(void)
{
	int entries_left = LONGEST_LOG - SPARE_ENTRIES;

	for (int index = 0; index <= ENTRIES + 1; index++) {
		shift.run[index] = min(any_gap(LONGEST_RUN), entries_left);
		entries_left -= shift.run[index];
	}
}

void shift_draw_ticks(void)
{
	shift.ticks = (int)(any_duration(LONGEST_FAULT_SECONDS) / TICK);
}

void shift_shorten_runs(void)
{
	for (int index = 1; index <= ENTRIES; index++)
		shift.run[index] = min(shift.run[index], LONGEST_REPAIRED_RUN);
}

/* Server 1 reaches the terms after LAST_TERM by its own elections, so they have no gaps. */
int shift_term(int term)
{
	int skipped = 0;

	for (int earlier = 0; earlier < min(term, LAST_TERM); earlier++)
		skipped += shift.term[earlier];
	return term + skipped;
}

int shift_index(int index)
{
	int added = 0;

	for (int earlier = 0; earlier <= min(index, ENTRIES + 1); earlier++)
		added += shift.run[earlier];
	return index + added;
}

struct log shift_log(const struct log *log)
{
	struct log shifted = {0};

	log_append(&shifted, shift_term(PREFIX_TERM), shift.run[0]);
	for (int index = 1; index <= log->length; index++) {
		int added = index <= ENTRIES ? shift.run[index] : 0;

		log_append(&shifted, shift_term(term_at(log, index)), 1 + added);
	}
	return shifted;
}
