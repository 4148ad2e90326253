/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Shrinking: the judge of all trials, and the order of the passes.
 *
 * A pass marks actions with edits, and lets trials find out how many of them can be done
 * while the same property still breaks. Each success is recorded anew (shrink_trial.c), so that
 * the passes know what each action does.
 */
#include "lab/sim/shrink/shrink_internal.h"
#include "lab/sim/run/clock.h"

#include <stdlib.h>
#include <string.h>
#include <sys/times.h>
#include <unistd.h>

/* Clocks end the shrinking only if the code under test is very slow, or sleeps. A busy machine
 * reaches neither limit. In seconds: */
#define MAX_CPU_SECONDS 40
#define MAX_WALL_SECONDS 600

/* worked returns the processor time of this process and of its trials. */
static double worked(void)
{
	struct tms t;

	times(&t);
	return (double)(t.tms_utime + t.tms_stime + t.tms_cutime + t.tms_cstime) /
	       (double)sysconf(_SC_CLK_TCK);
}

bool shrink_out_of_time(const struct shrink *s)
{
	return s->work >= s->work_end || worked() >= s->worked_end ||
	       clock_seconds(CLOCK_MONOTONIC) >= s->end;
}

/* ---- Work budget ------------------------------------------------------------------ */

/* The budget is counted in actions played, so that a run shrinks to the same result on every
 * machine, busy or not. An ordinary machine plays this many actions in a second. */
#define WORK_SECOND 1000000
/* The start and the end of a run cost as much as this many actions. */
#define WORK_RUN 100
/* The cost of waiting for a run that hangs. */
#define WORK_HANG 12000

static struct sim_action *calm_of(const struct sim_actions *actions)
{
	struct sim_action *last = actions->len > 0 ? &actions->v[actions->len - 1] : NULL;

	return last && last->kind == SIM_CALM ? last : NULL;
}

static uint64_t work_of(const struct sim_schedule *trial, const struct sim_failure *f)
{
	const struct sim_action *calm = calm_of(&trial->actions);
	uint64_t work = WORK_RUN + trial->actions.len;

	if (f->property && f->property != SIM_PROGRESS && f->property != SIM_LINEARIZABILITY)
		work = WORK_RUN + RAFT_MIN(f->step, trial->actions.len);
	else if (calm)
		work += sim_options_nodes(&trial->options) *
			(f->property == SIM_PROGRESS ? calm->times : trial->options.election_tick);
	return work + (f->property == SIM_HANG ? WORK_HANG : 0);
}

/* A run that has lost this part of its length since the last check gets a larger budget. */
#define FAST_PART 8

/* extend_budget allows more work if the run still shrinks fast. */
static void extend_budget(struct shrink *s)
{
	uint64_t end = s->work + s->work_budget / 4;

	if (s->attempt > 0)
		return;
	if (s->fast_len > 0 && s->len > s->fast_len - s->fast_len / FAST_PART)
		return;
	s->fast_len = s->len;
	if (end > s->work_end)
		s->work_end = RAFT_MIN(end, 2 * s->work_budget);
}

/* ---- Trials ---------------------------------------------------------------------- */

/* fails plays the first len actions. *step is where it failed. */
static bool fails(struct shrink *s, const struct sim_options *o, const struct sim_actions *actions,
	size_t len, size_t *step)
{
	struct sim_schedule trial = {
		.options = *o,
		.actions = {.v = actions->v, .len = len, .cap = len},
		.expect = s->property,
	};
	struct sim_failure f;

	s->plays++;
	f = s->play(&trial, s->play_arg);
	s->work += work_of(&trial, &f);
	*step = f.step;
	return f.property == s->property;
}

/* How long a calm is, in election timeouts; and how long it is to see whether a cluster is
 * only slow. */
#define CALM_TIMEOUTS 60
#define CALM_LONGER 3

/* fails_for_good plays all actions. A lack of progress counts only if it lasts long, because a
 * correct raft may also be slow in the changed cluster. */
static bool fails_for_good(struct shrink *s, const struct sim_options *o,
	const struct sim_actions *actions, size_t *step)
{
	struct sim_action *calm = s->property == SIM_PROGRESS ? calm_of(actions) : NULL;
	bool yes;

	if (!calm)
		return fails(s, o, actions, actions->len, step);
	calm->times = CALM_TIMEOUTS * o->election_tick;
	if (!fails(s, o, actions, actions->len, step))
		return false;
	if (s->slow)
		return true;
	calm->times *= CALM_LONGER;
	yes = fails(s, o, actions, actions->len, step);
	calm->times /= CALM_LONGER;
	return yes;
}

/* shortest returns the length of the shortest prefix that fails.
 * Requires: the whole run fails. */
static size_t shortest(
	struct shrink *s, const struct sim_options *o, const struct sim_actions *actions)
{
	size_t low = 0, high = actions->len, step; /* low do not fail, high do */

	if (high > 0 && !fails(s, o, actions, high - 1, &step))
		return high;
	while (low + 1 < high) {
		size_t mid = low + (high - low) / 2;

		if (fails(s, o, actions, mid, &step))
			high = mid;
		else
			low = mid;
	}
	return high;
}

static void take(struct shrink *s, const struct sim_options *o, const struct sim_actions *actions,
	size_t len, const size_t *from)
{
	struct shrink_item *v = raft_calloc(len + 1, sizeof(*v));

	for (size_t i = 0; i < len; i++) {
		if (from)
			v[i] = s->v[from[i]];
		if (v[i].now)
			v[i].edit = SHRINK_KEEP;
		v[i].a = actions->v[i];
	}
	free(s->v);
	s->v = v;
	s->len = len;
	s->options = *o;
	shrink_record(s);
}

