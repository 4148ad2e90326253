/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Tries a repaired Raft: trial SEEDS SCHEDULE...
 *
 * It plays the schedules, which are given as texts, then the seeds and their drills as build/sim
 * does. The Raft runs in a confined process, and its output goes nowhere. The result is one line,
 * with tabs between its fields:
 *
 *	kept    READS  WRITES  JOINT                           (struct run_work)
 *	broken  run|seed|drill  NUMBER  PROMISE  DETAILS
 */
#include "lab/labkit/language.h"
#include "lab/sim/run/guard.h"
#include "lab/sim/schedule/drill.h"

#include <stdlib.h>
#include <string.h>

#define MEMORY (1ull << 30)

/* The confined process shares this with its parent. */
struct tally {
	uint64_t played; /* runs that have kept all promises */
	struct run_work work;
};

struct trial {
	char **schedules;
	uint64_t schedules_len, seeds, all;
	struct run *run;
	struct tally *tally;
};

static void play_text(struct run *run, char *text)
{
	FILE *in = fmemopen(text, strlen(text), "r");
	struct sim_schedule s;
	char error[256];

	if (!in || !sim_schedule_read(in, "the run", &s, error, sizeof(error)))
		abort();
	run_play_schedule(run, s, RUN_ACTIONS);
}

static void play(const struct trial *t, uint64_t i)
{
	uint64_t seed = i + 1 - t->schedules_len;
	struct sim_options o = sim_options_draw(seed);

	if (i < t->schedules_len)
		play_text(t->run, t->schedules[i]);
	else if (seed <= t->seeds)
		run_play_seed(t->run, &o, seed, RUN_ACTIONS);
	else
		run_play_drill(t->run, seed - t->seeds, RUN_ACTIONS);
}

static void play_all(const struct trial *t)
{
	for (; t->tally->played < t->all; t->tally->played++) {
		play(t, t->tally->played);
		if (t->run->failure.property)
			return;
		if (t->run->history_undecided) /* answers that nobody has checked are no work */
			continue;
		t->tally->work.reads += t->run->work.reads;
		t->tally->work.writes += t->run->work.writes;
		t->tally->work.joint += t->run->work.joint;
	}
}

static void print_broken(const struct trial *t)
{
	const struct sim_failure *f = &t->run->failure;
	unsigned long long number = t->tally->played + 1;
	const char *kind = "run";

	if (number > t->schedules_len + t->seeds) {
		number -= t->schedules_len + t->seeds;
		kind = "drill";
	} else if (number > t->schedules_len) {
		number -= t->schedules_len;
		kind = "seed";
	}
	printf("broken\t%s\t%llu\t%s\t%.255s\n", kind, number,
		sim_property_word(f->property ? f->property : SIM_CRASHED),
		sim_failure_text(f, lab_chinese()));
}

int main(int argc, char **argv)
{
	struct trial t = {.run = run_new(), .tally = subprocess_share(sizeof(*t.tally))};

	if (argc < 2)
		return 2;
	lab_speak_as_locale();
	t.seeds = strtoull(argv[1], NULL, 10);
	t.schedules = argv + 2;
	t.schedules_len = (uint64_t)argc - 2;
	t.all = t.schedules_len + t.seeds + DRILLS * t.seeds;
	if (guard_enter(t.run, GUARD_SECONDS, SUBPROCESS_NOWHERE)) {
		subprocess_confine(MEMORY, 0, 3, NULL);
		play_all(&t);
		guard_exit();
	}
	if (t.tally->played < t.all)
		print_broken(&t);
	else
		printf("kept\t%zu\t%zu\t%zu\n", t.tally->work.reads, t.tally->work.writes,
			t.tally->work.joint);
	return 0;
}
