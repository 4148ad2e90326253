/* SPDX-License-Identifier: Apache-2.0 */
#include "server/base/log_dedup.h"

#include <stdio.h>

#include "raft/test/runner.h"

#define MS 1000000ull
#define SECOND (1000 * MS)

TEST(log_dedup_admits_a_lasting_error_once)
{
	struct log_dedup s = {0};
	uint64_t now = 5 * SECOND;
	int logged = 0;

	EXPECT(!log_dedup_admit(&s, "refused", now)); /* the error may be transient */
	for (int i = 0; i < 3000; i++, now += 100 * MS) {
		logged += log_dedup_admit(&s, "refused", now);
		logged += log_dedup_admit(&s, "refused too", now); /* the other of two addresses */
	}
	EXPECT_EQ(2, logged);
	/* a different error, and then the first one again while it still lasts */
	EXPECT(!log_dedup_admit(&s, "mismatch", now));
	EXPECT(log_dedup_admit(&s, "mismatch", now + SECOND));
	EXPECT(!log_dedup_admit(&s, "refused", now + SECOND));
	/* the error returns after a pause */
	now += 100 * SECOND;
	EXPECT(!log_dedup_admit(&s, "refused", now));
	EXPECT(log_dedup_admit(&s, "refused", now + SECOND));
	/* forgetting one error does not affect another */
	log_dedup_forget(&s, "mis");
	EXPECT(!log_dedup_admit(&s, "refused", now + SECOND));
	log_dedup_forget(&s, "ref");
	EXPECT(!log_dedup_admit(&s, "refused", now + SECOND));
	EXPECT(log_dedup_admit(&s, "refused", now + 2 * SECOND));
	log_dedup_forget(&s, "");
}

/* A remote host can cause any number of different error texts. */
TEST(log_dedup_never_floods_the_log)
{
	struct log_dedup s = {0};
	uint64_t now = 5 * SECOND;
	int logged = 0;
	char text[32];

	for (int i = 0; i < 100000; i++, now += MS) {
		snprintf(text, sizeof text, "%d", i % 1000);
		logged += log_dedup_admit(&s, text, now);
	}
	EXPECT(logged > 0 && logged <= 2 * LOG_DEDUP_MAX);
	log_dedup_forget(&s, "");
}

TEST(log_dedup_at_once_evicts_the_oldest)
{
	struct log_dedup s = {.at_once = true};
	char text[32];

	for (uint64_t i = 0; i <= LOG_DEDUP_MAX; i++) {
		snprintf(text, sizeof text, "%d", (int)i);
		EXPECT(log_dedup_admit(&s, text, SECOND + i));
		EXPECT(!log_dedup_admit(&s, text, SECOND + i));
	}
	EXPECT(!log_dedup_admit(&s, "1", 2 * SECOND));
	EXPECT(log_dedup_admit(&s, "0", 2 * SECOND)); /* the oldest was evicted */
	EXPECT(log_dedup_admit(&s, text, 20 * SECOND));
	log_dedup_forget(&s, "");
}
