/* SPDX-License-Identifier: Apache-2.0 */
/* A follower's reads. The server's threads don't run: the test plays the raft thread. */
#include "server/test/testclient.h"

enum { LEADER = 77 };

static void follow(void)
{
	setup(NULL);
	stop();
	EXPECT(!etcdserver_open(&config, &server));
	this_thread = THREAD_RAFT;
	raft_rawnode_step(server->raft.node,
		&(struct raft_message){
			.type = MSG_HEARTBEAT, .from = LEADER, .to = server->member_id, .term = 9});
	server->leader = LEADER;
}

/* Returns: the leader's answer to the ReadIndex that is sent at this time. */
static struct raft_read_state attempt(uint64_t now_ns)
{
	struct raft_read_state answer = {0};

	reads_advance(&server->raft, now_ns);
	const struct raft_ready *rd = raft_rawnode_ready(server->raft.node);
	for (size_t i = 0; i < rd->messages_len; i++) {
		if (rd->messages[i].type != MSG_READ_INDEX)
			continue;
		const struct raft_entry *e = &rd->messages[i].entries.v[0];
		answer.request_ctx.len = (uint32_t)e->len;
		memcpy(answer.request_ctx.u.bytes, e->data, e->len);
	}
	EXPECT_EQ(8, answer.request_ctx.len);
	return answer;
}

static bool confirms(const struct raft_read_state *answer)
{
	reads_confirmed(&server->raft, answer);
	return !server->raft.reads.confirming.first;
}

TEST(reads_never_repeat_a_context)
{
	struct rpc_call first = {0}, second = {0};

	follow();
	msg_queue_push(&server->raft.reads.next, &first.mail);
	struct raft_read_state one = attempt(0), retry = attempt(SECOND_NS);
	EXPECT(memcmp(one.request_ctx.u.bytes, retry.request_ctx.u.bytes, 8) != 0);
	EXPECT(confirms(&one)); /* a round trip may take longer than the pause before a retry */

	msg_queue_push(&server->raft.reads.next, &second.mail);
	struct raft_read_state next = attempt(SECOND_NS);
	EXPECT(!confirms(&retry));
	EXPECT(confirms(&next));
	for (struct mail *m = mailbox_take(&server->apply.inbox, 0), *after; m; m = after) {
		after = m->next;
		free(container_of(m, struct read_batch, mail));
	}
	this_thread = THREAD_OTHER;
	etcdserver_release(server);
	start();
	teardown();
}
