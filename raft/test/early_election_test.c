/* SPDX-License-Identifier: Apache-2.0 */
#include "raft/extra/early_election.h"
#include "raft/test/runner.h"

enum { TURN = 3200, TIMEOUT = 10 * TURN, SOON = TURN / 32 };

/* A member of term 5 without a leader. */
static struct raft_status member(raft_id self, struct raft_conf_state cs)
{
	return (struct raft_status){
		.basic = {.id = self, .hard_state = {.term = 5, .vote = 2}}, .config = cs};
}

static const struct raft_conf_state three = {.voters = {3, {1, 2, 3}}},
				    four = {.voters = {4, {1, 2, 3, 4}}};

/* begun returns a member's early election after this leader is lost at time 1000. */
static struct early_election begun(raft_id self, struct raft_conf_state cs, raft_id lost)
{
	struct raft_status st = member(self, cs);
	struct early_election e = {0};

	early_election_begin(&e, &st, lost, TURN, TIMEOUT, 1000);
	return e;
}

/* asks tells whether the member asks for votes now, given its term and its vote. */
static bool asks(struct early_election *e, raft_term term, raft_id vote, uint64_t now)
{
	struct raft_basic_status st = {.hard_state = {.term = term, .vote = vote}};

	return early_election_asks(e, &st, now);
}

/* expect_asks: it asks at each of these times, the last of which is 0, and at none before. */
static void expect_asks(struct early_election *e, raft_term term, const uint64_t *times)
{
	for (; *times; times++) {
		EXPECT_EQ(*times, e->next);
		EXPECT(!asks(e, term, 2, *times - 1));
		EXPECT(asks(e, term, 2, *times));
	}
}

TEST(early_link_is_dead_when_all_connections_were_closed)
{
	for (int i = 0; i < 16; i++) {
		struct early_link l = {.has_inbound = i & 1,
			.has_outbound = i & 2,
			.refused = i & 4,
			.closed = i & 8};
		EXPECT_EQ(i == 12, early_link_is_dead(&l, 100));
	}
}

TEST(early_link_that_was_broken_off_is_tried_again_for_a_while)
{
	EXPECT(!early_link_is_dead(&(struct early_link){.refused = true, .down_time = 99}, 100));
	EXPECT(early_link_is_dead(&(struct early_link){.refused = true, .down_time = 100}, 100));
	EXPECT(!early_link_is_dead(&(struct early_link){.down_time = 100}, 100));
}

TEST(early_election_lets_members_ask_in_turn)
{
	struct early_election first = begun(1, four, 2), second = begun(3, four, 2),
			      third = begun(4, four, 2);

	expect_asks(&first, 5, (uint64_t[]){1100, 1200, 1400, 1800, 2600, 1100 + 3 * TURN, 0});
	expect_asks(&second, 5, (uint64_t[]){4300, 4400, 4600, 5000, 5800, 4300 + 3 * TURN, 0});
	expect_asks(&third, 5, (uint64_t[]){7500, 0});
}

TEST(early_election_gives_a_candidate_a_turn)
{
	struct early_election first = begun(1, four, 2), second = begun(3, four, 2);

	expect_asks(&first, 5, (uint64_t[]){1100, 0});
	EXPECT(!asks(&first, 6, 1, 1150));
	EXPECT(!asks(&second, 6, 1, 1160));
	expect_asks(&first, 6, (uint64_t[]){1150 + TURN + SOON, 0});
	expect_asks(&second, 6, (uint64_t[]){1160 + 2 * TURN + SOON, 0});
}

/* Over a slow link, its votes arrive when its turn is over. */
TEST(early_election_gives_each_candidate_more_time_than_the_last)
{
	struct early_election e = begun(1, four, 2);
	uint64_t turn = TURN, now = 1100;

	for (raft_term term = 6; term < 9; term++) {
		EXPECT(asks(&e, term - 1, 1, now));
		EXPECT(!asks(&e, term, 1, now));
		EXPECT_EQ(now + turn + turn / 32, e.next);
		now = e.next;
		turn *= 2;
	}
}

TEST(early_election_ends_when_somebody_leads_or_after_a_timeout)
{
	struct early_election e = begun(1, four, 2);
	struct raft_basic_status led = {.hard_state = {.term = 6}, .soft_state = {.lead = 3}};

	EXPECT(!early_election_asks(&e, &led, 1100));
	EXPECT(e.next == EARLY_ELECTION_NEVER);
	EXPECT(!asks(&e, 6, 3, 5000));

	e = begun(1, four, 2);
	uint64_t last = 0;
	while (e.next != EARLY_ELECTION_NEVER) {
		last = e.next;
		asks(&e, 5, 2, e.next);
	}
	EXPECT(last >= 1000 + TIMEOUT && last < 1000 + TIMEOUT + 6 * TURN);
}

TEST(early_election_lets_a_turn_pass_that_was_missed)
{
	struct early_election e = begun(1, four, 2);

	EXPECT(!asks(&e, 5, 2, 1000 + TURN));
	expect_asks(&e, 5, (uint64_t[]){1100 + 3 * TURN, 0});
}

