/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Schedules: files of options and actions.
 */
#include "lab/sim/schedule/schedule.h"
#include "lab/sim/chaos/chaos.h"
#include "lab/sim/schedule/live.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

/* An action without a time happens this long after the previous action. */
#define STEP (SIM_TICK / 10)

/* The most ticks of one line `run`. */
#define MAX_RUN 10000

struct reader {
	struct sim_schedule *s;
	bool begun; /* there was an action */
	/* Plays the schedule from the first `run` or `live` on, because these need the cluster's
	 * state. Before that, sim is NULL. live is NULL while nothing happens by itself. */
	struct sim_going_on run;
	unsigned runs;
	const char *file;
	unsigned line;
	char *error;
	size_t error_len;
};

RAFT_PRINTF(2, 3)
static bool complain(struct reader *r, const char *fmt, ...)
{
	va_list args;
	int n = snprintf(r->error, r->error_len, "%s:%u: ", r->file, r->line);

	va_start(args, fmt);
	if (n >= 0 && (size_t)n < r->error_len)
		vsnprintf(r->error + n, r->error_len - (size_t)n, fmt, args);
	va_end(args);
	return false;
}

static bool read_set(struct reader *r, char *rest)
{
	char name[40], number[40], more[2];
	const char *error;

	if (r->begun)
		return complain(r, "options must come before the first action");
	if (sscanf(rest, "%39s %39s %1s", name, number, more) != 2)
		return complain(r, "it should read: set NAME NUMBER");
	error = sim_options_set(&r->s->options, name, number);
	return error ? complain(r, "%s", error) : true;
}

static bool read_expect(struct reader *r, char *rest)
{
	char word[40], more[2];

	if (sscanf(rest, "%39s %1s", word, more) != 1)
		return complain(r, "it should read: expect PROPERTY");
	for (int p = SIM_NO_PROPERTY + 1; p <= SIM_HANG; p++)
		if (strcmp(word, sim_property_word((enum sim_property)p)) == 0) {
			r->s->expect = (enum sim_property)p;
			return true;
		}
	return complain(r, "there is no property %s", word);
}

static bool begin(struct reader *r)
{
	const char *error = sim_options_check(&r->s->options);

	if (error)
		return complain(r, "%s", error);
	r->begun = true;
	return true;
}

void (*sim_schedule_playing)(const struct sim_schedule *s, size_t n);

static void notify_playing(const struct reader *r, size_t n)
{
	if (sim_schedule_playing)
		sim_schedule_playing(r->s, n);
}

/* play_along plays the actions read so far, and records them if asked. It is called only when
 * needed, because the schedule may crash the program. */
static void play_along(struct reader *r, bool recorded)
{
	uint64_t at = r->run.at;

	if (r->run.sim && !recorded)
		return;
	sim_going_on_free(&r->run);
	r->run.at = at;
	r->run.sim = sim_new(&r->s->options);
	if (recorded) {
		r->run.trace = sim_trace_new();
		sim_trace_begin(r->run.trace, r->run.sim);
	}
	for (size_t i = 0; i < r->s->actions.len; i++) {
		notify_playing(r, i + 1);
		sim_do(r->run.sim, &r->s->actions.v[i]);
	}
	r->run.at = RAFT_MAX(r->run.at, r->run.sim->now);
}

/* fits complains if a schedule can't have that many actions. */
__attribute__((warn_unused_result)) static bool fits(struct reader *r, size_t actions)
{
	if (actions <= SIM_SCHEDULE_ACTIONS_MAX)
		return true;
	return complain(r,
		"a schedule can have at most %u actions, including each tick and message of `run` "
		"and `live`: make it shorter",
		SIM_SCHEDULE_ACTIONS_MAX);
}

__attribute__((warn_unused_result)) static bool add(struct reader *r, const struct sim_action *a)
{
	if (!fits(r, r->s->actions.len + 1))
		return false;
	sim_actions_push(&r->s->actions, a);
	r->run.at = a->at;
	if (r->run.sim) {
		notify_playing(r, r->s->actions.len);
		sim_do(r->run.sim, a);
		r->run.at = RAFT_MAX(a->at, r->run.sim->now);
	}
	return true;
}

