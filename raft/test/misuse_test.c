/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A program's mistake does no silent harm, and programs that worked despite one keep working. Node 1
 * has a storage of its own, which passes on the answers of a MemoryStorage, with one fault.
 */
#include "raft/test/rawnode_testing.h"

enum { ELECTION_TICKS = 10, READY_BYTES = 100 };

static enum fault {
	NO_FAULT,
	TERM_UNAVAILABLE,
	TERM_COMPACTED,
	TERM_ZERO,
	FIRST_INDEX_ZERO,
	LAST_INDEX_ZERO,
	NO_ENTRIES,
	ONE_ENTRY_MORE,
	ENTRIES_WITH_GAP,
	REUSED_BUFFER,
} fault;
static raft_index faulty_index = 3;

static struct raft_memory_storage *ms;
static const struct raft_storage_ops *sound;
static struct raft_rawnode *rn;
static int advance_warnings;

static enum raft_error faulty_term(struct raft_storage *s, raft_index i, raft_term *term)
{
	enum raft_error err = sound->term(s, i, term);

	if (i != faulty_index)
		return err;
	if (fault == TERM_UNAVAILABLE)
		return RAFT_ERR_UNAVAILABLE;
	if (fault == TERM_COMPACTED)
		return RAFT_ERR_COMPACTED;
	if (fault == TERM_ZERO)
		*term = 0;
	return err;
}

static enum raft_error faulty_first_index(struct raft_storage *s, raft_index *index)
{
	*index = 0;
	return fault == FIRST_INDEX_ZERO ? RAFT_OK : sound->first_index(s, index);
}

static enum raft_error faulty_last_index(struct raft_storage *s, raft_index *index)
{
	*index = 0;
	return fault == LAST_INDEX_ZERO ? RAFT_OK : sound->last_index(s, index);
}

static enum raft_error faulty_entries(struct raft_storage *s, raft_index lo, raft_index hi,
	uint64_t max_size, struct raft_entries *ents)
{
	static char row;

	switch (fault) {
	case NO_ENTRIES:
		return RAFT_OK;
	case ONE_ENTRY_MORE:
		return sound->entries(s, lo, hi + 1, max_size, ents);
	case ENTRIES_WITH_GAP:
		sound->entries(s, lo, lo + 1, max_size, ents);
		return sound->entries(s, lo + 2, hi, max_size, ents);
	case REUSED_BUFFER:
		for (raft_index i = lo; i < hi; i++) {
			const struct raft_entry e = {.term = 1, .index = i, .len = 1, .data = &row};
			row = (char)('0' + i);
			raft_entries_push(ents, &e);
		}
		return RAFT_OK;
	default:
		return sound->entries(s, lo, hi, max_size, ents);
	}
}

static void count_warning(struct raft_logger *logger, enum raft_log_level level, const char *msg)
{
	(void)logger;
	(void)level;
	if (strstr(msg, "raft_rawnode_advance()"))
		advance_warnings++;
}

/* The node has a snapshot at index 1, and the uncommitted entries 2 to 5 of term 1. */
static void start(uint32_t voters)
{
	static struct raft_storage_ops ops;
	static struct raft_logger logger = {.level = RAFT_LOG_WARN, .log = count_warning};
	const struct raft_snapshot_metadata md = {
		.conf_state.voters = {voters, {1, 2, 3}}, .index = 1, .term = 1};
	struct raft_snapshot *snap = raft_snapshot_new(&md, NULL);

	ms = raft_memory_storage_new();
	raft_memory_storage_apply_snapshot(ms, snap);
	raft_snapshot_unref(snap);
	for (raft_index i = 2; i <= 5; i++)
		raft_memory_storage_append(ms, &(struct raft_entry){.term = 1, .index = i}, 1);
	raft_memory_storage_set_hard_state(ms, (struct raft_hard_state){.term = 1, .commit = 1});

	sound = ms->base.ops;
	ops = *sound;
	ops.term = faulty_term;
	ops.first_index = faulty_first_index;
	ops.last_index = faulty_last_index;
	ops.entries = faulty_entries;
	ms->base.ops = &ops;

	const struct raft_config config = {.id = 1,
		.election_tick = ELECTION_TICKS,
		.heartbeat_tick = 1,
		.storage = &ms->base,
		.max_size_per_msg = READY_BYTES,
		.max_inflight_msgs = 8,
		.logger = &logger};
	rn = new_rawnode(&config);
}

static void settle(void)
{
	while (raft_rawnode_has_ready(rn))
		rawnode_save_and_advance(rn, ms);
}

static void lead(uint32_t voters)
{
	struct raft_message vote = {.type = MSG_VOTE_RESP, .from = 2, .to = 1, .term = 2};

	start(voters);
	raft_rawnode_campaign(rn);
	settle();
	raft_rawnode_step(rn, &vote);
	settle();
	EXPECT_EQ(RAFT_STATE_LEADER, rn->raft->state);
}

static void receive_entry_3(raft_term term)
{
	static struct raft_message m;

	raft_message_free(&m); /* a panic leaves it */
	m = (struct raft_message){
		.type = MSG_APP, .from = 2, .to = 1, .term = term, .index = 2, .log_term = 1};
	raft_entries_push(&m.entries, &(struct raft_entry){.term = term, .index = 3});
	raft_rawnode_step(rn, &m);
}

static enum raft_error receive_commit(raft_id to, raft_index commit)
{
	struct raft_message m = {
		.type = MSG_HEARTBEAT, .from = 2, .to = to, .term = 1, .commit = commit};

	return raft_rawnode_step(rn, &m);
}

static void expect_reason(const char *text)
{
	if (!strstr(runner_panic_message(), text))
		FAIL("\"%s\" lacks \"%s\"", runner_panic_message(), text);
}

