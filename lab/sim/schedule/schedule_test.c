/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/sim/schedule/schedule.h"
#include "raft/test/raft_testing.h"

#include <stdlib.h>
#include <string.h>

static bool read_text(const char *text, struct sim_schedule *s, char error[200])
{
	FILE *in = fmemopen((void *)text, strlen(text), "r");
	bool ok = sim_schedule_read(in, "t.sim", s, error, 200);

	fclose(in);
	return ok;
}

static char *written(const struct sim_schedule *s)
{
	char *text;
	size_t len;
	FILE *out = open_memstream(&text, &len);

	sim_schedule_write(out, s);
	fclose(out);
	raft_testing_defer(free, text);
	return text;
}

TEST(sim_schedule_text)
{
	static const char text[] = "set voters 5\n"
				   "set seed 17\n"
				   "expect election-safety\n"
				   "1.500 campaign 1\n"
				   "1.750 deliver 1->2 MsgVote\n"
				   "2.000 deliver 2->1 MsgVoteResp #1\n";
	struct sim_schedule s;
	char error[200];

	EXPECT(read_text(text, &s, error));
	EXPECT_EQ(5, s.options.voters);
	EXPECT_EQ(SIM_ELECTION_SAFETY, s.expect);
	EXPECT_STR_EQ(text, written(&s));
	sim_schedule_free(&s);
}

TEST(sim_schedule_times_and_comments)
{
	struct sim_schedule s;
	char error[200];

	EXPECT(read_text("# a run\n\n  campaign 1 # now\r\n3 tick 2\ntick 3", &s, error));
	EXPECT_EQ(3, s.actions.len);
	EXPECT_EQ(100, s.actions.v[0].at);
	EXPECT_EQ(3000, s.actions.v[1].at);
	EXPECT_EQ(3100, s.actions.v[2].at);
	sim_schedule_free(&s);
}

TEST(sim_schedule_run_elects)
{
	struct sim_schedule s;
	char error[200];
	size_t before;

	EXPECT(read_text("run 30\nput 1 c1 a=5\nrun 5\n", &s, error));
	before = s.actions.len;
	EXPECT(before > 100);
	/* It goes on where it stood: the write is committed, and everybody has it. */
	EXPECT_EQ(SIM_NO_PROPERTY, sim_schedule_play(&s, NULL, NULL).property);
	for (size_t i = 1; i < s.actions.len; i++)
		EXPECT(s.actions.v[i].at >= s.actions.v[i - 1].at);
	sim_schedule_free(&s);
}

static void expect_error(const char *want, const char *text)
{
	struct sim_schedule s;
	char error[200] = "none";

	EXPECT(!read_text(text, &s, error));
	EXPECT_STR_EQ(want, error);
}

TEST(sim_schedule_errors)
{
	expect_error("t.sim:1: it should read: set NAME NUMBER", "set voters");
	expect_error("t.sim:2: voters is 8, but must be from 1 to 7", "\nset voters 8");
	expect_error("t.sim:1: there is no option votes", "set votes 3");
	expect_error("t.sim:1: voters is many, which is not a number", "set voters many");
	expect_error("t.sim:1: there is no property luck", "expect luck");
	expect_error(
		"t.sim:2: options must come before the first action", "campaign 1\nset voters 3");
	expect_error("t.sim:2: its time, 1.000, is before that of the line before, 2.000",
		"2 campaign 1\n1 campaign 2");
	expect_error("t.sim:1: it should read: run TICKS, with at most 10000", "run 10001");
	expect_error("t.sim:1: it should read: run TICKS, with at most 10000", "run 4294967297");
	expect_error("t.sim:1: there is no action fly", "fly 1");
	expect_error("t.sim:1: lease-reads need check-quorum", "set lease-reads 1");
	expect_error("t.sim:2: there is no node 4: there are 3", "campaign 1\ntick 4");
}

/* Editors of Windows put a mark in front; and what is no text is not taken for an empty one. */
TEST(sim_schedule_bytes)
{
	static const char zeros[] = "\0\0\0\0";
	struct sim_schedule s;
	FILE *in = fmemopen((void *)zeros, sizeof(zeros), "r");
	char error[200];

	EXPECT(read_text("\xef\xbb\xbfset voters 5\r\ncampaign 1\r\n", &s, error));
	EXPECT_EQ(5, s.options.voters);
	EXPECT_EQ(1, s.actions.len);
	sim_schedule_free(&s);
	EXPECT(!sim_schedule_read(in, "t.sim", &s, error, sizeof(error)));
	EXPECT_STR_EQ("t.sim:1: this is not text", error);
	fclose(in);
}

/* The schedule of a random run replays the same run. */
TEST(sim_schedule_replays_chance)
{
	for (uint64_t seed = 1; seed <= runner_cases(20); seed++) {
		struct sim_schedule s = {0};
		struct sim_actions done = {0};
		struct sim_failure want = sim_schedule_of_seed(seed, &s), got;

		TEST_CASE("seed %llu", (unsigned long long)seed);
		got = sim_schedule_play(&s, NULL, &done);
		EXPECT_EQ(want.property, got.property);
		EXPECT_EQ(want.step, got.step);
		EXPECT_EQ(s.actions.len, done.len);
		sim_actions_free(&done);
		sim_schedule_free(&s);
	}
}
