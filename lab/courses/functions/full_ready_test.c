/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Full Readys, for parts 2B and 3B. A simulated node takes a Ready after each event, so its Readys
 * are small. A real node that is busy handles many events first. Here a node gets each combination
 * of some events, the fewest first, and checked_node.h judges how its Ready is handled.
 */
#include "lab/courses/functions/checked_node.h"
#include "lab/labkit/call.h"
#include "lab/labkit/labkit.h"

#define LENGTH(array) (sizeof(array) / sizeof(*(array)))

/* --- events ----------------------------------------------------------------------------------- */

static struct entry_id last_of(const struct raft_rawnode *rn)
{
	return raft_log_last_entry_id(&rn->raft->raft_log);
}

static void deliver(struct raft_rawnode *rn, struct raft_message m)
{
	m.to = CHECKED_ID;
	EXPECT(raft_rawnode_step(rn, &m) == RAFT_OK);
}

/* from_leader makes a message of the node's leader. It deposes the node if that leads. */
static struct raft_message from_leader(const struct raft_rawnode *rn, enum raft_message_type type)
{
	const struct raft *r = rn->raft;

	if (r->state == RAFT_STATE_LEADER)
		return (struct raft_message){.type = type, .from = 1, .term = r->term + 1};
	return (struct raft_message){.type = type, .from = r->lead ? r->lead : 1, .term = r->term};
}

/* append delivers the MsgApp m, whose only entry follows prev. */
static void append(struct raft_rawnode *rn, struct raft_message m, struct entry_id prev)
{
	m.index = prev.index;
	m.log_term = prev.term;
	m.entries.v[0].index = prev.index + 1;
	m.entries.v[0].term = m.term;
	deliver(rn, m);
}

static void get_empty_entry(struct raft_rawnode *rn, enum raft_entry_type type)
{
	struct raft_message m = from_leader(rn, MSG_APP);

	raft_entries_push(&m.entries, &(struct raft_entry){.type = type});
	append(rn, m, last_of(rn));
}

static void get_entry(struct raft_rawnode *rn)
{
	struct raft_message m = from_leader(rn, MSG_APP);

	lab_push_letter(&m.entries, 'a');
	append(rn, m, last_of(rn));
}

static void get_three_entries(struct raft_rawnode *rn)
{
	get_entry(rn);
	get_empty_entry(rn, RAFT_ENTRY_CONF_CHANGE);
	get_empty_entry(rn, RAFT_ENTRY_NORMAL);
}

static void get_hundred_entries(struct raft_rawnode *rn)
{
	for (int i = 0; i < 100; i++)
		get_entry(rn);
}

static void get_replacement(struct raft_rawnode *rn)
{
	struct raft_log *l = &rn->raft->raft_log;
	struct raft_message m = {.type = MSG_APP, .from = 3, .term = rn->raft->term + 1};
	struct entry_id committed = {.index = l->committed};

	EXPECT(raft_log_term(l, committed.index, &committed.term) == RAFT_OK);
	lab_push_letter(&m.entries, 'b');
	append(rn, m, committed);
}

static void get_snapshot_with(struct raft_rawnode *rn, struct raft_conf_state members)
{
	struct raft_message m = from_leader(rn, MSG_SNAP);
	struct raft_snapshot_metadata metadata = {
		.conf_state = members, .index = last_of(rn).index + 2, .term = m.term};

	m.snapshot = raft_snapshot_new(&metadata, NULL);
	deliver(rn, m);
}

static void get_snapshot(struct raft_rawnode *rn)
{
	get_snapshot_with(rn, (struct raft_conf_state){.voters = {.len = 3, .id = {1, 2, 3}}});
}

static void become_learner(struct raft_rawnode *rn)
{
	get_snapshot_with(rn, (struct raft_conf_state){.voters = {.len = 2, .id = {1, 3}},
				      .learners = {.len = 1, .id = {CHECKED_ID}}});
}

static void get_heartbeat(struct raft_rawnode *rn)
{
	deliver(rn, from_leader(rn, MSG_HEARTBEAT));
}

static void learn_commit(struct raft_rawnode *rn)
{
	struct raft_message m = from_leader(rn, MSG_APP);

	m.index = last_of(rn).index;
	m.log_term = last_of(rn).term;
	m.commit = m.index;
	deliver(rn, m);
}

/* The second read has to wait for an entry that the node does not know as committed. */
static void get_two_reads(struct raft_rawnode *rn)
{
	for (raft_index ahead = 0; ahead < 2; ahead++) {
		struct raft_message m = from_leader(rn, MSG_READ_INDEX_RESP);

		m.index = rn->raft->raft_log.committed + ahead;
		lab_push_letter(&m.entries, 'r');
		deliver(rn, m);
	}
}

static void refuse_vote(struct raft_rawnode *rn)
{
	deliver(rn, (struct raft_message){.type = MSG_VOTE, .from = 3, .term = rn->raft->term + 1});
}

/* The Ready has no message, unless other events follow. */
static void learn_term(struct raft_rawnode *rn)
{
	struct raft_message m = {.type = MSG_APP_RESP, .from = 3, .term = rn->raft->term + 1};

	deliver(rn, m);
}

/* The node votes in its current term if it still can. */
static void vote(struct raft_rawnode *rn)
{
	struct raft_message m = {.type = MSG_VOTE, .from = 1, .term = rn->raft->term};

	if (rn->raft->vote != RAFT_NONE)
		m.term++;
	m.index = last_of(rn).index;
	m.log_term = last_of(rn).term;
	deliver(rn, m);
}

static void time_out(struct raft_rawnode *rn)
{
	EXPECT(raft_rawnode_campaign(rn) == RAFT_OK);
}