/* read_run lets the cluster live without faults: messages take a part of a tick. */
static bool read_run(struct reader *r, char *rest)
{
	struct sim_fault_profile w = SIM_NO_FAULTS;
	struct sim_chaos *c;
	struct sim_action a;
	char *more;
	unsigned long ticks = strtoul(rest, &more, 10);
	uint64_t end;
	bool ok = true;

	if (*more || ticks < 1 || ticks > MAX_RUN)
		return complain(r, "it should read: run TICKS, with at most %d", MAX_RUN);
	w.ticks = (unsigned)ticks;
	play_along(r, false);
	r->run.sim->now = end = r->run.at;
	c = sim_chaos_new(r->run.sim, &w, r->s->options.seed + ++r->runs);
	while (ok && sim_chaos_next(c, &a) && a.kind != SIM_CALM)
		ok = add(r, &a);
	sim_chaos_free(c);
	r->run.at = RAFT_MAX(r->run.at, end + (uint64_t)w.ticks * SIM_TICK);
	return ok;
}

/* ---- A cluster that runs by itself ----------------------------------------------------- */

static void note(void *arg, const struct sim_action *a)
{
	struct reader *r = arg;

	sim_actions_push(&r->s->actions, a);
	notify_playing(r, r->s->actions.len);
}

static bool read_live(struct reader *r)
{
	play_along(r, true);
	r->run.sim->now = r->run.at;
	r->run.live = sim_live_new(r->run.sim);
	sim_live_watch(r->run.live, note, r);
	return true;
}

/* read_timed_line lets the cluster live until an intervention, or the end. An intervention that
 * can't happen is skipped: the run may have been made with another raft.c. */
static bool read_timed_line(struct reader *r, const char *line)
{
	struct sim_timed_line m = {.at = r->run.at};
	const char *error = sim_timed_line_parse(line, &m);

	if (error)
		return complain(r, "%s", error);
	while (sim_live_step(r->run.live, m.at))
		if (!fits(r, r->s->actions.len))
			return false;
	if (!m.stop)
		sim_live_intervene(r->run.live, m.at, &m.what);
	r->run.at = m.at;
	return fits(r, r->s->actions.len);
}

/* ---- Lines --------------------------------------------------------------------------------- */

static bool read_action(struct reader *r, const char *line)
{
	struct sim_action a = {.at = r->run.at + STEP};
	const char *error = sim_action_parse(line, &a);
	unsigned nodes = sim_options_nodes(&r->s->options);

	if (error)
		return complain(r, "%s", error);
	if (a.node > nodes)
		return complain(r, "there is no node %llu: there are %u", a.node, nodes);
	if (a.at < r->run.at)
		return complain(r, "its time, %.3f, is before that of the line before, %.3f",
			(double)a.at / SIM_TICK, (double)r->run.at / SIM_TICK);
	return add(r, &a);
}

/* word finds w at the beginning of a line. Returns: what follows, or NULL. */
static char *word(char *line, const char *w)
{
	size_t len = strlen(w);

	return strncmp(line, w, len) == 0 && (line[len] == ' ' || line[len] == '\t') ? line + len
										     : NULL;
}

char *sim_schedule_words(char *line)
{
	size_t i = 0;

	while (line[i] && line[i] != '\r' && line[i] != '\n' &&
		!(line[i] == '#' && (line[i + 1] < '0' || line[i + 1] > '9')))
		i++;
	while (i > 0 && (line[i - 1] == ' ' || line[i - 1] == '\t'))
		i--;
	line[i] = '\0';
	return line + strspn(line, " \t");
}

static bool read_line(struct reader *r, char *line)
{
	char *rest;

	line = sim_schedule_words(line);
	if (*line == '\0')
		return true;
	if ((rest = word(line, "set")))
		return read_set(r, rest);
	if ((rest = word(line, "expect")))
		return read_expect(r, rest);
	if (!begin(r))
		return false;
	if (r->run.live)
		return read_timed_line(r, line);
	if (strcmp(line, "live") == 0)
		return read_live(r);
	if ((rest = word(line, "run")))
		return read_run(r, rest);
	return read_action(r, line);
}

/* next_line reads a line as fgets() does, and skips the byte order mark that Windows writes. *text
 * is false if the line has control characters. */
static bool next_line(struct reader *r, FILE *in, char line[SIM_SCHEDULE_LINE_BYTES], bool *text)
{
	size_t len = 0;
	int c = 0;

	*text = true;
	while (len < SIM_SCHEDULE_LINE_BYTES - 1 && c != '\n' && (c = getc(in)) != EOF) {
		*text = *text && (c >= ' ' || c == '\t' || c == '\r' || c == '\n');
		line[len++] = (char)c;
	}
	line[len] = '\0';
	if (len > 0 && r->line++ == 0 && strncmp(line, "\xef\xbb\xbf", 3) == 0)
		memmove(line, line + 3, len - 2);
	return len > 0;
}

