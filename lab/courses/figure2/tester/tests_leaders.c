/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Server 1 follows several leaders in a row, and each makes a few calls in any order. The calls name
 * the same few indexes. So they show if the server trusts something that an earlier leader has said.
 */
#include "tests_cases.h"

#define SUCCESSIONS 300 /* for each seed */
#define LEADERS 3
#define MOST_CALLS 4 /* of one leader */
#define LONG_ONE_IN 4

/* any_log draws a log that can exist beside the first `count` ones. */
static struct log any_log(const struct log logs[], int count)
{
	for (;;) {
		struct log log = {0};
		bool fits = true;

		while (log.length < ENTRIES) {
			int lowest = max(FIRST_TERM, last_term(&log));

			log_append(&log, min(LAST_TERM, lowest + any(2)), 1);
		}
		for (int i = 0; i < count; i++)
			fits = fits && case_can_coexist(&logs[i], &log);
		if (fits)
			return log;
	}
}

/* next_term ends a leader's term in one of the possible ways. Returns: the next leader's term. */
static int next_term(void)
{
	struct question rival = one_rival(one_term() + 1, 2);

	switch (any(4)) {
	case 0:
		one_campaign(ONE);
		return one_term();
	case 1:
		one_ask(ONE, &rival);
		break;
	case 2:
		if (features >= WITH_DISKS)
			model_restart(ONE);
		break;
	default:
		break;
	}
	return rival.term;
}

/* All later leaders have the first `safe` entries, so only those can be committed. */
static void give_any_call(struct question q, int safe)
{
	int term = q.term;

	q.log.length = any(ENTRIES + 1);
	q.prev = any(2) == 0 ? 0 : any(q.log.length + 1);
	q.commit = any(safe + 1);
	if (features == WITH_SNAPSHOTS && q.commit > 0 && any(4) == 0) {
		q.kind = INSTALL_SNAPSHOT;
		q.log.length = q.commit;
	}
	q = case_shift(q);
	q.term = term;
	one_ask(ONE, &q);
}

static void try_succession(void)
{
	struct log logs[LEADERS] = {{0}};

	for (int i = 0; i < LEADERS; i++)
		logs[i] = any_log(logs, i);
	case_begin(1);
	case_enter(ONE, &(struct state){0});
	for (int i = 0; i < LEADERS; i++) {
		struct question q = {APPEND_ENTRIES, .log = logs[i]};
		int safe = ENTRIES;

		for (int later = i + 1; later < LEADERS; later++)
			safe = min(safe, case_common_length(&logs[i], &logs[later]));
		q.sender = OTHER_LEADER - any(2);
		q.term = next_term();
		for (int calls = 1 + any(MOST_CALLS); calls > 0; calls--)
			give_any_call(q, safe);
	}
	trace_focus();
	one_show_log(model_of(ONE)->rule);
}

void follow_leaders(void)
{
	for (int i = 0; i < SUCCESSIONS; i++) {
		if (!case_is_drawn())
			continue;
		if (any(LONG_ONE_IN) == 0) {
			shift_draw_runs();
			shift_shorten_runs();
			shift.run[0] = 0;
		}
		try_succession();
	}
}
