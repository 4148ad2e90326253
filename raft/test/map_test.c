/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/map.h"
#include "raft/simulation/rng.h"
#include "raft/test/runner.h"

TEST(map_agrees_with_an_array)
{
	enum { KEYS = 200 };
	const char bytes[KEYS] = "each key is a prefix of these bytes";
	uint64_t added_in[KEYS] = {0};
	struct raft_map map = {0};
	struct rng rng = {.state = 1};

	for (uint64_t step = 1; step <= 10000; step++) {
		uint32_t len = rng_below(&rng, KEYS);
		struct raft_map_item *item = raft_map_get(&map, bytes, len);

		EXPECT_EQ(added_in[len], item ? item->value : 0);
		if (item) {
			EXPECT(raft_map_put(&map, bytes, len) == item);
			raft_map_remove(&map, item);
			added_in[len] = 0;
		} else {
			item = raft_map_put(&map, bytes, len);
			item->value = step;
			added_in[len] = step;
		}
	}
	for (const struct raft_map_item *it = map.oldest; it != map.newest; it = it->newer)
		EXPECT(it->value < it->newer->value);
	raft_map_free(&map);
}