void sim_going_on_free(struct sim_going_on *run)
{
	if (run->live)
		sim_live_free(run->live);
	if (run->trace)
		sim_trace_free(run->trace);
	if (run->sim)
		sim_free(run->sim);
	*run = (struct sim_going_on){0};
}

/* read_lines reads all of it, or up to `live`. */
static bool read_lines(struct reader *r, FILE *in, bool up_to_live)
{
	char line[SIM_SCHEDULE_LINE_BYTES];
	bool ok = true, text;

	*r->s = (struct sim_schedule){.options = sim_options_default()};
	while (ok && !(up_to_live && r->run.live) && next_line(r, in, line, &text)) {
		if (!text)
			ok = complain(r, "this is not text");
		else if (!strchr(line, '\n') && !feof(in))
			ok = complain(
				r, "a line of %d characters or more", SIM_SCHEDULE_LINE_BYTES - 1);
		else
			ok = read_line(r, line);
	}
	if (ok && ferror(in))
		ok = complain(r, "cannot be read");
	return ok && begin(r);
}

bool sim_schedule_read(
	FILE *in, const char *file, struct sim_schedule *s, char *error, size_t error_len)
{
	struct reader r = {.s = s, .file = file, .error = error, .error_len = error_len};
	bool ok = read_lines(&r, in, false);

	sim_going_on_free(&r.run);
	if (!ok)
		sim_schedule_free(s);
	return ok;
}

bool sim_schedule_begin(
	FILE *in, const char *file, struct sim_going_on *run, char *error, size_t error_len)
{
	struct sim_schedule s;
	struct reader r = {.s = &s, .file = file, .error = error, .error_len = error_len};
	bool ok = read_lines(&r, in, true) && (r.run.live || read_live(&r));

	sim_schedule_free(&s);
	if (ok) {
		sim_live_watch(r.run.live, NULL, NULL);
		*run = r.run;
	} else {
		sim_going_on_free(&r.run);
	}
	return ok;
}

void sim_schedule_write(FILE *out, const struct sim_schedule *s)
{
	struct sim_options usual = sim_options_default();
	char buf[SIM_ACTION_TEXT];

#define X(field, name, low, high, what)                                                            \
	if (s->options.field != usual.field)                                                       \
		fprintf(out, "set %s %u\n", name, s->options.field);
	SIM_OPTIONS(X)
#undef X
	if (s->options.seed != usual.seed)
		fprintf(out, "set seed %llu\n", (unsigned long long)s->options.seed);
	if (s->expect)
		fprintf(out, "expect %s\n", sim_property_word(s->expect));
	for (size_t i = 0; i < s->actions.len; i++) {
		const struct sim_action *a = &s->actions.v[i];

		fprintf(out, "%llu.%03u %s\n", (unsigned long long)(a->at / SIM_TICK),
			(unsigned)(a->at % SIM_TICK), sim_action_format(a, buf));
	}
}

void sim_schedule_free(struct sim_schedule *s)
{
	sim_actions_free(&s->actions);
}

struct sim_failure sim_schedule_play(
	const struct sim_schedule *s, struct sim_trace *trace, struct sim_actions *done)
{
	struct sim *sim = sim_new(&s->options);
	struct sim_failure failure;

	if (trace)
		sim_trace_begin(trace, sim);
	for (size_t i = 0; i < s->actions.len && !sim->failure.property; i++)
		if (sim_do(sim, &s->actions.v[i]) && done)
			sim_actions_push(done, &s->actions.v[i]);
	sim_finish(sim);
	if (trace)
		sim_trace_end(trace, sim);
	failure = sim->failure;
	sim_free(sim);
	return failure;
}

struct sim_failure sim_schedule_of_seed(uint64_t seed, struct sim_schedule *s)
{
	struct sim_options o = sim_options_draw(seed);
	struct sim_fault_profile w = sim_fault_profile_draw(&o, seed);
	struct sim *sim = sim_new(&o);
	struct sim_chaos *c = sim_chaos_new(sim, &w, seed);
	struct sim_failure failure;
	struct sim_action a;

	s->options = o;
	s->actions.len = 0;
	while (sim_chaos_next(c, &a)) {
		sim_actions_push(&s->actions, &a);
		sim_do(sim, &a);
	}
	sim_finish(sim);
	failure = sim->failure;
	s->expect = failure.property;
	sim_chaos_free(c);
	sim_free(sim);
	return failure;
}