bool shrink_try(struct shrink *s, const struct sim_options *o, struct sim_actions *actions,
	const size_t *from)
{
	/* Is the failure's step the action that breaks the property? */
	bool ends_in_step = s->property != SIM_LINEARIZABILITY && s->property != SIM_CRASHED &&
			    s->property != SIM_HANG;
	size_t step;
	bool works = !shrink_out_of_time(s) && fails_for_good(s, o, actions, &step);

	if (works && ends_in_step) {
		take(s, o, actions, actions->len, from);
		s->len = RAFT_MIN(s->len, step + 1); /* it counts what happened */
	} else if (works) {
		take(s, o, actions, shortest(s, o, actions), from);
	}
	if (works)
		extend_budget(s);
	sim_actions_free(actions);
	return works;
}

/* ---- The order of the passes --------------------------------------------------------- */

/* A run is cut into this many parts before each part is looked at more closely. */
#define PARTS 64
#define SHORT 1000

/* The result depends on what was taken away first, so the shrinker starts again a few times. Many
 * more attempts would not find much. */
#define ATTEMPTS 16
#define ATTEMPTS_PLAIN 12

/* coarse shortens a long run first, because the cost of fine passes grows with the length. */
static void coarse(struct shrink *s)
{
	shrink_options(s);
	shrink_groups(s);
	shrink_chunks(s, s->len / PARTS + 1);
	shrink_clocks(s, s->len / PARTS + 1);
	shrink_options(s);
	shrink_groups(s);
	shrink_nodes(s);
	/* A short run usually gets smaller without layers. */
	for (size_t parts = 4; s->len > SHORT || s->attempt >= ATTEMPTS_PLAIN; parts *= 2) {
		if (s->len / parts <= PARTS / 4)
			break;
		shrink_layers(s, parts);
	}
}

/* While a run of this many actions still shrinks fast, the other simplifications wait. */
#define FEW 100

/* fine repeats the passes until they remove nothing more. */
static void fine(struct shrink *s)
{
	bool better = true;

	while (better && !shrink_out_of_time(s)) {
		size_t before = s->len;

		better = shrink_chunks(s, 1);
		better |= shrink_clocks(s, 1);
		if (s->len > FEW && s->len < before - before / FAST_PART)
			continue;
		better |= shrink_options(s);
		better |= shrink_nodes(s);
		better |= shrink_kinds(s);
		better |= shrink_ticks(s);
		better |= shrink_counts(s);
		if (!better)
			better = shrink_pairs(s) || shrink_campaigns(s);
	}
}

/* ---- Attempts --------------------------------------------------------------------------- */

/* If the coarse passes use more than this part of the budget, they run only once, and all
 * attempts begin with their result. */
#define LABOUR 16
/* A run of this many actions is small enough. */
#define SMALL 5

static bool try_whole(struct shrink *s, const struct sim_schedule *from)
{
	struct sim_actions all = {0};

	for (size_t i = 0; i < from->actions.len; i++)
		sim_actions_push(&all, &from->actions.v[i]);
	return shrink_try(s, &from->options, &all, NULL);
}

static bool begin(struct shrink *s, const struct sim_schedule *from)
{
	s->rng.state = s->attempt;
	if (try_whole(s, from))
		return true;
	if (s->property != SIM_PROGRESS || s->slow)
		return false;
	s->slow = true;
	return try_whole(s, from);
}

/* cost measures how hard a run is to read. */
static size_t cost(const struct sim_schedule *s)
{
	size_t sum = sim_options_nodes(&s->options) + s->options.async + s->options.pre_vote +
		     s->options.check_quorum + s->options.lease_reads;

	for (size_t i = 0; i < s->actions.len; i++)
		sum += s->actions.v[i].nth > 0 ? 5 : 4;
	return sum;
}

static struct sim_schedule result(const struct shrink *s)
{
	struct sim_schedule r = {.options = s->options, .expect = s->property};

	for (size_t i = 0; i < s->len; i++)
		sim_actions_push(&r.actions, &s->v[i].a);
	return r;
}

/* keep_smaller makes *best the smaller one of the two. */
static void keep_smaller(struct sim_schedule *best, struct sim_schedule other)
{
	bool better = best->actions.len == 0 || cost(&other) < cost(best);

	sim_actions_free(better ? &best->actions : &other.actions);
	if (better)
		*best = other;
}

size_t sim_shrink(struct sim_schedule *schedule, enum sim_property property, double seconds,
	sim_play *play, void *arg)
{
	struct sim_schedule from = *schedule, middle = {0}, best = {0};
	struct shrink s = {
		.property = property,
		.play = play,
		.play_arg = arg,
		.work_budget = (uint64_t)(seconds * WORK_SECOND),
		.worked_end = worked() + MAX_CPU_SECONDS,
		.end = clock_seconds(CLOCK_MONOTONIC) + MAX_WALL_SECONDS,
	};

	s.work_end = s.work_budget;
	for (; s.attempt < ATTEMPTS && begin(&s, &from); s.attempt++) {
		s.fast_len = s.len;
		coarse(&s);
		if (s.attempt == 0 && s.work > s.work_budget / LABOUR)
			from = middle = result(&s);
		fine(&s);
		shrink_tidy(&s);
		keep_smaller(&best, result(&s));
		if (best.actions.len <= SMALL)
			break;
	}
	if (best.actions.len > 0) {
		memcpy(schedule->actions.v, best.actions.v,
			best.actions.len * sizeof(*best.actions.v));
		schedule->actions.len = best.actions.len;
		schedule->options = best.options;
	}
	sim_actions_free(&best.actions);
	sim_actions_free(&middle.actions);
	free(s.v);
	if (s.record)
		sim_trace_free(s.record);
	return s.plays;
}
