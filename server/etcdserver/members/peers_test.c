/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/members/peers.h"

#include "raft/test/runner.h"

static void add(struct raft_messages *box, struct raft_message m, uint32_t entries)
{
	for (uint32_t i = 0; i < entries; i++)
		raft_entries_push(
			&m.entries, &(struct raft_entry){.term = m.term, .index = m.index + 1 + i});
	outbox_add(box, &m);
}

static struct raft_message append(raft_id to, raft_index index, raft_index commit)
{
	return (struct raft_message){.type = MSG_APP,
		.to = to,
		.term = 2,
		.log_term = 2,
		.index = index,
		.commit = commit};
}

static struct raft_message accepted(raft_id to, raft_index index)
{
	return (struct raft_message){.type = MSG_APP_RESP, .to = to, .term = 2, .index = index};
}

TEST(outbox_sends_each_member_once_what_is_committed)
{
	struct raft_messages box = {0};

	add(&box, append(2, 7, 5), 0);
	add(&box, append(3, 7, 5), 0);
	add(&box, append(2, 7, 6), 0);
	add(&box, append(3, 7, 6), 2);
	EXPECT_EQ(2, box.len);
	EXPECT_EQ(2, box.v[0].to);
	EXPECT_EQ(6, box.v[0].commit);
	EXPECT_EQ(3, box.v[1].to);
	EXPECT_EQ(6, box.v[1].commit);
	EXPECT_EQ(2, box.v[1].entries.len);
	raft_messages_free(&box);
}

TEST(outbox_leaves_no_entry_out)
{
	struct raft_messages box = {0};

	add(&box, append(2, 7, 5), 2);
	add(&box, append(2, 9, 5), 1);
	add(&box, append(2, 10, 9), 0);
	EXPECT_EQ(3, box.len);
	raft_messages_free(&box);
}

TEST(outbox_keeps_what_asks_about_another_place_or_term)
{
	struct raft_messages box = {0};
	struct raft_message later = append(2, 7, 5);

	add(&box, append(2, 7, 5), 0);
	add(&box, append(2, 8, 5), 0); /* a probe, and another */
	add(&box, append(2, 7, 5), 0);
	later.term = 3;
	add(&box, later, 0);
	EXPECT_EQ(4, box.len);
	raft_messages_free(&box);
}

TEST(outbox_accepts_entries_once_and_repeats_no_refusal)
{
	struct raft_messages box = {0};
	struct raft_message refusal = accepted(1, 12);

	refusal.reject = true;
	add(&box, accepted(1, 7), 0);
	add(&box, accepted(1, 9), 0);
	EXPECT_EQ(1, box.len);
	EXPECT_EQ(9, box.v[0].index);
	add(&box, accepted(1, 8), 0); /* an old message has come late */
	add(&box, refusal, 0);
	add(&box, accepted(1, 13), 0);
	EXPECT_EQ(4, box.len);
	raft_messages_free(&box);
}

TEST(outbox_keeps_other_messages)
{
	struct raft_messages box = {0};

	for (int i = 0; i < 2; i++) {
		add(&box, (struct raft_message){.type = MSG_HEARTBEAT, .to = 2, .term = 2}, 0);
		add(&box, (struct raft_message){.type = MSG_VOTE, .to = 3, .term = 2}, 0);
	}
	EXPECT_EQ(4, box.len);
	raft_messages_free(&box);
}
