/* SPDX-License-Identifier: Apache-2.0 */
#include "server/etcdserver/trace.h"

#include <jansson.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "raft/test/runner.h"
#include "server/base/util.h"

#define SECRET "swordfish"

/* The next line, as JSON; NULL: there is none. Ownership: the caller's. */
static json_t *next(const struct trace *t, uint64_t *at, uint64_t *missed)
{
	char line[TRACE_LINE_MAX];
	size_t len = trace_read(t, at, line, missed);

	if (!len)
		return NULL;
	EXPECT_EQ('\n', line[len - 1]);
	EXPECT(!strstr(line, SECRET));
	json_t *object = json_loadb(line, len, 0, NULL);
	EXPECT(object);
	return object;
}

/* Records a message of this type, with an entry and a context that must not appear in the trace. */
static void record(struct trace *t, enum raft_message_type type)
{
	struct raft_message m = {
		.type = type, .to = 2, .from = 1, .term = 3, .log_term = 2, .index = 7};
	struct raft_buf *buf = raft_buf_new(strlen(SECRET));
	struct raft_entry e = {
		.term = 3, .index = 8, .len = (uint32_t)buf->len, .data = buf->data, .buf = buf};

	memcpy(buf->data, SECRET, buf->len);
	raft_entries_push(&m.entries, &e);
	memcpy(m.context.u.bytes, SECRET, strlen(SECRET));
	m.context.len = (uint32_t)strlen(SECRET);
	trace_message(t, &m, true);
	raft_message_free(&m);
	raft_buf_unref(buf);
}

TEST(trace_describes_messages_without_what_is_in_them)
{
	struct trace *t = trace_new(1);
	uint64_t at = 0, missed = 0;
	json_t *line;
	int told = 0;

	for (int type = MSG_HUP; type <= MSG_FORGET_LEADER; type++)
		record(t, type);
	for (json_int_t before = 0, now; (line = next(t, &at, &missed)); before = now, told++) {
		now = json_integer_value(json_object_get(line, "at"));
		EXPECT(now > before);
		EXPECT_STR_EQ("1", json_string_value(json_object_get(line, "id")));
		EXPECT_STR_EQ("2", json_string_value(json_object_get(line, "to")));
		EXPECT_EQ(1, json_integer_value(json_object_get(line, "entries")));
		json_decref(line);
	}
	EXPECT_EQ(MSG_FORGET_LEADER - MSG_HUP + 1, told);
	trace_free(t);
}

/* Votes are recorded at any load. Excess routine messages are only counted. */
TEST(trace_leaves_out_everyday_messages_only)
{
	struct trace *t = trace_new(1);
	uint64_t at = 0, missed = 0;
	int votes = 0, all = 0;
	json_t *line;

	for (int i = 0; i < 1000; i++)
		record(t, i % 10 ? MSG_APP : MSG_VOTE);
	for (; (line = next(t, &at, &missed)); all++) {
		votes += strcmp("MsgVote", json_string_value(json_object_get(line, "sent"))) == 0;
		json_decref(line);
	}
	EXPECT_EQ(100, votes);
	EXPECT(all > votes && all < 200);
	EXPECT_EQ(0, missed);
	trace_free(t);
}

static void *write_votes(void *arg)
{
	for (int i = 0; i < 100000; i++)
		record(arg, MSG_VOTE);
	return NULL;
}

/* A slow reader gets whole lines in order, and the number of lines that it has missed. */
TEST(trace_slow_reader_counts_missed_lines)
{
	struct trace *t = trace_new(1);
	uint64_t at = trace_begin(t), missed = 0, got = 0;
	json_int_t before = 0;
	pthread_t writer;
	json_t *line;

	pthread_create(&writer, NULL, write_votes, t);
	while (got + missed < 100000) {
		if (!(line = next(t, &at, &missed)))
			continue;
		json_int_t now = json_integer_value(json_object_get(line, "at"));
		EXPECT(now > before);
		before = now;
		got++;
		json_decref(line);
	}
	pthread_join(writer, NULL);
	EXPECT_EQ(100000, got + missed);
	EXPECT_EQ(100000, at);
	EXPECT(trace_begin(t) > 0 && trace_begin(t) < at);
	trace_free(t);
}

