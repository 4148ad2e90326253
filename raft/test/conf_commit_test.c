/* SPDX-License-Identifier: Apache-2.0 */
/* The rules of conf_commit.c and conf_order.c, one by one. checker/ tests what they achieve. */
#include "raft/test/rawnode_testing.h"

enum { TERM = 2 };

static struct raft_memory_storage *storage;

/* config_with describes node 1 of three, in TERM. Its log has an entry of that term for each letter:
 * 'c' is a change that adds a learner, and 'w' is a write. */
static struct raft_config config_with(const char *log, raft_index commit)
{
	storage = new_test_memory_storage(with_peers(1, 2, 3));
	for (raft_index index = 1; index <= strlen(log); index++) {
		struct raft_conf_change cc = {
			.type = RAFT_CONF_CHANGE_ADD_LEARNER_NODE,
			.node_id = 10 + index,
		};
		struct raft_message m = raft_conf_change_msg(&cc);

		m.entries.v[0].term = TERM;
		m.entries.v[0].index = index;
		if (log[index - 1] == 'w')
			m.entries.v[0].type = RAFT_ENTRY_NORMAL;
		storage_append(storage, &m.entries);
		raft_message_free(&m);
	}
	storage->hard_state = (struct raft_hard_state){.term = TERM, .commit = commit};
	return new_test_config(1, 10, 1, storage);
}

static struct raft_rawnode *plain_node_with(const char *log, raft_index commit)
{
	struct raft_config c = config_with(log, commit);

	c.pre_vote = true;
	return new_rawnode(&c);
}

static struct raft_rawnode *node_with(const char *log, raft_index commit)
{
	struct raft_rawnode *rn = plain_node_with(log, commit);

	raft_rawnode_enable_commit_in_votes(rn);
	return rn;
}

static void receive(struct raft_rawnode *rn, struct raft_message m)
{
	m.from = 2;
	m.to = 1;
	EXPECT_EQ(RAFT_OK, raft_rawnode_step(rn, &m));
}

static const struct raft_message *first_message(struct raft_rawnode *rn)
{
	const struct raft_ready *rd = raft_rawnode_ready(rn);

	EXPECT(rd->messages_len > 0);
	return rd->messages;
}

/* ---- Votes ----------------------------------------------------------------- */

TEST(conf_commit_is_in_requests_and_refusals)
{
	for (int enabled = 0; enabled <= 1; enabled++) {
		struct raft_rawnode *candidate = plain_node_with("wwww", 3);
		struct raft_rawnode *voter = plain_node_with("wwww", 3);

		if (enabled) {
			raft_rawnode_enable_commit_in_votes(candidate);
			raft_rawnode_enable_commit_in_votes(voter);
		}
		raft_rawnode_campaign(candidate);
		receive(voter, MSG(.type = MSG_VOTE, .term = TERM + 1));

		const struct raft_message *request = first_message(candidate);
		EXPECT_EQ(enabled ? 3 : 0, request->commit);
		EXPECT_EQ(enabled ? TERM : 0, request->reject_hint);
		const struct raft_message *refusal = first_message(voter);
		EXPECT(refusal->reject);
		EXPECT_EQ(enabled ? 3 : 0, refusal->commit);
		EXPECT_EQ(enabled ? TERM : 0, refusal->reject_hint);
	}
}

TEST(conf_commit_is_not_in_a_request_of_an_earlier_term)
{
	struct raft_rawnode *rn = node_with("wc", 1);

	raft_rawnode_campaign(rn);
	receive(rn, MSG(.type = MSG_HEARTBEAT, .term = TERM + 1, .commit = 2));

	const struct raft_message *request = first_message(rn);
	EXPECT_EQ(MSG_PRE_VOTE, request->type);
	EXPECT_EQ(0, request->commit);
}

