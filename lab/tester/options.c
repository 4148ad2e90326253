/* SPDX-License-Identifier: Apache-2.0 */
#include "lab/tester/options.h"

#include "lab/labkit/language.h"
#include "lab/tester/binding.h"
#include "lab/tester/points.h"
#include "lab/tester/running.h"
#include "lab/tester/wrap.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysinfo.h>

#define SANITIZED_SEEDS 2 /* the last ones; seed 1 takes far longer than the others */
/* Each job spends seconds on an endless loop, and the grader limits the processor time. With more
 * jobs, the later tests of that part would get points only on a small machine. */
#define GRADER_JOBS 2

struct tester_options options = {.first = 1, .last = SEEDS};

const char *test_title(const struct test *test)
{
	static char title[VERDICT_TEXT_BYTES];

	snprintf(title, sizeof(title), "%s", test->title[lab_chinese()]);
	binding_translate(title, sizeof(title));
	return title;
}

static const char usage[] =
	"usage: %s [OPTION...] [PART|TEST...]\n"
	"\n"
	"Runs the tests of %s, each with seeds 1 to 20.\n"
	"\n"
	"  --seed N      use only seed N\n"
	"  --seeds N     use N seeds\n"
	"  --first N     begin with seed N\n"
	"  --size N      cut the sizes that a test draws to N\n"
	"  --wait N      cut the durations that a test draws to N seconds\n"
	"  --jobs N      make up to N runs at a time (default: one per processor)\n"
	"  --debug N     run in this process, for gdb, and call debug_moment() before\n"
	"                call number N to your code; in Python, stop there in pdb\n"
	"  --quick       in Python or with threads: use fewer seeds and cases\n"
	"  --table       print one line per test, for scripts: name, result, seed, rule, message\n"
	"  --points      with --table: begin a line with the test's weight, and with safe or unsafe;\n"
	"                before --list: with the weight\n"
	"  --slips F     with threads: keep the locking mistakes in the file F, and report only new ones\n"
	"  --strict      fail a test also for a departure from the rules that does no harm\n"
	"  --fields      for the web page: end a report with its fields, not with commands\n"
	"  --memory      in a program with sanitizers: use a few seeds, and print only their findings\n"
	"  --sanitized P repeat the first failure with P, the same program with sanitizers\n"
	"  --remember F  write the explained run to the file F, for raftLab_test.sh\n"
	"  --brief       end an explanation with the verbs of raftLab_test.sh, not with commands\n"
	"  --verbose     do not cut an explanation to fit the screen\n"
	"  --list        print the names of all tests\n"
	"\n"
	"RAFTLAB_LANG=zh: 用中文\n";

bool options_want(const struct part *part, const struct test *test)
{
	if (!course_has_test(test))
		return false;
	for (int i = 0; i < options.n_wanted; i++)
		if (strcasecmp(options.wanted[i], part->name) == 0 ||
			strcasecmp(options.wanted[i], test->name) == 0)
			return true;
	return options.n_wanted == 0 && (options.table || !points_is_optional(part));
}

static int list(void)
{
	for (const struct part *p = course.parts; p->name; p++)
		for (const struct test *t = p->tests; t->name; t++) {
			if (!course_has_test(t))
				continue;
			if (options.points)
				printf("%d\t", points_of_test(t));
			printf("%s\t%s\t%s\n", p->name, t->name, test_title(t));
		}
	return 0;
}

_Noreturn void options_refuse(const char *reason, const char *what)
{
	fprintf(stderr, "%s: %s: %s (see --help)\n", options.program, what, reason);
	exit(2);
}

static unsigned long number(const char *text)
{
	char *end;
	unsigned long n;

	errno = 0;
	n = strtoul(text, &end, 10);
	if (errno || end == text || *end || strchr(text, '-') || n > 1000000000)
		options_refuse(
			WORDS("not a number from 0 to 1000000000", "不是 0 到 1000000000 之间的数"),
			text);
	return n;
}

static void check_wanted(void)
{
	for (int i = 0; i < options.n_wanted; i++) {
		bool found = false;

		for (const struct part *p = course.parts; p->name; p++) {
			found = found || strcasecmp(options.wanted[i], p->name) == 0;
			for (const struct test *t = p->tests; t->name; t++)
				if (course_has_test(t) &&
					strcasecmp(options.wanted[i], t->name) == 0)
					found = true;
		}
		if (!found)
			options_refuse(
				WORDS("there is no such part or test; --list shows all names",
					"没有这样的部分或测试；--list 列出所有名称"),
				options.wanted[i]);
	}
}

/* A file that allocates in an endless loop takes a gigabyte in each job. */
static int most_jobs(unsigned long seeds)
{
	if (options.points)
		return GRADER_JOBS;
	return seeds > SEEDS ? (int)seeds : SEEDS;
}

