/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/revision_sorter.h"

#include "raft/test/runner.h"

/* Each i has a revision of its own, in the order of i: some are deletions, some several
 * in a transaction, and some are far from the others. */
static struct revision nth(int64_t i, bool *tombstone)
{
	*tombstone = i % 5 == 2;
	return (struct revision){i / 3 * (i > 20000 ? 1ll << 40 : 7), i % 3 * 1000000000ll};
}

static void expect_sorted(struct revision_sorter *s, int64_t n)
{
	struct revision got, want;
	bool tombstone, wanted;

	for (int64_t i = 0; i < n; i++) {
		EXPECT(revision_sorter_take(s, &got, &tombstone));
		want = nth(i, &wanted);
		EXPECT_EQ(want.main, got.main);
		EXPECT_EQ(want.sub, got.sub);
		EXPECT_EQ(wanted, tombstone);
	}
	EXPECT(!revision_sorter_take(s, &got, &tombstone));
}

TEST(revision_sorter)
{
	/* empty, one revision, the sizes around one run, and several runs */
	static const int64_t counts[] = {0, 1, 4095, 4096, 4097, 30000};
	struct revision_sorter s = {0};

	for (size_t c = 0; c < sizeof(counts) / sizeof(counts[0]); c++) {
		int64_t n = counts[c];

		/* 7919 is prime, so each comes once */
		for (int64_t i = 0; i < n; i++) {
			bool tombstone;
			struct revision rev = nth(i * 7919 % n, &tombstone);

			revision_sorter_add(&s, rev, tombstone);
		}
		expect_sorted(&s, n);
	}
	/* free a sorter that is not empty */
	revision_sorter_add(&s, (struct revision){5, 0}, false);
	revision_sorter_free(&s);
	expect_sorted(&s, 0);
}

/* A million revisions take two megabytes. */
TEST(revision_sorter_is_small)
{
	enum { N = 1000003 };
	struct revision_sorter s = {0};

	for (int64_t i = 0; i < N; i++)
		revision_sorter_add(&s, (struct revision){i * 7919 % N, 0}, i % 2);
	EXPECT(s.bytes < 5 * N / 2);
	revision_sorter_free(&s);
}
