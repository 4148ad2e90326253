/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exporting runs. exported/ has some, and testdata/exported/ their scripts, which the conformance
 * tests run like all others; what they expect is what etcd's library answers.
 */
#include "lab/sim/export/export_datadriven.h"
#include "raft/test/raft_testing.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static char *read_all(const char *path)
{
	FILE *in = fopen(path, "r");
	char *text = NULL;
	size_t len = 0;

	if (!in)
		FAIL("%s: %s", path, strerror(errno));
	if (getdelim(&text, &len, '\0', in) < 0)
		FAIL("%s is empty", path);
	fclose(in);
	return text;
}

static struct sim_schedule read_run(const char *text)
{
	FILE *in = fmemopen((void *)(size_t)text, strlen(text), "r");
	struct sim_schedule s;
	char error[200];

	if (!sim_schedule_read(in, "run", &s, error, sizeof(error)))
		FAIL("%s", error);
	fclose(in);
	return s;
}

/* expect_script exports exported/NAME.sim. */
static void expect_script(const char *name, size_t want_changed)
{
	char path[200], *run, *want, *got = NULL;
	struct sim_export_loss loss;
	size_t len;
	FILE *out = open_memstream(&got, &len);
	struct sim_schedule s;
	const char *reason;

	snprintf(path, sizeof(path), "lab/sim/export/exported/%s.sim", name);
	run = read_all(path);
	snprintf(path, sizeof(path), "raft/test/testdata/exported/%s.txt", name);
	want = read_all(path);
	s = read_run(run);
	reason = sim_export_datadriven(out, &s, &loss);
	fclose(out);
	EXPECT_STR_EQ("", reason ? reason : "");
	EXPECT_EQ(want_changed, loss.changed);
	EXPECT_EQ(want_changed == 0, loss.first[0] == '\0');
	EXPECT_STR_EQ(want, got);
	sim_schedule_free(&s);
	free(run);
	free(want);
	free(got);
}

TEST(sim_export_as_it_is)
{
	expect_script("exactly", 0);
}

TEST(sim_export_nearest)
{
	expect_script("prevote_checkquorum", 8);
	expect_script("joint_learner", 56);
	expect_script("async_transfer_compact", 21);
}

/* expect_loss: the script is not quite the run, for that reason; "": it is. */
static void expect_loss(const char *reason, const char *run)
{
	struct sim_schedule s = read_run(run);
	FILE *out = fopen("/dev/null", "w");
	struct sim_export_loss loss;

	EXPECT(!sim_export_datadriven(out, &s, &loss));
	EXPECT_STR_EQ(reason, loss.first);
	fclose(out);
	sim_schedule_free(&s);
}

#define SCRIPTLIKE "set election-tick 3\n"

TEST(sim_export_reports_what_is_lost)
{
	expect_loss("a script's nodes have election-tick 3, heartbeat-tick 1, no limit of entries "
		    "per message, and forward proposals",
		"0 campaign 1\n");
	expect_loss("crash 2 at 1.000: a script cannot crash or restart a node",
		SCRIPTLIKE "0 campaign 1\n1 crash 2\n");
	expect_loss("get 1 c1 a at 1.000: a script cannot read",
		SCRIPTLIKE "0 campaign 1\n1 get 1 c1 a\n");
	expect_loss("deliver 1->2 MsgVote at 2.000: a script can only deliver or drop all "
		    "messages of one type for one node together",
		SCRIPTLIKE "0 campaign 1\n1 campaign 3\n2 deliver 1->2 MsgVote\n");
	expect_loss("copy 1->2 MsgVote at 2.000: a script cannot deliver a message twice",
		SCRIPTLIKE "0 campaign 1\n2 copy 1->2 MsgVote\n");
	expect_loss("beat 1 at 1.000: a script has no heartbeat without a tick",
		SCRIPTLIKE "set voters 1\n0 campaign 1\n1 beat 1\n");
	expect_loss("calm 30 at 1.000: a script has no clock, so it cannot express a calm",
		SCRIPTLIKE "0 campaign 1\n1 calm 30\n");
}

/* Two messages of one type for one node go together, if the run delivers both in a row. */
TEST(sim_export_groups)
{
	expect_loss("", SCRIPTLIKE "campaign 1\n"
				   "campaign 3\n"
				   "deliver 1->2 MsgVote\n"
				   "deliver 3->2 MsgVote\n");
}
