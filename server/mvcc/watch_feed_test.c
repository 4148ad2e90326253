/* SPDX-License-Identifier: Apache-2.0 */
#include "server/mvcc/watch_feed.h"

#include <stdlib.h>

#include "raft/test/runner.h"

/* The hub takes no block. Each block is below its own limit. */
TEST(watch_feed_is_cut_when_its_blocks_pile_up)
{
	enum { VALUE_BYTES = 1 << 20, FITTING = FEED_MAX_BYTES / VALUE_BYTES - 1 };
	struct mailbox hub;
	struct watch_feed feed = {.on = true, .to = &hub};
	char *value = xcalloc(1, VALUE_BYTES);
	int64_t blocks = 0;

	mailbox_init(&hub);
	for (int64_t revision = 1; revision <= FITTING + 3; revision++) {
		watch_feed_add(&feed, revision, false, value, VALUE_BYTES);
		watch_feed_send(&feed);
	}
	EXPECT(!feed.on);

	for (struct mail *m = mailbox_take(&hub, 0), *next; m; m = next) {
		struct feed_block *block = container_of(m, struct feed_block, mail);
		struct change change;
		size_t at = 0;
		next = m->next;
		blocks++;
		EXPECT_EQ(blocks > FITTING, block->cut);
		EXPECT_EQ(!block->cut, feed_block_next(block, &at, &change));
		EXPECT(block->cut || change.revision == blocks);
		feed_block_free(&feed, block);
	}
	EXPECT_EQ(FITTING + 1, blocks);
	EXPECT_EQ(0, feed.bytes);
	free(value);
}
