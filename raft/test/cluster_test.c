/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/simulation/cluster.h"
#include "raft/test/runner.h"

#include <stdlib.h>

/* --- a machine without memory of its own ------------------------------------------------ */

struct sum {
	long value;
	int reads;
};

static void add(void *state, const struct raft_entry *e)
{
	((struct sum *)state)->value += *(const char *)e->data;
}

static void see(void *state, const struct raft_context *request)
{
	EXPECT_EQ(4, request->len);
	((struct sum *)state)->reads++;
}

static const struct raft_machine sum = {.size = sizeof(struct sum), .apply = add, .read = see};

static struct raft_cluster *sums(unsigned nodes, uint64_t seed)
{
	return raft_cluster_new(
		&(struct raft_cluster_options){.nodes = nodes, .machine = &sum, .seed = seed});
}

static long value(struct raft_cluster *c, raft_id id)
{
	return ((struct sum *)raft_cluster_state(c, id))->value;
}

static void put(struct raft_cluster *c, char n)
{
	raft_id leader = raft_cluster_leader(c);

	EXPECT_EQ(RAFT_OK, raft_rawnode_propose(raft_cluster_rawnode(c, leader), &n, 1));
}

static void expect_all(struct raft_cluster *c, long want, raft_id nodes)
{
	for (raft_id id = 1; id <= nodes; id++)
		EXPECT_EQ(want, value(c, id));
}

TEST(cluster_goes_on_without_its_leader)
{
	struct raft_cluster *c = sums(3, 1);
	raft_id first = raft_cluster_leader(c), second;

	put(c, 3);
	raft_cluster_tick(c, 2);
	expect_all(c, 3, 3);
	raft_cluster_crash(c, first);
	EXPECT(!raft_cluster_rawnode(c, first) && !raft_cluster_state(c, first));
	second = raft_cluster_leader(c);
	EXPECT(second && second != first);
	put(c, 4);
	raft_cluster_start(c, first);
	raft_cluster_tick(c, 20);
	expect_all(c, 7, 3);
	raft_cluster_free(c);
}

TEST(cluster_disks_survive_a_crash_of_all)
{
	struct raft_cluster *c = sums(3, 1);

	put(c, 5);
	raft_cluster_tick(c, 2);
	for (raft_id id = 1; id <= 3; id++)
		raft_cluster_crash(c, id);
	EXPECT_EQ(RAFT_NONE, raft_cluster_leader(c));
	for (raft_id id = 1; id <= 3; id++)
		raft_cluster_start(c, id);
	raft_cluster_leader(c);
	raft_cluster_tick(c, 2);
	expect_all(c, 5, 3);
	raft_cluster_free(c);
}

TEST(cluster_leader_that_is_cut_off_commits_nothing)
{
	struct raft_cluster *c = sums(3, 1);
	raft_id old = raft_cluster_leader(c);

	raft_cluster_cut(c, old, RAFT_NONE, true);
	put(c, 1);
	raft_cluster_tick(c, 50);
	EXPECT(raft_cluster_leader(c) != old);
	put(c, 2);
	raft_cluster_tick(c, 2);
	EXPECT_EQ(0, value(c, old));
	EXPECT_EQ(2, value(c, old % 3 + 1));
	raft_cluster_cut(c, old, RAFT_NONE, false);
	raft_cluster_tick(c, 20);
	expect_all(c, 2, 3);
	raft_cluster_free(c);
}

/* A hash of a run with faults: the terms of its nodes, and the sums. */
static uint64_t digest(uint64_t seed)
{
	struct raft_cluster *c = sums(5, seed);
	uint64_t h = 0;

	raft_cluster_disturb(c, 200, 0, 15);
	for (int i = 0; i < 200; i++) {
		raft_id id = 1 + raft_cluster_draw(c, 5);
		struct raft_rawnode *rn = raft_cluster_rawnode(c, id);

		if (rn && raft_cluster_draw(c, 10) == 0)
			raft_cluster_crash(c, id);
		else if (rn)
			raft_rawnode_propose(rn, "\1", 1);
		else
			raft_cluster_start(c, id);
		raft_cluster_tick(c, 5);
		rn = raft_cluster_rawnode(c, id);
		h = h * 31 + (rn ? raft_rawnode_basic_status(rn).hard_state.term : 0);
	}
	raft_cluster_disturb(c, 0, 0, 0);
	for (raft_id id = 1; id <= 5; id++)
		raft_cluster_start(c, id);
	raft_cluster_tick(c, 100);
	EXPECT(value(c, 1) > 0);
	expect_all(c, value(c, 1), 5);
	h = h * 31 + (uint64_t)value(c, 1);
	raft_cluster_free(c);
	return h;
}

