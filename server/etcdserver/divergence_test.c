/* SPDX-License-Identifier: Apache-2.0 */
/* The server's threads don't run: the tests play the raft thread. server/test/storage/restore_test.py has a
 * whole cluster. */
#include "server/api/raft_request.h"
#include "server/etcdserver/entry_payload.h"
#include "server/test/testclient.h"

enum { PEER = 77, TERM = 9 };

static void open_only(void)
{
	setup(NULL);
	stop();
	EXPECT(!etcdserver_open(&config, &server));
	this_thread = THREAD_RAFT;
}

static void close_only(void)
{
	this_thread = THREAD_OTHER;
	divergence_free(&server->raft.divergence);
	etcdserver_release(server);
	start();
	teardown();
}

static bool sends(enum raft_message_type type, raft_term term, raft_index index)
{
	const struct raft_message m = {.type = type, .to = PEER, .term = term, .index = index};

	return divergence_sends(&server->raft.divergence, &m);
}

static bool accepts(enum raft_message_type type, raft_term term, raft_index index)
{
	const struct raft_message m = {.type = type, .from = PEER, .term = term, .index = index};

	return divergence_accepts(&server->raft, &m);
}

TEST(divergence_of_an_acknowledgement_beyond_what_was_sent)
{
	open_only();
	sends(MSG_APP, TERM, 10);
	EXPECT(accepts(MSG_APP_RESP, TERM, 10) && accepts(MSG_READ_INDEX, 0, 0));
	EXPECT(accepts(MSG_APP_RESP, TERM - 1, 30)); /* raft ignores it */
	EXPECT(!accepts(MSG_APP_RESP, TERM, 30));
	sends(MSG_APP, TERM, 50); /* clients have written meanwhile */
	EXPECT(!accepts(MSG_APP_RESP, TERM, 30));
	EXPECT(!accepts(MSG_READ_INDEX, 0, 0) && !accepts(MSG_PROP, 0, 0));
	/* The follower was set back, too. */
	EXPECT(accepts(MSG_APP_RESP, TERM, 10) && accepts(MSG_READ_INDEX, 0, 0));
	sends(MSG_SNAP, TERM, 0);
	EXPECT(accepts(MSG_APP_RESP, TERM, 90));
	sends(MSG_APP, TERM + 1, 60);
	EXPECT(!accepts(MSG_APP_RESP, TERM + 1, 90));
	close_only();
}

static raft_term term_at(raft_index index)
{
	struct raft_storage *storage = raft_memory_storage_base(server->raft.log.storage);
	raft_term term;

	EXPECT_EQ(RAFT_OK, storage->ops->term(storage, index, &term));
	return term;
}

static bool accepts_put(raft_term leaders_term, struct raft_entry *e)
{
	const struct raft_message m = {.type = MSG_APP,
		.from = PEER,
		.term = leaders_term,
		.index = e->index - 1,
		.log_term = term_at(e->index - 1),
		.entries = {.v = e, .len = 1}};

	return divergence_accepts(&server->raft, &m);
}

TEST(divergence_of_an_entry_that_was_applied)
{
	open_only();
	raft_rawnode_step(server->raft.node,
		&(struct raft_message){.type = MSG_HEARTBEAT, .from = PEER, .term = TERM});
	struct raft_buf *own = entry_payload(RAFT_REQUEST_PUT, NULL, 0, 1, &(struct auth_info){0});
	struct raft_buf *other =
		entry_payload(RAFT_REQUEST_PUT, NULL, 0, 2, &(struct auth_info){0});
	struct raft_entry e = {.index = log_fingerprint_last(&server->raft.log.fingerprint) + 1,
		.term = TERM,
		.buf = own,
		.data = own->data,
		.len = own->len};

	raft_memory_storage_append(server->raft.log.storage, &e, 1);
	log_fingerprint_add(&server->raft.log.fingerprint, &e, 1);
	EXPECT(accepts_put(TERM, &e));
	e.data = other->data;
	EXPECT(accepts_put(TERM - 1, &e)); /* of a deposed leader */
	EXPECT(sends(MSG_PRE_VOTE, TERM, 0));
	EXPECT(!accepts_put(TERM, &e));
	EXPECT(!accepts(MSG_HEARTBEAT, TERM + 1, 0) && !sends(MSG_PRE_VOTE, TERM, 0));
	raft_buf_unref(own);
	raft_buf_unref(other);
	close_only();
}