static void time_out_with_pre_vote(struct raft_rawnode *rn)
{
	rn->raft->pre_vote = true;
	time_out(rn);
}

static void get_acknowledgement(struct raft_rawnode *rn)
{
	struct raft_message m = {.type = MSG_APP_RESP, .from = 1, .term = rn->raft->term};

	m.index = last_of(rn).index;
	deliver(rn, m);
}

static void propose(struct raft_rawnode *rn)
{
	EXPECT(raft_rawnode_propose(rn, "c", 1) == RAFT_OK);
}

struct event {
	void (*run)(struct raft_rawnode *rn);
	const char *en, *zh;
};

static const struct event follower_events[] = {
	{refuse_vote, "refuses a vote in a new term", "在新的任期拒绝投票"},
	{vote, "grants a vote", "投出选票"},
	{get_snapshot, "gets a snapshot", "收到一个快照"},
	{get_three_entries, "gets three entries", "收到三个日志条目"},
	{get_replacement, "gets a new leader's entry in place of its uncommitted ones",
		"收到新领导者的日志条目，取代未提交的条目"},
	{learn_commit, "learns that its log is committed", "得知自己的日志已提交"},
	{get_entry, "gets an entry", "收到一个日志条目"},
	{get_two_reads, "gets the answers to two reads", "收到两次读取的回答"},
	{time_out, "reaches its election timeout", "选举超时"},
};

static const struct event leader_events[] = {
	{get_acknowledgement, "gets an acknowledgement of its log", "收到对其日志的确认"},
	{propose, "gets a proposal", "收到一个提议"},
	{learn_term, "learns of a new term", "得知有新的任期"},
	{vote, "votes for another node", "投票给另一个节点"},
	{get_snapshot, "gets a new leader's snapshot", "收到新领导者的快照"},
	{get_entry, "gets a new leader's entry", "收到新领导者的日志条目"},
	{time_out, "is asked to campaign", "被要求发起选举"},
};

/* These have their own list, because each event of a list doubles its combinations. */
static const struct event more_follower_events[] = {
	{get_heartbeat, "gets a heartbeat", "收到一个心跳"},
	{become_learner, "gets a snapshot in which it is a learner",
		"收到一个快照，在其中它是 learner"},
	{get_entry, "gets an entry", "收到一个日志条目"},
	{vote, "grants a vote", "投出选票"},
	{time_out_with_pre_vote, "reaches its election timeout, with pre-vote",
		"选举超时（启用了预投票）"},
};

static const struct event burst_events[] = {
	{get_hundred_entries, "gets a hundred entries", "收到一百个日志条目"},
	{learn_commit, "learns that its log is committed", "得知自己的日志已提交"},
};

/* --- combinations ----------------------------------------------------------------------------- */

/* A scenario is tried with each subset of its events, in their order. */
struct scenario {
	bool leads; /* before the events */
	const struct event *events;
	int len;
};

static const struct scenario scenarios[] = {
	{false, follower_events, LENGTH(follower_events)},
	{true, leader_events, LENGTH(leader_events)},
	{false, more_follower_events, LENGTH(more_follower_events)},
	{false, burst_events, LENGTH(burst_events)},
};

static void elect(struct checked_node *n)
{
	struct raft_rawnode *rn = checked_node_rawnode(n);

	time_out(rn);
	checked_node_handle_ready(n);
	deliver(rn,
		(struct raft_message){.type = MSG_VOTE_RESP, .from = 1, .term = rn->raft->term});
	checked_node_handle_ready(n);
}

/* fill_ready lets some events happen, and describes them. Bit i of `chosen` is for event i. */
static void fill_ready(struct checked_node *n, const struct scenario *scenario, unsigned chosen)
{
	struct raft_rawnode *rn = checked_node_rawnode(n);
	struct lab_text about = {.len = 0};
	const char *separator = "";

	if (scenario->leads)
		elect(n);
	lab_text_either(&about,
		"Node %d is %s in term %llu, and its log ends at entry %llu. Before its next Ready, it ",
		"节点 %d 是%s，任期是 %llu，日志止于条目 %llu。在下一个 Ready 之前，它", CHECKED_ID,
		lab_role(rn->raft->state), rn->raft->term, last_of(rn).index);
	for (int i = 0; i < scenario->len; i++) {
		const struct event *event = &scenario->events[i];

		if (!(chosen >> i & 1))
			continue;
		event->run(rn);
		lab_text_add(&about, "%s%s", separator, WORDS(event->en, event->zh));
		separator = WORDS(", then ", "，然后");
	}
	lab_text_either(&about, ".", "。");
	lab_about(about.s);
}

static void try_scenario(const struct scenario *scenario, void (*handle)(struct checked_node *n))
{
	for (int events = 1; events <= scenario->len; events++) {
		for (unsigned chosen = 1; chosen < 1U << scenario->len; chosen++) {
			if (__builtin_popcount(chosen) != events)
				continue;
			struct checked_node *n = checked_node_new();

			LAB_AS_REFERENCE(fill_ready(n, scenario, chosen));
			handle(n);
			checked_node_free(n);
		}
	}
}

static void try_scenarios(void (*handle)(struct checked_node *n))
{
	lab_call_ignore();
	for (size_t i = 0; i < LENGTH(scenarios); i++)
		try_scenario(&scenarios[i], handle);
}

LAB_TEST(TestOneReadyForManyMessages2B)
{
	try_scenarios(checked_node_handle_ready);
}

LAB_TEST(TestOneRoundForManyMessages3B)
{
	try_scenarios(checked_node_run_round);
}