TEST(cluster_same_seed_is_the_same_run)
{
	uint64_t first = digest(1);

	EXPECT_EQ(first, digest(1));
	EXPECT(first != digest(2));
}

TEST(cluster_reads_see_what_was_written)
{
	struct raft_cluster *c = sums(3, 1);
	raft_id follower = raft_cluster_leader(c) % 3 + 1;
	const struct sum *s = raft_cluster_state(c, follower);

	raft_cluster_tick(c, 1); /* a leader answers once it has committed something */
	put(c, 1);
	raft_cluster_disturb(c, 0, 1, 3);
	raft_rawnode_read_index(raft_cluster_rawnode(c, follower), "read", 4);
	for (int i = 0; i < 100 && !s->reads; i++)
		raft_cluster_tick(c, 1);
	EXPECT_EQ(1, s->reads);
	EXPECT_EQ(1, s->value);
	raft_cluster_free(c);
}

/* The index of a read may come with any kind of entry, or with a snapshot. */
TEST(cluster_answers_a_read_however_its_index_arrives)
{
	struct raft_conf_change cc = {.type = RAFT_CONF_CHANGE_ADD_LEARNER_NODE, .node_id = 9};

	for (int by_snapshot = 0; by_snapshot <= 1; by_snapshot++) {
		struct raft_cluster *c = sums(3, 1);
		raft_id leader = raft_cluster_leader(c), follower = leader % 3 + 1;

		raft_cluster_cut(c, leader, follower, true);
		raft_rawnode_propose_conf_change(raft_cluster_rawnode(c, leader), &cc);
		raft_cluster_tick(c, 2);
		if (by_snapshot)
			raft_cluster_compact(c, leader);
		raft_cluster_cut(c, leader, follower, false);
		raft_rawnode_read_index(raft_cluster_rawnode(c, follower), "read", 4);
		raft_cluster_tick(c, 5);
		EXPECT_EQ(1, ((struct sum *)raft_cluster_state(c, follower))->reads);
		raft_cluster_free(c);
	}
}

TEST(cluster_cut_loses_messages_on_their_way)
{
	struct raft_cluster *c = sums(3, 1);
	raft_id leader = raft_cluster_leader(c), follower = leader % 3 + 1;
	const struct sum *s = raft_cluster_state(c, follower);

	raft_cluster_disturb(c, 0, 1, 1);
	for (int cut = 0; cut <= 1; cut++) {
		raft_rawnode_read_index(raft_cluster_rawnode(c, follower), "read", 4);
		raft_cluster_tick(c, 0);
		raft_cluster_cut(c, follower, leader, cut);
		raft_cluster_cut(c, follower, leader, false);
		raft_cluster_tick(c, 20);
		EXPECT_EQ(1, s->reads);
	}
	raft_cluster_free(c);
}

#define EXPECT_STOP(text, statement)                                                               \
	do {                                                                                       \
		EXPECT_PANIC(statement);                                                           \
		EXPECT(strstr(runner_panic_message(), text));                                      \
	} while (0)

TEST(cluster_says_what_it_needs)
{
	struct raft_config config = {.async_storage_writes = true};
	struct raft_machine empty = {.size = 1};
	struct raft_cluster_options o = {.nodes = 1, .machine = &sum, .config = &config};

	EXPECT_STOP("async_storage_writes", raft_cluster_new(&o));
	o = (struct raft_cluster_options){.nodes = 1};
	EXPECT_STOP("a machine or a program", raft_cluster_new(&o));
	o.machine = &empty;
	EXPECT_STOP("needs apply", raft_cluster_new(&o));
	o = (struct raft_cluster_options){.nodes = 3, .voters = 4, .machine = &sum};
	EXPECT_STOP("cannot have 4 voters", raft_cluster_new(&o));
	EXPECT_STOP("cannot have 65 voters", sums(RAFT_MAX_MEMBERS + 1, 1));
}

