/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/known_pairs.h"

#include "raft/test/runner.h"

/* All share one table, and neighbours have the same home in it. */
static struct pair_crc crc_of(uint32_t i)
{
	return (struct pair_crc){.key = 7, .pair = (i / 4) * 0x9E3779B0u + i % 4 + 2};
}

TEST(known_pairs_keep_a_retired_pair_for_two_epochs)
{
	enum { N = 2000 };
	struct known_pairs *k = known_pairs_new();

	for (uint32_t i = 0; i < N; i++)
		(i % 2 ? known_pairs_add : known_pairs_load)(k, crc_of(i));
	known_pairs_add(k, crc_of(1)); /* a second time */
	known_pairs_end(k, KNOWN_PAIRS_COMMITTED);
	for (uint32_t i = 0; i < N; i++)
		if (i % 100)
			known_pairs_retire(k, crc_of(i));
	known_pairs_end(k, KNOWN_PAIRS_COMMITTED);

	known_pairs_next_epoch(k);
	for (uint32_t i = 0; i < N; i++)
		EXPECT(known_pairs_has(k, crc_of(i)));
	known_pairs_next_epoch(k);
	for (uint32_t i = 0; i < N; i++)
		EXPECT_EQ(i % 100 == 0 || i == 1, known_pairs_has(k, crc_of(i)));
	known_pairs_unref(k);
}

static void replace_pair(enum known_pairs_outcome outcome, bool has_old, bool has_new)
{
	struct known_pairs *k = known_pairs_new();

	known_pairs_add(k, crc_of(0));
	known_pairs_end(k, KNOWN_PAIRS_COMMITTED);
	known_pairs_retire(k, crc_of(0));
	known_pairs_add(k, crc_of(1));
	known_pairs_end(k, outcome);
	known_pairs_next_epoch(k);
	known_pairs_next_epoch(k);
	EXPECT_EQ(has_old, known_pairs_has(k, crc_of(0)));
	EXPECT_EQ(has_new, known_pairs_has(k, crc_of(1)));
	known_pairs_unref(k);
}

TEST(known_pairs_follow_the_outcome_of_a_commit)
{
	replace_pair(KNOWN_PAIRS_COMMITTED, false, true);
	replace_pair(KNOWN_PAIRS_ABORTED, true, false);
	replace_pair(KNOWN_PAIRS_UNSURE, true, true);
}