/* A node whose log has three entries, of the terms 1, 1 and 4. */
static struct raft_rawnode *new_node(struct raft_memory_storage *ms)
{
	struct raft_entry entries[] = {
		{.term = 1, .index = 1}, {.term = 1, .index = 2}, {.term = 4, .index = 3}};
	struct raft_config c = {.id = 1,
		.election_tick = 10,
		.heartbeat_tick = 1,
		.storage = raft_memory_storage_base(ms),
		.max_size_per_msg = 1000,
		.max_inflight_msgs = 10};
	struct raft_rawnode *node;

	raft_memory_storage_append(ms, entries, 3);
	raft_memory_storage_set_hard_state(ms, (struct raft_hard_state){.term = 4, .commit = 2});
	EXPECT_EQ(RAFT_OK, raft_rawnode_new(&c, &node));
	return node;
}

/* A state line shows where each of the last terms begins. */
TEST(trace_describes_where_terms_begin)
{
	struct raft_memory_storage *ms = raft_memory_storage_new();
	struct raft_rawnode *node = new_node(ms);
	struct trace *t = trace_new(1);
	uint64_t at = 0, missed = 0;

	trace_state(t, node, raft_memory_storage_base(ms));
	trace_state(t, node, raft_memory_storage_base(ms)); /* has nothing new */
	json_t *line = next(t, &at, &missed);
	char *log = json_dumps(json_object_get(line, "log"), JSON_COMPACT);
	EXPECT_STR_EQ("[[1,1],[3,4]]", log);
	EXPECT_STR_EQ("StateFollower", json_string_value(json_object_get(line, "state")));
	EXPECT(!next(t, &at, &missed));
	free(log);
	json_decref(line);
	raft_rawnode_free(node);
	raft_memory_storage_free(ms);
	trace_free(t);
}

/* Returns "INDEX/TERM " for each newly described entry. */
static void expect_entries(const char *told, struct trace *t, struct raft_rawnode *node,
	struct raft_memory_storage *ms, uint64_t *at)
{
	/* a new term is recorded at once */
	struct raft_message beat = {.type = MSG_HEARTBEAT,
		.from = 2,
		.to = 1,
		.term = raft_rawnode_basic_status(node).hard_state.term + 1};
	uint64_t missed = 0;
	char seen[100] = "";
	size_t len = 0;
	json_t *line;

	EXPECT_EQ(RAFT_OK, raft_rawnode_step(node, &beat));
	trace_state(t, node, raft_memory_storage_base(ms));
	while ((line = next(trace_entries(t), at, &missed))) {
		len += (size_t)snprintf(seen + len, sizeof seen - len,
			"%" JSON_INTEGER_FORMAT "/%" JSON_INTEGER_FORMAT " ",
			json_integer_value(json_object_get(line, "entry")),
			json_integer_value(json_object_get(line, "term")));
		json_decref(line);
	}
	EXPECT_STR_EQ(told, seen);
}

/* Entries that replace others are described, too. */
TEST(trace_describes_each_entry_once)
{
	struct raft_memory_storage *ms = raft_memory_storage_new();
	struct raft_rawnode *node = new_node(ms);
	struct trace *t = trace_new(1);
	uint64_t at = 0;

	expect_entries("1/1 2/1 3/4 ", t, node, ms, &at);
	expect_entries("", t, node, ms, &at);
	raft_memory_storage_append(ms, &(struct raft_entry){.term = 4, .index = 4}, 1);
	expect_entries("4/4 ", t, node, ms, &at);
	raft_memory_storage_append(ms, &(struct raft_entry){.term = 5, .index = 3}, 1);
	expect_entries("1/1 2/1 3/5 ", t, node, ms, &at);
	raft_rawnode_free(node);
	raft_memory_storage_free(ms);
	trace_free(t);
}