TEST(cluster_names_a_wrong_argument)
{
	struct raft_cluster *c = sums(3, 1);

	for (raft_id id = 0; id <= 4; id += 4) {
		EXPECT_STOP("the ids are 1 to 3", raft_cluster_crash(c, id));
		EXPECT_STOP("the ids are 1 to 3", raft_cluster_start(c, id));
		EXPECT_STOP("the ids are 1 to 3", raft_cluster_rawnode(c, id));
		EXPECT_STOP("the ids are 1 to 3", raft_cluster_state(c, id));
		EXPECT_STOP("the ids are 1 to 3", raft_cluster_compact(c, id));
	}
	EXPECT_STOP("no node 4", raft_cluster_cut(c, 4, 1, true));
	EXPECT_STOP("no node 4", raft_cluster_cut(c, 1, 4, true));
	EXPECT_STOP("least <= most", raft_cluster_disturb(c, 0, 2, 1));
	EXPECT_STOP("below 0", raft_cluster_draw(c, 0));
	raft_cluster_free(c);
}

/* --- safety: a test steps messages that no node has sent ---------------------------------- */

/* forged_append gives a follower another entry than the one that the leader has just committed. */
static void forged_append(struct raft_cluster *c, raft_term later)
{
	raft_id leader = raft_cluster_leader(c), follower = leader % 3 + 1;
	struct raft_hard_state hs =
		raft_rawnode_basic_status(raft_cluster_rawnode(c, leader)).hard_state;
	struct raft_entry e = {.term = hs.term + later, .index = hs.commit + 1};
	struct raft_message m = {.type = MSG_APP,
		.from = leader,
		.to = follower,
		.term = e.term,
		.log_term = hs.term,
		.index = hs.commit,
		.commit = e.index};

	raft_cluster_cut(c, leader, follower, true);
	put(c, 1);
	raft_cluster_tick(c, 0);
	raft_entries_push(&m.entries, &e);
	raft_rawnode_step(raft_cluster_rawnode(c, follower), &m);
	raft_cluster_tick(c, 0);
}

static void forged_votes(struct raft_cluster *c)
{
	raft_cluster_cut(c, RAFT_NONE, RAFT_NONE, true);
	for (raft_id id = 1; id <= 2; id++) {
		struct raft_message m = {.type = MSG_PRE_VOTE_RESP, .from = 3, .to = id, .term = 2};

		raft_rawnode_campaign(raft_cluster_rawnode(c, id));
		raft_cluster_tick(c, 0);
		raft_rawnode_step(raft_cluster_rawnode(c, id), &m);
		m = (struct raft_message){.type = MSG_VOTE_RESP, .from = 3, .to = id, .term = 2};
		raft_rawnode_step(raft_cluster_rawnode(c, id), &m);
		raft_cluster_tick(c, 0);
	}
}

TEST(cluster_checks_safety)
{
	EXPECT_STOP("Election Safety is violated: nodes 1 and 2", forged_votes(sums(3, 1)));
	EXPECT_STOP("Log Matching is violated", forged_append(sums(3, 1), 0));
	EXPECT_STOP("State Machine Safety is violated", forged_append(sums(3, 1), 1));
}

/* --- a machine that has memory, and snapshots ---------------------------------------------- */

struct text {
	char *s; /* NULL: nothing */
	size_t len;
};

static void write_text(void *state, const void *data, size_t len)
{
	struct text *t = state;

	free(t->s);
	*t = (struct text){0};
	if (len > 0) {
		t->s = memcpy(malloc(len), data, len);
		t->len = len;
	}
}

static void append(void *state, const struct raft_entry *e)
{
	struct text *t = state;

	t->s = realloc(t->s, t->len + e->len);
	memcpy(t->s + t->len, e->data, e->len);
	t->len += e->len;
}

static struct raft_buf *read_text(const void *state)
{
	const struct text *t = state;
	struct raft_buf *buf = raft_buf_new(t->len);

