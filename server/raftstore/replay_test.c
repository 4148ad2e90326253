/* SPDX-License-Identifier: Apache-2.0 */
/* Tests the rule at replay_saved() in store_open.c, for records that repeat a part of a log. */
#include <limits.h>

#include "server/raftstore/cluster_testing.h"
#include "server/test/testcrash.h"
#include "server/test/testdir.h"

static struct cluster *c;

static struct store *store(void)
{
	return c->nodes[0].s;
}

static struct replica *replica(void)
{
	return store()->replicas[0];
}

static void restart(void)
{
	cluster_kill(c, 0);
	cluster_start(c, 0);
}

/* Writes a checkpoint that began before all entries of the log, as on a slow database. */
static void write_long_checkpoint(void)
{
	struct store *s = store();

	s->checkpoint = store_want_durable(s);
	s->durable = s->durable_asked = s->checkpoint;
	checkpoint_consider(s);
}

/* --- torn checkpoints ----------------------------------------------------------------- */

static const struct testcrash_log shared_log = {
	"log", "*.wal", testcrash_wal_record_size, .is_preallocated = true};
static struct testcrash_image torn;
static int n_keys;

/* The keys alternate between two ranges. */
static char *key_of(int i)
{
	return xasprintf("%d-%d", i % 2, i);
}

static void put_keys(int n)
{
	for (int i = 0; i < n; i++) {
		char *key = key_of(n_keys++);
		EXPECT_EQ(RPC_OK, cluster_put(c, 0, key, key));
		free(key);
	}
}

static void expect_all_keys(void)
{
	for (int i = 0; i < n_keys; i++) {
		char *key = key_of(i), *value;
		EXPECT_EQ(RPC_OK, cluster_get(c, 0, key, &value));
		EXPECT_STR_EQ(key, value);
		free(value);
		free(key);
	}
}

static void take_first_image(void)
{
	if (!torn.dir)
		torn = testcrash_take();
}

/* The node ends, and only so many records of its checkpoint survive. */
static void tear_checkpoint(size_t records)
{
	char *scratch = testdir_make();

	backend_wait(store()->b);
	testcrash_begin(c->nodes[0].dir, scratch, &shared_log, take_first_image);
	write_long_checkpoint();
	testcrash_end();
	cluster_kill(c, 0);
	EXPECT(testcrash_restore(&torn, &shared_log, records, c->nodes[0].dir));
	free(torn.dir);
	torn.dir = NULL;
	testdir_remove(scratch);
}

static struct cluster *lone_node(void)
{
	shared_log_batch_bytes = 1; /* each entry gets a record */
	return cluster_make(&(struct cluster_options){.nodes = 1, .ranges = 2});
}

/* Each checkpoint is torn in another place: in the log of the first range, or of the second. */
TEST(store_survives_torn_checkpoints_in_a_row)
{
	static const size_t cuts[] = {1, 3, 2, 16, 1};

	c = lone_node();
	for (size_t i = 0; i < sizeof cuts / sizeof *cuts; i++) {
		put_keys(4);
		tear_checkpoint(cuts[i]);
		cluster_start(c, 0);
		expect_all_keys();
	}

	/* A whole checkpoint then removes the segment with the torn ones. */
	char *first = xasprintf("%s/log/%016x-%016x.wal", c->nodes[0].dir, 0, 0);
	wal_segment_size = 100;
	put_keys(4);
	write_long_checkpoint();
	EXPECT(access(first, F_OK) != 0);
	restart();
	expect_all_keys();
	free(first);
	cluster_free(c);
}

static void ignore(void *arg, uint64_t range, struct raft_message *m)
{
	(void)arg;
	(void)range;
	raft_message_free(m);
}

/* After a torn checkpoint, a stored log may have a record that restarts the log at the database's
 * last entry. */
