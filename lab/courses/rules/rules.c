/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Our answers to the eight rules. empty.c explains each question. The check runs one rule of a
 * student with the other seven of these, but never compares answers to give a verdict.
 */
#include "rules.h"

/* Paper section 5.2. A repeated request gets the same answer. */
bool may_vote(int64_t voted_for, int64_t candidate)
{
	return voted_for == 0 || voted_for == candidate;
}

/* Section 5.4.1. */
bool log_is_new_enough(int64_t its_term, int64_t its_index, int64_t my_term, int64_t my_index)
{
	if (its_term != my_term)
		return its_term > my_term;
	return its_index >= my_index;
}

/* Section 5.3: equal terms at one index mean equal logs up to that index. */
bool logs_match(int64_t prev_index, int64_t prev_term, int64_t my_last, int64_t my_term)
{
	return prev_index <= my_last && my_term == prev_term;
}

/* Section 5.3. A late message may repeat an entry, and must not delete the entries after it. */
bool must_delete(int64_t my_term, int64_t new_term)
{
	return my_term != new_term;
}

/* Figure 2. My entries after `checked` may be those of another leader. */
int64_t follower_commit(int64_t leader_commit, int64_t checked, int64_t my_last)
{
	(void)my_last;
	return leader_commit < checked ? leader_commit : checked;
}

/* Section 5.3. */
int64_t stored_by_majority(int64_t stored[], int64_t n)
{
	int64_t best = 0;

	for (int64_t i = 0; i < n; i++) {
		int64_t copies = 0;

		for (int64_t k = 0; k < n; k++)
			copies += stored[k] >= stored[i];
		if (copies > n / 2 && stored[i] > best)
			best = stored[i];
	}
	return best;
}

/* Section 5.4.2 and figure 8. */
bool may_commit(int64_t entry_term, int64_t my_term)
{
	return entry_term == my_term;
}

/* Figure 2. The next leader restores the commit index. */
bool must_save(bool term_changed, bool vote_changed, int64_t new_entries, bool commit_changed)
{
	(void)commit_changed;
	return term_changed || vote_changed || new_entries > 0;
}
