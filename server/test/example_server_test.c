/* SPDX-License-Identifier: Apache-2.0 */
/* libraft's example server under the test of testready.h. The test takes the place of its main
 * loop, and reads the messages from its send queue. */
int example_main(int argc, char **argv);

#define main example_main
#include "raft/example/server_main.c" /* NOLINT(bugprone-suspicious-include) */
#undef main

#include "raft/test/runner.h"
#include "server/test/testdir.h"
#include "server/test/testdisk.h"
#include "server/test/testready.h"

/* The counter in a snapshot is its index times PER_INDEX. The test increments it less often. */
enum { SELF = 1, PEER = 2, PER_INDEX = 1000 };

static char *dir;

static struct testready_node open_server(void)
{
	hard_state = (struct raft_hard_state){0};
	counter = applied = snapshot_index = 0;
	for (int i = 0; i < SOCKETS; i++)
		conns[i] = (struct conn){.fd = -1};
	for (int id = 1; id <= NODES; id++) /* it counts as connected, so it opens no socket */
		conns[id].fd = open("/dev/null", O_WRONLY | O_CLOEXEC);

	storage = raft_memory_storage_new();
	open_log(dir);
	start_raft(SELF);
	return (struct testready_node){.rn = node,
		.log = raft_memory_storage_base(storage),
		.applied = applied,
		.snapshot = counter / PER_INDEX};
}

static void close_server(void)
{
	for (int id = 1; id <= NODES; id++)
		disconnect(&conns[id]);
	close(log_fd);
	raft_rawnode_free(node);
	raft_memory_storage_free(storage);
	EXPECT_EQ(0, chdir("/"));
}

static void take_messages(void)
{
	struct raft_message m;

	while (frame_size(&conns[PEER].out) > 0) {
		EXPECT(frame_take(&conns[PEER].out, &m));
		testready_sent(&m);
		raft_message_free(&m);
	}
}

static void add_counter(struct raft_message *m)
{
	struct raft_snapshot_metadata md = m->snapshot->metadata;
	uint64_t value = htobe64(md.index * PER_INDEX);
	struct raft_buf *data = raft_buf_new(sizeof value);

	memcpy(data->data, &value, sizeof value);
	md.conf_state.voters = (struct raft_ids){NODES, {1, 2, 3}};
	raft_snapshot_unref(m->snapshot);
	m->snapshot = raft_snapshot_new(&md, data);
}

static void handle_readys(void)
{
	while (raft_rawnode_has_ready(node))
		handle_ready();
	take_messages();
}

static void work(struct raft_messages *messages)
{
	for (uint32_t i = 0; i < messages->len; i++) {
		if (messages->v[i].snapshot)
			add_counter(&messages->v[i]);
		raft_rawnode_step(node, &messages->v[i]);
	}
	handle_readys();
}

static void compact_log(void)
{
	testready_cut_power();
	if (applied > snapshot_index)
		compact();
	EXPECT(testdisk_has(dir)); /* the name of the new log is durable */
}

static struct raft_buf *increment(const char *text)
{
	struct raft_buf *buf = raft_buf_new(strlen(text));

	memcpy(buf->data, text, buf->len);
	return buf;
}

static size_t record_size(const uint8_t *head)
{
	struct header h;

	memcpy(&h, head, sizeof h);
	return sizeof h + ntohl(h.len);
}

TEST_SLOW(full_ready_survives_each_power_cut_in_the_example, 3600)
{
	static const struct testready_server example = {
		.self = SELF,
		.peer = PEER,
		.log = {".", "log", record_size, false},
		.open = open_server,
		.work = work,
		.compact = compact_log,
		.close = close_server,
		.payload = increment,
		.flush_messages = take_messages,
	};

	dir = testdir_make();
	create_log(dir);
	close(log_fd);
	open_server();
	handle_readys(); /* the bootstrap */
	close_server();
	testready_run(&example, dir);
	testdir_remove(dir);
}