TEST(early_election_waits_for_a_leader_that_is_back)
{
	struct early_election e = begun(3, four, 2);

	early_election_wait(&e, 4000);
	expect_asks(&e, 5, (uint64_t[]){4000 + 2 * TURN + SOON, 0});
	early_election_end(&e);
	early_election_wait(&e, 4000);
	EXPECT(e.next == EARLY_ELECTION_NEVER);
}

/* The one whose turn it is has a shorter log. */
TEST(early_election_goes_on_at_once_if_a_log_is_too_short)
{
	struct early_election second = begun(3, four, 2), third = begun(4, four, 2),
			      last = begun(3, three, 2);

	early_election_refused(&second, 1110); /* it may win without these, so they take turns */
	early_election_refused(&third, 1110);
	EXPECT_EQ(1110 + TURN / 8 + SOON, second.next);
	EXPECT_EQ(1110 + 2 * TURN / 8 + SOON, third.next);
	early_election_refused(&second, 1150); /* its turn is near */
	EXPECT_EQ(1110 + TURN / 8 + SOON, second.next);

	early_election_refused(&last, 1110);
	EXPECT_EQ(1110 + SOON, last.next);
}

/* The candidate's log was long enough for a pre-vote, but then the leader returned briefly. */
TEST(early_election_goes_on_at_once_if_a_candidate_cannot_win)
{
	struct early_election e = begun(3, three, 2);

	EXPECT(!asks(&e, 6, RAFT_NONE, 1150));
	expect_asks(&e, 6, (uint64_t[]){1150 + SOON, 0});

	e = begun(3, four, 2); /* it may win without this one */
	EXPECT(!asks(&e, 6, RAFT_NONE, 1150));
	expect_asks(&e, 6, (uint64_t[]){1150 + 2 * TURN + SOON, 0});
}

/* Another member asks for the candidate's own term, and is refused for that reason. */
TEST(early_election_does_not_disturb_the_candidate_it_has_voted_for)
{
	struct early_election e = begun(3, three, 2);

	EXPECT(!asks(&e, 6, 3, 1150));
	early_election_refused(&e, 1160);
	EXPECT_EQ(1150 + 2 * TURN + SOON, e.next);
}

TEST(early_election_has_a_deposed_leader_ask_at_once)
{
	struct raft_basic_status leads = {.id = 3,
					 .hard_state = {.term = 5, .vote = 3},
					 .soft_state = {.lead = 3,
						 .raft_state = RAFT_STATE_LEADER}},
				 next = {.id = 3, .hard_state = {.term = 6}};
	struct early_election e = {0};

	EXPECT(!early_election_deposes(&e, &next));
	EXPECT(!early_election_deposes(&e, &leads));
	EXPECT(!early_election_deposes(&e, &leads));
	EXPECT(early_election_deposes(&e, &next));
	EXPECT(!early_election_deposes(&e, &next));

	EXPECT(!early_election_deposes(&e, &leads));
	next.hard_state.vote = 1; /* it has handed over the lead */
	EXPECT(!early_election_deposes(&e, &next));
	EXPECT(!early_election_deposes(&e, &leads));
	next = leads; /* it steps down, since it hears of no majority */
	next.soft_state = (struct raft_soft_state){0};
	EXPECT(!early_election_deposes(&e, &next));

	EXPECT_EQ(1000 + SOON, begun(3, three, RAFT_NONE).next);
}

TEST(early_election_knows_a_leader_that_was_deposed_by_its_request)
{
	const struct raft_basic_status st = {.hard_state = {.term = 5}, .soft_state = {.lead = 2}};

	for (int type = MSG_HUP; type <= MSG_FORGET_LEADER; type++)
		EXPECT_EQ(type == MSG_PRE_VOTE || type == MSG_VOTE,
			early_election_leader_asks(
				&st, &(struct raft_message){.type = (enum raft_message_type)type,
					     .from = 2,
					     .term = 6}));
	EXPECT(!early_election_leader_asks(
		&st, &(struct raft_message){.type = MSG_PRE_VOTE, .from = 3, .term = 6}));
	EXPECT(!early_election_leader_asks(
		&st, &(struct raft_message){.type = MSG_PRE_VOTE, .from = 2, .term = 5}));
}

TEST(early_election_counts_all_who_vote)
{
	struct raft_conf_state joint = {
		.voters = {3, {1, 2, 5}}, .voters_outgoing = {3, {1, 2, 3}}, .learners = {1, {4}}};
	struct early_election e = begun(5, joint, 2);

	EXPECT_EQ(2, e.rank);
	EXPECT_EQ(3, e.members);
	e = begun(3, joint, 2);
	EXPECT_EQ(1, e.rank);
	EXPECT(begun(4, joint, 2).next == EARLY_ELECTION_NEVER);
	EXPECT(begun(1, (struct raft_conf_state){.voters = {2, {1, 2}}}, 2).next ==
		EARLY_ELECTION_NEVER);
}
