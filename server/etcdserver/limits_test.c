/* SPDX-License-Identifier: Apache-2.0 */
/* Limits of a member that no ordinary load reaches (.ci/limits.txt). */
#include "server/etcdserver/thread_role.h"
#include "server/test/testclient.h"

enum { ENTRY_MIB = 8 };

static struct log_tail *tail;
static raft_index last;

/* Opens a member of a cluster. Its threads don't run: the test plays the raft thread. */
static void open_tail(void)
{
	setup(NULL);
	add_learner();
	stop();
	EXPECT_STR_EQ(NULL, etcdserver_open(&config, &server));
	this_thread = THREAD_RAFT;
	tail = &server->raft.log;
	last = server->apply.done;
}

static void close_tail(void)
{
	this_thread = THREAD_OTHER;
	etcdserver_release(server);
	teardown_stopped();
}

/* All entries share one payload, so this needs little memory. */
static void apply_mebibytes(unsigned mebibytes)
{
	struct raft_buf *buf = raft_buf_new(ENTRY_MIB << 20);

	buf->data[0] = 0; /* no request, so nothing reads further */
	for (unsigned i = 0; i < mebibytes / ENTRY_MIB; i++) {
		last++;
		struct raft_entry e = {.term = server->term,
			.index = last,
			.data = buf->data,
			.len = buf->len,
			.buf = buf};
		raft_memory_storage_append(tail->storage, &e, 1);
		log_tail_applied(tail, &(struct raft_entries){.v = &e, .len = 1});
	}
	raft_buf_unref(buf);
}

TEST(log_tail_keeps_128_mebibytes_for_followers_and_512_during_a_snapshot)
{
	open_tail();
	apply_mebibytes(200);
	EXPECT_EQ(128 / ENTRY_MIB, last - tail->compacted);

	raft_index kept = tail->compacted;
	tail->snapshots_sent = 1;
	apply_mebibytes(512 - ENTRY_MIB);
	EXPECT_EQ(kept, tail->compacted);
	apply_mebibytes(ENTRY_MIB);
	EXPECT_EQ(128 / ENTRY_MIB, last - tail->compacted);
	close_tail();
}

/* The test raises the commit index, as if the apply thread were far behind. */
TEST(etcdserver_refuses_writes_while_too_much_waits_to_be_applied)
{
	setup(NULL);
	while (!server->published || !cluster_version_at_least(server, 3000))
		usleep(1000);
	ASK("{}", "Put", "{`key`:'a'}");
	server->committed += ETCDSERVER_MAX_APPLY_GAP + 1;
	EXPECT_STR_EQ(rpc_error_text(RPC_TOO_MANY_REQUESTS), ask("Put", "{`key`:'a'}"));
	server->committed -= ETCDSERVER_MAX_APPLY_GAP + 1;
	ASK("{}", "Put", "{`key`:'a'}");
	teardown();
}
