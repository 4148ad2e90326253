/* SPDX-License-Identifier: Apache-2.0 */
#include "server/rafthttp/frames.h"

#include <string.h>

#include "raft/test/runner.h"

static struct raft_messages got;

static void keep(void *arg, struct raft_message *m)
{
	(void)arg;
	raft_messages_push(&got, m);
}

static struct raft_message append(raft_term term, raft_index index, raft_index commit, int n)
{
	struct raft_message m = {.type = MSG_APP,
		.from = 1,
		.to = 2,
		.term = term,
		.log_term = term,
		.index = index,
		.commit = commit};

	for (int i = 1; i <= n; i++) {
		struct raft_entry e = {.term = term, .index = index + (raft_index)i};
		e.buf = raft_buf_new(3);
		memcpy(e.buf->data, "abc", 3);
		e.data = e.buf->data;
		e.len = 3;
		raft_entries_push(&m.entries, &e);
		raft_buf_unref(e.buf);
	}
	return m;
}

/* Writes the message, reads it in pieces of `step` bytes, and compares. */
static size_t pass(
	struct frames_writer *w, struct frames_reader *r, struct raft_message m, size_t step)
{
	struct strbuf out = {0};

	frames_write(w, &m, &out);
	for (size_t at = 0; at < out.len; at += step) {
		size_t n = out.len - at < step ? out.len - at : step;
		EXPECT(frames_read(r, (const uint8_t *)out.data + at, n, keep, NULL));
	}
	size_t len = out.len;
	EXPECT_EQ(1, got.len);
	const struct raft_message *back = &got.v[0];
	EXPECT_EQ(m.type, back->type);
	EXPECT_EQ(m.from, back->from);
	EXPECT_EQ(m.to, back->to);
	EXPECT_EQ(m.term, back->term);
	EXPECT_EQ(m.log_term, back->log_term);
	EXPECT_EQ(m.index, back->index);
	EXPECT_EQ(m.commit, back->commit);
	EXPECT_EQ(m.reject_hint, back->reject_hint);
	EXPECT_EQ(m.entries.len, back->entries.len);
	for (uint32_t i = 0; i < m.entries.len; i++) {
		EXPECT_EQ(m.entries.v[i].index, back->entries.v[i].index);
		EXPECT_EQ(m.entries.v[i].len, back->entries.v[i].len);
		EXPECT(memcmp(m.entries.v[i].data, back->entries.v[i].data, m.entries.v[i].len) ==
			0);
	}
	raft_messages_clear(&got);
	raft_message_free(&m);
	strbuf_free(&out);
	return len;
}

TEST(frames_carry_the_commit_index_of_votes)
{
	struct frames_writer w = {.kind = FRAMES_MESSAGE};
	struct frames_reader r = {.kind = FRAMES_MESSAGE};
	const struct raft_message vote = {
		.type = MSG_VOTE, .from = 1, .to = 2, .term = 4, .commit = 9, .reject_hint = 3};

	pass(&w, &r, vote, 1);
	frames_reader_free(&r);
	raft_messages_free(&got);
}

TEST(frames_carry_messages_whole_or_in_pieces)
{
	for (size_t step = 1; step < 100; step += 7) {
		struct frames_writer w = {.kind = FRAMES_MESSAGE};
		struct frames_reader r = {.kind = FRAMES_MESSAGE, .from = 1, .to = 2};
		pass(&w, &r, append(3, 7, 6, 2), step);
		pass(&w, &r, (struct raft_message){.type = MSG_VOTE, .from = 1, .to = 2, .term = 4},
			step);
		frames_reader_free(&r);
	}
	raft_messages_free(&got);
}

/* A MsgApp that continues the previous one gets a short frame, without sender, receiver and
 * terms. */
TEST(frames_of_appends_go_on_where_the_last_ended)
{
	for (size_t step = 1; step < 100; step += 7) {
		struct frames_writer w = {.kind = FRAMES_MSGAPP};
		struct frames_reader r = {.kind = FRAMES_MSGAPP, .from = 1, .to = 2};
		size_t whole = pass(&w, &r, append(3, 7, 6, 3), step);
		EXPECT(pass(&w, &r, append(3, 10, 9, 3), step) != whole);
		EXPECT_EQ(1 + 8 + 8, pass(&w, &r, append(3, 13, 13, 0), step));
		pass(&w, &r, append(3, 8, 13, 1), step); /* a probe goes back */
		pass(&w, &r, append(4, 9, 13, 1), step);
		EXPECT_EQ(1 + 8 + 8, pass(&w, &r, append(4, 10, 13, 0), step));
		frames_reader_free(&r);
	}
	raft_messages_free(&got);
}

/* etcd 3.4.23 sends this one; later ones, and ours, leave the empty snapshot out. */
TEST(frames_that_say_alive_are_no_messages)
{
	static const uint8_t alive[] = {0, 0, 0, 0, 0, 0, 0, 0x1e, 0x08, 0x08, 0x10, 0, 0x18, 0,
		0x20, 0, 0x28, 0, 0x30, 0, 0x40, 0, 0x4a, 0x0a, 0x12, 0x08, 0x0a, 0, 0x28, 0, 0x10,
		0, 0x18, 0, 0x50, 0, 0x58, 0};
	struct frames_writer message = {.kind = FRAMES_MESSAGE}, msgapp = {.kind = FRAMES_MSGAPP};
	struct frames_reader r = {.kind = FRAMES_MESSAGE}, a = {.kind = FRAMES_MSGAPP};
	struct strbuf out = {0};

	frames_write_alive(&message, &out);
	EXPECT(frames_read(&r, (const uint8_t *)out.data, out.len, keep, NULL));
	EXPECT(frames_read(&r, alive, sizeof alive, keep, NULL));
	strbuf_clear(&out);
	frames_write_alive(&msgapp, &out);
	EXPECT_EQ(1, out.len);
	EXPECT(frames_read(&a, (const uint8_t *)out.data, 1, keep, NULL));
	EXPECT_EQ(0, got.len);
	strbuf_free(&out);
	frames_reader_free(&r);
	frames_reader_free(&a);
}

TEST(frames_refuse_what_makes_no_sense)
{
	static const struct {
		enum frames_kind kind;
		const char *bytes;
		size_t len;
	} bad[] = {
		{FRAMES_MSGAPP, "\3", 1},
		{FRAMES_MSGAPP, "\2\0\0\0\0\0\0\0\2\x08\x04", 11}, /* MsgAppResp */
		{FRAMES_MSGAPP, "\1\0\0\0\0\0\0\0\1\0\0\0\0\0\0\0\1\xff", 18},
		{FRAMES_MESSAGE, "\xff\0\0\0\0\0\0\0", 8},
		{FRAMES_MESSAGE, "\0\0\0\0\0\0\0\1\xff", 9},
	};

	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
		struct frames_reader r = {.kind = bad[i].kind};
		EXPECT(!frames_read(&r, (const uint8_t *)bad[i].bytes, bad[i].len, keep, NULL));
		frames_reader_free(&r);
	}
	EXPECT_EQ(0, got.len);
}