TEST(conf_commit_is_learned_from_votes)
{
	static const struct {
		const char *log;
		struct raft_message m; /* its commit index is 3 */
		raft_index commit;
		raft_term term;
	} rows[] = {
		{"wcww", {MSG_PRE_VOTE, .term = 3, .reject_hint = TERM}, 3, TERM},
		{"wwcw", {MSG_PRE_VOTE, .term = 6, .reject_hint = TERM}, 3, 5},
		{"wcww", {MSG_VOTE, .term = 6, .reject_hint = TERM}, 3, 6},
		{"wcww", {MSG_VOTE_RESP, .reject = true, .term = 2, .reject_hint = TERM}, 3, TERM},
		{"wcww", {MSG_PRE_VOTE_RESP, .reject = true, .term = 2, .reject_hint = TERM}, 3,
			TERM},
		{"wcww", {MSG_PRE_VOTE_RESP, .term = 3, .reject_hint = TERM}, 1, TERM},
		{"wcww", {MSG_PRE_VOTE, .term = 6, .reject_hint = TERM + 1}, 1, TERM},
		{"wcww", {MSG_PRE_VOTE, .term = 6, .reject_hint = TERM - 1}, 1, TERM},
		{"wcww", {MSG_PRE_VOTE, .term = 6}, 1, TERM},
		{"cwwc", {MSG_PRE_VOTE, .term = 6, .reject_hint = TERM}, 1, TERM},
		{"wc", {MSG_PRE_VOTE, .term = 6, .reject_hint = TERM}, 1, TERM},
		{"wc", {MSG_PRE_VOTE, .term = 6}, 1, TERM},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct raft_rawnode *rn = node_with(rows[i].log, 1);
		struct raft_rawnode *plain = plain_node_with(rows[i].log, 1);
		struct raft_message m = rows[i].m;

		TEST_CASE("row %zu", i);
		m.commit = 3;
		receive(rn, m);
		EXPECT_EQ(rows[i].commit, rn->raft->raft_log.committed);
		EXPECT_EQ(rows[i].term, rn->raft->term);
		receive(plain, m);
		EXPECT_EQ(1, plain->raft->raft_log.committed);
	}
}

TEST(conf_commit_ends_a_campaign_but_no_leadership)
{
	struct raft_message late = {
		MSG_PRE_VOTE, .term = TERM + 1, .commit = 2, .reject_hint = TERM};
	struct raft_rawnode *candidate = node_with("wc", 1);
	struct raft_rawnode *leader = node_with("wc", 1);

	raft_become_candidate(candidate->raft);
	receive(candidate, late);
	EXPECT_EQ(RAFT_STATE_FOLLOWER, candidate->raft->state);
	EXPECT_EQ(TERM + 1, candidate->raft->term);
	EXPECT_EQ(1, candidate->raft->vote);

	raft_become_candidate(leader->raft);
	raft_become_leader(leader->raft);
	receive(leader, late);
	EXPECT_EQ(RAFT_STATE_LEADER, leader->raft->state);
	EXPECT_EQ(1, leader->raft->raft_log.committed);
}

/* ---- Torn writes ----------------------------------------------------------- */

TEST(conf_commit_is_recovered_from_the_log)
{
	static const struct {
		const char *log;
		raft_index commit;
	} rows[] = {{"wcw", 0}, {"wcc", 2}, {"wcwcwcw", 4}, {"ccc", 0}, {"ccwc", 2}};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct raft_config c = config_with(rows[i].log, 0);

		TEST_CASE("%s", rows[i].log);
		storage->hard_state.term = 1;
		struct raft_rawnode *rn = new_rawnode(&c);
		raft_rawnode_tick(rn);
		struct raft_hard_state to_save = raft_rawnode_ready(rn)->hard_state;
		EXPECT_EQ(rows[i].commit, to_save.commit);
		EXPECT_EQ(TERM, to_save.term);

		c.disable_conf_change_validation = true;
		rn = new_rawnode(&c);
		raft_rawnode_tick(rn);
		EXPECT_EQ(0, rn->raft->raft_log.committed);
	}
}

TEST(conf_commit_is_recovered_before_any_campaign)
{
	struct raft_rawnode *rn = plain_node_with("wcc", 1);

	raft_rawnode_campaign(rn);
	EXPECT_EQ(RAFT_STATE_FOLLOWER, rn->raft->state);

	rn = plain_node_with("wcc", 1);
	receive(rn, MSG(.type = MSG_TIMEOUT_NOW, .term = TERM));
	EXPECT_EQ(RAFT_STATE_FOLLOWER, rn->raft->state);
}