TEST(store_skips_a_restart_record_after_a_torn_checkpoint)
{
	static _Atomic bool stopping;
	struct shared_log log = {.stopping = &stopping};

	c = lone_node();
	put_keys(6);
	EXPECT(backend_sync(store()->b));
	backend_set_batch(store()->b, INT_MAX, SIZE_MAX); /* it gets no further entries */
	const struct raft_snapshot_metadata applied = {
		.index = replica()->applied, .term = replica()->applied_term};
	const struct wal_metadata who = {store()->self, store()->cluster};
	uint64_t range = replica()->group.id;
	char *dir = xstrdup(store()->log_dir);
	put_keys(6);
	tear_checkpoint(1);

	struct raft_message m = {
		.type = MSG_STORAGE_APPEND, .snapshot = raft_snapshot_new(&applied, NULL)};
	EXPECT_STR_EQ(NULL, shared_log_open(&log, dir, &who, ignore, NULL));
	shared_log_add(&log, range, &m, true);
	shared_log_flush(&log);
	shared_log_close(&log);

	cluster_start(c, 0);
	EXPECT_EQ(applied.index, replica()->applied);
	expect_all_keys();
	raft_message_free(&m);
	free(dir);
	cluster_free(c);
}

/* The node lacks the range's keys, but it may have voted already. */
TEST(store_keeps_the_vote_of_an_uninitialized_range_in_a_checkpoint)
{
	enum { RANGE = 99 };
	const struct raft_message vote = {.type = MSG_STORAGE_APPEND, .term = 7, .vote = 2};
	struct raft_message saved;

	c = lone_node();
	replica_log_saved(replica_get(store(), RANGE), &vote);
	write_long_checkpoint();
	restart();
	replica_log_state(replica_get(store(), RANGE), &saved);
	EXPECT_EQ(vote.term, saved.term);
	EXPECT_EQ(vote.vote, saved.vote);
	raft_message_free(&saved);
	cluster_free(c);
}

/* --- entries that raft has dropped ---------------------------------------------------- */

/* Gives raft the log of the leader of that term. Each digit of `terms` is the term of one entry.
 * All terms count from FIRST_TERM. */
static void receive_log(raft_term leader, const char *terms)
{
	struct raft_envelope envelope = {0};

	envelope.m = (struct raft_message){.type = MSG_APP,
		.from = 2,
		.to = 1,
		.term = FIRST_TERM + leader,
		.index = FIRST_INDEX,
		.log_term = FIRST_TERM};
	for (size_t i = 0; terms[i]; i++) {
		const struct raft_entry e = {.index = FIRST_INDEX + 1 + i,
			.term = FIRST_TERM + (raft_term)(terms[i] - '0')};
		raft_entries_push(&envelope.m.entries, &e);
	}
	raft_multi_receive(&replica()->group, &envelope);
}

static struct raft_hard_state hard_state(void)
{
	return raft_rawnode_basic_status(replica()->group.app.rn).hard_state;
}

/* Expects this log, and that nothing of it counts as committed. */
static void expect_log(const char *terms)
{
	struct raft_storage *log = &replica()->storage;
	char found[16] = "";

	for (raft_index i = FIRST_INDEX + 1; i <= replica_log_last(replica()); i++) {
		raft_term term;
		EXPECT_EQ(RAFT_OK, log->ops->term(log, i, &term));
		found[strlen(found)] = (char)('0' + term - FIRST_TERM);
	}
	EXPECT_STR_EQ(terms, found);
	EXPECT_EQ(FIRST_INDEX, hard_state().commit);
}

static void follow(raft_term leader, const char *terms)
{
	receive_log(leader, terms);
	store_work(store());
	expect_log(terms);
}

TEST(store_may_keep_an_uncommitted_tail_until_a_leader_replaces_it)
{
	c = cluster_make(&(struct cluster_options){.ranges = 1});
	follow(2, "2222");
	receive_log(3, "23"); /* this is replaced before it is saved */
	follow(4, "22");
	restart();
	expect_log("2222");
	EXPECT_EQ(FIRST_TERM + 4, hard_state().term);

	follow(4, "224");
	restart();
	expect_log("224");

	receive_log(5, "25");
	follow(6, "226"); /* this Ready repeats one entry, and replaces the next */
	restart();
	expect_log("226");
	cluster_free(c);
}

TEST(store_brings_no_replaced_entry_back)
{
	shared_log_batch_bytes = 1;
	c = cluster_make(&(struct cluster_options){.ranges = 1});
	follow(2, "2222");
	follow(3, "233");
	tear_checkpoint(1);
	cluster_start(c, 0);
	expect_log("233");

	follow(4, "22");
	tear_checkpoint(1);
	cluster_start(c, 0);
	expect_log("22");
	cluster_free(c);
}
