/* SPDX-License-Identifier: Apache-2.0 */
#include "server/raftstore/cluster_testing.h"

/* The store ignores this batch, because it has no ids. */
static void receive_megabytes(struct cluster_node *n, size_t megabytes, struct raft_buf *megabyte)
{
	const struct raft_entry item = {
		.buf = megabyte, .data = megabyte->data, .len = megabyte->len};

	for (size_t i = 0; i < megabytes; i++) {
		struct store_msg *msg = xcalloc(1, sizeof *msg);
		msg->mail.kind = STORE_BATCH;
		msg->m.from = 2;
		raft_entries_push(&msg->m.entries, &item);
		mailbox_send(&n->inbox, &msg->mail);
	}
}

TEST(store_backlog_is_limited)
{
	struct cluster *c = cluster_make(&(struct cluster_options){.ranges = 1});
	struct store *s = c->nodes[0].s;
	struct raft_buf *megabyte = raft_buf_new(1 << 20);

	cluster_until(c, cluster_asleep);
	struct asked *waits = cluster_ask_put(c, 0, "a", "1");
	struct asked *abandoned = cluster_ask_put(c, 0, "b", "2");
	s->log.waiting(&s->log);
	EXPECT(!waits->ended && !abandoned->ended);

	abandoned->call.until_ns = 1;
	receive_megabytes(&c->nodes[0], 100, megabyte);
	struct asked *refused = cluster_ask_put(c, 0, "c", "3");
	s->log.waiting(&s->log);
	EXPECT(abandoned->ended && abandoned->call.error != RPC_OK);
	EXPECT_EQ(RPC_TOO_MANY_REQUESTS, refused->call.error);
	EXPECT_EQ(1 + 64, megabyte->refs);
	EXPECT(s->nodes.v[2].missed);

	EXPECT_EQ(RPC_OK, cluster_answered(c, waits));
	EXPECT_EQ(1, megabyte->refs);
	raft_buf_unref(megabyte);
	asked_free(waits);
	asked_free(abandoned);
	asked_free(refused);
	cluster_free(c);
}