/* ---- The storage -------------------------------------------------------- */

TEST(misuse_storage_with_a_failed_term_cuts_no_entries)
{
	start(3);
	fault = TERM_UNAVAILABLE;
	EXPECT_PANIC(receive_entry_3(1));
	expect_reason("term(3) returned \"requested entry at index is unavailable\"");
	fault = TERM_COMPACTED;
	EXPECT_PANIC(receive_entry_3(1));
	expect_reason("term(3) returned \"requested index is unavailable due to compaction\"");
	fault = TERM_ZERO;
	EXPECT_PANIC(receive_entry_3(1));
	expect_reason("term(3) returned 0, but that entry has term 1");
	EXPECT_EQ(5, raft_log_last_index(&rn->raft->raft_log));

	fault = NO_FAULT;
	receive_entry_3(2);
	EXPECT_EQ(3, raft_log_last_index(&rn->raft->raft_log));
}

TEST(misuse_storage_without_a_compacted_term_sends_a_snapshot)
{
	struct raft_message refusal = {.type = MSG_APP_RESP,
		.from = 2,
		.to = 1,
		.term = 2,
		.index = 5,
		.reject = true,
		.reject_hint = 1,
		.log_term = 1};

	lead(3);
	fault = TERM_COMPACTED;
	faulty_index = 1;
	raft_rawnode_step(rn, &refusal);
	const struct raft_ready *rd = raft_rawnode_ready(rn);
	EXPECT_EQ(1, rd->messages_len);
	EXPECT_EQ(MSG_SNAP, rd->messages[0].type);
}

TEST(misuse_storage_with_impossible_bounds)
{
	struct raft_log log;

	start(1);
	fault = FIRST_INDEX_ZERO;
	EXPECT_PANIC(raft_log_init(&log, &ms->base, rn->raft->logger, RAFT_NO_LIMIT));
	expect_reason("first_index() returned 0");
	fault = LAST_INDEX_ZERO;
	raft_log_init(&log, &ms->base, rn->raft->logger, RAFT_NO_LIMIT);
	EXPECT_PANIC(raft_log_last_entry_id(&log));
	expect_reason("last_index() returned 0, and first_index() 2");
}

static const struct raft_ready *ready_with(enum fault of_entries)
{
	start(3);
	receive_commit(1, 4);
	fault = of_entries;
	return raft_rawnode_ready(rn);
}

TEST(misuse_storage_with_no_entries)
{
	EXPECT_PANIC(ready_with(NO_ENTRIES));
	expect_reason("entries(2, 5) returned no entry");
}

TEST(misuse_storage_with_one_entry_more)
{
	EXPECT_PANIC(ready_with(ONE_ENTRY_MORE));
	expect_reason("entries(2, 5) returned 4 entries");
}

TEST(misuse_storage_with_a_gap)
{
	EXPECT_PANIC(ready_with(ENTRIES_WITH_GAP));
	expect_reason("entries(2, 5) returned index 4 in place of 3");
}

TEST(misuse_storage_may_return_payloads_without_a_buf)
{
	const struct raft_ready *rd = ready_with(REUSED_BUFFER);

	EXPECT_EQ(3, rd->committed_entries_len);
	EXPECT_MEM_EQ("2", rd->committed_entries[0].data, 1);
	EXPECT_MEM_EQ("4", rd->committed_entries[2].data, 1);
}

/* ---- Messages ----------------------------------------------------------- */

TEST(misuse_message_for_another_node_is_refused)
{
	start(3);
	EXPECT_EQ(RAFT_ERR_STEP_PEER_NOT_FOUND, receive_commit(3, 4));
	EXPECT(!raft_rawnode_has_ready(rn));
	EXPECT_EQ(RAFT_OK, receive_commit(RAFT_NONE, 4));
	EXPECT_EQ(4, rn->raft->raft_log.committed);
}

TEST(misuse_request_for_another_node_is_accepted)
{
	const enum raft_message_type types[] = {MSG_PROP, MSG_READ_INDEX, MSG_TRANSFER_LEADER};

	lead(3);
	for (size_t i = 0; i < sizeof(types) / sizeof(*types); i++) {
		struct raft_message m = {.type = types[i], .from = 3, .to = 2};
		raft_entries_push(&m.entries, &(struct raft_entry){.len = 1, .data = "x"});
		EXPECT_EQ(RAFT_OK, raft_rawnode_step(rn, &m));
	}
	EXPECT_EQ(7, raft_log_last_index(&rn->raft->raft_log));
	EXPECT_EQ(3, rn->raft->lead_transferee);
}

/* ---- Advance ------------------------------------------------------------ */

TEST(misuse_missed_advance_after_applying_loses_nothing)
{
	lead(1);
	for (int i = 0; i < READY_BYTES; i++) {
		raft_rawnode_propose(rn, "x", 1);
		rawnode_save_and_advance(rn, ms);
		EXPECT_EQ(1, raft_rawnode_ready(rn)->committed_entries_len);
	}
	EXPECT_EQ(READY_BYTES - 1, advance_warnings);
}

static void tick_for_long(void)
{
	for (int i = 0; i < 5 * ELECTION_TICKS; i++)
		raft_rawnode_tick(rn);
}

TEST(misuse_missed_advance_is_reported_without_another_ready)
{
	lead(1);
	tick_for_long();
	EXPECT_EQ(0, advance_warnings);

	raft_rawnode_propose(rn, "x", 1);
	rawnode_save(rn, ms);
	tick_for_long();
	EXPECT(!raft_rawnode_has_ready(rn));
	EXPECT_EQ(1, advance_warnings);
}
