/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/sim/args.h"
#include "lab/labkit/language.h"
#include "lab/sim/schedule/drill.h"
#include "lab/sim/export/export_datadriven.h"

#include <errno.h>
#include <limits.h>
#include <sched.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define MANY (UINT64_MAX / 4) /* the most drills */
#define NOT_GIVEN UINT64_MAX

_Noreturn RAFT_PRINTF(1, 2) static void refuse(const char *fmt, ...)
{
	va_list args;

	fputs("sim: ", stderr);
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputs(WORDS(" (see --help)\n", "（见 --help）\n"), stderr);
	exit(2);
}

/* ---- The options ----------------------------------------------------------------------------- */

enum value { NONE, FLAG, NUMBER, SECONDS, TEXT, LANGUAGE };
enum runs { ANY_RUN, ONE_RUN, A_SEARCH };

#define PLACE(field) offsetof(struct args, field), sizeof(((struct args *)0)->field)

static const struct option {
	const char *name;
	enum args_mode mode; /* which it asks for; MANY: none */
	enum runs runs;      /* for which it is */
	enum value value;
	size_t at, size;    /* where the value goes */
	uint64_t low, high; /* NUMBER */
} options[] = {
	{"help", ARGS_HELP, ANY_RUN, NONE, 0, 0, 0, 0},
	{"search", ARGS_SEARCH, ANY_RUN, NONE, 0, 0, 0, 0},
	{"seed", ARGS_SEED, ANY_RUN, NUMBER, PLACE(seed), 1, UINT64_MAX},
	{"drill", ARGS_DRILL, ANY_RUN, NUMBER, PLACE(drill), 1, UINT64_MAX},
	{"replay", ARGS_REPLAY, ANY_RUN, TEXT, PLACE(file), 0, 0},
	{"seeds", 0, ANY_RUN, NUMBER, PLACE(seeds), 1, UINT64_MAX / 2},
	{"first", 0, ANY_RUN, NUMBER, PLACE(first), 1, UINT64_MAX / 2},
	{"drills", 0, ANY_RUN, NUMBER, PLACE(drills), 0, MANY},
	{"jobs", 0, ANY_RUN, NUMBER, PLACE(jobs), 1, 256},
	{"keep-going", 0, ANY_RUN, NUMBER, PLACE(keep_going), 1, 10000},
	{"no-shrink", 0, ANY_RUN, FLAG, PLACE(no_shrink), 0, 0},
	{"out", 0, ANY_RUN, TEXT, PLACE(out), 0, 0},
	{"lang", 0, ANY_RUN, LANGUAGE, 0, 0, 0, 0},
	{"debug", 0, ONE_RUN, FLAG, PLACE(debug), 0, 0},
	{"debug-at", 0, ONE_RUN, NUMBER, PLACE(debug_at), 1, RUN_ACTIONS},
	{"events", 0, ONE_RUN, FLAG, PLACE(events), 0, 0},
	{"trace", 0, ONE_RUN, TEXT, PLACE(trace), 0, 0},
	{"export-datadriven", 0, ONE_RUN, TEXT, PLACE(export), 0, 0},
	{"stop-at", 0, ONE_RUN, NUMBER, PLACE(stop_at), 0, NOT_GIVEN - 1},
	{"seconds", 0, A_SEARCH, SECONDS, PLACE(bounds.seconds), 0, 0},
	{"states", 0, A_SEARCH, NUMBER, PLACE(bounds.states), 1, 1000000000},
	{"terms", 0, A_SEARCH, NUMBER, PLACE(bounds.terms), 2, 100},
	{"puts", 0, A_SEARCH, NUMBER, PLACE(bounds.puts), 0, 100},
	{"crashes", 0, A_SEARCH, NUMBER, PLACE(bounds.crashes), 0, 100},
	{"on-link", 0, A_SEARCH, NUMBER, PLACE(bounds.on_link), 1, 100},
	{"depth", 0, A_SEARCH, NUMBER, PLACE(bounds.depth), 1, 512},
	{"probe-seed", 0, A_SEARCH, NUMBER, PLACE(bounds.seed), 0, UINT64_MAX},
};

static const struct option *find(const char *name)
{
	for (size_t i = 0; i < sizeof(options) / sizeof(*options); i++)
		if (strcmp(name, options[i].name) == 0)
			return &options[i];
	return NULL;
}

/* ---- Reading ----------------------------------------------------------------------------------- */

