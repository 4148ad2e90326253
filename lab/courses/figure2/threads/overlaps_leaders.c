/* SPDX-License-Identifier: Apache-2.0 */
/* The leaders of a trial, and their logs: see overlaps.h. */
#include "overlaps.h"

#include <assert.h>

struct leaders leaders;

struct leader *leader_new(int term, bool is_server)
{
	assert(leaders.count < MAX_STEPS && !leader_of_term(term));
	struct leader *l = &leaders.all[leaders.count++];

	*l = (struct leader){.term = term, .is_server = is_server};
	return l;
}

struct leader *leader_of_term(int term)
{
	leaders_for_each(l)
		if (l->term == term)
			return l;
	return NULL;
}

struct leader *leader_latest(void)
{
	struct leader *latest = NULL;

	leaders_for_each(l)
		if (!latest || l->term > latest->term)
			latest = l;
	return latest;
}

bool leader_has_won(int term)
{
	const struct leader *l = leader_of_term(term);

	return l && l->is_server;
}

void leader_commit(const struct leader *l, int index)
{
	assert(l == leader_latest());
	if (index <= leaders.committed.length)
		return;
	leaders.committed = l->log;
	leaders.committed.length = index;
}

int leader_promised(const struct leader *l, int term)
{
	int index = l->promised;

	leaders_for_each(later)
		if (!later->is_server && later->term > l->term && later->term <= term)
			index = min(index, known_log_common(&l->log, &later->log));
	return index;
}

int known_log_common(const struct known_log *a, const struct known_log *b)
{
	int length = min(a->length, b->length);

	for (int index = 1; index <= length; index++)
		if (!a->at[index].command || a->at[index].term != b->at[index].term)
			return index - 1;
	return length;
}

struct known_log known_log_of_server(void)
{
	struct known_log log = {0};
	int term = 0;

	leaders_for_each(l) {
		int length = l->is_server ? known_log_common(&l->log, &l->log) : l->promised;

		if (length == 0 || l->term < term)
			continue;
		term = l->term;
		log = l->log;
		log.length = length;
	}
	return log;
}