TEST(torn_first_write_still_refuses_a_pre_vote)
{
	struct raft_config c = config_with("w", 0);

	storage->hard_state.term = 0;
	storage->ents.v[1].term = 1;
	struct raft_rawnode *rn = new_rawnode(&c);
	receive(rn, MSG(.type = MSG_PRE_VOTE, .term = 1));
	EXPECT(first_message(rn)->reject);
}

TEST(torn_bootstrap_is_completed_only_by_the_same_list)
{
	static const struct raft_peer peers[] = {{.id = 1}, {.id = 2}, {.id = 3}};

	for (size_t saved = 1; saved <= 4; saved++) {
		storage = new_empty_memory_storage();
		struct raft_rawnode *rn = new_test_rawnode(1, 10, 1, storage);
		EXPECT_EQ(RAFT_OK, raft_rawnode_bootstrap(rn, peers, 3));
		raft_log_append(&rn->raft->raft_log, index_terms(4, TERM)->v, 1); /* of a leader */
		raft_memory_storage_append(storage, raft_rawnode_ready(rn)->entries, saved);

		rn = new_test_rawnode(1, 10, 1, storage);
		EXPECT_EQ(RAFT_ERR_BOOTSTRAP_NOT_EMPTY, raft_rawnode_bootstrap(rn, peers + 1, 2));
		EXPECT_EQ(RAFT_OK, raft_rawnode_bootstrap(rn, peers, 3));
		const struct raft_ready *rd = rawnode_save(rn, storage);
		EXPECT_EQ(RAFT_MAX(3, saved), rd->entries_len);
		EXPECT_EQ(3, rd->committed_entries_len);
		EXPECT(rd->must_sync);

		storage->hard_state = rd->hard_state;
		rn = new_test_rawnode(1, 10, 1, storage);
		EXPECT_EQ(RAFT_ERR_BOOTSTRAP_NOT_EMPTY, raft_rawnode_bootstrap(rn, peers, 3));
	}
}

/* ---- The order of changes -------------------------------------------------- */

static void receive_snapshot(struct raft_rawnode *rn, raft_index index)
{
	struct raft_snapshot *snapshot = new_test_snapshot(index, TERM, with_peers(1, 2));

	receive(rn, MSG(.type = MSG_SNAP, .term = TERM, .snapshot = raft_snapshot_ref(snapshot)));
}

TEST(conf_order_holds_a_snapshot_until_the_change_is_applied)
{
	struct raft_config c = config_with("wc", 2);

	c.async_storage_writes = true;
	struct raft_rawnode *rn = new_rawnode(&c);
	const struct raft_message *apply = first_message(rn);
	EXPECT_EQ(MSG_STORAGE_APPLY, apply->type);

	receive_snapshot(rn, 8);
	receive_snapshot(rn, 9);
	raft_rawnode_tick(rn);
	EXPECT_EQ(2, rn->raft->raft_log.committed);
	raft_rawnode_step(rn, apply->responses.v);
	EXPECT_EQ(9, rn->raft->raft_log.committed);
}

TEST(conf_order_holds_a_snapshot_until_advance)
{
	struct raft_rawnode *rn = plain_node_with("cw", 2);

	raft_rawnode_ready(rn);
	receive_snapshot(rn, 9);
	EXPECT_EQ(2, rn->raft->raft_log.committed);
	raft_rawnode_advance(rn);
	raft_rawnode_tick(rn);
	EXPECT_EQ(9, rn->raft->raft_log.committed);
}

TEST(conf_order_holds_no_snapshot_for_writes)
{
	struct raft_rawnode *rn = plain_node_with("wwc", 2);

	raft_rawnode_ready(rn);
	receive_snapshot(rn, 9);
	EXPECT_EQ(9, rn->raft->raft_log.committed);
}

TEST(conf_order_refuses_a_log_without_the_first_members)
{
	struct raft_rawnode *joiner = new_test_rawnode(1, 10, 1, new_empty_memory_storage());
	struct raft_rawnode *member = plain_node_with("", 0);
	const struct raft_entries *log = index_terms(1, TERM);

	receive(joiner, MSG(.type = MSG_APP, .term = TERM, .entries = ents_copy(log)));
	EXPECT_EQ(0, raft_log_last_index(&joiner->raft->raft_log));
	receive(member, MSG(.type = MSG_APP, .term = TERM, .entries = ents_copy(log)));
	EXPECT_EQ(1, raft_log_last_index(&member->raft->raft_log));
}