	if (t->len > 0)
		memcpy(buf->data, t->s, t->len);
	return buf;
}

static const struct raft_machine text = {
	.size = sizeof(struct text), .apply = append, .save = read_text, .restore = write_text};

/* A node joins after the log is compacted, so it needs a snapshot. It also restarts from that. */
TEST(cluster_snapshot_brings_a_new_member_up_to_date)
{
	struct raft_cluster *c = raft_cluster_new(&(struct raft_cluster_options){
		.nodes = 4, .voters = 3, .machine = &text, .seed = 1});
	struct raft_conf_change cc = {.type = RAFT_CONF_CHANGE_ADD_NODE, .node_id = 4};
	raft_id leader = raft_cluster_leader(c);
	struct raft_rawnode *rn = raft_cluster_rawnode(c, leader);
	const struct text *t;

	raft_rawnode_propose(rn, "ab", 2);
	raft_cluster_tick(c, 2);
	raft_cluster_compact(c, leader);
	raft_rawnode_propose_conf_change(rn, &cc);
	raft_cluster_tick(c, 10);
	raft_rawnode_propose(rn, "c", 1);
	raft_cluster_tick(c, 2);
	raft_cluster_compact(c, 4);
	raft_cluster_crash(c, 4);
	raft_cluster_start(c, 4);
	t = raft_cluster_state(c, 4);
	EXPECT_EQ(3, t->len);
	EXPECT(memcmp("abc", t->s, 3) == 0);
	raft_cluster_free(c);
}

TEST(cluster_keeps_its_last_voter)
{
	struct raft_cluster *c = sums(1, 1);
	struct raft_conf_change cc = {.type = RAFT_CONF_CHANGE_REMOVE_NODE, .node_id = 1};

	raft_cluster_leader(c);
	raft_cluster_tick(c, 1);
	raft_rawnode_propose_conf_change(raft_cluster_rawnode(c, 1), &cc);
	raft_cluster_tick(c, 1);
	put(c, 3);
	raft_cluster_tick(c, 1);
	expect_all(c, 3, 1);
	raft_cluster_free(c);
}

/* --- programs of one's own --------------------------------------------------------------------- */

/* Each node counts the messages that it receives, and sends one to the next node per tick. */
struct sender {
	struct raft_cluster *c;
	raft_id id;
	int heard, *alive;
	bool due;
};

static void *sender_start(struct raft_cluster *c, raft_id id, void *arg)
{
	struct sender *t = malloc(sizeof(*t));

	*t = (struct sender){.c = c, .id = id, .alive = arg};
	++*t->alive;
	return t;
}

static void sender_stop(void *node)
{
	--*((struct sender *)node)->alive;
	free(node);
}

static void sender_tick(void *node)
{
	((struct sender *)node)->due = true;
}

static void sender_receive(void *node, struct raft_message *m)
{
	struct sender *t = node;

	EXPECT_EQ(t->id, m->to);
	t->heard++;
	raft_message_free(m);
}

static bool sender_work(void *node)
{
	struct sender *t = node;
	struct raft_message m = {.type = MSG_HEARTBEAT, .from = t->id, .to = t->id % 2 + 1};

	if (!t->due)
		return false;
	t->due = false;
	/* It has received all earlier messages. */
	EXPECT(raft_cluster_send(t->c, &m) == (*t->alive == 2));
	return true;
}

TEST(cluster_runs_programs)
{
	static const struct raft_program program = {
		sender_start, sender_stop, sender_tick, sender_receive, sender_work};
	int alive = 0;
	struct raft_cluster *c = raft_cluster_new(
		&(struct raft_cluster_options){.nodes = 2, .program = &program, .arg = &alive});

	EXPECT_EQ(2, alive);
	EXPECT_STOP("no machine", raft_cluster_leader(c));
	EXPECT_STOP("no machine", raft_cluster_state(c, 1));
	raft_cluster_tick(c, 3);
	raft_cluster_crash(c, 2);
	EXPECT_EQ(1, alive);
	raft_cluster_tick(c, 3);
	raft_cluster_free(c);
	EXPECT_EQ(0, alive);
}
