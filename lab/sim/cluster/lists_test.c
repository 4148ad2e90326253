/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each plan harms a client if the application makes one wrong decision, and no client otherwise.
 */
#include "lab/sim/search/plan.h"
#include "raft/test/raft_testing.h"

static bool skips_old(uint32_t seq, uint32_t last_applied)
{
	return seq <= last_applied;
}

static bool skips_last(uint32_t seq, uint32_t last_applied)
{
	return seq == last_applied;
}

static bool skips_all_but_next(uint32_t seq, uint32_t last_applied)
{
	return seq != last_applied + 1;
}

static bool fails_after_commit(const struct sim_open_write *write)
{
	return write->applied_term > write->term;
}

static bool fails_in_new_term(const struct sim_open_write *write)
{
	return write->node_term > write->term;
}

static bool fails_at_its_index(const struct sim_open_write *write)
{
	return write->applied >= write->index;
}

static void expect_harm(enum harm_kind kind, struct sim_client_rules wrong, const char *text)
{
	static const struct sim_client_rules right = {skips_old, fails_after_commit};
	struct plan plan;

	EXPECT(plan_parse(text, &plan));
	plan.client_rules = &wrong;
	EXPECT_EQ(kind, plan_play(&plan, NULL).harm.kind);
	plan.client_rules = &right;
	EXPECT_EQ(HARM_NONE, plan_play(&plan, NULL).harm.kind);
}

TEST(lists_show_a_late_copy_among_many_writes)
{
	struct sim_client_rules rules = {skips_last, fails_after_commit};

	expect_harm(HARM_TWICE, rules, "3: elect 1 2 1, write 1 - 300, retry 1 - 200, copy 1 2 0");
}

TEST(lists_number_the_writes_of_each_client)
{
	struct sim_client_rules rules = {skips_all_but_next, fails_after_commit};

	expect_harm(HARM_SKIPPED, rules,
		"3: elect 1 2 1, write 1 - 1, elect 2 3 1, next 2 - 1, copy 2 3 0");
	expect_harm(HARM_NONE, rules,
		"3: elect 1 2 1, write 1 - 1, elect 2 3 1, write 2 - 1, copy 2 3 0");
}

TEST(lists_show_a_failed_write_that_is_applied)
{
	struct sim_client_rules rules = {skips_old, fails_in_new_term};

	expect_harm(HARM_REVIVED, rules,
		"3: elect 1 2 1, write 1 - 1, copy 1 2 1, elect 2 1 1, copy 2 1 0");
}

TEST(lists_show_a_client_without_an_answer)
{
	struct sim_client_rules rules = {skips_old, fails_at_its_index};

	expect_harm(
		HARM_NO_ANSWER, rules, "3: elect 1 2 1, write 1 - 1, elect 2 3 1, recover 2 - 0");
}