static void set_number(const struct option *o, void *to, const char *s)
{
	unsigned long long n;
	char *end;

	errno = 0;
	n = strtoull(s, &end, 10);
	if (*s < '0' || *s > '9' || *end || errno || n < o->low || n > o->high)
		refuse(WORDS("--%s %s: it must be a number from %llu to %llu",
			       "--%s %s：必须是 %llu 到 %llu 的数"),
			o->name, s, (unsigned long long)o->low, (unsigned long long)o->high);
	if (o->size == sizeof(unsigned))
		*(unsigned *)to = (unsigned)n;
	else
		*(uint64_t *)to = n;
}

static void set(struct args *a, const struct option *o, const char *s)
{
	void *to = (char *)a + o->at;
	char *end;

	if (o->mode && a->mode && a->mode != o->mode)
		refuse(WORDS("--seed, --drill, --replay and --search exclude each other",
			"--seed、--drill、--replay、--search 只能给一个"));
	if (o->mode)
		a->mode = o->mode;
	a->needs |= 1u << o->runs;
	if (o->value == FLAG)
		*(bool *)to = true;
	else if (o->value == NUMBER)
		set_number(o, to, s);
	else if (o->value == TEXT)
		*(const char **)to = s;
	else if (o->value == LANGUAGE && strcmp(s, "en") != 0 && strcmp(s, "zh") != 0)
		refuse(WORDS("--lang %s: it must be en or zh", "--lang %s：只能是 en 或 zh"), s);
	else if (o->value == LANGUAGE)
		lab_speak(*s == 'z');
	if (o->value != SECONDS)
		return;
	a->bounds.seconds = strtod(s, &end);
	if (*end || !(a->bounds.seconds > 0 && a->bounds.seconds <= 1e6))
		refuse(WORDS("--%s %s: it must be a number of seconds", "--%s %s：必须是秒数"),
			o->name, s);
}

static void set_cluster(struct args *a, size_t i, const char *value)
{
	const char *wrong = sim_options_set(&a->cluster, sim_option[i].name, value);

	if (wrong)
		refuse("--%s", wrong);
	sim_option_set(&a->given, i, 1);
	a->cluster_len++;
}

/* read_option reads the next option. Its value follows "=", or is the next word.
 * Returns: the remaining words. */
static char **read_option(struct args *a, char **words)
{
	char name[32];
	const char *word = *words++, *value = strchr(word, '=');
	const struct option *o;
	size_t cluster;

	if (strcmp(word, "-h") == 0 || strcmp(word, "help") == 0)
		word = "--help";
	if (strncmp(word, "--", 2) != 0)
		refuse(WORDS("%s is not an option", "%s 不是选项"), word);
	snprintf(name, sizeof(name), "%.*s", (int)strcspn(word + 2, "="), word + 2);
	o = find(name);
	cluster = sim_option_find(name);
	if (!o && cluster == SIM_OPTION_COUNT)
		refuse(WORDS("there is no option --%s", "没有选项 --%s"), name);
	if (o && o->value <= FLAG) {
		if (value)
			refuse(WORDS("--%s takes no value", "--%s 不带值"), name);
		set(a, o, NULL);
		return words;
	}
	value = value ? value + 1 : *words ? *words++ : "";
	if (!*value)
		refuse(WORDS("--%s needs a value", "--%s 需要一个值"), name);
	if (o)
		set(a, o, value);
	else
		set_cluster(a, cluster, value);
	return words;
}

/* ---- The cluster --------------------------------------------------------------------------------- */

static void set_given(const struct args *a, struct sim_options *o)
{
	for (size_t i = 0; i < SIM_OPTION_COUNT; i++)
		if (sim_option_get(&a->given, i))
			sim_option_set(o, i, sim_option_get(&a->cluster, i));
}

/* with_given returns o with the given options. It changes other options that conflict with them. */
static struct sim_options with_given(const struct args *a, struct sim_options o)
{
	const struct sim_options *given = &a->given;

	set_given(a, &o);
	if (o.lease_reads && !o.check_quorum && given->check_quorum)
		o.lease_reads = 0;
	else if (o.lease_reads)
		o.check_quorum = 1;
	if (o.heartbeat_tick >= o.election_tick && given->election_tick)
		o.heartbeat_tick = 1;
	else if (o.heartbeat_tick >= o.election_tick)
		o.election_tick = RAFT_MIN(3 * o.heartbeat_tick, 1000);
	if (sim_options_nodes(&o) > SIM_MAX_NODES && !given->spares)
		o.spares = 0;
	if (sim_options_nodes(&o) > SIM_MAX_NODES && !given->learners)
		o.learners = 0;
	if (sim_options_nodes(&o) > SIM_MAX_NODES && !given->voters)
		o.voters = 3;
	set_given(a, &o);
	return o;
}