void options_read(int argc, char **argv)
{
	enum {
		SEED = 1,
		N_SEEDS,
		FIRST,
		SIZE,
		WAIT,
		JOBS,
		DEBUG,
		TABLE,
		POINTS,
		SLIPS,
		STRICT,
		FIELDS,
		MEMORY,
		SANITIZED,
		QUICK,
		REMEMBER,
		BRIEF,
		VERBOSE,
		LIST,
		HELP
	};
	static const struct option known[] = {
		{"seed", required_argument, NULL, SEED},
		{"seeds", required_argument, NULL, N_SEEDS},
		{"first", required_argument, NULL, FIRST},
		{"size", required_argument, NULL, SIZE},
		{"wait", required_argument, NULL, WAIT},
		{"jobs", required_argument, NULL, JOBS},
		{"debug", required_argument, NULL, DEBUG},
		{"table", no_argument, NULL, TABLE},
		{"points", no_argument, NULL, POINTS},
		{"slips", required_argument, NULL, SLIPS},
		{"strict", no_argument, NULL, STRICT},
		{"fields", no_argument, NULL, FIELDS},
		{"memory", no_argument, NULL, MEMORY},
		{"sanitized", required_argument, NULL, SANITIZED},
		{"quick", no_argument, NULL, QUICK},
		{"remember", required_argument, NULL, REMEMBER},
		{"brief", no_argument, NULL, BRIEF},
		{"verbose", no_argument, NULL, VERBOSE},
		{"list", no_argument, NULL, LIST},
		{"help", no_argument, NULL, HELP},
		{0},
	};
	unsigned long seeds = SEEDS;
	int option;

	options.program = argv[0];
	options.jobs = get_nprocs();
	while ((option = getopt_long(argc, argv, "h", known, NULL)) != -1) {
		switch (option) {
		case SEED:
			options.first = number(optarg);
			seeds = 1;
			options.has_seeds = true;
			break;
		case N_SEEDS:
			seeds = number(optarg);
			options.has_seeds = true;
			break;
		case FIRST:
			options.first = number(optarg);
			break;
		case SIZE:
			options.limit[SCALE_SIZE] = (int)number(optarg);
			break;
		case WAIT:
			options.limit[SCALE_SECONDS] = (int)number(optarg);
			break;
		case JOBS:
			options.jobs = (int)number(optarg);
			break;
		case DEBUG:
			is_debugging = true;
			options.debug = number(optarg);
			break;
		case TABLE:
			options.table = true;
			break;
		case POINTS:
			options.points = true;
			break;
		case SLIPS:
			options.slips = optarg;
			break;
		case STRICT:
			verdict_is_strict = true;
			break;
		case FIELDS:
			options.fields = true;
			break;
		case MEMORY:
			options.memory = true;
			break;
		case SANITIZED:
			options.sanitized = optarg;
			break;
		case QUICK:
			options.quick = binding != NULL;
			break;
		case REMEMBER:
			options.remember = optarg;
			break;
		case BRIEF:
			options.brief = true;
			break;
		case VERBOSE:
			options.verbose = true;
			break;
		case LIST:
			exit(list());
		case HELP:
		case 'h':
			wrap_printf(usage, argv[0], binding ? binding->path : course.file);
			exit(0);
		default:
			exit(2);
		}
	}
	if (seeds == 0 || options.jobs == 0)
		options_refuse(WORDS("must be at least 1", "至少为 1"), "0");
	if (options.jobs > most_jobs(seeds))
		options.jobs = most_jobs(seeds);
	options.last = options.first + seeds - 1;
	options.wanted = argv + optind;
	options.n_wanted = argc - optind;
	check_wanted();
}

void options_apply(const struct part *part)
{
	unsigned long seeds;

	memcpy(scale_limit, options.limit, sizeof(scale_limit));
	if (!options.quick)
		return;
	seeds = binding->shorten(part);
	if (!options.has_seeds)
		options.last = options.first + seeds - 1;
}

/* Some tests use other sizes with even seeds than with odd ones, so a full run has both. */
static unsigned long sanitized_seeds(const struct part *part)
{
	if (options.quick)
		return 1;
	if (course.memory_part && strcmp(part->name, course.memory_part) == 0)
		return 2 * SANITIZED_SEEDS;
	return SANITIZED_SEEDS;
}

unsigned long options_first_seed(const struct part *part)
{
	unsigned long seeds = sanitized_seeds(part);

	if (options.memory && options.last - options.first >= seeds)
		return options.last - seeds + 1;
	return options.first;
}

bool options_are_graders(void)
{
	bool has_limit = options.limit[SCALE_SIZE] || options.limit[SCALE_SECONDS];

	return options.first == 1 && options.last == SEEDS && !options.quick && !has_limit;
}
