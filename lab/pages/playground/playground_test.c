/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/pages/playground/playground.h"
#include "lab/sim/schedule/schedule.h"
#include "raft/test/raft_testing.h"

#include <stdlib.h>
#include <string.h>

static void deferred_playground(void *pg)
{
	playground_free(pg);
}

/* play begins a run that lasts until the end of the test. */
static struct playground *play(const char *text)
{
	struct playground *pg = playground_new();
	const char *error;

	raft_testing_defer(deferred_playground, pg);
	error = playground_begin(pg, text);
	if (error)
		FAIL("%s: %s", text, error);
	return pg;
}

/* updates_of returns the updates as a text that lasts as long. */
static const char *updates_of(struct playground *pg)
{
	char *text;
	size_t len;
	FILE *f = open_memstream(&text, &len);

	playground_updates(pg, f);
	fclose(f);
	raft_testing_defer(free, text);
	return text;
}

static const char five[] = "set voters 5\nset election-tick 5\n";

/* A run with some of everything. */
static struct playground *play_a_lot(void)
{
	struct playground *pg = play(five);

	playground_advance(pg, 20000);
	EXPECT(!playground_intervene(pg, "put 1 a=5"));
	EXPECT(!playground_intervene(pg, "cut 1->2"));
	playground_advance(pg, 23456);
	EXPECT(!playground_intervene(pg, "crash 3"));
	for (int i = 0; i < 50; i++)
		EXPECT(playground_step(pg));
	EXPECT(!playground_intervene(pg, "pause 4"));
	playground_advance(pg, 40000);
	EXPECT(!playground_intervene(pg, "resume 4"));
	EXPECT(!playground_intervene(pg, "get 2 a"));
	playground_advance(pg, 50000);
	return pg;
}

/* A run is a text: who has it sees the same. */
TEST(playground_text_is_the_run)
{
	struct playground *pg = play_a_lot(), *again = play(playground_text(pg));

	EXPECT_STR_EQ(playground_text(pg), playground_text(again));
	EXPECT_STR_EQ(updates_of(pg), updates_of(again));
	playground_advance(pg, 60000);
	playground_advance(again, 60000);
	EXPECT_STR_EQ(updates_of(pg), updates_of(again));
}

/* build/sim --replay reads it as a schedule, and does the same actions. */
TEST(playground_text_is_a_schedule)
{
	const char *text = playground_text(play_a_lot()), *updates;
	FILE *in = fmemopen((void *)(uintptr_t)text, strlen(text), "r");
	struct sim_schedule s;
	char error[200], action[SIM_ACTION_TEXT];

	EXPECT(sim_schedule_read(in, "run.sim", &s, error, sizeof(error)));
	fclose(in);
	updates = updates_of(play(text));
	EXPECT(s.actions.len > 500);
	for (size_t i = 0; i < s.actions.len; i++) {
		char wanted[SIM_ACTION_TEXT + 8];

		snprintf(wanted, sizeof(wanted), "\"x\":\"%s\"",
			sim_action_format(&s.actions.v[i], action));
		updates = strstr(updates, wanted);
		if (!updates)
			FAIL("action %zu, %s, is not in the news", i, wanted);
		updates++;
	}
	EXPECT(!strstr(updates, "\"x\":\""));
	sim_schedule_free(&s);
}

static size_t begun[8], begun_len;

static void begins(size_t event)
{
	if (begun_len < sizeof(begun) / sizeof(*begun))
		begun[begun_len++] = event;
}

/* The five nodes' starts have numbers, too. */
TEST(playground_again_reports_which_event_begins)
{
	struct playground *pg = play_a_lot();
	const char *before = updates_of(pg);

	begun_len = 0;
	playground_again(pg, 6, begins);
	EXPECT_EQ(4, begun_len);
	EXPECT_EQ(0, begun[0]);
	EXPECT_EQ(5, begun[1]);
	EXPECT_EQ(6, begun[2]);
	EXPECT_EQ(SIZE_MAX, begun[3]);
	EXPECT(strstr(before, "\"events\":[{"));
	EXPECT(strstr(updates_of(pg), "\"events\":[]"));
}

TEST(playground_updates_have_only_new_events)
{
	struct playground *pg = play(five);
	const char *first = updates_of(pg), *then;

	EXPECT(strstr(first, "\"k\":\"start\""));
	EXPECT(strstr(first, "\"failure\":null"));
	EXPECT_STR_EQ("{\"now\":0,\"events\":[],\"changed\":[],\"messages\":[],\"ops\":[],"
		      "\"failure\":null,\"missions\":null}",
		updates_of(pg));
	EXPECT(!playground_intervene(pg, "campaign 1"));
	then = updates_of(pg);
	EXPECT(strstr(then, "\"x\":\"campaign 1\""));
	EXPECT(strstr(then, "\"y\":\"MsgVote\""));
	EXPECT(strstr(then, "\"due\":"));
	playground_advance(pg, 600);
	EXPECT(strstr(updates_of(pg), "\"changed\":[[0,{\"f\":1,"));
}

TEST(playground_updates_report_answers)
{
	struct playground *pg = play(five);
	const char *asked, *answered;

	playground_advance(pg, 20000);
	EXPECT(!playground_intervene(pg, "put 1 a=5"));
	asked = updates_of(pg);
	EXPECT(strstr(asked, "\"ops\":[[0,{") && !strstr(asked, "\"ret\""));
	playground_advance(pg, 25000);
	answered = updates_of(pg);
	EXPECT(strstr(answered, "\"ops\":[[0,{") && strstr(answered, "\"ret\""));
	EXPECT(strstr(updates_of(pg), "\"ops\":[]"));
}

/* It may have been another raft.c: what can't happen is passed over, and stays. */
TEST(playground_skips_impossible_interventions)
{
	struct playground *pg = play("live\n3.000 restart 2\n4.000 stop\n5.000 stop\n");

	EXPECT_STR_EQ("live\n3.000 restart 2\n5.000 stop\n", playground_text(pg));
	EXPECT_STR_EQ("that cannot happen now", playground_intervene(pg, "restart 2"));
	EXPECT_STR_EQ("live\n3.000 restart 2\n5.000 stop\n", playground_text(pg));
}

TEST(playground_says_what_is_wrong_with_a_text)
{
	static const char *const texts[][2] = {
		{"set voters 12", "run:1: voters is 12, but must be from 1 to 7"},
		{"set voters 3\nfly", "run:2: there is no action fly"},
		{"live\n5 crash 2\n4 crash 1", "its time is before that of the line before"},
		{"\x01", "run:1: this is not text"},
	};

	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		struct playground *pg = playground_new();

		EXPECT_STR_EQ(texts[i][1], playground_begin(pg, texts[i][0]));
		playground_free(pg);
	}
}