struct sim_options args_cluster(const struct args *a, uint64_t seed)
{
	struct sim_options o = sim_options_draw(seed);

	if (a->export)
		sim_export_options(&o);
	return with_given(a, o);
}

struct sim_options args_given(const struct args *a)
{
	return with_given(a, sim_options_default());
}

/* ---- Writing ------------------------------------------------------------------------------------- */

/* No shell gives these characters a meaning. */
#define PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789%+,-./:=@_"

/* quote adds a word, quoted for a shell. */
static void quote(struct strbuf *b, const char *word)
{
	const char *mark = *word && word[strspn(word, PLAIN)] == '\0' ? "" : "'";

	strbuf_puts(b, mark);
	for (; *word; word++)
		strbuf_printf(b, *word == '\'' ? "'\\%c'" : "%c", *word);
	strbuf_puts(b, mark);
}

char *args_command(const struct args *a, const struct run *run, const char *file)
{
	struct strbuf b = {0};

	quote(&b, a->program);
	if (file) {
		strbuf_puts(&b, " --replay ");
		quote(&b, file);
	} else if (a->mode == ARGS_SEARCH) {
		strbuf_puts(&b, " --search");
	} else {
		strbuf_printf(&b, run->drill ? " --drill %llu" : " --seed %llu",
			(unsigned long long)(run->drill ? run->drill : run->seed));
	}
	/* A schedule and a drill bring their own options. */
	for (size_t i = 0; i < SIM_OPTION_COUNT && !file && !run->drill; i++)
		if (sim_option_get(&a->given, i))
			strbuf_printf(
				&b, " --%s=%u", sim_option[i].name, sim_option_get(&a->cluster, i));
	return strbuf_take(&b);
}

/* ---- All of it ------------------------------------------------------------------------------------- */

static unsigned cores(void)
{
	cpu_set_t set;

	return sched_getaffinity(0, sizeof(set), &set) == 0 ? (unsigned)CPU_COUNT(&set) : 1;
}

/* fill_in sets what was not given. The files of failed runs go beside the program. */
static void fill_in(struct args *a)
{
	static char out[PATH_MAX];
	const char *slash = strrchr(a->program, '/');

	snprintf(out, sizeof(out), "%.*ssim.failures", (int)(slash + 1 - a->program), a->program);
	a->out = a->out ? a->out : out;
	a->debug = a->debug || a->debug_at;
	a->seeds = a->seeds ? a->seeds : 1000;
	if (a->drills == NOT_GIVEN)
		a->drills = a->first ? 0 : a->seeds < MANY / DRILLS ? DRILLS * a->seeds : MANY;
	a->first = a->first ? a->first : 1;
}

static void check(const struct args *a)
{
	bool one = a->mode == ARGS_SEED || a->mode == ARGS_DRILL || a->mode == ARGS_REPLAY;
	struct sim_options o = args_cluster(a, 1);
	const char *wrong = sim_options_check(&o);

	if ((a->mode == ARGS_REPLAY || a->mode == ARGS_DRILL) && a->cluster_len > 0)
		refuse(WORDS("a schedule or a drill sets its own cluster options",
			"调度脚本和演练自带集群选项"));
	if (a->needs & 1u << ONE_RUN && !one)
		refuse(WORDS(
			"--events, --debug, --trace, --stop-at and --export-datadriven need one "
			"run: add --seed, --drill or --replay",
			"--events、--debug、--trace、--stop-at 和 --export-datadriven 只用于单次运行："
			"请加上 --seed、--drill 或 --replay"));
	if (a->needs & 1u << A_SEARCH && a->mode != ARGS_SEARCH)
		refuse(WORDS("search limits need --search", "搜索的范围需要 --search"));
	if (wrong)
		refuse("%s", wrong);
}

void args_parse(struct args *a, char **argv)
{
	lab_speak_as_locale();
	*a = (struct args){
		.program = argv[0] && strchr(argv[0], '/') ? argv[0] : "build/sim",
		.drills = NOT_GIVEN,
		.jobs = cores(),
		.keep_going = 1,
		.stop_at = NOT_GIVEN,
		.bounds = sim_bounds_default(),
	};
	for (argv++; *argv;)
		argv = read_option(a, argv);
	fill_in(a);
	if (a->mode != ARGS_HELP)
		check(a);
}
