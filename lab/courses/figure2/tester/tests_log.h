/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The logs in the tests of one server. A log holds only the terms of its entries, and includes the
 * entries that a snapshot replaces. It is run-length encoded, so a long log is cheap to copy.
 */
#ifndef FIGURE2_TESTS_LOG_H
#define FIGURE2_TESTS_LOG_H

#include <assert.h>

#define MAX_RUNS 16

struct log {
	int length; /* lower it to truncate the log */
	int n_runs;
	struct run {
		int first, term;
	} runs[MAX_RUNS];
};

static inline int term_at(const struct log *log, int index)
{
	for (int i = log->n_runs - 1; i >= 0; i--)
		if (log->runs[i].first <= index)
			return log->runs[i].term;
	return 0;
}

static inline int last_term(const struct log *log)
{
	return term_at(log, log->length);
}

/* log_append adds `count` entries of one term. */
static inline void log_append(struct log *log, int term, int count)
{
	while (log->n_runs > 0 && log->runs[log->n_runs - 1].first > log->length)
		log->n_runs--;
	if (count > 0 && term != last_term(log)) {
		assert(log->n_runs < MAX_RUNS);
		log->runs[log->n_runs] = (struct run){log->length + 1, term};
		log->n_runs++;
	}
	log->length += count;
}

#endif
