/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Telling, in a process that the code under test may take down with it.
 */
#include "lab/sim/summary.h"
#include "lab/sim/guard.h"
#include "lab/sim/play.h"
#include "lab/timeline/story.h"
#include "lab/sim/timeline.h"
#include "lab/labkit/language.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* ---- What the nodes are ----------------------------------------------------------------- */

static const char *state_of(const struct raft *r)
{
	if (!r)
		return WORDS("down", "已停机");
	switch (r->state) {
	case RAFT_STATE_FOLLOWER:
		return "follower";
	case RAFT_STATE_CANDIDATE:
		return "candidate";
	case RAFT_STATE_LEADER:
		return "leader";
	default:
		return "pre-candidate";
	}
}

static void show_node(FILE *out, const struct sim *sim, raft_id id)
{
	const struct sim_node *n = &sim->node[id];
	const struct raft *r = sim_raft(sim, id);

	fprintf(out, WORDS("  node %llu: %s", "  节点 %llu：%s"), (unsigned long long)id,
		state_of(r));
	if (r)
		fprintf(out,
			WORDS(", term %llu, vote %llu, leader %llu, committed %llu, applied %llu, "
			      "log up to %llu",
				"，任期 %llu，投给 %llu，leader %llu，已提交 %llu，已应用 %llu，"
				"日志到 %llu"),
			(unsigned long long)r->term, (unsigned long long)r->vote,
			(unsigned long long)r->lead, (unsigned long long)r->raft_log.committed,
			(unsigned long long)n->applied,
			(unsigned long long)raft_log_last_index((struct raft_log *)&r->raft_log));
	putc('\n', out);
}

void summary_print_nodes(FILE *out, const struct sim *sim)
{
	for (raft_id id = 1; id <= sim->nodes; id++)
		show_node(out, sim, id);
}

/* Where show_nodes writes, which takes no argument of ours. */
static struct summary *showing;

static void show_nodes(const struct sim *sim)
{
	FILE *out = fmemopen(showing->nodes, sizeof(showing->nodes), "w");

	if (!out)
		return;
	summary_print_nodes(out, sim);
	fclose(out);
}

/* ---- The story ---------------------------------------------------------------------------- */

/* The last line tells of no event, but of what went wrong. */
static void write_story(struct summary *s, const struct sim_trace *trace, const struct blame *blame)
{
	FILE *out = fmemopen(s->story, sizeof(s->story), "w");
	struct sim_story story;

	if (!out)
		return;
	sim_story_tell(trace, lab_chinese(), &story);
	for (size_t i = 0; i < story.len; i++) {
		bool left = blame && blame->event == story.line[i].event && i + 1 < story.len;

		fprintf(out, "  %2zu. %s%s\n", i + 1, story.line[i].text,
			left ? WORDS("  <-- here you left the path", "  <-- 从这里走偏") : "");
	}
	sim_story_free(&story);
	fclose(out);
}

/* ---- Together ------------------------------------------------------------------------------- */

static void make(struct summary *t, const struct run *run, const char *page,
	const struct command *again, const struct blame *blame)
{
	struct sim_trace *trace;

	showing = t;
	trace = play_traced(run, show_nodes);
	write_story(t, trace, blame);
	guard_end_output();
	if (page)
		timeline_write(page, trace, again, blame, t->error, sizeof(t->error));
}

void summary_make(struct summary *t, const struct run *run, const char *page,
	const struct command *again, const struct blame *blame)
{
	struct run *copy = run_new(); /* the guard's verdict is not the run's */
	int output = memfd_create("sim", MFD_CLOEXEC);
	pid_t pid;

	*t = (struct summary){0};
	run_take(copy, run);
	pid = guard_fork(copy, 10 * GUARD_SECONDS, output);
	if (pid == 0) {
		make(t, run, page, again, blame);
		guard_exit();
	}
	if (!guard_wait(copy, pid) && page && !t->error[0])
		snprintf(t->error, sizeof(t->error), "%s", copy->failure.text);
	if (pread(output, t->printed, sizeof(t->printed) - 1, 0) < 0)
		t->printed[0] = '\0';
	close(output);
	run_free(copy);
}
